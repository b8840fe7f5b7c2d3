/**
 * Hands the running Pods of a Bitnami release over to this chart. The selector and the PVC template of a StatefulSet
 * are immutable, so the old StatefulSet is deleted without its Pods. The new one adopts them and replaces them in turn.
 */

import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import type { PeerHttp } from '../adapters/etcd/peer-http.ts';
import type { LiveObject } from '../adapters/kube/kube-object.ts';
import { POD } from '../adapters/kube/resource-type.ts';
import { clusterIdOf } from '../cluster/members/cluster-formation-state.ts';
import { formatFormationRecord } from '../model/cluster-formation-record.ts';
import { formatEtcdVersion, parseEtcdVersion } from '../model/etcd-version.ts';
import type { EtcdId } from '../model/member.ts';
import { ordinalsOf, podNameOf } from '../model/member-names-and-urls.ts';
import { ETCD_CONTAINER } from '../resources/etcd-container.ts';
import { STATEFUL_SET } from '../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../resources/labels.ts';
import { DATA_VOLUME } from '../resources/object-names.ts';
import { PORTS } from '../resources/ports.ts';
import { parseJwtFlag, readForeignEtcdContainer } from '../resources/read/foreign-etcd-container.ts';
import type { ObservedCluster, ObservedPod } from '../resources/read/observed-cluster.ts';
import { readStatefulSet } from '../resources/read/parse-kubernetes-objects.ts';
import { urlHostOf } from '../runtime/ip-address.ts';
import type { Objection } from './check-change.ts';
import type { ChartConfig } from './config.ts';
import { ChartError, hasTls, memberHostIn } from './config.ts';
import type { ChartContext } from './job-context.ts';
import { mustSucceed } from './job-context.ts';
import type { ObservedRelease } from './observe-release.ts';
import { writeRecordData } from './observe-release.ts';
import { MAX_LEARNERS } from './plan-first-record.ts';
import { oldestVersionRun, recordedStateEntry } from './recorded-state.ts';

const setSchema = v.object({
  spec: v.object({
    volumeClaimTemplates: v.optional(v.array(v.object({ metadata: v.object({ name: v.string() }) })), []),
    template: v.object({
      spec: v.object({
        containers: v.array(
          v.object({
            name: v.string(),
            env: v.optional(v.array(v.object({ name: v.string() })), []),
            lifecycle: v.optional(v.object({ preStop: v.optional(v.unknown()) }), {}),
          }),
        ),
      }),
    }),
  }),
});

type OldCluster = {
  readonly clusterId: EtcdId;
  /** The Pods, with the versions that they really run. */
  readonly pods: readonly ObservedPod[];
};

const USE_MIGRATION = 'Use a live migration to an EtcdCluster, or restore a snapshot into a new release.';

/** Returns why the StatefulSet of another chart cannot be switched, or undefined if it can. Pure. */
export function checkOldStatefulSet(config: ChartConfig, set: LiveObject): string | undefined {
  const { name, size, security } = config;
  const { spec } = v.parse(setSchema, set);
  const etcd = spec.template.spec.containers.find((container) => container.name === ETCD_CONTAINER);
  if (
    etcd === undefined ||
    !spec.volumeClaimTemplates.some(({ metadata }) => metadata.name === DATA_VOLUME)
  ) {
    return `The StatefulSet ${name} has no container "etcd" or no PVC template "data". ${USE_MIGRATION}`;
  }
  if ((set.metadata.ownerReferences ?? []).length > 0) {
    return `The StatefulSet ${name} belongs to an operator. Set fullnameOverride to another name.`;
  }
  const has = (pattern: RegExp): boolean => etcd.env.some((variable) => pattern.test(variable.name));
  if (has(/^ETCD_(PEER_)?(CERT_FILE|AUTO_TLS)$/) || hasTls({ security })) {
    return `A release cannot switch to this chart if it uses TLS before or after the switch. ${USE_MIGRATION}`;
  }
  const hasPassword = has(/^ETCD_ROOT_PASSWORD(_FILE)?$/);
  if (hasPassword !== (security === 'password')) {
    return `Authentication must not change during the switch. Set auth.rbac.create=${hasPassword}.`;
  }
  if (hasPassword && etcd.lifecycle.preStop !== undefined) {
    return 'The old Pods remove their members when they stop, and the agents cannot authenticate to the old members to join again. First upgrade the old chart with removeMemberOnContainerTermination=false.';
  }
  const replicas = readStatefulSet(set)?.replicas;
  return replicas === size
    ? checkOldTokens(config, set)
    : `The size must not change during the switch. Set replicaCount=${replicas}.`;
}

