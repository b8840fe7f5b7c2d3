import type { Outcome } from '../../adapters/kube/api-call-outcome.ts';
import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import type { ObjectReader, ObjectScope } from '../../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';

const PAGE_OBJECTS = 500;
/** Limits a list to 10,000 objects, which is enough for a diagnosis even in a namespace with many Events. */
const PAGES_MAX = 20;

/** Returns all objects in scope, or the first failure. */
export async function listAll(
  api: Pick<ObjectReader, 'list'>,
  type: ResourceType,
  scope: ObjectScope,
  signal: AbortSignal,
): Promise<Outcome<readonly LiveObject[]>> {
  const items: LiveObject[] = [];
  let continueToken: string | undefined;
  for (let page = 0; page < PAGES_MAX; page++) {
    const outcome = await api.list(type, { ...scope, limit: PAGE_OBJECTS, continueToken }, signal);
    if (outcome.kind !== 'done') {
      return outcome;
    }
    items.push(...outcome.value.items);
    continueToken = outcome.value.continueToken;
    if (continueToken === undefined) {
      break;
    }
  }
  return { kind: 'done', value: items };
}
