import type { ClusterConditionType } from './types/cluster-status.ts';
import type { Condition } from './types/kubernetes.ts';

/** The conditions that report a problem or an operation in progress, most severe first. */
const WORST_FIRST: readonly (readonly [ClusterConditionType, Condition['status']])[] = [
  ['Superseded', 'True'],
  ['DataLost', 'True'],
  ['QuorumLost', 'True'],
  ['Degraded', 'True'],
  ['UpgradeBlocked', 'True'],
  ['Available', 'False'],
  ['Progressing', 'True'],
  ['Progressing', 'False'],
  ['Ready', 'False'],
];

/** The reason for `Progressing=False` when no operation is in progress and there is no problem. */
export const SETTLED = 'Settled';

/** Returns the most severe condition, or undefined if the cluster is healthy and idle. */
export function worstCondition<C extends Pick<Condition, 'type' | 'status' | 'reason'>>(
  conditions: readonly C[],
): C | undefined {
  for (const [type, status] of WORST_FIRST) {
    const found = conditions.find(
      (each) => each.type === type && each.status === status && each.reason !== SETTLED,
    );
    if (found !== undefined) {
      return found;
    }
  }
  return undefined;
}