/** Old and new members serve together during the switch, so they must accept each other's JWTs. */
function checkOldTokens(
  { name, security, signingKey, declinesJwt }: ChartConfig,
  set: LiveObject,
): string | undefined {
  const old = readForeignEtcdContainer(Object(set['spec']).template.spec);
  const { keyPath, signMethod } = parseJwtFlag(old.flagOf('auth-token')) ?? {};
  const entry = old.secretAt(keyPath);
  const isSame =
    signingKey?.name === entry?.name &&
    signingKey?.key === entry?.key &&
    signingKey?.signMethod === signMethod;
  if (entry === undefined || security === 'none' || declinesJwt === true || isSame) {
    return undefined;
  }
  const values = [
    `type=jwt`,
    `signMethod=${signMethod}`,
    `privateKey.filename=${entry.key}`,
    `privateKey.existingSecret=${entry.name === `${name}-jwt-token` ? '""' : entry.name}`,
  ].map((each) => `auth.token.${each}`);
  return `The new members would reject the tokens of the old members. To keep the signing key, set ${values.join(', ')}. To make clients authenticate again, set auth.token.type=simple.`;
}

/** Queries the peer port of every old member, which needs no password. */
export async function surveyOldCluster(
  config: ChartConfig,
  { pods }: Pick<ObservedCluster, 'pods'>,
  peers: PeerHttp,
  signal: AbortSignal,
): Promise<OldCluster | Objection> {
  const peerUrls = ordinalsOf(config.size).map(
    (ordinal) => `http://${memberHostIn(config, podNameOf(config.name, ordinal))}:${PORTS.peer}`,
  );
  const answers = await Promise.all(
    pods.map(async (pod) => {
      const url = `http://${urlHostOf(pod.podIP ?? '')}:${PORTS.peer}`;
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
    const message = `The switch needs all ${config.size} members to be ready and to respond on port ${PORTS.peer}, but only ${answers.length} do.`;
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

/** Each step can be repeated. The StatefulSet is deleted last, so that an interrupted run is recognized. */
export async function handOverPods(
  context: ChartContext,
  observed: ObservedRelease,
  clusterId: EtcdId,
  signal: AbortSignal,
): Promise<void> {
  const { api, config } = context;
  const { name, namespace } = config;
  const { record, statefulSet, pods } = observed;
  if (record.kind === 'absent') {
    const formed = {
      phase: 'Formed',
      clusterUid: randomUUID(),
      generation: 1,
      maxLearners: MAX_LEARNERS,
      clusterId,
    } as const;
    const version = oldestVersionRun(observed);
    const state = version && recordedStateEntry({ ...config, version: formatEtcdVersion(version) });
    const data = { ...observed.data, ...state, record: formatFormationRecord(formed) };
    if (!(await writeRecordData(context, observed, data, signal))) {
      throw new Error('another client has created the formation ConfigMap');
    }
  } else if (
    record.kind !== 'present' ||
    clusterIdOf(observed) !== clusterId ||
    record.record.generation !== 1
  ) {
    throw new ChartError(
      `The ConfigMap ${name}-formation does not describe the running cluster ${clusterId}. If it is left over from an earlier release, run \`kubectl --namespace ${namespace} delete configmap ${name}-formation\`.`,
    );
  }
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
  const options = { uid: statefulSet?.uid, propagation: 'Orphan' } as const;
  mustSucceed(
    `delete StatefulSet ${name}`,
    await api.remove(STATEFUL_SET, { namespace, name }, options, signal),
  );
}
