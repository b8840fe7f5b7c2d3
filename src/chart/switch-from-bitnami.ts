/**
 * Hands the running Pods of a Bitnami release over to this chart, whose StatefulSet then replaces them in turn. If the
 * templates could copy the immutable fields of the old StatefulSet, Helm updates that StatefulSet, and a rollback can
 * revert the update. Otherwise, the hook first replaces the StatefulSet, and the new one adopts the Pods.
 */

import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { isAuthDisabled } from '../adapters/etcd/classify-error.ts';
import { createEtcd3AuthApi } from '../adapters/etcd/etcd3-auth-api.ts';
import { createEtcd3Clients } from '../adapters/etcd/etcd3-clients.ts';
import { createPeerHttp, type PeerHttp } from '../adapters/etcd/peer-http.ts';
import { fetchMetrics } from '../adapters/etcd/startup-status-reader.ts';
import { failureText } from '../adapters/kube/api-call-outcome.ts';
import type { LiveObject, NetworkPolicy, StatefulSet } from '../adapters/kube/kubernetes-models.ts';
import { listAllPages } from '../adapters/kube/list-all-pages.ts';
import { POD } from '../adapters/kube/resource-type.ts';
import { clusterIdOf } from '../cluster/members/cluster-formation-state.ts';
import { formatFormationRecord } from '../model/cluster-formation-record.ts';
import { ROOT } from '../model/etcd-auth.ts';
import { formatEtcdVersion, parseEtcdVersion } from '../model/etcd-version.ts';
import type { EtcdId } from '../model/member.ts';
import { ordinalsOf, podNameOf } from '../model/member-names-and-urls.ts';
import { portsOf } from '../resources/chart-annotation.ts';
import { NETWORK_POLICY } from '../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../resources/labels.ts';
import type { ObservedCluster, ObservedPod } from '../resources/read/observed-cluster.ts';
import { urlHostOf } from '../runtime/ip-address.ts';
import { type ChangeObjection, checkChange } from './check-change.ts';
import { checkEtcdImage } from './check-etcd-image.ts';
import {
  checkOldAuthentication,
  checkOldQuota,
  checkOldReachability,
  checkOldStatefulSet,
  checkOldVersions,
} from './check-old-release.ts';
import type { ChartConfig } from './config.ts';
import { ChartError, memberHostIn } from './config.ts';
import type { ChartContext } from './job-context.ts';
import { mustSucceed } from './job-context.ts';
import type { ObservedRelease } from './observe-release.ts';
import { writeRecordData } from './observe-release.ts';
import { MAX_LEARNERS } from './plan-first-record.ts';
import { oldestVersionRun, recordedStateEntry } from './recorded-state.ts';
import {
  findSigningKeyProblem,
  keepOldPassword,
  readDesiredPassword,
  writeSecrets,
} from './write-secrets.ts';

type OldCluster = {
  readonly clusterId: EtcdId;
  /** The Pods, with the versions that they really run. */
  readonly pods: readonly ObservedPod[];
};

/** Changes nothing until all checks have passed. Returns undefined if the switch can proceed. */
export async function switchFromBitnami(
  context: ChartContext,
  observed: ObservedRelease,
  liveSet: LiveObject<StatefulSet>,
  signal: AbortSignal,
): Promise<ChangeObjection | undefined> {
  const { config } = context;
  const unfit =
    checkOldStatefulSet(config, liveSet) ??
    checkOldReachability(config, liveSet, await listPolicies(context, signal)) ??
    (await findSigningKeyProblem(context, signal));
  if (unfit !== undefined) {
    return { kind: 'refuse', message: unfit };
  }

  const peers = createPeerHttp(context.http);
  const old = await surveyOldCluster(config, observed, peers, signal);
  if ('message' in old) {
    return old;
  }

  // What an earlier switch has recorded is outdated if the release has returned to the old chart since then.
  const surveyed = { ...observed, pods: old.pods, recorded: undefined };
  const objection =
    refusalOf(checkOldVersions(config, old.pods)) ??
    checkChange(config, surveyed) ??
    (await checkPassword(context, old, signal)) ??
    refusalOf(checkOldQuota(config, liveSet, await fetchOldMetrics(context, old, signal))) ??
    (await checkEtcdImage(context, peers, signal));
  if (objection !== undefined) {
    return objection;
  }

  await writeSecrets(context, observed, 'create', signal);
  await keepOldPassword(context, signal);
  await recordOldCluster(context, surveyed, old.clusterId, signal);
  await labelOldPods(context, old.pods, signal);
  return undefined;
}

const POLICIES_PER_PAGE = 200;

/** The hook may read NetworkPolicies only if the release has its own. */
async function listPolicies(
  { api, config }: ChartContext,
  signal: AbortSignal,
): Promise<readonly NetworkPolicy[]> {
  if (config.networkPolicy === undefined) {
    return [];
  }
  const query = { namespace: config.namespace, limit: POLICIES_PER_PAGE, isMatch: () => true };
  const listed = await listAllPages(api, NETWORK_POLICY, query, signal);
  if (listed.kind !== 'done') {
    throw new Error(`failed to list the NetworkPolicies: ${failureText(listed)}`);
  }
  return listed.value;
}

function refusalOf(message: string | undefined): ChangeObjection | undefined {
  return message === undefined ? undefined : { kind: 'refuse', message };
}

