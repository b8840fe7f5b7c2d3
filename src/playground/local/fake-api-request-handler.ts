/**
 * Pure functions that compute the response to an API request and the resulting state. Requests are rejected by the same
 * rules as in the real API server (apiserver/pkg/registry/generic/registry/store.go, Kubernetes 1.34).
 */

import * as v from 'valibot';
import { ORDINAL_MAX } from '../../model/member-names-and-urls.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import {
  type ApiState,
  configMapNamed,
  type LocalConfigMap,
  type LocalPod,
  type ObjectBase,
  putConfigMap,
  scaleStatefulSet,
  sortedPods,
} from './fake-api-state.ts';

/** A received request. `path` excludes the query string, and `body` is the complete body. */
type ApiRequest = {
  readonly method: string;
  readonly path: string;
  readonly contentType: string;
  readonly body: string;
};

/** The response and the resulting state, which is the same object if nothing was written. */
export type ApiAnswer = { readonly code: number; readonly json: Json; readonly state: ApiState };

/** The maximum size of a request body: 3 MiB, as in the real API server. */
export const API_BODY_BYTES_MAX = 3 * 1024 * 1024;

const STATEFUL_SETS = 'statefulsets.apps';

/** Handles a request for the object `name`, which is empty for a collection. */
type Handler = (state: ApiState, name: string, request: ApiRequest, nowMs: number) => ApiAnswer;

type Route = {
  /** Captures the namespace and the name. */
  readonly path: RegExp;
  readonly resource: string;
  readonly methods: Readonly<Record<string, Handler>>;
};

/** Only the routes that the agent and quorate's commands use are supported. */
const ROUTES: readonly Route[] = [
  {
    path: /^\/apis\/apps\/v1\/namespaces\/([a-z0-9-]+)\/statefulsets\/([a-z0-9.-]+)$/,
    resource: STATEFUL_SETS,
    methods: { GET: (state) => ok(state, statefulSetJson(state)) },
  },
  {
    path: /^\/apis\/apps\/v1\/namespaces\/([a-z0-9-]+)\/statefulsets\/([a-z0-9.-]+)\/scale$/,
    resource: STATEFUL_SETS,
    methods: { GET: (state) => ok(state, scaleJson(state)), PATCH: patchScale },
  },
  { path: /^\/api\/v1\/namespaces\/([a-z0-9-]+)\/configmaps$/, resource: 'configmaps', methods: {} },
  {
    path: /^\/api\/v1\/namespaces\/([a-z0-9-]+)\/configmaps\/([a-z0-9.-]+)$/,
    resource: 'configmaps',
    methods: { GET: getConfigMap, PUT: updateConfigMap },
  },
  {
    path: /^\/api\/v1\/namespaces\/([a-z0-9-]+)\/pods(?:\/([a-z0-9.-]+))?$/,
    resource: 'pods',
    methods: { GET: (state, name) => (name === '' ? ok(state, podListJson(state)) : getPod(state, name)) },
  },
];

/** Handles one request against `state`. */
export function answerApiRequest(state: ApiState, request: ApiRequest, nowMs: number): ApiAnswer {
  const route = ROUTES.find(({ path }) => path.test(request.path));
  if (route === undefined) {
    return errorResponse(state, 404, 'NotFound', 'the server could not find the requested resource');
  }
  const handler = route.methods[request.method];
  if (handler === undefined) {
    const message = 'the server does not allow this method on the requested resource';
    return errorResponse(state, 405, 'MethodNotAllowed', message);
  }
  const [, namespace, name = ''] = route.path.exec(request.path) ?? [];
  const isOtherStatefulSet = route.resource === STATEFUL_SETS && name !== state.statefulSet.name;
  return namespace !== state.namespace || isOtherStatefulSet
    ? notFound(state, route.resource, name)
    : handler(state, name, request, nowMs);
}

function getPod(state: ApiState, name: string): ApiAnswer {
  const pod = state.pods.find((each) => each.name === name);
  return pod === undefined
    ? notFound(state, 'pods', name)
    : ok(state, { kind: 'Pod', apiVersion: 'v1', ...podBody(state, pod) });
}

function getConfigMap(state: ApiState, name: string): ApiAnswer {
  const configMap = configMapNamed(state, name);
  return configMap === undefined
    ? notFound(state, 'configmaps', name)
    : ok(state, configMapJson(state, configMap));
}

