/** Replaces one member and its volume. The agent in the new Pod removes the old member from etcd, and joins as a learner. */

import type { LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { takeDownMember, whyReplacementMayNotStart } from '../../cluster/take-down-member.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import { quorumOf } from '../../model/member.ts';
import type { PeerLinks } from '../../model/peer-links.ts';
import { isDataMismatchReason } from '../../resources/diagnosis/classify-agent-reasons.ts';
import { CLAIM, CONFIG_MAP, STATEFUL_SET } from '../../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../../resources/labels.ts';
import { claimNameOf, objectNamesOf } from '../../resources/object-names.ts';
import { readRecord, readStatefulSet } from '../../resources/read/parse-kubernetes-objects.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { type CommandContext, checkedApi, cleanUp, explainFailure, tryList } from '../checked-api.ts';
import type { InspectedPod } from '../inspect/observed-cluster-state.ts';
import { readPods } from '../inspect/parse-cluster-and-pods.ts';
import { askForLinks, askWhetherServing, readAgentStatus } from '../inspect/query-agents.ts';
import { PluginError } from '../plugin-error.ts';

/** Each function asks a member now. */
export type MemberQueries = {
  serves(member: string): Promise<boolean>;
  links(member: string): Promise<PeerLinks | undefined>;
  status(member: string): Promise<AgentStatus | undefined>;
};

type Request = {
  readonly member: string;
  readonly others: readonly string[];
  readonly replacementProblem: string | undefined;
};

/**
 * Calls `stop` if the others have a quorum without the member. Otherwise, returns why not, as a clause. A member that is
 * down already needs no more than that quorum, so that two lost members of five can both be replaced.
 */
export async function stopIfSafe(
  { member, others, replacementProblem }: Request,
  queries: MemberQueries,
  stop: () => Promise<void>,
): Promise<string | undefined> {
  const asked = [member, ...others];
  const [isServing, ...answers] = await Promise.all(asked.map((name) => queries.serves(name)));
  const serving = others.filter((_, index) => answers[index]);
  const statuses = await Promise.all(asked.map((name) => queries.status(name)));
  const list = statuses[asked.indexOf(serving[0] ?? '')]?.members;
  if (list === undefined) {
    return others.length === 0 ? 'it has the only copy of the data' : 'no other member serves';
  }

  // Members keep serving while their data differs.
  const reasons = statuses.map((status) => status?.decision.reason ?? '');
  const reporter = reasons.findIndex(isDataMismatchReason);
  if (reporter >= 0) {
    return `${asked[reporter]} reports ${reasons[reporter]}, so ${member} might have the only correct data`;
  }

  const voters = list.filter(({ role }) => role !== 'Learner');
  const remaining = voters.map(({ name }) => name).filter((name) => serving.includes(name));
  if (remaining.length < quorumOf(voters.length)) {
    return `a quorum needs ${quorumOf(voters.length)} of the ${voters.length} voters, and only ${remaining.join(', ')} would serve`;
  }

  const needed = isServing ? voters.map(({ name, peerUrl }) => name || peerUrl) : remaining;
  const result = await takeDownMember(
    { member, voters: needed, isNeeded: true, replacementProblem },
    { ...queries, stop },
  );
  return 'awaited' in result ? `it has to wait for ${result.awaited}` : undefined;
}

export type ReplacedMember = {
  readonly member: string;
  readonly previousNode: string | undefined;
  readonly node: string | undefined;
  /** The member ID of the replacement. */
  readonly id: string | undefined;
};

/**
 * Deletes the volume and the Pod of a member, and returns when the replacement serves. `uid` is that of the Pod that the
 * user has confirmed.
 * @throws PluginError CLUSTER_NOT_WHOLE
 */
export async function replaceMember(
  context: CommandContext,
  cluster: string,
  pod: InspectedPod,
  onProgress: (text: string) => void,
): Promise<ReplacedMember> {
  onProgress('Asking the other members');
  await checkAndDelete(context, cluster, pod);
  return followReplacement(context, cluster, pod, onProgress);
}

/** A command that was killed leaves its lock behind. The checks of a running command take less time than this. */
const LOCK_MS_MAX = 5 * 60_000;

/** Keeps two commands from each counting on the member of the other. Returns undefined if another command has the lock. */
async function lock(context: CommandContext, cluster: string): Promise<AsyncDisposable | undefined> {
  const { api, namespace, signal } = context;
  const place = { namespace, name: `${cluster}-replace-lock` };
  const found = await checkedApi(context).find(CONFIG_MAP, place);
  if (found !== undefined && Date.now() - Date.parse(found.metadata.creationTimestamp ?? '') > LOCK_MS_MAX) {
    await api.remove(CONFIG_MAP, place, { uid: found.metadata.uid }, signal);
  }

  const created = await api.create(
    CONFIG_MAP,
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: place },
    signal,
  );
  if (created.kind === 'conflict') {
    return undefined;
  }
  if (created.kind !== 'done') {
    throw await explainFailure(context, { verb: 'create', type: CONFIG_MAP }, created);
  }
  return { [Symbol.asyncDispose]: () => cleanUp(context, CONFIG_MAP, created.value.metadata) };
}

