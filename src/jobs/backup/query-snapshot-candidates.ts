import type { MaintenanceApi, MemberApi, MemberList } from '../../adapters/etcd/member-api.ts';
import { type EtcdId, isStarted, votersOf } from '../../model/member.ts';
import type { Candidate } from './choose-snapshot-member.ts';
import { type ChosenMember, chooseMember } from './choose-snapshot-member.ts';

export type FindMemberDeps = {
  readonly members: Pick<MemberApi, 'listMembers'>;
  readonly maintenance: Pick<MaintenanceApi, 'status'>;
};

/** No member can be backed up now. */
export class NoMemberError extends Error {
  readonly code = 'BACKUP_NO_MEMBER';
}

/** The member to take a snapshot from. */
export type SnapshotMember = ChosenMember & {
  readonly clusterId: EtcdId;
  readonly clientUrl: string;
  /** The second choice, whose hash shows whether the members agree on the data. */
  readonly witness: { readonly memberId: EtcdId; readonly clientUrl: string } | undefined;
};

/** Finds the member to back up, using the first of `clientUrls` that responds. @throws NoMemberError */
export async function findMember(
  deps: FindMemberDeps,
  clientUrls: readonly string[],
  signal: AbortSignal,
  excluded: readonly EtcdId[] = [],
): Promise<SnapshotMember> {
  const { clusterId, candidates } = await queryVoters(deps, clientUrls, signal, excluded);
  const chosen = chooseMember(candidates);
  if ('problem' in chosen) {
    throw new NoMemberError(`no member is available for a backup: ${chosen.problem}`);
  }
  const second = chooseMember(candidates.filter(({ member }) => member !== chosen.member));
  const witness =
    'problem' in second ? undefined : { memberId: second.member.id, clientUrl: urlOf(second.member) };
  return { ...chosen, clusterId, clientUrl: urlOf(chosen.member), witness };
}

/** Returns the voters that have started, each with its status. @throws NoMemberError */
export async function queryVoters(
  { members, maintenance }: FindMemberDeps,
  clientUrls: readonly string[],
  signal: AbortSignal,
  excluded: readonly EtcdId[] = [],
): Promise<{ readonly clusterId: EtcdId; readonly candidates: readonly Candidate[] }> {
  const { clusterId, members: listed } = await listConfirmedMembers(members, clientUrls, signal);
  const queries = votersOf(listed)
    .filter((member) => isStarted(member) && !excluded.includes(member.id))
    .map(async (member) => {
      const answer = await maintenance.status(urlOf(member), signal);
      return { member, status: answer.kind === 'answered' ? answer.value : undefined };
    });
  return { clusterId, candidates: await Promise.all(queries) };
}

/** Returns a member list that a quorum has confirmed. A partitioned member could otherwise return an outdated list. */
export async function listConfirmedMembers(
  members: FindMemberDeps['members'],
  clientUrls: readonly string[],
  signal: AbortSignal,
): Promise<MemberList> {
  const reasons: string[] = [];
  const requests = clientUrls.map(async (url, ordinal) => {
    const answer = await members.listMembers(url, true, signal);
    if (answer.kind === 'answered') {
      return answer.value;
    }
    reasons[ordinal] = `${url}: ${answer.why}`;
    throw new Error(answer.why);
  });
  try {
    return await Promise.any(requests);
  } catch {
    throw new NoMemberError(
      `failed to get a member list confirmed by a quorum; the cluster is down or unreachable (${reasons[0] ?? 'no client URLs'})`,
    );
  }
}

export function urlOf(member: { readonly clientUrls: readonly string[] }): string {
  return member.clientUrls[0] ?? '';
}
