/**
 * Applies objects, and remembers what was applied, so that nothing is sent again while nothing has changed. If this
 * memory is lost, objects are applied once more, which does no harm.
 */
import { createHash } from 'node:crypto';
import type { KubeObject } from '../../adapters/kube/kube-object.ts';
import type { ObjectWriter } from '../../adapters/kube/object-api.ts';
import type { Outcome } from '../../adapters/kube/outcome.ts';
import type { AppliedObject } from '../../resources/applied-object.ts';
import { appliedKindOf, type ObjectKey } from '../../resources/kinds.ts';
import { type LiveMark, markOf } from './live-mark.ts';

type Remembered = LiveMark & { readonly hash: string };

export class AppliedObjects {
  readonly #writer: Pick<ObjectWriter, 'apply'>;
  /** By cluster, then by object. */
  readonly #remembered = new Map<string, Map<string, Remembered>>();

  constructor(writer: Pick<ObjectWriter, 'apply'>) {
    this.#writer = writer;
  }

  /** Applies `object`, unless the same was applied before and `live` shows that nobody has changed it since. */
  async apply(
    cluster: string,
    object: AppliedObject,
    live: LiveMark | undefined,
    signal: AbortSignal,
  ): Promise<Outcome<'as-wanted' | 'applied'>> {
    const key = keyOf(object);
    const hash = createHash('sha256').update(JSON.stringify(object)).digest('base64');
    const remembered = this.#remembered.get(cluster) ?? new Map<string, Remembered>();
    // Set before anything is awaited: several objects are applied at once, and each would start a map of its own.
    this.#remembered.set(cluster, remembered);
    const known = remembered.get(key);
    if (live !== undefined && known?.hash === hash && known.uid === live.uid && known.mark === live.mark) {
      return { kind: 'done', value: 'as-wanted' };
    }
    const outcome = await this.#writer.apply(appliedKindOf(object), asKubeObject(object), signal);
    if (outcome.kind !== 'done') {
      return outcome;
    }
    remembered.set(key, { ...markOf(outcome.value), hash });
    return { kind: 'done', value: 'applied' };
  }

  /** Whether `live`, as the views show the object, is older than the last apply. */
  isAheadOf(cluster: string, object: ObjectKey, live: LiveMark | undefined): boolean {
    const known = this.#remembered.get(cluster)?.get(keyOf(object));
    return known !== undefined && known.uid === live?.uid && Number(known.mark) > Number(live.mark);
  }

  /** Whether somebody has changed the object since it was applied here. */
  wasEdited(cluster: string, object: ObjectKey, live: LiveMark): boolean {
    const known = this.#remembered.get(cluster)?.get(keyOf(object));
    return known !== undefined && known.uid === live.uid && known.mark !== live.mark;
  }

  /** For a cluster that is gone. */
  forget(cluster: string): void {
    this.#remembered.delete(cluster);
  }
}

function keyOf({ kind, metadata }: ObjectKey): string {
  return `${kind}/${metadata.name}`;
}

function asKubeObject(object: AppliedObject): KubeObject {
  return { ...object };
}
