import type { LocalEtcd } from '../../../model/local-etcd.ts';
import { ORDINAL_MAX } from '../../../model/naming.ts';

const EVERYBODY: readonly number[] = Array.from({ length: ORDINAL_MAX + 1 }, (_, ordinal) => ordinal);

/**
 * The ordinals that a member on its way out asks who belongs to the cluster: its own etcd, unless that is a learner,
 * which etcd lets list nobody (3.5–3.7), or may have been removed already (`isLeaving`). Then it may be anybody, for
 * those that leave as well may be the only voters.
 */
export function whoListsMembers(ordinal: number, etcd: LocalEtcd, isLeaving: boolean): readonly number[] {
  if (isLeaving) {
    return EVERYBODY;
  }
  if (etcd.kind !== 'running') {
    return [];
  }
  return etcd.status.isLearner ? EVERYBODY.filter((other) => other !== ordinal) : [ordinal];
}
