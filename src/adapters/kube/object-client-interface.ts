/** The Kubernetes API calls that the operator uses. Every call has a timeout and a size limit, and none throws. */

import type { Failure, Outcome } from './api-call-outcome.ts';
import type { KubeObject, LiveObject, PartialObject } from './kubernetes-models.ts';
import type { ResourceType } from './resource-type.ts';

/** Identifies one object. Cluster-scoped objects have no namespace. */
export type ObjectName = { readonly namespace?: string | undefined; readonly name: string };

/** Selects objects of one type. */
export type ObjectScope = {
  /** Defaults to all namespaces. */
  readonly namespace?: string | undefined;
  /** Such as `app.kubernetes.io/managed-by=quorate`. */
  readonly labelSelector?: string | undefined;
  /** Such as `involvedObject.uid=UID`; each type supports a few fields. */
  readonly fieldSelector?: string | undefined;
};

export type PageQuery = ObjectScope & {
  /** The maximum number of objects in a page. */
  readonly limit: number;
  /** The token from the previous page. Omit it to get the first page. */
  readonly continueToken?: string | undefined;
};

export type ObjectPage<T extends KubeObject = KubeObject> = {
  readonly items: readonly LiveObject<T>[];
  /** The resourceVersion of the entire list, as of the first page. */
  readonly resourceVersion: string;
  /** Undefined on the last page. */
  readonly continueToken: string | undefined;
};

type WatchQuery = ObjectScope & {
  /** Only changes after this version are reported. */
  readonly resourceVersion: string;
  /** The server closes the watch after this time. */
  readonly timeoutSeconds: number;
  /** A connection that sends nothing for this long is considered dead. */
  readonly silenceMsMax: number;
};

/** A watch event. The last event is always `ended`. */
export type WatchEvent =
  /** The server has accepted the watch. */
  | { readonly kind: 'opened' }
  | { readonly kind: 'added' | 'modified' | 'deleted'; readonly object: LiveObject }
  /** There were no changes up to this version. */
  | { readonly kind: 'bookmark'; readonly resourceVersion: string }
  | { readonly kind: 'ended'; readonly how: WatchEnd };

export type WatchEnd =
  /** The server closed the watch normally, as it does on timeout. */
  | { readonly kind: 'closed' }
  /** The server sent something that cannot be parsed, so changes may have been missed. */
  | { readonly kind: 'unreadable'; readonly why: string }
  | Failure;

export type ObjectReader = {
  read<T extends KubeObject>(
    type: ResourceType<T>,
    name: ObjectName,
    signal: AbortSignal,
  ): Promise<Outcome<LiveObject<T>>>;
  /** Reads one page of the current objects with a consistent read, not from a stale cache of the server. */
  list<T extends KubeObject>(
    type: ResourceType<T>,
    query: PageQuery,
    signal: AbortSignal,
  ): Promise<Outcome<ObjectPage<T>>>;
  watch(type: ResourceType, query: WatchQuery, signal: AbortSignal): AsyncIterable<WatchEvent>;
};

export type RemoveOptions = {
  /** A precondition: if the object has another UID, the result is `conflict`. */
  readonly uid?: string | undefined;
  readonly resourceVersion?: string | undefined;
  /** What happens to dependent objects (meta/v1 DeletionPropagation). The default depends on the type. */
  readonly propagation?: 'Background' | 'Foreground' | 'Orphan' | undefined;
  /** With 0, a Pod is removed without waiting for its kubelet. */
  readonly gracePeriodSeconds?: number | undefined;
};

export type ObjectWriter = {
  /**
   * Creates the object or sets its fields with server-side apply. Fields that the same manager applied before and now
   * omits are removed; fields of other managers are taken over. The object must have an apiVersion, a kind, a name and
   * a namespace. `owner` selects another field manager, which leaves the fields of the default manager in place.
   */
  apply<T extends KubeObject>(
    type: ResourceType<T>,
    object: NoInfer<PartialObject<T>>,
    signal: AbortSignal,
    owner?: string,
  ): Promise<Outcome<LiveObject<T>>>;
  /** Checks whether `apply` would succeed. Validation and admission run, but nothing is stored. */
  dryRunApply<T extends KubeObject>(
    type: ResourceType<T>,
    object: NoInfer<PartialObject<T>>,
    signal: AbortSignal,
  ): Promise<Outcome<unknown>>;
  /** Like `apply`, for the status subresource. Returns `not-found` if the object is gone. */
  applyStatus<T extends KubeObject>(
    type: ResourceType<T>,
    object: NoInfer<PartialObject<T>>,
    signal: AbortSignal,
    owner?: string,
  ): Promise<Outcome<LiveObject<T>>>;
  /**
   * Removes one finalizer, whichever field manager owns it. Server-side apply could not remove a finalizer from an
   * object that a backup tool re-created. `conflict` means that `object` is out of date.
   */
  removeFinalizer(
    type: ResourceType,
    object: ObjectName & { readonly uid: string; readonly finalizers: readonly string[] },
    finalizer: string,
    signal: AbortSignal,
  ): Promise<Outcome<LiveObject>>;
  /** Requests deletion. Finalizers may keep the object for a while. */
  remove(
    type: ResourceType,
    name: ObjectName,
    options: RemoveOptions,
    signal: AbortSignal,
  ): Promise<Outcome<'accepted'>>;
};

export type PodEvictor = {
  /**
   * Requests the eviction of the Pod with this UID, as a drain does. A PodDisruptionBudget may deny it temporarily
   * (429).
   */
  evict(pod: ObjectName, uid: string, signal: AbortSignal): Promise<Outcome<'accepted'>>;
};

export type ObjectDryRunner = {
  /** Checks whether `create` would succeed. Schema validation, quotas and admission run, but nothing is stored. */
  dryRunCreate<T extends KubeObject>(
    type: ResourceType<T>,
    object: NoInfer<T>,
    signal: AbortSignal,
  ): Promise<Outcome<'accepted'>>;
};

/** A client for small objects that are replaced entirely on each write, such as Leases and Events. */
export type RecordClient = {
  read<T extends KubeObject>(
    type: ResourceType<T>,
    name: ObjectName,
    signal: AbortSignal,
  ): Promise<Outcome<LiveObject<T>>>;
  /** Returns `conflict` with reason `AlreadyExists` if the name is taken. */
  create<T extends KubeObject>(
    type: ResourceType<T>,
    object: NoInfer<T>,
    signal: AbortSignal,
  ): Promise<Outcome<LiveObject<T>>>;
  /** Replaces the object. Returns `conflict` if `object` has an outdated resourceVersion. */
  update<T extends KubeObject>(
    type: ResourceType<T>,
    object: NoInfer<T>,
    signal: AbortSignal,
  ): Promise<Outcome<LiveObject<T>>>;
};
