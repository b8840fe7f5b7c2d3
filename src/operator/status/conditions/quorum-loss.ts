import { type ConditionReason, quoted } from '../../../api/condition-reasons.ts';
import type { AgentStatus } from '../../../model/agent-status.ts';
import { quorumOf } from '../../../model/member.ts';
import { missingText, missingVoters } from '../../../model/missing-voters.ts';
import { timestampOf } from '../../../runtime/timestamp.ts';
import { missesQuorum } from '../../members/attention.ts';
import { formationOf, generationOf } from '../../members/formation.ts';
import {
  anybodyServes,
  freshStatus,
  isSilent,
  servesClients,
  waitsWithoutData,
  whyUnhealthy,
} from '../../members/member-health.ts';
import { type ListedMember, mayHaveVoted, mayVote, membershipOf } from '../../members/membership.ts';
import { survivorsOf, survivorText } from '../../members/survivors.ts';
import type { ObservedCluster, ObservedPod } from '../../observe/observed-cluster.ts';
import { wantedSize } from '../../plan/plan-size.ts';
import { recoveryNameOf } from '../../reconcile/begin-recovery.ts';
import type { Finding } from './conditions.ts';

/** Voters that start find each other within seconds. After this time the quorum counts as lost. */
const START_MS_MAX = 30_000;

/** The condition QuorumLost: whether a cluster that had a quorum has none. A short election or a start is no loss. */
export function quorumLost(observed: ObservedCluster): Finding {
  const isGoing = observed.cluster.metadata.deletionTimestamp !== undefined;
  if (formationOf(observed) !== 'Formed' || wantedSize(observed) === 0 || isGoing) {
    return answer('False', 'NoQuorumWanted', 'No quorum is needed now.');
  }
  if (anybodyServes(observed, servesClients)) {
    return answer('False', 'QuorumServes', 'A quorum of the voters answers.');
  }
  const reports = observed.pods.flatMap((pod) => freshStatus(observed, pod) ?? []);
  const complaint = reports.find((each) => missesQuorum(each.decision.reason) && !isStarting(observed, each));
  if (complaint !== undefined) {
    const { reason, message } = complaint.decision;
    return answer('True', quoted(reason), `${message} ${remedyOf(observed)}`);
  }
  return reports.length === 0
    ? answer('Unknown', 'NobodyHeard', 'No member serves, and no agent answers.')
    : answer('False', 'MembersStarting', 'The members are starting; none of them serves yet.');
}

/** When the first member that misses a quorum as it starts has waited too long; its agent reports nothing new then. */
export function startOverAtMs(observed: ObservedCluster): number | undefined {
  const ends = observed.pods
    .flatMap((pod) => freshStatus(observed, pod) ?? [])
    .filter((status) => missesQuorum(status.decision.reason) && isStarting(observed, status))
    .map(({ decision }) => Date.parse(decision.since) + START_MS_MAX + 1);
  return ends.length === 0 ? undefined : Math.min(...ends);
}

/** What ends the loss: a cluster scaled in so far that its quorum is gone has to be scaled out again by the user. */
function remedyOf(observed: ObservedCluster): string {
  const voters = membershipOf(observed).members.filter(mayVote);
  const lacks = missingVoters(
    voters,
    observed.pods.filter(({ deleting }) => !deleting).map(({ ordinal }) => ordinal),
  );
  if (lacks === undefined || lacks.size <= wantedSize(observed)) {
    return waysOut(observed, voters);
  }
  // An EtcdCluster has an odd size.
  const size = lacks.size + 1 - (lacks.size % 2);
  return `Scale back: ${missingText({ ...lacks, size })}, and then it can shrink again.`;
}

