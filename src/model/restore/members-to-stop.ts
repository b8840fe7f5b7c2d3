/**
 * Finds the members whose etcd must stop, because a recovery fences them or a restore has replaced their data. This
 * also applies after a restore has finished: a member on an unreachable node may return much later.
 */
import type { MemberFacts, RestoreFacts } from './state-machine-types.ts';

type Facts = Pick<RestoreFacts, 'stored' | 'cluster'>;

export function membersToStop({ stored, cluster }: Facts): readonly MemberFacts[] {
  const { formation, hold, source, restores } = stored;
  if (formation.phase === 'Formed' && hold?.generation === formation.generation) {
    return cluster.members.filter(({ runs }) => runs !== 'nothing');
  }
  const { active } = restores ?? {};
  const replacedPods =
    active?.from === undefined || formation.phase === 'Formed' ? [] : (active.cutover?.podUids ?? []);
  return cluster.members.filter(({ runs, uid }) => {
    if (typeof runs === 'string') {
      return runs === 'unknown' && replacedPods.includes(uid);
    }
    const isCurrent = formation.phase === 'Formed' && runs.clusterId === formation.clusterId;
    return source?.replaces !== undefined && !isCurrent && (runs.generation ?? 0) < formation.generation;
  });
}

/**
 * Returns how to stop a member. A Pod with ephemeral storage is never deleted: its last report may be outdated, and it
 * may hold the only copy of the old or the restored data.
 */
export function howToStop(member: MemberFacts, { cluster }: Facts): 'signal-agent' | 'delete-pod' {
  return cluster.isEphemeral || member.canStopEtcd ? 'signal-agent' : 'delete-pod';
}
