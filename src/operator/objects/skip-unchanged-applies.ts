/**
 * Applies objects and caches what was applied, so that an unchanged object is not sent again. If the cache is lost,
 * objects are applied once more, which is harmless.
 */

import { createHash } from 'node:crypto';
import type { Outcome } from '../../adapters/kube/api-call-outcome.ts';
import type { LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import type { ObjectWriter } from '../../adapters/kube/object-client-interface.ts';
import type { AppliedObject } from '../../resources/applied-object-types.ts';
import { appliedKindOf, type ObjectKey } from '../../resources/kubernetes-resource-kinds.ts';

/** Detects external changes to an object. `mark` is its generation, or its resourceVersion if it has no generation. */
export type VersionMark = { readonly uid: string; readonly mark: string };

/** Returns the version mark of an object that was read from the API server. */
export function versionMarkOf({ metadata }: Pick<LiveObject, 'metadata'>): VersionMark {
  return { uid: metadata.uid, mark: String(metadata.generation ?? metadata.resourceVersion) };
}

type LastApplied = VersionMark & { readonly hash: string };

export class AppliedObjects {
  readonly #writer: Pick<ObjectWriter, 'apply'>;
  /** Indexed by cluster, then by object. */
  readonly #lastApplied = new Map<string, Map<string, LastApplied>>();

  constructor(writer: Pick<ObjectWriter, 'apply'>) {
    this.#writer = writer;
  }

  /** Applies `object`, unless the same content was applied before and `live` shows no change since then. */
  async apply(
    cluster: string,
    object: AppliedObject,
    live: VersionMark | undefined,
    signal: AbortSignal,
  ): Promise<Outcome<'as-wanted' | 'applied'>> {
    const key = keyOf(object);
    const hash = createHash('sha256').update(JSON.stringify(object)).digest('base64');
    const lastApplied = this.#lastApplied.get(cluster) ?? new Map<string, LastApplied>();
    // Set before the first await. Otherwise each concurrent apply would create its own map.
    this.#lastApplied.set(cluster, lastApplied);
    const known = lastApplied.get(key);
    if (live !== undefined && known?.hash === hash && known.uid === live.uid && known.mark === live.mark) {
      return { kind: 'done', value: 'as-wanted' };
    }
    const outcome = await this.#writer.apply(appliedKindOf(object), { ...object }, signal);
    if (outcome.kind !== 'done') {
      return outcome;
    }
    lastApplied.set(key, { ...versionMarkOf(outcome.value), hash });
    return { kind: 'done', value: 'applied' };
  }

  /** Returns whether `live`, the cached version of the object, is older than the last apply. */
  isAheadOf(cluster: string, object: ObjectKey, live: VersionMark | undefined): boolean {
    const known = this.#lastApplied.get(cluster)?.get(keyOf(object));
    return known !== undefined && known.uid === live?.uid && Number(known.mark) > Number(live.mark);
  }

  /** Returns whether another client has changed the object since the operator applied it. */
  wasEdited(cluster: string, object: ObjectKey, live: VersionMark): boolean {
    const known = this.#lastApplied.get(cluster)?.get(keyOf(object));
    return known !== undefined && known.uid === live.uid && known.mark !== live.mark;
  }

  /** Drops the cached state of a deleted cluster. */
  forget(cluster: string): void {
    this.#lastApplied.delete(cluster);
  }
}

function keyOf({ kind, metadata }: ObjectKey): string {
  return `${kind}/${metadata.name}`;
}
