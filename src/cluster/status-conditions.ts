/** Reads and builds the conditions in the status of clusters, backups and restores. */

import { transitionTime } from '../api/transition-time.ts';
import type { Condition } from '../api/types/kubernetes.ts';
import { timestampOf } from '../runtime/timestamp.ts';

/** Returns the condition of this type. */
export function findCondition(
  status: { readonly conditions?: readonly Condition[] } | undefined,
  type: string,
): Condition | undefined {
  return status?.conditions?.find((each) => each.type === type);
}

/** Completes a condition for an object with this `generation` and previous `status`. */
export function stampCondition(
  {
    generation,
    status,
  }: {
    readonly generation?: number | undefined;
    readonly status?: { readonly conditions?: readonly Condition[] } | undefined;
  },
  condition: Pick<Condition, 'type' | 'status' | 'reason' | 'message'>,
  nowMs: number,
): Condition {
  return {
    ...condition,
    lastTransitionTime: transitionTime(status?.conditions, condition, timestampOf(nowMs)),
    ...(generation === undefined ? {} : { observedGeneration: generation }),
  };
}
