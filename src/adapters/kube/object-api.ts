/** What the operator asks of the Kubernetes API. Every call is bounded in time and size, and none throws. */
import type { KubeObject, LiveObject } from './kube-object.ts';
import type { Failure, Outcome } from './outcome.ts';
import type { ResourceType } from './resource-type.ts';

/** One object; cluster-wide ones have no namespace. */
export type ObjectName = { readonly namespace?: string | undefined; readonly name: string };

/** Which objects of a type. */
export type ObjectScope = {
  /** All namespaces unless given. */
  readonly namespace?: string | undefined;
  /** Such as `app.kubernetes.io/managed-by=quorate`. */
  readonly labelSelector?: string | undefined;
  /** Such as `involvedObject.uid=UID`; each type supports a few fields. */
  readonly fieldSelector?: string | undefined;
};

export type PageQuery = ObjectScope & {
  /** Objects in one page. */
  readonly limit: number;
  /** Asks for the page after the one that returned this token; the first page unless given. */
  readonly continueToken?: string | undefined;
};

export type ObjectPage = {
  readonly items: readonly LiveObject[];
  /** Of the whole list, as it was when the first page was read. */
  readonly resourceVersion: string;
  /** Undefined on the last page. */
  readonly continueToken: string | undefined;
};

type WatchQuery = ObjectScope & {
  /** Only changes after this version. */
  readonly resourceVersion: string;
  /** After this time the server ends the watch. */
  readonly timeoutSeconds: number;
  /** A connection that sends nothing for so long is taken for dead. */
  readonly silenceMsMax: number;
};

/** An event of a watch; `ended` is always the last. */
export type WatchEvent =
  /** The server has accepted the watch. */
  | { readonly kind: 'opened' }
  | { readonly kind: 'added' | 'modified' | 'deleted'; readonly object: LiveObject }
  /** There were no changes up to this version. */
  | { readonly kind: 'bookmark'; readonly resourceVersion: string }
  | { readonly kind: 'ended'; readonly how: WatchEnd };

export type WatchEnd =
  /** The server ended it in order, as it does when the time is up. */
  | { readonly kind: 'closed' }
  /** It sent something that cannot be read, so changes may have been missed. */
  | { readonly kind: 'unreadable'; readonly why: string }
  | Failure;

export type ObjectReader = {
  read(type: ResourceType, name: ObjectName, signal: AbortSignal): Promise<Outcome<LiveObject>>;
  /** One page of the current objects, read with a quorum, not from an old cache of the server. */
  list(type: ResourceType, query: PageQuery, signal: AbortSignal): Promise<Outcome<ObjectPage>>;
  watch(type: ResourceType, query: WatchQuery, signal: AbortSignal): AsyncIterable<WatchEvent>;
};

export type RemoveOptions = {
  /** Only if it is still this object; `conflict` otherwise. */
  readonly uid?: string | undefined;
  readonly resourceVersion?: string | undefined;
  /** What happens to the objects that it owns (meta/v1 DeletionPropagation); by default what the type defines. */
  readonly propagation?: 'Background' | 'Foreground' | 'Orphan' | undefined;
};

export type ObjectWriter = {
  /**
   * Server-side apply: creates the object, or sets its fields. Fields that we applied before and do not name now are
   * removed; fields of other owners are taken over. The object has to have an apiVersion, a kind, a name and a
   * namespace. `owner`: of the fields, if not we: what we applied before then stays.
   */
  apply(
    type: ResourceType,
    object: KubeObject,
    signal: AbortSignal,
    owner?: string,
  ): Promise<Outcome<LiveObject>>;
  /** The same for the status; `not-found` if the object is gone. `owner`: of whose fields, if not of ours. */
  applyStatus(
    type: ResourceType,
    object: KubeObject,
    signal: AbortSignal,
    owner?: string,
  ): Promise<Outcome<LiveObject>>;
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
  /** Asks for removal; finalizers may keep the object for a while. */
  remove(
    type: ResourceType,
    name: ObjectName,
    options: RemoveOptions,
    signal: AbortSignal,
  ): Promise<Outcome<'accepted'>>;
};

export type PodEvictor = {
  /** Asks for the removal of this very Pod, as a drain does: a PodDisruptionBudget may refuse it for now (429). */
  evict(pod: ObjectName, uid: string, signal: AbortSignal): Promise<Outcome<'accepted'>>;
};

/** What would happen, without any of it. */
export type ObjectRehearser = {
  /** Whether `create` would do it: schemas, quotas and admission have their say, and nothing is stored. */
  rehearse(type: ResourceType, object: KubeObject, signal: AbortSignal): Promise<Outcome<'accepted'>>;
};

/** For small objects that are written whole, such as Leases and Events. */
export type RecordKeeper = {
  read(type: ResourceType, name: ObjectName, signal: AbortSignal): Promise<Outcome<LiveObject>>;
  /** `conflict` with reason `AlreadyExists` if the name is taken. */
  create(type: ResourceType, object: KubeObject, signal: AbortSignal): Promise<Outcome<LiveObject>>;
  /** Replaces the object; `conflict` if it has a resourceVersion that is no longer the current one. */
  update(type: ResourceType, object: KubeObject, signal: AbortSignal): Promise<Outcome<LiveObject>>;
};
