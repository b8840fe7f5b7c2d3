import type { MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import type { EtcdStatus } from '../../model/local-etcd-state.ts';
import type { MemberSelector } from './demo-steps.ts';
import type { Random } from './random.ts';

export type MemberAddress = { readonly ordinal: number; readonly clientUrl: string };

/**
 * Resolves `selector` to an ordinal by querying etcd. An ordinal is returned unchanged, even if no such member exists.
 * `invalid` is an error clause for the user.
 */
export async function chooseMember(
  selector: MemberSelector,
  among: readonly MemberAddress[],
  maintenance: MaintenanceApi,
  random: Random,
  signal: AbortSignal,
): Promise<number | { readonly invalid: string }> {
  if (typeof selector === 'number') {
    return selector;
  }
  const leader = await findLeader(among, maintenance, signal);
  if (leader === undefined) {
    return { invalid: 'no member currently reports being the leader' };
  }
  if (selector === 'leader') {
    return leader;
  }
  const followers = among.filter((member) => member.ordinal !== leader);
  return (
    followers[random.below(followers.length)]?.ordinal ?? { invalid: 'the cluster currently has no follower' }
  );
}

/**
 * Returns the ordinal of the leader. If several members claim to be the leader, the highest term wins, because a
 * deposed leader may not have noticed yet.
 */
export async function findLeader(
  among: readonly MemberAddress[],
  maintenance: MaintenanceApi,
  signal: AbortSignal,
): Promise<number | undefined> {
  const answers = await Promise.all(
    among.map(async ({ ordinal, clientUrl }) => {
      const answer = await maintenance.status(clientUrl, signal);
      return { ordinal, status: answer.kind === 'answered' ? answer.value : undefined };
    }),
  );
  let leader: { readonly ordinal: number; readonly term: bigint } | undefined;
  for (const { ordinal, status } of answers) {
    if (status !== undefined && isLeader(status) && (leader === undefined || status.raftTerm > leader.term)) {
      leader = { ordinal, term: status.raftTerm };
    }
  }
  return leader?.ordinal;
}

function isLeader(status: EtcdStatus): boolean {
  return status.leaderId === status.memberId;
}
