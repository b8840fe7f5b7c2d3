/** Checks whether a cluster is fully healthy, which is the condition that ends a demo step. */
import type { MemberApi, MemberList } from '../../adapters/etcd/member-api.ts';
import type { EtcdId } from '../../model/member.ts';
import { type DemoMemberState, isAboutThisEtcd, type MemberStates, membersOf } from './member-states.ts';

/** A desired member and its URLs. */
export type DesiredMember = {
  readonly ordinal: number;
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
};

/**
 * Returns one clause for each desired member that is not serving, and for each surplus member that still exists. It
 * relies only on events and agent statuses, so an empty result must be confirmed with `verifyMemberLists`.
 */
export function findMemberProblems(
  states: MemberStates,
  desired: readonly DesiredMember[],
): readonly string[] {
  const problems: string[] = [];
  for (const { ordinal, name } of desired) {
    const why = problemOf(states.get(ordinal));
    if (why !== undefined) {
      problems.push(`${name}: ${why}`);
    }
  }
  for (const { ordinal } of membersOf(states).filter((member) => member.ordinal >= desired.length)) {
    problems.push(`member ${ordinal} has not terminated yet`);
  }
  return problems;
}

function problemOf(member: DemoMemberState | undefined): string | undefined {
  if (member === undefined) {
    return 'the Pod does not exist';
  }
  if (member.isDeleting) {
    return 'the Pod is being deleted';
  }
  if (member.agentPid === null) {
    return 'the agent is not running';
  }
  if (member.etcdPid === null) {
    return 'etcd is not running';
  }
  if (member.status === null || !member.isStatusCurrent) {
    return 'the agent is not responding';
  }
  if (!isAboutThisEtcd(member.status, member.etcdStartedAtMs)) {
    return 'etcd has just started';
  }
  const { decision, etcd } = member.status;
  return decision.stage === 'serving' && etcd.state === 'running' && !etcd.isLearner
    ? undefined
    : `${decision.kind} (${decision.reason}): ${decision.message}`;
}

type Verification =
  | { readonly kind: 'whole'; readonly clusterId: EtcdId; readonly voters: number }
  | { readonly kind: 'not-yet'; readonly why: string };

/**
 * Gets a linearizable member list from each desired member, which only a voter with quorum can provide. Checks that
 * every list has exactly the desired members, all as voters, and that all have the same cluster ID.
 */
export async function verifyMemberLists(
  members: MemberApi,
  desired: readonly DesiredMember[],
  signal: AbortSignal,
): Promise<Verification> {
  const answers = await Promise.all(
    desired.map(async (member) => ({
      member,
      answer: await members.listMembers(member.clientUrl, true, signal),
    })),
  );
  const clusterIds = new Set<EtcdId>();
  for (const { member, answer } of answers) {
    const why = answer.kind === 'unknown' ? answer.why : describeMismatch(answer.value, desired);
    if (why !== undefined) {
      return { kind: 'not-yet', why: `${member.name}: ${why}` };
    }
    if (answer.kind === 'answered') {
      clusterIds.add(answer.value.clusterId);
    }
  }
  const [clusterId] = clusterIds;
  return clusterId !== undefined && clusterIds.size === 1
    ? { kind: 'whole', clusterId, voters: desired.length }
    : {
        kind: 'not-yet',
        why: `the members belong to ${clusterIds.size} different clusters: ${[...clusterIds].join(', ')}`,
      };
}

function describeMismatch(list: MemberList, desired: readonly DesiredMember[]): string | undefined {
  const learner = list.members.find((member) => member.isLearner);
  if (learner !== undefined) {
    return `lists ${learner.name || learner.id} as a learner`;
  }
  const listed = list.members.map((member) => member.peerUrls.join('+')).sort();
  const expected = desired.map((member) => member.peerUrl).sort();
  return listed.join() === expected.join()
    ? undefined
    : `lists ${listed.length} voters, which do not match the ${expected.length} desired members`;
}