async function checkAndDelete(
  context: CommandContext,
  cluster: string,
  { name: member, uid, ordinal }: InspectedPod,
): Promise<void> {
  const { namespace } = context;
  const api = checkedApi(context);
  const refuse = (why: string): never => {
    const message = `${member} was not replaced, because ${why}. Nothing was changed. Run \`kubectl etcd why ${cluster} -n ${namespace}\` for details.`;
    throw new PluginError('CLUSTER_NOT_WHOLE', message);
  };
  await using _ =
    (await lock(context, cluster)) ??
    refuse(
      'another command is replacing a member (the lock of a command that was killed expires after 5 minutes)',
    );

  const listPods = async () =>
    readPods(cluster, await api.list(POD, { namespace, labelSelector: `${CLUSTER_LABEL}=${cluster}` }));
  const findClaim = (pod: Pick<InspectedPod, 'ordinal'>) =>
    api.find(CLAIM, { namespace, name: claimNameOf(cluster, pod.ordinal) });
  const [pods, set, liveRecord, claim] = await Promise.all([
    listPods(),
    api.find(STATEFUL_SET, { namespace, name: cluster }),
    api.find(CONFIG_MAP, { namespace, name: objectNamesOf(cluster).formation }),
    findClaim({ ordinal }),
  ]);
  const old = pods.find((pod) => pod.uid === uid);
  const statefulSet = readStatefulSet(set);
  const record = readRecord(liveRecord);

  if (old === undefined || ordinal >= (statefulSet?.replicas ?? 0)) {
    return refuse(old === undefined ? 'its Pod was re-created meanwhile' : 'a scale-down is removing it');
  }
  if (record.kind === 'present' && record.restores?.active !== undefined) {
    return refuse('a restore is running');
  }

  const request = {
    member,
    others: pods.filter((pod) => pod !== old && !pod.deleting).map(({ name }) => name),
    replacementProblem: old.ready ? whyReplacementMayNotStart({ statefulSet, pods }, false) : undefined,
  };
  const why = await stopIfSafe(request, queriesOf(context, pods), async () => {
    // A member keeps serving for a moment after a rollout or a drain has deleted its Pod, or the operator its PVC.
    const others = pods.filter(({ name }) => request.others.includes(name));
    const [now, claims] = await Promise.all([listPods(), Promise.all(others.map(findClaim))]);
    const stopping = others.find(
      (pod, index) =>
        !now.some((each) => each.uid === pod.uid && !each.deleting) ||
        (old.ready && claims[index]?.metadata.deletionTimestamp !== undefined),
    );
    return stopping
      ? refuse(`the Pod or the PVC of ${stopping.name} is being deleted`)
      : deleteMember(context, old, claim);
  });
  return why === undefined ? undefined : refuse(why);
}

