import * as v from 'valibot';
import { APPLIED_KEY, appliedNoteIn } from '../../model/applied-note.ts';
import { parseDataReturn, RETURN_KEY } from '../../model/data-return.ts';
import { DEFRAG_ANNOTATION, freeRatioIn } from '../../model/defrag-start.ts';
import {
  FORM_WITHOUT_KEY,
  formatFormationRecord,
  parseFormationRecord,
  parseFormWithout,
  type VersionedRecord,
} from '../../model/formation-record.ts';
import { HOLD_KEY, parseHoldNote } from '../../model/hold-note.ts';
import { type Known, known, unknown } from '../../model/known.ts';
import { parseRestoreSource, RESTORE_KEY } from '../../model/restore-source.ts';
import type { SiblingPod } from '../../model/sibling.ts';
import type { HttpAnswer } from '../../runtime/http-client.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import { type ApiCallsDeps, apiCalls } from './api-calls.ts';
import type { ClusterApi, SwapOutcome, WantedSet } from './cluster-api.ts';

type HttpClusterApiOptions = ApiCallsDeps & {
  /** Such as `https://10.96.0.1:443`. */
  readonly apiUrl: string;
  readonly namespace: string;
  readonly statefulSet: string;
  readonly recordConfigMap: string;
};

const wantedSetSchema = v.object({
  metadata: v.object({
    uid: v.string(),
    deletionTimestamp: v.optional(v.string()),
    annotations: v.optional(v.record(v.string(), v.string()), {}),
  }),
  spec: v.object({ replicas: v.optional(v.pipe(v.number(), v.integer(), v.minValue(0)), 1) }),
  status: v.optional(v.object({ readyReplicas: v.optional(v.number(), 0) }), {}),
});
const recordMapSchema = v.object({
  metadata: v.object({ resourceVersion: v.string() }),
  data: v.optional(
    v.object({
      record: v.optional(v.string()),
      [FORM_WITHOUT_KEY]: v.optional(v.string(), ''),
      [RESTORE_KEY]: v.optional(v.string()),
      [RETURN_KEY]: v.optional(v.string()),
      [HOLD_KEY]: v.optional(v.string()),
      [APPLIED_KEY]: v.optional(v.string()),
    }),
    {},
  ),
});
const anyMapSchema = v.looseObject({
  metadata: v.looseObject({ resourceVersion: v.string() }),
  data: v.optional(v.record(v.string(), v.string()), {}),
});
/** etcd's container, as all our manifests call it. */
const ETCD_CONTAINER = 'etcd';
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
const podSchema = v.object({
  metadata: v.object({ uid: v.string(), deletionTimestamp: v.optional(v.string()) }),
  status: v.optional(
    v.object({
      phase: v.optional(v.string(), ''),
      podIP: v.optional(v.string(), ''),
      // How containers ended is good to know, and no reason to know nothing of the Pod.
      containerStatuses: v.optional(v.fallback(v.array(containerSchema), []), []),
    }),
  ),
});

/** The answer of the API server for an object that does not exist (meta/v1 Status). */
const notFoundSchema = v.object({ kind: v.literal('Status'), reason: v.literal('NotFound') });

/** Why the API server or an admission plugin refuses a request (meta/v1 Status). */
const refusalSchema = v.object({ kind: v.literal('Status'), message: v.pipe(v.string(), v.nonEmpty()) });
/** Messages of admission webhooks can be of any length. */
const REFUSAL_CHARS_MAX = 300;

/** The agent's calls over plain HTTP, since importing a whole Kubernetes client takes a second and 130 MB. */
export function createHttpClusterApi(options: HttpClusterApiOptions): ClusterApi {
  const base = `${options.apiUrl}/api/v1/namespaces/${options.namespace}`;
  const setUrl = `${options.apiUrl}/apis/apps/v1/namespaces/${options.namespace}/statefulsets/${options.statefulSet}`;
  const recordUrl = `${base}/configmaps/${options.recordConfigMap}`;
  const call = apiCalls(options);
  const now = (): number => options.clock.nowMs();
  return {
    readWantedSet: async (signal) => readWantedSet(await call('GET', setUrl, signal), now()),
    readRecord: async (signal) => readRecord(await call('GET', recordUrl, signal), now()),
    readPod: async (podName, signal) => readPod(await call('GET', `${base}/pods/${podName}`, signal), now()),
    swapRecord: async (record, resourceVersion, signal) => {
      const current = parseAs(anyMapSchema, await call('GET', recordUrl, signal));
      if (!current.known) {
        return { kind: 'unknown', why: current.why };
      }
      if (current.value.metadata.resourceVersion !== resourceVersion) {
        return { kind: 'conflict' };
      }
      // The whole object is sent back, so that labels and owner references stay as they are.
      const { data } = current.value;
      const next = {
        ...current.value,
        data: { ...data, record: formatFormationRecord(record, data['record']) },
      };
      return swapOutcomeOf(await call('PUT', recordUrl, signal, JSON.stringify(next)));
    },
  };
}

/**
 * A StatefulSet that is not found counts as unknown, not as size 0: data and members must never depend on its absence
 * (F84).
 */
