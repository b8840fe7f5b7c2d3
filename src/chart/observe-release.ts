/** Observes a release in the operator's terms, so that the operator's rules about health and quorum apply to it. */

import { valueOrRetry } from '../adapters/kube/api-call-outcome.ts';
import type { LiveObject } from '../adapters/kube/kube-object.ts';
import { POD } from '../adapters/kube/resource-type.ts';
import { parseAgentStatus } from '../model/agent-status.ts';
import type { ConfigMapData } from '../model/restore/config-map-state.ts';
import { ETCD_CONTAINER } from '../resources/etcd-container.ts';
import { CLAIM, CONFIG_MAP, STATEFUL_SET } from '../resources/kubernetes-resource-kinds.ts';
import { claimNameOf, DATA_VOLUME, everyPodNameOf } from '../resources/object-names.ts';
import { PORTS } from '../resources/ports.ts';
import type { AgentReport, ObservedCluster, ObservedPod } from '../resources/read/observed-cluster.ts';
import {
  readClaim,
  readPod,
  readRecord,
  readStatefulSet,
} from '../resources/read/parse-kubernetes-objects.ts';
import { isPlain } from '../resources/tls-mode.ts';
import type { HttpClient } from '../runtime/http-client.ts';
import { urlHostOf } from '../runtime/ip-address.ts';
import { parseJson } from '../runtime/parse-json.ts';
import type { ChartConfig } from './config.ts';
import { chartNamesOf, keptMetadataOf, memberHostIn } from './config.ts';
import type { ChartContext } from './job-context.ts';
import { readObject } from './job-context.ts';

export type ObservedRelease = ObservedCluster & {
  readonly liveSet: LiveObject | undefined;
  readonly liveRecord: LiveObject | undefined;
};

/** Agents respond from memory. */
const STATUS_TIMEOUT_MS = 2_000;

/** With `if-needed`, the PVCs are read only before the cluster is created and for a restore. */
export async function observeRelease(
  context: ChartContext,
  pvcs: 'always' | 'if-needed',
  signal: AbortSignal,
): Promise<ObservedRelease> {
  const { name, namespace, size } = context.config;
  const parts = { cluster: name, claims: `${DATA_VOLUME}-${name}`, etcdContainer: ETCD_CONTAINER };
  const podNames = everyPodNameOf(name);
  const [liveSet, liveRecord, pods] = await Promise.all([
    readObject(context, STATEFUL_SET, name, signal),
    readObject(context, CONFIG_MAP, chartNamesOf(name).formation, signal),
    Promise.all(podNames.map((pod) => readObject(context, POD, pod, signal))),
  ]);
  const readsPvcs = pvcs === 'always' || liveRecord === undefined || context.config.restore !== null;
  const claims = await Promise.all(
    (readsPvcs ? podNames : []).map((_, ordinal) =>
      readObject(context, CLAIM, claimNameOf(name, ordinal), signal),
    ),
  );
  return {
    nowMs: Date.now(),
    cluster: {
      apiVersion: 'etcd.etcd.io/v1alpha1',
      kind: 'EtcdCluster',
      metadata: { name, namespace },
      spec: { size },
    },
    statefulSet: readStatefulSet(liveSet),
    pods: pods
      .flatMap((pod) => readPod(pod, parts) ?? [])
      .map((pod) => ({ ...pod, agent: { kind: 'never' } })),
    claims: claims.flatMap((claim) => readClaim(claim, parts) ?? []),
    record: readRecord(liveRecord),
    ...{ liveSet, liveRecord },
  };
}

/** Returns the entries of the formation ConfigMap, or undefined if it does not exist. */
export function recordDataOf({ liveRecord }: Pick<ObservedRelease, 'liveRecord'>): ConfigMapData | undefined {
  return liveRecord && ((liveRecord['data'] ?? {}) as ConfigMapData);
}

/** Creates or replaces the formation ConfigMap. Returns false if another client has changed it since the observation. */
export async function writeRecordData(
  { api, config }: ChartContext,
  { liveRecord }: Pick<ObservedRelease, 'liveRecord'>,
  data: ConfigMapData,
  signal: AbortSignal,
): Promise<boolean> {
  const metadata = keptMetadataOf(config, chartNamesOf(config.name).formation);
  const outcome =
    liveRecord === undefined
      ? await api.create(CONFIG_MAP, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data }, signal)
      : await api.update(CONFIG_MAP, { ...liveRecord, data }, signal);
  return valueOrRetry('the formation ConfigMap', outcome) !== undefined;
}

/** Adds the agents' reports to observations, and remembers the last report of an agent that stops responding. */
export class AgentReports {
  readonly #config: ChartConfig;
  readonly #http: HttpClient;
  #last = new Map<string, AgentReport>();

  constructor(config: ChartConfig, http: HttpClient) {
    this.#config = config;
    this.#http = http;
  }

  async addTo(observed: ObservedRelease, signal: AbortSignal): Promise<ObservedRelease> {
    const pods = await Promise.all(
      observed.pods.map(async (pod) => ({ ...pod, agent: await this.#poll(pod, signal) })),
    );
    this.#last = new Map(pods.map(({ uid, agent }) => [uid, agent]));
    return { ...observed, pods, nowMs: Date.now() };
  }

  async #poll({ name, uid, podIP, tls }: ObservedPod, signal: AbortSignal): Promise<AgentReport> {
    if (podIP === undefined) {
      return { kind: 'never' };
    }
    const host = urlHostOf(podIP);
    const address = isPlain(tls)
      ? { url: `http://${host}:${PORTS.agent}/status` }
      : { url: `https://${host}:${PORTS.agentTls}/status`, serverName: memberHostIn(this.#config, name) };
    const answer = await this.#http.send({ ...address, timeoutMs: STATUS_TIMEOUT_MS }, signal);
    const status = parseAgentStatus(answer.kind === 'answered' ? parseJson(answer.body) : undefined);
    if (!('invalid' in status) && status.podUid === uid) {
      return { kind: 'heard', status, reportedAtMs: Date.now(), reachable: true };
    }
    const last = this.#last.get(uid);
    return last?.kind === 'heard'
      ? { ...last, reachable: false }
      : { kind: 'never', polledSinceMs: last?.polledSinceMs ?? Date.now() };
  }
}
