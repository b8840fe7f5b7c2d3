/** Calls the Kubernetes API, and turns each failure into an error that says what to do. */

import type { AccessReviewRequest } from '../adapters/kube/access-review.ts';
import { checkAccess } from '../adapters/kube/access-review.ts';
import { type Failure, failureText, type Outcome } from '../adapters/kube/api-call-outcome.ts';
import type { KubeObject, LiveObject, PartialObject } from '../adapters/kube/kubernetes-models.ts';
import { listAllPages } from '../adapters/kube/list-all-pages.ts';
import type { ObjectName, ObjectReader, ObjectScope } from '../adapters/kube/object-client-interface.ts';
import { readPodLog } from '../adapters/kube/pod-log.ts';
import type { ResourceType } from '../adapters/kube/resource-type.ts';
import { waitForServerMinor } from '../adapters/kube/server-version.ts';
import type { KubernetesConnection } from './connect-to-kubernetes.ts';
import { PluginError } from './plugin-error.ts';

/** The connection of one command, and the signal that aborts all of its requests when the user interrupts it. */
export type CommandContext = KubernetesConnection & { readonly signal: AbortSignal };

/** Returns API calls that throw a `PluginError` if they fail. */
export function checkedApi(context: CommandContext) {
  const { signal } = context;
  const resultOf = async <T>(
    verb: FailedApiRequest['verb'],
    type: ResourceType,
    call: Promise<Outcome<T>>,
  ): Promise<T> => {
    const outcome = await call;
    if (outcome.kind !== 'done') {
      throw await explainFailure(context, { verb, type }, outcome);
    }
    return outcome.value;
  };

  return {
    /** Returns undefined if the object does not exist. */
    find: async <T extends KubeObject>(
      type: ResourceType<T>,
      place: ObjectName,
    ): Promise<LiveObject<T> | undefined> => {
      const outcome = await context.api.read(type, place, signal);
      return outcome.kind === 'not-found' ? undefined : resultOf('get', type, Promise.resolve(outcome));
    },
    list: <T extends KubeObject>(type: ResourceType<T>, scope: ObjectScope) =>
      resultOf('list', type, listAll(context.api, type, scope, signal)),
    create: <T extends KubeObject>(type: ResourceType<T>, object: NoInfer<T>) =>
      resultOf(
        'create',
        type,
        context.api.create(type, { apiVersion: type.apiVersion, kind: type.kind, ...object }, signal),
      ),
    dryRunCreate: <T extends KubeObject>(type: ResourceType<T>, object: NoInfer<T>) =>
      resultOf('create', type, context.api.dryRunCreate(type, object, signal)),
    update: <T extends KubeObject>(type: ResourceType<T>, object: NoInfer<T>) =>
      resultOf('update', type, context.api.update(type, object, signal)),
    apply: <T extends KubeObject>(type: ResourceType<T>, object: NoInfer<PartialObject<T>>) =>
      resultOf('patch', type, context.api.apply(type, object, signal)),
    remove: (type: ResourceType, { metadata: { namespace, name, uid } }: LiveObject) =>
      resultOf('delete', type, context.api.remove(type, { namespace, name }, { uid }, signal)),
  };
}

export type CheckedApi = ReturnType<typeof checkedApi>;

const CLEAN_UP_MS_MAX = 10_000;

/** Deletes an object that the command created for itself, even if the user has interrupted the command. */
export async function cleanUp(
  { api, namespace }: CommandContext,
  type: ResourceType,
  { name, uid }: { readonly name: string; readonly uid?: string },
): Promise<void> {
  const signal = AbortSignal.timeout(CLEAN_UP_MS_MAX);
  await api.remove(type, { namespace, name }, { uid, propagation: 'Background' }, signal);
}

/** The oldest Kubernetes minor version that supports quorate's CRDs. */
const MINOR_MIN = 22;

/** The request that failed, such as "list" on Pods. */
type FailedApiRequest = { readonly verb: string; readonly type: ResourceType };