function readWantedSet(answer: HttpAnswer, nowMs: number): Known<WantedSet> {
  const parsed = parseAs(wantedSetSchema, answer);
  if (!parsed.known) {
    return parsed;
  }
  const { metadata, spec, status } = parsed.value;
  const freeRatio = freeRatioIn(metadata.annotations[DEFRAG_ANNOTATION]);
  const set: WantedSet = {
    uid: metadata.uid,
    replicas: spec.replicas,
    deleting: metadata.deletionTimestamp !== undefined,
    ...(freeRatio === undefined ? {} : { defrag: { freeRatio, readyPods: status.readyReplicas } }),
  };
  return known(set, nowMs);
}

function readRecord(answer: HttpAnswer, nowMs: number): Known<VersionedRecord | 'absent'> {
  if (isNotFound(answer)) {
    return known('absent', nowMs);
  }
  const parsed = parseAs(recordMapSchema, answer);
  if (!parsed.known) {
    return parsed;
  }
  const { data, metadata } = parsed.value;
  const text = data.record;
  if (text === undefined) {
    return known('absent', nowMs);
  }
  const record = parseFormationRecord(text);
  if ('invalid' in record) {
    return unknown(`the formation record does not parse (${record.invalid})`);
  }
  const note = data[RESTORE_KEY];
  const restore = note === undefined ? undefined : parseRestoreSource(note);
  if (restore !== undefined && 'invalid' in restore) {
    // Without it the seed would begin with nothing where a backup is wanted.
    return unknown(`what to restore does not parse (${restore.invalid})`);
  }
  const returnText = data[RETURN_KEY];
  const dataReturn = returnText === undefined ? undefined : parseDataReturn(returnText);
  if (dataReturn !== undefined && 'invalid' in dataReturn) {
    // Without it the members would put away the only data that counts.
    return unknown(`whose data counts again does not parse (${dataReturn.invalid})`);
  }
  const holdText = data[HOLD_KEY];
  const hold = holdText === undefined ? undefined : parseHoldNote(holdText);
  if (hold !== undefined && 'invalid' in hold) {
    // Without it etcd would write to what others read.
    return unknown(`whether data is held does not parse (${hold.invalid})`);
  }
  const formWithout = parseFormWithout(data[FORM_WITHOUT_KEY] ?? '');
  const { resourceVersion } = metadata;
  return known(
    {
      record,
      resourceVersion,
      ...(formWithout.length === 0 ? {} : { formWithout }),
      ...(restore === undefined ? {} : { restore }),
      ...(dataReturn === undefined ? {} : { dataReturn }),
      ...(hold === undefined ? {} : { hold }),
      ...appliedNoteIn(data[APPLIED_KEY]),
    },
    nowMs,
  );
}

function readPod(answer: HttpAnswer, nowMs: number): Known<SiblingPod> {
  if (isNotFound(answer)) {
    return known({ kind: 'absent' }, nowMs);
  }
  const parsed = parseAs(podSchema, answer);
  if (!parsed.known) {
    return parsed;
  }
  const { metadata, status } = parsed.value;
  const etcd = status?.containerStatuses.find(({ name }) => name === ETCD_CONTAINER)?.lastState.terminated;
  const pod: SiblingPod = {
    kind: 'present',
    podUid: metadata.uid,
    address: status?.podIP ?? '',
    running: status?.phase === 'Running',
    deleting: metadata.deletionTimestamp !== undefined,
    ...(etcd === undefined
      ? {}
      : { etcdEnd: { exitCode: etcd.exitCode, reason: etcd.reason, words: etcd.message } }),
  };
  return known(pod, nowMs);
}

/** Only an answer of the API server itself proves absence: a proxy or a wrong address returns 404, too. */
function isNotFound(answer: HttpAnswer): boolean {
  return answer.kind === 'answered' && answer.status === 404 && parseBody(notFoundSchema, answer.body).known;
}

function swapOutcomeOf(answer: HttpAnswer): SwapOutcome {
  if (answer.kind === 'answered' && answer.status === 200) {
    return { kind: 'written' };
  }
  return answer.kind === 'answered' && answer.status === 409
    ? { kind: 'conflict' }
    : { kind: 'unknown', why: whyNot(answer) };
}

/** Why there is no result. If the API server explains it, its words are quoted, since people need them. */
function whyNot(answer: HttpAnswer): string {
  switch (answer.kind) {
    case 'refused':
      return 'the API server refuses connections';
    case 'answered': {
      const said = parseBody(refusalSchema, answer.body);
      const words = said.known ? `: ${said.value.message.slice(0, REFUSAL_CHARS_MAX)}` : '';
      return `the API server answered ${answer.status}${words}`;
    }
    default:
      return `the API server gave no answer (${answer.why})`;
  }
}

function parseAs<S extends v.GenericSchema>(schema: S, answer: HttpAnswer): Known<v.InferOutput<S>> {
  return answer.kind === 'answered' && answer.status === 200
    ? parseBody(schema, answer.body)
    : unknown(whyNot(answer));
}

function parseBody<S extends v.GenericSchema>(schema: S, body: string): Known<v.InferOutput<S>> {
  const json = parseJson(body);
  if (json === undefined) {
    return unknown("the API server's answer is not JSON");
  }
  const parsed = v.safeParse(schema, json);
  return parsed.success
    ? known(parsed.output, 0)
    : unknown(`the API server's answer makes no sense (${placesOf(parsed.issues)})`);
}

/** Which fields have which type, without their values: a wrong answer may quote the token that was sent. */
function placesOf(issues: readonly v.BaseIssue<unknown>[]): string {
  return issues
    .map((issue) => `${v.getDotPath(issue) ?? 'the answer'} is no ${issue.expected ?? 'such value'}`)
    .join('; ');
}