function queriesOf(context: CommandContext, pods: readonly InspectedPod[]): MemberQueries {
  const ask = <T>(member: string, query: (context: CommandContext, pod: InspectedPod) => Promise<T>) => {
    const pod = pods.find(
      ({ name, podIP, isNodeLost }) => name === member && podIP !== undefined && !isNodeLost,
    );
    return pod && query(context, pod);
  };
  return {
    serves: async (member) => (await ask(member, askWhetherServing)) ?? false,
    links: async (member) => ask(member, askForLinks),
    status: async (member) => {
      const answer = await ask(member, readAgentStatus);
      return answer && 'status' in answer ? answer.status : undefined;
    },
  };
}

/** The PVC goes first, so that the new Pod cannot get it. Kubernetes keeps it until the old Pod is gone. */
async function deleteMember(
  context: CommandContext,
  pod: InspectedPod,
  claim: LiveObject | undefined,
): Promise<void> {
  if (claim !== undefined) {
    await checkedApi(context).remove(CLAIM, claim);
  }
  await deletePod(context, pod);
}

/** The kubelet of a lost node cannot confirm a deletion. If the old member still runs, etcd rejects it once it is removed. */
async function deletePod(context: CommandContext, { name, uid, isNodeLost }: InspectedPod): Promise<void> {
  const { api, namespace, signal } = context;
  const outcome = await api.remove(
    POD,
    { namespace, name },
    { uid, ...(isNodeLost && { gracePeriodSeconds: 0 }) },
    signal,
  );
  if (outcome.kind !== 'done' && outcome.kind !== 'not-found' && outcome.kind !== 'conflict') {
    throw await explainFailure(context, { verb: 'delete', type: POD }, outcome);
  }
}

const POLL_MS = 1_000;
/** A running kubelet confirms the end of a Pod within this time after its grace period. */
const KUBELET_MS_MAX = 15_000;
/** A learner copies the largest database within this time. */
const JOIN_MINUTES_MAX = 15;

async function followReplacement(
  context: CommandContext,
  cluster: string,
  old: InspectedPod,
  onProgress: (text: string) => void,
): Promise<ReplacedMember> {
  const { namespace, signal } = context;
  const { name: member, nodeName: previousNode } = old;
  const deadlineMs = performance.now() + JOIN_MINUTES_MAX * 60_000;

  for (; performance.now() < deadlineMs; await pause(POLL_MS, signal)) {
    signal.throwIfAborted();
    const listed = await tryList(context, POD, { namespace, labelSelector: `${CLUSTER_LABEL}=${cluster}` });
    const pod = readPods(cluster, listed ?? []).find(({ name }) => name === member);
    if (pod?.uid === old.uid) {
      // A Pod that was not ready before its node was lost shows that only by outliving its grace period.
      const isNodeLost = pod.isNodeLost || Date.now() > (pod.endsByMs ?? Infinity) + KUBELET_MS_MAX;
      await (isNodeLost ? deletePod(context, { ...pod, isNodeLost }) : undefined);
      onProgress(`Waiting for the old Pod on ${previousNode} to stop`);
      continue;
    }

    const queries = queriesOf(context, pod === undefined ? [] : [pod]);
    const status = await queries.status(member);
    if (pod?.ready && status !== undefined && (await queries.serves(member))) {
      return { member, previousNode, node: pod.nodeName, id: status.etcd.memberId ?? undefined };
    }
    const state = pod?.problem?.message ?? status?.decision.message ?? 'Waiting for the new Pod to start.';
    onProgress(`${member}: ${state}`);
  }

  throw new PluginError(
    'CLUSTER_NOT_WHOLE',
    `the replacement of ${member} does not serve after ${JOIN_MINUTES_MAX} minutes. It keeps trying to join. Run \`kubectl etcd why ${cluster} -n ${namespace}\` for details.`,
  );
}
