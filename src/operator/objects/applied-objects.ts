/**
 * Applies the objects of all controllers. It never takes over the object of another owner, and reports an edit that it
 * reverts. An unchanged object is not sent again. If that cache is lost, objects are applied once more.
 */

import { createHash } from 'node:crypto';
import type { EventRecorder } from '../../adapters/controller-runtime/events/event-recorder.ts';
import type { Failure, Outcome } from '../../adapters/kube/api-call-outcome.ts';
import type { KubeObject, LiveObject, PartialObject } from '../../adapters/kube/kubernetes-models.ts';
import type { ObjectReader, ObjectWriter } from '../../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import { valueAt } from '../../api/validation/value-at-field-path.ts';
import type { AppliedObject } from '../../resources/applied-object-types.ts';
import { appliedKindOf, type ObjectKey } from '../../resources/kubernetes-resource-kinds.ts';
import { describeRevertedEdit, editsOf } from './describe-reverted-edit.ts';
import { controllerOf, hasSameOwner, OPERATOR_FIELD_MANAGER } from './ownership.ts';

/** Detects external changes to an object. `mark` is its generation, or its resourceVersion if it has no generation. */
export type VersionMark = {
  readonly uid: string;
  readonly mark: string;
  /** The owner of an object that has only one field manager. Any other object is read before it is applied. */
  readonly soleOwner?: string | undefined;
  /** Set for a Service whose `ipFamilyPolicy` the operator has set. */
  readonly hasOwnFamilyPolicy?: boolean;
};

/** Returns the version mark of an object that was read from the API server. */
export function versionMarkOf({ metadata }: Pick<LiveObject, 'metadata'>): VersionMark {
  const soleOwner = editsOf({ metadata }).length > 1 ? undefined : controllerOf({ metadata })?.uid;
  const own = editsOf({ metadata }).find(({ manager }) => manager === OPERATOR_FIELD_MANAGER);
  return {
    uid: metadata.uid,
    mark: String(metadata.generation ?? metadata.resourceVersion),
    ...(soleOwner && { soleOwner }),
    ...(valueAt(own?.fieldsV1, 'f:spec.f:ipFamilyPolicy') !== undefined && { hasOwnFamilyPolicy: true }),
  };
}

type LastApplied = VersionMark & { readonly hash: string };

type ApplyDeps = {
  readonly reader: Pick<ObjectReader, 'read'>;
  readonly writer: Pick<ObjectWriter, 'apply'>;
  readonly events?: Pick<EventRecorder, 'record'>;
};

/** Returns whether an apply failed because the object belongs to another owner. */
export function isNameTaken(failure: Failure): boolean {
  return failure.kind === 'conflict' && failure.reason === 'NameTaken';
}

/**
 * Reads the object, and applies it unless it belongs to another owner. `isRepeated` means that the same content was
 * applied before.
 */
export async function applyOwned<T extends KubeObject>(
  { reader, writer, events }: ApplyDeps,
  type: ResourceType<T>,
  object: NoInfer<PartialObject<T>>,
  signal: AbortSignal,
  isRepeated = false,
): Promise<Outcome<LiveObject<T>>> {
  const { namespace = '', name } = object.metadata;
  const found = await reader.read(type, { namespace, name }, signal);
  if (found.kind !== 'done') {
    return found.kind === 'not-found' ? writer.apply(type, object, signal) : found;
  }

  const owner = controllerOf(object);
  if (!hasSameOwner(found.value, object)) {
    const message = `an object with this name belongs to another owner; rename that object or this ${owner?.kind}`;
    return { kind: 'conflict', reason: 'NameTaken', message };
  }

  const outcome = await writer.apply(type, object, signal);
  const edit =
    outcome.kind === 'done' ? describeRevertedEdit(found.value, outcome.value, isRepeated) : undefined;
  if (edit !== undefined && owner !== undefined) {
    const { apiVersion, kind, uid } = owner;
    const message = `${edit} To make a lasting change, edit the ${kind}.`;
    events?.record(
      { apiVersion, kind, namespace, name: owner.name, uid },
      { type: 'Warning', reason: 'EditReverted', message },
    );
  }
  return outcome;
}

/** The objects that were applied for one owner. */
export class AppliedObjects {
  readonly #deps: ApplyDeps;
  readonly #lastApplied = new Map<string, LastApplied>();

  constructor(deps: ApplyDeps) {
    this.#deps = deps;
  }

  /** Applies `object`, unless the same content was applied before and `live` shows no change since then. */
  async apply(
    object: AppliedObject,
    live: VersionMark | undefined,
    signal: AbortSignal,
  ): Promise<Outcome<'as-wanted' | 'applied'>> {
    const hash = hashOf(object);
    const known = this.#lastApplied.get(keyOf(object));
    const isUnedited = live !== undefined && known?.uid === live.uid && known.mark === live.mark;
    if (isUnedited && known.hash === hash) {
      return { kind: 'done', value: 'as-wanted' };
    }

    const type = appliedKindOf(object);
    const isUnshared = live?.soleOwner !== undefined && live.soleOwner === controllerOf(object)?.uid;
    const outcome =
      isUnedited || (known === undefined && isUnshared)
        ? await this.#deps.writer.apply(type, object, signal)
        : await applyOwned(this.#deps, type, object, signal, known?.hash === hash);
    if (outcome.kind !== 'done') {
      return outcome;
    }
    this.#lastApplied.set(keyOf(object), { ...versionMarkOf(outcome.value), hash });
    return { kind: 'done', value: 'applied' };
  }

  /** Records that a `task`, which writes objects that are not cached, has finished for this content. */
  markDone(task: string, content: unknown): void {
    this.#lastApplied.set(task, { uid: '', mark: '', hash: hashOf(content) });
  }

  isDone(task: string, content: unknown): boolean {
    return this.#lastApplied.get(task)?.hash === hashOf(content);
  }

  /** Returns whether `live`, the cached version of the object, is older than the last apply. */
  isAheadOf(object: ObjectKey, live: VersionMark | undefined): boolean {
    const known = this.#lastApplied.get(keyOf(object));
    return known !== undefined && known.uid === live?.uid && Number(known.mark) > Number(live.mark);
  }

  /** Returns whether another client has changed the object since the operator applied it. */
  wasEdited(object: ObjectKey, live: VersionMark): boolean {
    const known = this.#lastApplied.get(keyOf(object));
    return known !== undefined && known.uid === live.uid && known.mark !== live.mark;
  }
}

function keyOf({ kind, metadata }: ObjectKey): string {
  return `${kind}/${metadata.name}`;
}

function hashOf(content: unknown): string {
  return createHash('sha256').update(JSON.stringify(content)).digest('base64');
}
