/**
 * Pure functions that compute the response to an API request and the resulting state. Requests are rejected by the same
 * rules as in the real API server (apiserver/pkg/registry/generic/registry/store.go, Kubernetes 1.34).
 */

import * as v from 'valibot';
import { ORDINAL_MAX } from '../../model/member-names-and-urls.ts';
import { type ApiState, type ConfigMap, type Pod, putConfigMap, scaleStatefulSet } from './fake-api-state.ts';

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

/** Handles one request against `state`. */
export function answerApiRequest(state: ApiState, request: ApiRequest, nowMs: number): ApiAnswer {
  const route = routeOf(request.method, request.path);
  switch (route.kind) {
    case 'unknown':
      return errorResponse(state, 404, 'NotFound', 'the server could not find the requested resource');
    case 'not-allowed':
      return errorResponse(
        state,
        405,
        'MethodNotAllowed',
        'the server does not allow this method on the requested resource',
      );
    default:
      return route.namespace === state.namespace
        ? answerRoute(state, route, request, nowMs)
        : notFound(state, route.kind, route.name);
  }
}

/** Returns the API server's error for a body that exceeds the limit. */
export function tooLargeJson(): Json {
  return statusJson(413, 'RequestEntityTooLarge', `Request entity too large: limit is ${API_BODY_BYTES_MAX}`);
}

type Route = Exclude<ApiRoute, { readonly kind: 'unknown' | 'not-allowed' }>;

function answerRoute(state: ApiState, route: Route, request: ApiRequest, nowMs: number): ApiAnswer {
  switch (route.kind) {
    case 'statefulsets':
      return isStatefulSet(state, route.name)
        ? ok(state, statefulSetJson(state))
        : notFound(state, route.kind, route.name);
    case 'scale':
      if (!isStatefulSet(state, route.name)) {
        return notFound(state, 'statefulsets', route.name);
      }
      return route.verb === 'get' ? ok(state, scaleJson(state)) : patchScale(state, request);
    case 'configmaps':
      return route.verb === 'get'
        ? getConfigMap(state, route.name)
        : updateConfigMap(state, route.name, request, nowMs);
    case 'pods':
      return route.name === '' ? ok(state, podListJson(state)) : getPod(state, route.name);
  }
}