/** Converts an API failure into the error that the command prints before it exits. */
export async function explainFailure(
  context: CommandContext,
  { verb, type }: FailedApiRequest,
  failure: Failure,
): Promise<PluginError> {
  const { namespace, server } = context;
  if (failure.kind === 'unknown') {
    return new PluginError(
      'API_SERVER_UNREACHABLE',
      `no usable response from the API server ${server} (${failure.why}). Check the connection with \`kubectl version\`.`,
    );
  }

  switch (failure.kind === 'refused' ? failure.status : undefined) {
    case 401:
      return new PluginError(
        'ACCESS_DENIED',
        `the API server ${server} rejected your credentials. Log in again, or choose another --context.`,
      );
    case 403:
      return new PluginError(
        'ACCESS_DENIED',
        `you do not have permission to ${verb} ${type.plural} in namespace ${namespace}. Ask for the ${verb === 'list' || verb === 'get' ? 'view' : 'edit'} role in that namespace, or choose another --namespace.`,
      );
    case 404:
      return new PluginError('DEFINITIONS_MISSING', await explainMissingCrd(context, type));
    default:
      return new PluginError(
        'REQUEST_REFUSED',
        `the API server rejected the request to ${verb} ${type.plural}: ${failureText(failure)}.`,
      );
  }
}

async function explainMissingCrd(
  { transport, server, signal }: CommandContext,
  { kind, apiVersion }: ResourceType,
): Promise<string> {
  const onFailure = (why: string): never => {
    throw new Error(why);
  };
  const retry = { random: Math.random, pause: async () => undefined, onFailure };
  const minor = await waitForServerMinor(transport, retry, signal).catch(() => undefined);
  return minor !== undefined && minor < MINOR_MIN
    ? `the Kubernetes cluster at ${server} runs version 1.${minor}, but ${kind} requires 1.${MINOR_MIN} or later. Upgrade Kubernetes, or choose another --context.`
    : `the CRD for ${kind} (${apiVersion}) is not installed in the Kubernetes cluster at ${server}. Install the operator, or choose another --context.`;
}

/**
 * Checks an RBAC permission before a command changes anything. If the check itself fails, the command continues,
 * because the API server enforces the permission anyway.
 *
 * @throws PluginError ACCESS_DENIED
 */
export async function requirePermission(
  { transport, namespace, signal }: CommandContext,
  verb: AccessReviewRequest['verb'],
  { apiVersion, plural: resource }: Pick<ResourceType, 'apiVersion' | 'plural'>,
): Promise<void> {
  const group = apiVersion.replace(/\/?[^/]+$/, '');
  const review = await checkAccess(transport, { verb, group, resource, namespace }, signal);
  if (review.kind === 'done' && !review.value) {
    throw new PluginError(
      'ACCESS_DENIED',
      `you do not have permission to ${verb} ${resource} in namespace ${namespace}. Ask for the edit role in that namespace.`,
    );
  }
}

const PAGE_OBJECTS = 500;
/** Events only explain a problem, and this many are enough for a diagnosis. Every other list is complete. */
const EVENTS_MAX = 10_000;

/** Returns all objects in scope, or the first failure. */
export function listAll<T extends KubeObject>(
  api: Pick<ObjectReader, 'list'>,
  type: ResourceType<T>,
  scope: ObjectScope,
  signal: AbortSignal,
): Promise<Outcome<readonly LiveObject<T>[]>> {
  const enough = type.kind === 'Event' ? { enoughMatches: EVENTS_MAX } : {};
  return listAllPages(api, type, { ...scope, limit: PAGE_OBJECTS, ...enough }, signal);
}

/** Returns undefined if the objects cannot be listed, for example because the user lacks the permission. */
export async function tryList<T extends KubeObject>(
  { api, signal }: CommandContext,
  type: ResourceType<T>,
  scope: ObjectScope,
): Promise<readonly LiveObject<T>[] | undefined> {
  const listed = await listAll(api, type, scope, signal);
  return listed.kind === 'done' ? listed.value : undefined;
}

/** Returns the last lines of the log of a container, or an empty text if the log cannot be read. */
export async function tryReadLog(
  { transport, namespace, signal }: CommandContext,
  pod: string,
  container: string,
  lines: number,
): Promise<string> {
  const log = await readPodLog(transport, { namespace, pod, container, lines }, signal);
  return log.kind === 'done' ? log.value : '';
}
