import * as v from 'valibot';
import { explanationIn, failureOf } from '../../adapters/kube/api-call-outcome.ts';
import type { ApiResponse } from '../../adapters/kube/api-transport.ts';
import type { ConfigMap, Namespace, Pod, StatefulSet } from '../../adapters/kube/kubernetes-models.ts';
import { REFUSING_CONNECTIONS } from '../../adapters/kube/node-http-sender.ts';
import { schemaFor } from '../../adapters/kube/object-schema.ts';
import { formatFormationRecord, type VersionedRecord } from '../../model/cluster-formation-record.ts';
import { DEFRAG_ANNOTATION, freeRatioIn } from '../../model/defrag-at-startup.ts';
import { parseFormationData } from '../../model/formation-config-map.ts';
import { type Known, known, unknown } from '../../model/known-or-unknown-value.ts';
import type { SiblingPod } from '../../model/peer-pod-state.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import { type ApiCallsDeps, createApiCaller } from './api-server-requests.ts';
import type { DesiredStatefulSet, KubernetesClient, SwapOutcome } from './kubernetes-client-interface.ts';

type HttpClusterApiOptions = ApiCallsDeps & {
  readonly namespace: string;
  readonly statefulSet: string;
  readonly recordConfigMap: string;
};

const statefulSetSchema = schemaFor<StatefulSet>()(
  v.object({
    metadata: v.object({
      uid: v.string(),
      deletionTimestamp: v.optional(v.string()),
      annotations: v.optional(v.record(v.string(), v.string()), {}),
    }),
    spec: v.object({ replicas: v.optional(v.pipe(v.number(), v.integer(), v.minValue(0)), 1) }),
    status: v.optional(v.object({ readyReplicas: v.optional(v.number(), 0) }), {}),
  }),
);
const namespaceSchema = schemaFor<Namespace>()(
  v.object({ metadata: v.object({ deletionTimestamp: v.optional(v.string()) }) }),
);
const anyMapSchema = schemaFor<ConfigMap>()(
  v.looseObject({
    metadata: v.looseObject({ resourceVersion: v.string() }),
    data: v.optional(v.record(v.string(), v.string()), {}),
  }),
);
/** The names of the containers in all quorate manifests. */
const [ETCD_CONTAINER, AGENT_CONTAINER] = ['etcd', 'agent'];
const containerSchema = v.object({
  name: v.string(),
  lastState: v.optional(
    v.object({
      terminated: v.optional(
        v.object({
          exitCode: v.number(),
          reason: v.optional(v.string(), ''),
          message: v.optional(v.string(), ''),
        }),
      ),
    }),
    {},
  ),
});
const namesSchema = v.optional(v.array(v.object({ name: v.string() })), []);
const podSchema = schemaFor<Pod>()(
  v.object({
    metadata: v.object({ uid: v.string(), deletionTimestamp: v.optional(v.string()) }),
    spec: v.optional(v.object({ containers: namesSchema, initContainers: namesSchema }), {}),
    status: v.optional(
      v.object({
        phase: v.optional(v.string(), ''),
        podIP: v.optional(v.string(), ''),
        // Termination states are optional information. A parse failure here must not discard the rest of the Pod.
        containerStatuses: v.optional(v.fallback(v.array(containerSchema), []), []),
      }),
    ),
  }),
);

/** Messages of admission webhooks can be of any length. */
const REJECTION_CHARS_MAX = 300;

/** Implements `KubernetesClient` with direct HTTP requests, because a Kubernetes client needs too much memory (ADR 0007). */
export function createHttpKubernetesClient(options: HttpClusterApiOptions): KubernetesClient {
  const base = `/api/v1/namespaces/${options.namespace}`;
  const setPath = `/apis/apps/v1/namespaces/${options.namespace}/statefulsets/${options.statefulSet}`;
  const recordPath = `${base}/configmaps/${options.recordConfigMap}`;
  const call = createApiCaller(options);
  const now = (): number => options.clock.nowMs();

  return {
    readStatefulSet: async (signal) => parseStatefulSet(await call('GET', setPath, signal), now()),
    readRecord: async (signal) => parseRecord(await call('GET', recordPath, signal), now()),
    readPod: async (podName, signal) => parsePod(await call('GET', `${base}/pods/${podName}`, signal), now()),
    isNamespaceDeleting: async (signal) => {
      const answer = await call('GET', base, signal);
      if (answer.kind === 'answered' && [401, 403].includes(answer.status)) {
        return known('denied', now());
      }
      const read = parseAs(namespaceSchema, answer);
      return read.known ? known(read.value.metadata.deletionTimestamp !== undefined, now()) : read;
    },
    swapRecord: async (record, resourceVersion, signal) => {
      const current = parseAs(anyMapSchema, await call('GET', recordPath, signal));
      if (!current.known) {
        return { kind: 'unknown', why: current.why };
      }
      if (current.value.metadata.resourceVersion !== resourceVersion) {
        return { kind: 'conflict' };
      }
      // Send the entire object back, so that labels and owner references are preserved.
      const { data } = current.value;
      const next = {
        ...current.value,
        data: { ...data, record: formatFormationRecord(record, data['record']) },
      };
      return swapOutcomeOf(await call('PUT', recordPath, signal, JSON.stringify(next)));
    },
  };
}

