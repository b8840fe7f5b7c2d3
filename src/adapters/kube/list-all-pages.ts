import type { Outcome } from './api-call-outcome.ts';
import type { KubeObject, LiveObject } from './kubernetes-models.ts';
import type { ObjectReader, PageQuery } from './object-client-interface.ts';
import type { ResourceType } from './resource-type.ts';

/** Ends a list whose server keeps returning tokens. At 500 objects per page, this allows for half a million. */
const PAGES_MAX = 1_000;

type ListQuery<T extends KubeObject> = Omit<PageQuery, 'continueToken'> & {
  /** Selects the objects to return, so that the others do not stay in memory. */
  readonly isMatch?: (object: LiveObject<T>) => boolean;
  /** No further page is read after this many matches. */
  readonly enoughMatches?: number;
};

/**
 * Returns the matching objects of all pages, or the first failure. Only the continue token shows the end of a list: a
 * page can be short or empty although more objects follow.
 */
export async function listAllPages<T extends KubeObject>(
  reader: Pick<ObjectReader, 'list'>,
  type: ResourceType<T>,
  { isMatch = () => true, enoughMatches = Number.POSITIVE_INFINITY, ...firstPage }: ListQuery<T>,
  signal: AbortSignal,
): Promise<Outcome<readonly LiveObject<T>[]>> {
  const matches: LiveObject<T>[] = [];
  let query: PageQuery = firstPage;
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const page = await reader.list(type, query, signal);
    if (page.kind !== 'done') {
      return page;
    }
    const { items, continueToken } = page.value;
    matches.push(...items.filter(isMatch));
    if (continueToken === undefined || matches.length >= enoughMatches) {
      return { kind: 'done', value: matches };
    }
    query = { ...firstPage, continueToken };
  }
  return { kind: 'unknown', why: `the list of ${type.plural} has more than ${PAGES_MAX} pages` };
}
