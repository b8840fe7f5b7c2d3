import * as v from 'valibot';
import { type Outcome, outcomeOf } from './api-call-outcome.ts';
import type { ApiRequest, ApiTransport } from './api-transport.ts';
import { isLiveObject } from './kube-object.ts';
import type { DeleteOptions, Eviction, KubeObject, LiveObject } from './kubernetes-models.ts';
import type {
  ObjectDryRunner,
  ObjectName,
  ObjectPage,
  ObjectReader,
  ObjectScope,
  ObjectWriter,
  PageQuery,
  PodEvictor,
  RecordClient,
  RemoveOptions,
} from './object-client-interface.ts';
import { readWatch } from './read-watch-stream.ts';
import { POD, type ResourceLocation, type ResourceType, resourcePath } from './resource-type.ts';

type HttpObjectApiOptions = {
  readonly transport: ApiTransport;
  /** The field manager for server-side apply. */
  readonly fieldManager: string;
};

/** A healthy API server responds in milliseconds, but admission webhooks may take up to 10 s by default. */
const CALL_TIMEOUT_MS = 15_000;
/** Longer, because a page of objects is sent in a single response. */
const LIST_TIMEOUT_MS = 30_000;
/** The timeout until a watch starts. A server that must fill its cache first takes seconds. */
const WATCH_START_TIMEOUT_MS = 30_000;
/** etcd rejects values above 1.5 MiB. As JSON, an object may be a few times that size. */
const OBJECT_BYTES_MAX = 8 * 1024 * 1024;
/** Enough for a page of a hundred large objects. If a page is larger, the caller must request smaller pages. */
const PAGE_BYTES_MAX = 32 * 1024 * 1024;

/** Creates an HTTP client for the Kubernetes API: reads, server-side apply, and create and update for small objects. */
export function createHttpObjectClient(
  options: HttpObjectApiOptions,
): ObjectReader & ObjectWriter & RecordClient & ObjectDryRunner & PodEvictor {
  const { transport } = options;
  const send = async <T extends KubeObject>(
    call: Call,
    signal: AbortSignal,
  ): Promise<Outcome<LiveObject<T>>> =>
    outcomeOf(await transport.exchange(requestOf(call), signal), liveObjectOf<T>);
  const manager = { fieldManager: options.fieldManager };

  const apply = <T extends KubeObject>(
    type: ResourceType<T>,
    object: KubeObject,
    place: ResourceLocation,
    signal: AbortSignal,
    fieldManager = options.fieldManager,
    dryRun?: 'All',
  ): Promise<Outcome<LiveObject<T>>> => {
    // `force` is safe, because the operator applies only fields that it alone should manage.
    const query = { fieldManager, force: 'true', dryRun };
    const call = { method: 'PATCH', contentType: 'application/apply-patch+yaml' } as const;
    return send({ ...call, path: pathOf(type, place, query), body: bodyOf(type, object) }, signal);
  };

  const creation = (
    type: ResourceType,
    object: KubeObject,
    query: Readonly<Record<string, string>>,
  ): Call => {
    const path = pathOf(type, { namespace: object.metadata.namespace }, { ...manager, ...query });
    return { method: 'POST', path, body: bodyOf(type, object) };
  };

  return {
    read: (type, name, signal) => send({ method: 'GET', path: pathOf(type, name) }, signal),
    list: async <T extends KubeObject>(type: ResourceType<T>, query: PageQuery, signal: AbortSignal) => {
      const { limit, continueToken, ...scope } = query;
      const page = { ...selection(scope), limit: String(limit), continue: continueToken };
      const path = pathOf(type, { namespace: scope.namespace }, page);
      const bounds = { timeoutMs: LIST_TIMEOUT_MS, bodyBytesMax: PAGE_BYTES_MAX };
      return outcomeOf(await transport.exchange({ method: 'GET', path, ...bounds }, signal), pageOf<T>);
    },
    watch: (type, query, signal) => {
      const path = watchPathOf(type, query);
      const bounds = { timeoutMs: WATCH_START_TIMEOUT_MS, bodyBytesMax: OBJECT_BYTES_MAX };
      return readWatch(transport, { method: 'GET', path, ...bounds }, query.silenceMsMax, signal);
    },
    apply: (type, object, signal, owner) => apply(type, object, nameOf(object), signal, owner),
    dryRunApply: (type, object, signal) => apply(type, object, nameOf(object), signal, undefined, 'All'),
    applyStatus: (type, object, signal, owner) =>
      apply(type, object, { ...nameOf(object), subresource: 'status' }, signal, owner),
    removeFinalizer: async (type, object, finalizer, signal) =>
      failedTestAsConflict(await send(finalizerRemoval(type, object, finalizer), signal)),
    remove: async (type, name, removal, signal) => {
      const body = deleteOptions(removal);
      const request = requestOf({ method: 'DELETE', path: pathOf(type, name), body });
      return outcomeOf(await transport.exchange(request, signal), () => 'accepted');
    },
    evict: async (pod, uid, signal) => {
      const path = pathOf(POD, { ...pod, subresource: 'eviction' });
      const request = requestOf({ method: 'POST', path, body: eviction(pod, uid) });
      return outcomeOf(await transport.exchange(request, signal), () => 'accepted');
    },
    create: (type, object, signal) => send(creation(type, object, {}), signal),
    dryRunCreate: async (type, object, signal) => {
      const request = requestOf(creation(type, object, { dryRun: 'All' }));
      return outcomeOf(await transport.exchange(request, signal), () => 'accepted');
    },
    update: (type, object, signal) => {
      const path = pathOf(type, nameOf(object), manager);
      return send({ method: 'PUT', path, body: bodyOf(type, object) }, signal);
    },
  };
}