function getPod(state: ApiState, name: string): ApiAnswer {
  const pod = state.pods.find((each) => each.name === name);
  return pod === undefined ? notFound(state, 'pods', name) : ok(state, podJson(state, pod));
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
  if (request.contentType !== 'application/json') {
    return unsupportedMediaType(state, request.contentType);
  }
  const body = parseBody(configMapSchema, request.body);
  if (!body.ok) {
    return errorResponse(state, 400, 'BadRequest', body.why);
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
function patchScale(state: ApiState, request: ApiRequest): ApiAnswer {
  if (!PATCH_TYPES.has(request.contentType)) {
    return unsupportedMediaType(state, request.contentType);
  }
  const body = parseBody(scalePatchSchema, request.body);
  if (!body.ok) {
    return errorResponse(state, 400, 'BadRequest', body.why);
  }
  const conflict = checkPreconditions('statefulsets.apps', state.statefulSet, body.value.metadata);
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

const PATCH_TYPES: ReadonlySet<string> = new Set([
  'application/merge-patch+json',
  'application/strategic-merge-patch+json',
]);

/**
 * Checks the compare-and-swap preconditions, and returns an error message if the request has a resourceVersion or UID
 * that differs from the object's. An update without a resourceVersion is unconditional, which is allowed for ConfigMaps
 * and Scales.
 */
function checkPreconditions(
  resource: string,
  object: { readonly name: string; readonly uid: string; readonly resourceVersion: number },
  preconditions: { readonly uid?: string; readonly resourceVersion?: string },
): string | undefined {
  const operation = `Operation cannot be fulfilled on ${resource} "${object.name}"`;
  const { uid = '', resourceVersion = '' } = preconditions;
  if (uid !== '' && uid !== object.uid) {
    return `${operation}: Precondition failed: UID in precondition: ${uid}, UID in object meta: ${object.uid}`;
  }
  return resourceVersion !== '' && resourceVersion !== String(object.resourceVersion)
    ? `${operation}: the object has been modified; please apply your changes to the latest version and try again`
    : undefined;
}

type Parsed<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly why: string };

function parseBody<S extends v.GenericSchema>(schema: S, body: string): Parsed<v.InferOutput<S>> {
  let json: unknown;
  try {
    json = JSON.parse(body);
  } catch {
    return { ok: false, why: 'the body of the request is not JSON' };
  }
  const parsed = v.safeParse(schema, json);
  return parsed.success
    ? { ok: true, value: parsed.output }
    : { ok: false, why: `the body of the request was unexpected: ${v.summarize(parsed.issues)}` };
}

function isStatefulSet(state: ApiState, name: string): boolean {
  return state.statefulSet.name === name;
}

function configMapNamed(state: ApiState, name: string): ConfigMap | undefined {
  return state.configMaps.find((each) => each.name === name);
}

function ok(state: ApiState, json: Json): ApiAnswer {
  return { code: 200, json, state };
}

function notFound(state: ApiState, kind: Route['kind'], name: string): ApiAnswer {
  const resource = kind === 'statefulsets' || kind === 'scale' ? 'statefulsets.apps' : kind;
  return errorResponse(state, 404, 'NotFound', `${resource} "${name}" not found`);
}

function unsupportedMediaType(state: ApiState, contentType: string): ApiAnswer {
  return errorResponse(
    state,
    415,
    'UnsupportedMediaType',
    `the body of the request was in an unknown format: ${contentType === '' ? 'none given' : contentType}`,
  );
}

function errorResponse(state: ApiState, code: number, reason: string, message: string): ApiAnswer {
  return { code, json: statusJson(code, reason, message), state };
}

/** The target of a request. Only the routes that the agent and quorate's commands use are supported. */
type ApiRoute =
  | { readonly kind: 'unknown' }
  | { readonly kind: 'not-allowed' }
  | { readonly kind: 'statefulsets'; readonly namespace: string; readonly name: string; readonly verb: 'get' }
  | {
      readonly kind: 'scale';
      readonly namespace: string;
      readonly name: string;
      readonly verb: 'get' | 'patch';
    }
  | {
      readonly kind: 'configmaps';
      readonly namespace: string;
      readonly name: string;
      readonly verb: 'get' | 'update';
    }
  /** An empty name requests the list of Pods. */
  | { readonly kind: 'pods'; readonly namespace: string; readonly name: string; readonly verb: 'get' };

/** Returns the route of a request. `path` excludes the query string. */
function routeOf(method: string, path: string): ApiRoute {
  const apps = /^\/apis\/apps\/v1\/namespaces\/([a-z0-9-]+)\/statefulsets\/([a-z0-9.-]+)(\/scale)?$/.exec(
    path,
  );
  const core = /^\/api\/v1\/namespaces\/([a-z0-9-]+)\/(configmaps|pods)(?:\/([a-z0-9.-]+))?$/.exec(path);
  if (apps !== null) {
    const [, namespace = '', name = '', scale] = apps;
    return scale === undefined
      ? allow(method, { GET: { kind: 'statefulsets', namespace, name, verb: 'get' } })
      : allow(method, {
          GET: { kind: 'scale', namespace, name, verb: 'get' },
          PATCH: { kind: 'scale', namespace, name, verb: 'patch' },
        });
  }
  if (core !== null) {
    const [, namespace = '', resource, name = ''] = core;
    return resource === 'pods'
      ? allow(method, { GET: { kind: 'pods', namespace, name, verb: 'get' } })
      : configMapRoute(method, namespace, name);
  }
  return { kind: 'unknown' };
}

function configMapRoute(method: string, namespace: string, name: string): ApiRoute {
  return name === ''
    ? { kind: 'not-allowed' }
    : allow(method, {
        GET: { kind: 'configmaps', namespace, name, verb: 'get' },
        PUT: { kind: 'configmaps', namespace, name, verb: 'update' },
      });
}

function allow(method: string, routes: Readonly<Record<string, ApiRoute>>): ApiRoute {
  return Object.hasOwn(routes, method) ? (routes[method] ?? NOT_ALLOWED) : NOT_ALLOWED;
}

const NOT_ALLOWED: ApiRoute = { kind: 'not-allowed' };

// Renders the state as Kubernetes JSON. It includes only the fields that are needed for the agent's three API calls and
// for inspection with curl. Names and shapes follow Kubernetes 1.34 (apps/v1, v1, autoscaling/v1).

export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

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

function configMapJson(state: ApiState, configMap: ConfigMap): Json {
  return {
    kind: 'ConfigMap',
    apiVersion: 'v1',
    metadata: metadataOf(state.namespace, configMap),
    data: configMap.data,
  };
}

function podJson(state: ApiState, pod: Pod): Json {
  return { kind: 'Pod', apiVersion: 'v1', ...podBody(state, pod) };
}

/** Renders all Pods, sorted by ordinal. The list has the resourceVersion of the state. */
function podListJson(state: ApiState): Json {
  const pods = [...state.pods].sort((a, b) => a.ordinal - b.ordinal);
  return {
    kind: 'PodList',
    apiVersion: 'v1',
    metadata: { resourceVersion: String(state.resourceVersion) },
    items: pods.map((pod) => podBody(state, pod)),
  };
}

/** Renders an error response (meta/v1 Status). */
export function statusJson(code: number, reason: string, message: string): Json {
  return { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, code };
}

type Body = { readonly [key: string]: Json };

function podBody(state: ApiState, pod: Pod): Body {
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

function containersOf({ etcdEnd }: Pod): Body {
  if (etcdEnd === undefined) {
    return {};
  }
  const { exitCode, reason, words: message } = etcdEnd;
  return { containerStatuses: [{ name: 'etcd', lastState: { terminated: { exitCode, reason, message } } }] };
}

/** All Pods of a local cluster run on one node, the local machine. */
const NODE_NAME = 'localhost';

function metadataOf(
  namespace: string,
  object: {
    readonly name: string;
    readonly uid: string;
    readonly resourceVersion: number;
    readonly createdAt: string;
  },
): Body {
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
