import type { ClusterConditionType } from './types/cluster-status.ts';
import type { Condition } from './types/kubernetes.ts';

/** Conditions that report a problem or work under way, the worst first. */
const WORST_FIRST: readonly (readonly [ClusterConditionType, Condition['status']])[] = [
  ['DataLost', 'True'],
  ['QuorumLost', 'True'],
  ['Degraded', 'True'],
  ['UpgradeBlocked', 'True'],
  ['Available', 'False'],
  ['Progressing', 'True'],
  ['Progressing', 'False'],
  ['Ready', 'False'],
];

/** The reason of `Progressing=False` when nothing is under way and nothing is wrong. */
export const SETTLED = 'Settled';

/** The one that matters most; undefined if all is well. */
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