const configMapSchema = v.object({
  metadata: v.object({
    name: v.optional(v.string(), ''),
    uid: v.optional(v.string(), ''),
    resourceVersion: v.optional(v.string(), ''),
  }),
  data: v.optional(v.nullable(v.record(v.string(), v.string())), {}),
});

function updateConfigMap(state: ApiState, name: string, request: ApiRequest, nowMs: number): ApiAnswer {
  const body = parseBody(state, request, ['application/json'], configMapSchema);
  if ('code' in body) {
    return body;
  }
  const { metadata, data } = body.value;
  if (metadata.name !== '' && metadata.name !== name) {
    return errorResponse(
      state,
      400,
      'BadRequest',
      `the name of the object (${metadata.name}) does not match the name on the URL (${name})`,
    );
  }
  const before = configMapNamed(state, name);
  if (before === undefined) {
    return notFound(state, 'configmaps', name);
  }
  const conflict = checkPreconditions('configmaps', before, metadata);
  if (conflict !== undefined) {
    return errorResponse(state, 409, 'Conflict', conflict);
  }
  const next = putConfigMap(state, { name, uid: before.uid, data: data ?? {} }, nowMs);
  return ok(next, configMapJson(next, configMapNamed(next, name) ?? before));
}

const scalePatchSchema = v.object({
  metadata: v.optional(
    v.object({ uid: v.optional(v.string(), ''), resourceVersion: v.optional(v.string(), '') }),
    {},
  ),
  spec: v.optional(v.object({ replicas: v.optional(v.pipe(v.number(), v.integer())) }), {}),
});

/** Applies a merge patch to the Scale. Only `spec.replicas` can be changed. */
function patchScale(state: ApiState, _name: string, request: ApiRequest): ApiAnswer {
  const types = ['application/merge-patch+json', 'application/strategic-merge-patch+json'];
  const body = parseBody(state, request, types, scalePatchSchema);
  if ('code' in body) {
    return body;
  }
  const conflict = checkPreconditions(STATEFUL_SETS, state.statefulSet, body.value.metadata);
  if (conflict !== undefined) {
    return errorResponse(state, 409, 'Conflict', conflict);
  }
  const replicas = body.value.spec.replicas ?? state.statefulSet.replicas;
  if (replicas < 0 || replicas > ORDINAL_MAX + 1) {
    return errorResponse(
      state,
      422,
      'Invalid',
      `Scale "${state.statefulSet.name}" is invalid: spec.replicas: Invalid value: ${replicas}: must be from 0 to ${ORDINAL_MAX + 1}`,
    );
  }
  const next = scaleStatefulSet(state, replicas);
  return ok(next, scaleJson(next));
}

/**
 * Checks the compare-and-swap preconditions, and returns an error message if the request has a resourceVersion or UID
 * that differs from the object's. An update without a resourceVersion is unconditional, which is allowed for ConfigMaps
 * and Scales.
 */
function checkPreconditions(
  resource: string,
  object: ObjectBase,
  { uid, resourceVersion }: { readonly uid: string; readonly resourceVersion: string },
): string | undefined {
  const operation = `Operation cannot be fulfilled on ${resource} "${object.name}"`;
  if (uid !== '' && uid !== object.uid) {
    return `${operation}: Precondition failed: UID in precondition: ${uid}, UID in object meta: ${object.uid}`;
  }
  return resourceVersion !== '' && resourceVersion !== String(object.resourceVersion)
    ? `${operation}: the object has been modified; please apply your changes to the latest version and try again`
    : undefined;
}

/** Parses the body of a request, or returns the error response. */
function parseBody<S extends v.GenericSchema>(
  state: ApiState,
  { contentType, body }: ApiRequest,
  contentTypes: readonly string[],
  schema: S,
): { readonly value: v.InferOutput<S> } | ApiAnswer {
  if (!contentTypes.includes(contentType)) {
    const message = `the body of the request was in an unknown format: ${contentType || 'none given'}`;
    return errorResponse(state, 415, 'UnsupportedMediaType', message);
  }
  const json = parseJson(body);
  const parsed = v.safeParse(schema, json);
  if (parsed.success) {
    return { value: parsed.output };
  }
  const why = json === undefined ? 'is not JSON' : `was unexpected: ${v.summarize(parsed.issues)}`;
  return errorResponse(state, 400, 'BadRequest', `the body of the request ${why}`);
}