/**
 * Parses the StatefulSet. A missing StatefulSet counts as unknown, not as size 0: its absence must never affect data or
 * membership (F84).
 */
function parseStatefulSet(answer: ApiResponse, nowMs: number): Known<DesiredStatefulSet> {
  const parsed = parseAs(statefulSetSchema, answer);
  if (!parsed.known) {
    return parsed;
  }
  const { metadata, spec, status } = parsed.value;
  const freeRatio = freeRatioIn(metadata.annotations[DEFRAG_ANNOTATION]);
  const set: DesiredStatefulSet = {
    uid: metadata.uid,
    replicas: spec.replicas,
    deleting: metadata.deletionTimestamp !== undefined,
    ...(freeRatio === undefined ? {} : { defrag: { freeRatio, readyPods: status.readyReplicas } }),
  };
  return known(set, nowMs);
}

function parseRecord(answer: ApiResponse, nowMs: number): Known<VersionedRecord | 'absent'> {
  if (isNotFound(answer)) {
    return known('absent', nowMs);
  }
  const parsed = parseAs(anyMapSchema, answer);
  if (!parsed.known) {
    return parsed;
  }
  const { data, metadata } = parsed.value;
  if (data['record'] === undefined) {
    return known('absent', nowMs);
  }
  const entries = parseFormationData(data);
  return 'invalid' in entries
    ? unknown(`the formation record cannot be parsed (${entries.invalid})`)
    : known({ ...entries, resourceVersion: metadata.resourceVersion }, nowMs);
}

function parsePod(answer: ApiResponse, nowMs: number): Known<SiblingPod> {
  if (isNotFound(answer)) {
    return known({ kind: 'absent' }, nowMs);
  }
  const parsed = parseAs(podSchema, answer);
  if (!parsed.known) {
    return parsed;
  }
  const { metadata, spec, status } = parsed.value;
  const names = [...spec.initContainers, ...spec.containers].map(({ name }) => name);
  const etcd = status?.containerStatuses.find(({ name }) => name === ETCD_CONTAINER)?.lastState.terminated;
  const pod: SiblingPod = {
    kind: 'present',
    podUid: metadata.uid,
    address: status?.podIP ?? '',
    running: status?.phase === 'Running',
    deleting: metadata.deletionTimestamp !== undefined,
    ...(names.length > 0 && !names.includes(AGENT_CONTAINER) && { hasNoAgent: true }),
    ...(etcd === undefined
      ? {}
      : { etcdEnd: { exitCode: etcd.exitCode, reason: etcd.reason, words: etcd.message } }),
  };
  return known(pod, nowMs);
}

/** Returns whether the API server itself reported NotFound. A proxy or a wrong address can also return 404. */
function isNotFound(answer: ApiResponse): boolean {
  return answer.kind === 'answered' && failureOf(answer.status, parseJson(answer.body)).kind === 'not-found';
}

function swapOutcomeOf(answer: ApiResponse): SwapOutcome {
  if (answer.kind === 'answered' && answer.status === 200) {
    return { kind: 'written' };
  }
  return answer.kind === 'answered' && answer.status === 409
    ? { kind: 'conflict' }
    : { kind: 'unknown', why: describeFailure(answer) };
}

/** Describes why a request failed. Quotes the API server's explanation, if there is one, because users need it. */
function describeFailure(answer: ApiResponse): string {
  if (answer.kind === 'unknown') {
    return answer.why === REFUSING_CONNECTIONS
      ? answer.why
      : `the API server did not respond (${answer.why})`;
  }
  const message = explanationIn(parseJson(answer.body))?.message;
  const detail = message ? `: ${message.slice(0, REJECTION_CHARS_MAX)}` : '';
  return `the API server returned HTTP ${answer.status}${detail}`;
}

function parseAs<S extends v.GenericSchema>(schema: S, answer: ApiResponse): Known<v.InferOutput<S>> {
  if (answer.kind !== 'answered' || answer.status !== 200) {
    return unknown(describeFailure(answer));
  }
  const json = parseJson(answer.body);
  if (json === undefined) {
    return unknown("the API server's response is not JSON");
  }
  const parsed = v.safeParse(schema, json);
  return parsed.success
    ? known(parsed.output, 0)
    : unknown(`the API server's response has an unexpected format (${describeIssues(parsed.issues)})`);
}

/**
 * Lists the invalid fields and their expected types. Omits values, because a bad response may echo the request's token.
 */
function describeIssues(issues: readonly v.BaseIssue<unknown>[]): string {
  return issues
    .map(
      (issue) =>
        `${v.getDotPath(issue) ?? 'the response'}: expected ${issue.expected ?? 'a different value'}`,
    )
    .join('; ');
}
