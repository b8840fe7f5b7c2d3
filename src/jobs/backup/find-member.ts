import type { MaintenanceApi, MemberApi, MemberList } from '../../adapters/etcd/member-api.ts';
import { type EtcdId, isStarted, votersOf } from '../../model/member.ts';
import { type Chosen, chooseMember } from './choose-member.ts';

export type FindMemberDeps = {
  readonly members: Pick<MemberApi, 'listMembers'>;
  readonly maintenance: Pick<MaintenanceApi, 'status'>;
};

/** No member can be backed up now. */
export class NoMemberError extends Error {
  readonly code = 'BACKUP_NO_MEMBER';
}

/** Where a snapshot is to be taken. */
export type Source = Chosen & { readonly clusterId: EtcdId; readonly clientUrl: string };

/** The member to back up, found through whichever of `clientUrls` answers first. @throws NoMemberError */
export async function findMember(
  { members, maintenance }: FindMemberDeps,
  clientUrls: readonly string[],
  signal: AbortSignal,
): Promise<Source> {
  const { clusterId, members: listed } = await confirmedList(members, clientUrls, signal);
  const voters = votersOf(listed).filter(isStarted);
  const candidates = await Promise.all(
    voters.map(async (member) => {
      const answer = await maintenance.status(urlOf(member), signal);
      return { member, status: answer.kind === 'answered' ? answer.value : undefined };
    }),
  );
  const chosen = chooseMember(candidates);
  if ('problem' in chosen) {
    throw new NoMemberError(`no member can be backed up now: ${chosen.problem}`);
  }
  return { ...chosen, clusterId, clientUrl: urlOf(chosen.member) };
}

/** A list that a quorum confirms: a member that was cut off would give the past for the present. */
export async function confirmedList(
  members: FindMemberDeps['members'],
  clientUrls: readonly string[],
  signal: AbortSignal,
): Promise<MemberList> {
  const reasons: string[] = [];
  const asked = clientUrls.map(async (url, ordinal) => {
    const answer = await members.listMembers(url, true, signal);
    if (answer.kind === 'answered') {
      return answer.value;
    }
    reasons[ordinal] = `${url}: ${answer.why}`;
    throw new Error(answer.why);
  });
  try {
    return await Promise.any(asked);
  } catch {
    throw new NoMemberError(
      `no member confirms who is in the cluster, as a quorum would; the cluster is down, or cannot be reached from here (${reasons[0] ?? 'nobody to ask'})`,
    );
  }
}

function urlOf(member: { readonly clientUrls: readonly string[] }): string {
  return member.clientUrls[0] ?? '';
}