function ok(state: ApiState, json: Json): ApiAnswer {
  return { code: 200, json, state };
}

function notFound(state: ApiState, resource: string, name: string): ApiAnswer {
  return errorResponse(state, 404, 'NotFound', `${resource} "${name}" not found`);
}

/** Returns an error response (meta/v1 Status), which leaves the state unchanged. */
export function errorResponse(state: ApiState, code: number, reason: string, message: string): ApiAnswer {
  const json = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, code };
  return { code, json, state };
}

// Renders the state as Kubernetes JSON. It includes only the fields that are needed for the agent's three API calls and
// for inspection with curl. Names and shapes follow Kubernetes 1.34 (apps/v1, v1, autoscaling/v1).

type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

/** Renders the StatefulSet. Its status counts the Pods that currently exist. */
function statefulSetJson(state: ApiState): Json {
  const { statefulSet } = state;
  return {
    kind: 'StatefulSet',
    apiVersion: 'apps/v1',
    metadata: {
      ...metadataOf(state.namespace, statefulSet),
      generation: statefulSet.generation,
      ...(statefulSet.deletionTimestamp === null ? {} : { deletionTimestamp: statefulSet.deletionTimestamp }),
    },
    spec: {
      replicas: statefulSet.replicas,
      selector: { matchLabels: labelsOf(state) },
      serviceName: `${statefulSet.name}-peer`,
      podManagementPolicy: 'Parallel',
      updateStrategy: { type: 'OnDelete' },
    },
    status: { observedGeneration: statefulSet.generation, replicas: state.pods.length },
  };
}

/** Renders the scale subresource. */
function scaleJson(state: ApiState): Json {
  const { statefulSet } = state;
  return {
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    metadata: metadataOf(state.namespace, statefulSet),
    spec: { replicas: statefulSet.replicas },
    status: {
      replicas: state.pods.length,
      selector: Object.entries(labelsOf(state))
        .map(([key, value]) => `${key}=${value}`)
        .join(','),
    },
  };
}

function configMapJson(state: ApiState, configMap: LocalConfigMap): Json {
  return {
    kind: 'ConfigMap',
    apiVersion: 'v1',
    metadata: metadataOf(state.namespace, configMap),
    data: configMap.data,
  };
}

/** Renders all Pods, sorted by ordinal. The list has the resourceVersion of the state. */
function podListJson(state: ApiState): Json {
  return {
    kind: 'PodList',
    apiVersion: 'v1',
    metadata: { resourceVersion: String(state.resourceVersion) },
    items: sortedPods(state).map((pod) => podBody(state, pod)),
  };
}

type Body = { readonly [key: string]: Json };

function podBody(state: ApiState, pod: LocalPod): Body {
  const deletion =
    pod.deletion === null
      ? {}
      : {
          deletionTimestamp: pod.deletion.timestamp,
          deletionGracePeriodSeconds: pod.deletion.graceSeconds,
        };
  const address = pod.podIp === null ? {} : { podIP: pod.podIp, podIPs: [{ ip: pod.podIp }] };
  return {
    metadata: {
      ...metadataOf(state.namespace, pod),
      labels: { ...labelsOf(state), 'statefulset.kubernetes.io/pod-name': pod.name },
      ...deletion,
    },
    spec: {
      nodeName: NODE_NAME,
      hostname: pod.name,
      subdomain: `${state.statefulSet.name}-peer`,
      restartPolicy: 'Always',
    },
    status: { phase: pod.phase, ...address, ...containersOf(pod) },
  };
}

function containersOf({ etcdEnd }: LocalPod): Body {
  if (etcdEnd === undefined) {
    return {};
  }
  const { exitCode, reason, words: message } = etcdEnd;
  return { containerStatuses: [{ name: 'etcd', lastState: { terminated: { exitCode, reason, message } } }] };
}

/** All Pods of a local cluster run on one node, the local machine. */
const NODE_NAME = 'localhost';

function metadataOf(namespace: string, object: ObjectBase): Body {
  return {
    name: object.name,
    namespace,
    uid: object.uid,
    resourceVersion: String(object.resourceVersion),
    creationTimestamp: object.createdAt,
  };
}

function labelsOf(state: ApiState): Readonly<Record<string, string>> {
  return { 'app.kubernetes.io/name': 'etcd', 'app.kubernetes.io/instance': state.statefulSet.name };
}