/** Who is gone, who is left and with what, and what each way on would lose. Nothing of it happens by itself. */
function waysOut(observed: ObservedCluster, voters: readonly ListedMember[]): string {
  const { name, namespace = 'default' } = observed.cluster.metadata;
  const left = survivorsOf(observed);
  const gone = voters
    .filter((voter) => !left.some((each) => each.name === voter.name))
    .map((voter) => `${voter.name} (${whyGone(observed, voter)})`);
  const generation = (generationOf(observed) ?? 1) + 1;
  if (observed.cluster.spec.recovery?.generation === generation) {
    const restore = recoveryNameOf(name, generation);
    return `A recovery is declared: \`kubectl --namespace ${namespace} get etcdrestore ${restore} -o yaml\` says how it goes. Where it has failed, delete that object, and it begins anew.`;
  }
  const patch = JSON.stringify({ spec: { recovery: { generation, from: 'Survivor' } } });
  const command = `\`kubectl --namespace ${namespace} patch etcdcluster ${name} --type=merge --patch '${patch}'\``;
  const lastMs = Math.max(0, ...(observed.schedules ?? []).map(({ lastSuccessMs = 0 }) => lastSuccessMs));
  const backup =
    lastMs === 0
      ? 'No schedule has backed it up.'
      : `Or restore the backup of ${timestampOf(lastMs)}, which loses all since then: the same with from: Backup.`;
  return [
    ...(gone.length === 0 ? [] : [`Gone: ${gone.join(', ')}.`]),
    ...(left.length === 0 ? [] : [`Left: ${left.map(survivorText).join(', ')}.`]),
    'Nothing is changed until a quorum is back. Bring its Pods and volumes back, which loses nothing.',
    ...(left.length === 0
      ? []
      : [
          `Where those are lost for good, go on with what is left, which loses what only the others had: ${command}.`,
        ]),
    backup,
  ].join(' ');
}

function whyGone(observed: ObservedCluster, { name }: ListedMember): string {
  const pod = observed.pods.find((each) => each.name === name);
  if (pod === undefined) {
    return 'it has no Pod';
  }
  const status = freshStatus(observed, pod);
  const where = pod.nodeName === undefined ? '' : `, on ${pod.nodeName}`;
  return status !== undefined && status.data === null && !status.hasData
    ? `its volume is empty${where}`
    : `${whyUnhealthy(observed, pod)}${where}`;
}

/** While no member serves yet, a member without a quorum may only be waiting for others that start as well. */
function isStarting(observed: ObservedCluster, { etcd, decision }: AgentStatus): boolean {
  const before = observed.cluster.status?.conditions?.find(({ type }) => type === 'QuorumLost');
  const served = before?.status === 'True' || before?.reason === ('QuorumServes' satisfies ConditionReason);
  const isStart = etcd.state !== 'running' || !served;
  const sinceMs = observed.nowMs - Date.parse(decision.since);
  const { members, source } = membershipOf(observed);
  const coming = observed.pods.filter((pod) => mayCome(observed, pod)).map(({ name }) => name);
  // If only the record says that the cluster is formed, a Pod that waits without data is not a voter yet.
  const voters = source === 'nobody' ? coming : members.filter(mayHaveVoted).map(({ name }) => name);
  return (
    isStart &&
    sinceMs <= START_MS_MAX &&
    voters.filter((name) => coming.includes(name)).length >= quorumOf(voters.length)
  );
}

/** Whether the voter in this Pod may serve soon: it has data, or has not reported yet whether it has. */
function mayCome(observed: ObservedCluster, pod: ObservedPod): boolean {
  if (pod.deleting) {
    return false;
  }
  const status = freshStatus(observed, pod);
  return status === undefined
    ? !isStuck(observed, pod) && !isSilent(observed, pod)
    : !waitsWithoutData(observed, status) || status.data !== null;
}

/**
 * Whether the Pod needs help. A warning about a new Pod, such as a mount that the kubelet tries again, does not count
 * yet.
 */
function isStuck({ nowMs }: ObservedCluster, { problem, createdAtMs }: ObservedPod): boolean {
  return problem !== undefined && (problem.warned !== true || nowMs - createdAtMs > START_MS_MAX);
}

function answer(status: Finding['status'], reason: Finding['reason'], message: string): Finding {
  return { type: 'QuorumLost', status, reason, message };
}