type Call = Pick<ApiRequest, 'method' | 'path'> & { readonly body?: string; readonly contentType?: string };

function watchPathOf(
  type: ResourceType,
  { resourceVersion, timeoutSeconds, ...scope }: Parameters<ObjectReader['watch']>[1],
): string {
  return pathOf(
    type,
    { namespace: scope.namespace },
    {
      ...selection(scope),
      watch: 'true',
      allowWatchBookmarks: 'true',
      resourceVersion,
      timeoutSeconds: String(timeoutSeconds),
    },
  );
}

function finalizerRemoval(
  type: ResourceType,
  { namespace, name, uid, finalizers }: Parameters<ObjectWriter['removeFinalizer']>[1],
  finalizer: string,
): Call {
  const path = `/metadata/finalizers/${finalizers.indexOf(finalizer)}`;
  const patch = [
    { op: 'test', path: '/metadata/uid', value: uid },
    { op: 'test', path, value: finalizer },
    { op: 'remove', path },
  ];
  const contentType = 'application/json-patch+json';
  return {
    method: 'PATCH',
    contentType,
    path: pathOf(type, { namespace, name }),
    body: JSON.stringify(patch),
  };
}

/**
 * Converts a failed JSON Patch `test` to a conflict. The API server reports it with 422 and this message; admission
 * policies also use 422, but with their own messages.
 */
function failedTestAsConflict(outcome: Outcome<LiveObject>): Outcome<LiveObject> {
  return outcome.kind === 'refused' &&
    outcome.status === 422 &&
    outcome.message.startsWith('the server rejected our request')
    ? { kind: 'conflict', reason: 'Conflict', message: 'the finalizers have changed' }
    : outcome;
}

function requestOf(call: Call): ApiRequest {
  const contentType = call.body === undefined ? {} : { contentType: 'application/json' };
  return { ...contentType, ...call, timeoutMs: CALL_TIMEOUT_MS, bodyBytesMax: OBJECT_BYTES_MAX };
}

function pathOf(
  type: ResourceType,
  place: ResourceLocation,
  query: Readonly<Record<string, string | undefined>> = {},
): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value !== undefined) {
      parameters.set(name, value);
    }
  }
  const text = parameters.toString();
  return `${resourcePath(type, place)}${text === '' ? '' : `?${text}`}`;
}

function selection(scope: ObjectScope): Readonly<Record<string, string | undefined>> {
  return { labelSelector: scope.labelSelector, fieldSelector: scope.fieldSelector };
}

function nameOf(object: KubeObject): ObjectName {
  return { namespace: object.metadata.namespace, name: object.metadata.name };
}

/** Serializes an object with its apiVersion and kind, which list items lack but which are required on a write. */
function bodyOf(type: ResourceType, object: KubeObject): string {
  return JSON.stringify({ ...object, apiVersion: type.apiVersion, kind: type.kind });
}

function deleteOptions(options: RemoveOptions): string {
  const { uid, resourceVersion, propagation, gracePeriodSeconds } = options;
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'DeleteOptions',
    preconditions: { uid, resourceVersion },
    propagationPolicy: propagation,
    gracePeriodSeconds,
  } satisfies DeleteOptions);
}

function eviction(metadata: ObjectName, uid: string): string {
  const deleteOptions: DeleteOptions = { preconditions: { uid } };
  return JSON.stringify({
    apiVersion: 'policy/v1',
    kind: 'Eviction',
    metadata,
    deleteOptions,
  } satisfies Eviction);
}

function liveObjectOf<T extends KubeObject>(json: unknown): LiveObject<T> | undefined {
  return isLiveObject<T>(json) ? json : undefined;
}

const pageSchema = v.object({
  metadata: v.object({ resourceVersion: v.string(), continue: v.optional(v.string(), '') }),
  items: v.nullish(v.array(v.unknown()), []),
});

function pageOf<T extends KubeObject>(json: unknown): ObjectPage<T> | undefined {
  const parsed = v.safeParse(pageSchema, json);
  if (!parsed.success) {
    return undefined;
  }
  const { metadata, items } = parsed.output;
  const token = metadata.continue === '' ? undefined : metadata.continue;
  return items.every(isLiveObject<T>)
    ? { items, resourceVersion: metadata.resourceVersion, continueToken: token }
    : undefined;
}
