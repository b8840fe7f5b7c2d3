import type { Outcome } from '../../adapters/kube/api-call-outcome.ts';
import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import { listAllPages } from '../../adapters/kube/list-all-pages.ts';
import type { ObjectReader, ObjectScope } from '../../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';

const PAGE_OBJECTS = 500;
/** Events only explain a problem, and this many are enough for a diagnosis. Every other list is complete. */
const EVENTS_MAX = 10_000;

/** Returns all objects in scope, or the first failure. */
export function listAll(
  api: Pick<ObjectReader, 'list'>,
  type: ResourceType,
  scope: ObjectScope,
  signal: AbortSignal,
): Promise<Outcome<readonly LiveObject[]>> {
  const enough = type.kind === 'Event' ? { enoughMatches: EVENTS_MAX } : {};
  return listAllPages(api, type, { ...scope, limit: PAGE_OBJECTS, ...enough }, signal);
}
