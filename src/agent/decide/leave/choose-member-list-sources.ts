import type { LocalEtcd } from '../../../model/local-etcd-state.ts';
import { ORDINAL_MAX } from '../../../model/member-names-and-urls.ts';

const ALL_ORDINALS: readonly number[] = Array.from({ length: ORDINAL_MAX + 1 }, (_, ordinal) => ordinal);

/**
 * Returns the ordinals that a stopping member queries for the member list. This is normally its own etcd. A learner
 * cannot list members (etcd 3.5–3.7), and a member that has requested its removal (`isLeaving`) may already be removed.
 * In these cases all ordinals are queried, because the members that are also leaving may be the only voters.
 */
export function memberListSources(ordinal: number, etcd: LocalEtcd, isLeaving: boolean): readonly number[] {
  if (isLeaving) {
    return ALL_ORDINALS;
  }
  if (etcd.kind !== 'running') {
    return [];
  }
  return etcd.status.isLearner ? ALL_ORDINALS.filter((other) => other !== ordinal) : [ordinal];
}
