/** Observes a release in the operator's terms, so that the operator's rules about health and quorum apply to it. */

import { valueOrRetry } from '../adapters/kube/api-call-outcome.ts';
import type { ConfigMap, LiveObject, Pod, StatefulSet } from '../adapters/kube/kubernetes-models.ts';
import { POD } from '../adapters/kube/resource-type.ts';
import { parseAgentStatus } from '../model/agent-status.ts';
import type { ConfigMapData } from '../model/formation-config-map.ts';
import { parseRestoreRecord, RESTORES_KEY, type RestoreRecord } from '../model/restore-progress-record.ts';
import {
  type ChartAnnotation,
  type ChartSecurity,
  readChartAnnotation,
  readHeldSecurity,
} from '../resources/chart-annotation.ts';
import { ETCD_CONTAINER } from '../resources/etcd-container.ts';
import { CLAIM, CONFIG_MAP, STATEFUL_SET } from '../resources/kubernetes-resource-kinds.ts';
import { withCommonMetadata } from '../resources/object-metadata.ts';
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
import type { HttpClientResult } from '../runtime/http-client.ts';
import { urlHostOf } from '../runtime/ip-address.ts';
import { parseJson } from '../runtime/parse-json.ts';
import { ChartError, chartNamesOf, keptMetadataOf, memberHostIn } from './config.ts';
import type { ChartContext } from './job-context.ts';
import { readObject } from './job-context.ts';
import { type RecordedState, readRecordedState } from './recorded-state.ts';
import { NO_RESTORES } from './restore-requests.ts';

export type ReleaseFacts = ObservedCluster & {
  /** The current desired state. Undefined if there is no StatefulSet, or if another chart created it. */
  readonly annotation: ChartAnnotation | undefined;
  readonly heldSecurity?: ChartSecurity | undefined;
  readonly recorded: RecordedState | undefined;
  readonly restores: RestoreRecord;
};

export type ObservedRelease = ReleaseFacts & {
  readonly liveSet: LiveObject<StatefulSet> | undefined;
  readonly livePods: readonly LiveObject<Pod>[];
  readonly liveRecord: LiveObject<ConfigMap> | undefined;
  /** The entries of the formation ConfigMap. */
  readonly data: ConfigMapData;
};

/** Agents respond from memory. */
const STATUS_TIMEOUT_MS = 2_000;

/** With `if-needed`, the PVCs are read only before the cluster is created and for a restore. */
export async function observeRelease(
  context: ChartContext,
  pvcs: 'always' | 'if-needed',
  signal: AbortSignal,
): Promise<ObservedRelease> {
  const { name, namespace, size, isEphemeral } = context.config;
  const parts = { cluster: name, claims: `${DATA_VOLUME}-${name}`, etcdContainer: ETCD_CONTAINER };
  const podNames = everyPodNameOf(name);
  const [liveSet, liveRecord, pods] = await Promise.all([
    readObject(context, STATEFUL_SET, name, signal),
    readObject(context, CONFIG_MAP, chartNamesOf(name).formation, signal),
    Promise.all(podNames.map((pod) => readObject(context, POD, pod, signal))),
  ]);

  const data: ConfigMapData = liveRecord?.data ?? {};
  // The hook records a withdrawn restore even if the cluster has not been created yet.
  const isAbsent = data['record'] === undefined;
  const readsPvcs = pvcs === 'always' || isAbsent || context.config.restore !== null;
  const claims = await Promise.all(
    (readsPvcs ? podNames : []).map((_, ordinal) =>
      readObject(context, CLAIM, claimNameOf(name, ordinal), signal),
    ),
  );

  return {
    nowMs: context.nowMs(),
    cluster: {
      apiVersion: 'etcd.etcd.io/v1alpha1',
      kind: 'EtcdCluster',
      metadata: { name, namespace },
      spec: { size, ...(isEphemeral ? { storage: { medium: 'Ephemeral' } } : {}) },
    },
    statefulSet: readStatefulSet(liveSet),
    pods: pods
      .flatMap((pod) => readPod(pod, parts) ?? [])
      .map((pod) => ({ ...pod, agent: { kind: 'never' } })),
    claims: claims.flatMap((claim) => readClaim(claim, parts) ?? []),
    record: readRecord(isAbsent ? undefined : liveRecord),
    annotation: readChartAnnotation(liveSet),
    heldSecurity: readHeldSecurity(liveSet),
    recorded: readRecordedState(data),
    restores: readRestores(data),
    liveSet,
    livePods: pods.filter((pod) => pod !== undefined),
    liveRecord,
    data,
  };
}

function readRestores(data: ConfigMapData): RestoreRecord {
  const text = data[RESTORES_KEY];
  const restores = text === undefined ? NO_RESTORES : parseRestoreRecord(text);
  if ('invalid' in restores) {
    throw new ChartError(
      `the key ${RESTORES_KEY} of the formation ConfigMap cannot be parsed: ${restores.invalid}`,
    );
  }
  return restores;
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
      : await api.update(
          CONFIG_MAP,
          {
            ...liveRecord,
            metadata: {
              ...liveRecord.metadata,
              ...withCommonMetadata(config.commonMetadata ?? {}, liveRecord.metadata),
            },
            data,
          },
          signal,
        );
  return valueOrRetry('the formation ConfigMap', outcome) !== undefined;
}

/** Adds the agents' reports to observations, and remembers the last report of an agent that stops responding. */
export class AgentReports {
  readonly #context: ChartContext;
  #last = new Map<string, AgentReport>();

  constructor(context: ChartContext) {
    this.#context = context;
  }

  async addTo(observed: ObservedRelease, signal: AbortSignal): Promise<ObservedRelease> {
    if (observed.pods.some(({ tls }) => !isPlain(tls))) {
      await this.#context.loadIdentity(signal);
    }
    const pods = await Promise.all(
      observed.pods.map(async (pod) => ({ ...pod, agent: await this.#poll(pod, signal) })),
    );
    this.#last = new Map(pods.map(({ uid, agent }) => [uid, agent]));
    return { ...observed, pods, nowMs: this.#context.nowMs() };
  }

  /** Asks the agent to read its objects now. Without this request, the agent reads them later. */
  async recheck(pod: ObservedPod, signal: AbortSignal): Promise<void> {
    await this.#get(pod, '/recheck', signal);
  }

  #get({ name, podIP = '', tls }: ObservedPod, path: string, signal: AbortSignal): Promise<HttpClientResult> {
    const { config, http } = this.#context;
    const host = urlHostOf(podIP);
    const address = isPlain(tls)
      ? { url: `http://${host}:${PORTS.agent}${path}` }
      : { url: `https://${host}:${PORTS.agentTls}${path}`, serverName: memberHostIn(config, name) };
    return http.send({ ...address, timeoutMs: STATUS_TIMEOUT_MS }, signal);
  }

  async #poll(pod: ObservedPod, signal: AbortSignal): Promise<AgentReport> {
    const { uid, podIP } = pod;
    if (podIP === undefined) {
      return { kind: 'never' };
    }
    const answer = await this.#get(pod, '/status', signal);
    const nowMs = this.#context.nowMs();
    const status = parseAgentStatus(answer.kind === 'answered' ? parseJson(answer.body) : undefined);
    if (!('invalid' in status) && status.podUid === uid) {
      return { kind: 'heard', status, reportedAtMs: nowMs, reachable: true };
    }
    const last = this.#last.get(uid);
    return last?.kind === 'heard'
      ? { ...last, reachable: false }
      : { kind: 'never', polledSinceMs: last?.polledSinceMs ?? nowMs };
  }
}