/** A new member needs the password to join the old members. The Secret of the old chart does not always have it. */
async function checkPassword(
  context: ChartContext,
  { pods }: OldCluster,
  signal: AbortSignal,
): Promise<ChangeObjection | undefined> {
  const { config } = context;
  const { client } = portsOf(config);
  const { password = randomUUID() } = await readDesiredPassword(context, signal);
  const clients = createEtcd3Clients();
  const answer = await createEtcd3AuthApi(clients)
    .checkPassword(`http://${urlHostOf(pods[0]?.podIP ?? '')}:${client}`, ROOT, password, signal)
    .finally(clients.close);
  if (answer.kind === 'unknown' && !isAuthDisabled(answer.why)) {
    const message = `${pods[0]?.name} does not respond on port ${client} (${answer.why}). Check the value containerPorts.client.`;
    return { kind: 'wait', message };
  }
  return refusalOf(checkOldAuthentication(config, answer.kind === 'unknown' ? 'disabled' : answer.value));
}

function fetchOldMetrics({ config, http }: ChartContext, { pods }: OldCluster, signal: AbortSignal) {
  const urls = pods.map(({ podIP = '' }) => `http://${urlHostOf(podIP)}:${portsOf(config).client}`);
  return Promise.all(urls.map((url) => fetchMetrics(http, url, signal)));
}

/** Queries the peer port of every old member, which needs no password. */
export async function surveyOldCluster(
  config: ChartConfig,
  { pods }: Pick<ObservedCluster, 'pods'>,
  peers: PeerHttp,
  signal: AbortSignal,
): Promise<OldCluster | ChangeObjection> {
  const { peer } = portsOf(config);
  const peerUrls = ordinalsOf(config.size).map(
    (ordinal) => `http://${memberHostIn(config, podNameOf(config.name, ordinal))}:${peer}`,
  );
  const answers = await Promise.all(
    pods.map(async (pod) => {
      const url = `http://${urlHostOf(pod.podIP ?? '')}:${peer}`;
      if (!pod.ready || pod.deleting || pod.podIP === undefined) {
        return [];
      }
      const [contact, list] = await Promise.all([
        peers.contact(url, signal),
        peers.localMembers(url, signal),
      ]);
      return contact.kind === 'answers' && list.kind === 'answered'
        ? [{ pod: { ...pod, version: parseEtcdVersion(contact.etcdVersion) }, ...list.value }]
        : [];
    }),
  ).then((lists) => lists.flat());

  const [first] = answers;
  if (first === undefined || answers.length !== config.size || pods.length !== config.size) {
    const message = `The switch needs all ${config.size} members to be ready and to respond on port ${peer}, but only ${answers.length} do. Check the Pods, the value containerPorts.peer, and that your NetworkPolicies admit Pods with the label ${config.name}-client=true.`;
    return { kind: 'wait', message };
  }

  const other = answers.find(
    ({ clusterId, members }) =>
      clusterId !== first.clusterId ||
      members.some(({ isLearner }) => isLearner) ||
      !isDeepStrictEqual(members.flatMap((member) => member.peerUrls).toSorted(), peerUrls),
  );
  if (other !== undefined) {
    const listed = other.members.flatMap((member) => member.peerUrls).join(', ');
    const message = `All members must be voters of one cluster, with the peer URLs ${peerUrls.join(', ')}. ${other.pod.name} is in cluster ${other.clusterId} and lists ${listed}. Check the value clusterDomain.`;
    return { kind: 'refuse', message };
  }
  return { clusterId: first.clusterId, pods: answers.map(({ pod }) => pod) };
}

/** Keeps the record of an earlier switch, because the markers on the volumes have its generation. */
async function recordOldCluster(
  context: ChartContext,
  observed: ObservedRelease,
  clusterId: EtcdId,
  signal: AbortSignal,
): Promise<void> {
  const { config } = context;
  const { name, namespace } = config;
  const isAbsent = observed.record.kind === 'absent';
  if (!isAbsent && (clusterIdOf(observed) !== clusterId || observed.restores.active !== undefined)) {
    throw new ChartError(
      `The ConfigMap ${name}-formation does not describe the running cluster ${clusterId}. If it is left over from an earlier release, run \`kubectl --namespace ${namespace} delete configmap ${name}-formation\`.`,
    );
  }

  const formed = {
    phase: 'Formed',
    clusterUid: randomUUID(),
    generation: 1,
    maxLearners: MAX_LEARNERS,
    clusterId,
  } as const;
  const version = oldestVersionRun(observed);
  const data = {
    ...observed.data,
    ...(version && recordedStateEntry({ ...config, version: formatEtcdVersion(version) })),
    ...(isAbsent && { record: formatFormationRecord(formed) }),
  };

  if (!isDeepStrictEqual(data, observed.data) && !(await writeRecordData(context, observed, data, signal))) {
    throw new Error('another client has changed the formation ConfigMap');
  }
}

/** The new Services and the new NetworkPolicy select the members by this label. */
async function labelOldPods(
  { api, config: { name, namespace } }: ChartContext,
  pods: readonly ObservedPod[],
  signal: AbortSignal,
): Promise<void> {
  for (const { name: pod, uid, version } of pods) {
    const labels = {
      [CLUSTER_LABEL]: name,
      ...(version && { 'app.kubernetes.io/version': formatEtcdVersion(version) }),
    };
    mustSucceed(
      `label Pod ${pod}`,
      await api.apply(POD, { metadata: { name: pod, namespace, uid, labels } }, signal),
    );
  }
}
