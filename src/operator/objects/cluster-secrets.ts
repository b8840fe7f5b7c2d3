import type { KubeObject, LiveObject } from '../../adapters/kube/kube-object.ts';
import type { RecordKeeper } from '../../adapters/kube/object-api.ts';
import { type Failure, failureText } from '../../adapters/kube/outcome.ts';
import { SECRET } from '../../resources/kinds.ts';
import { asideNameOf } from '../../resources/names.ts';
import { isOfAnother, isOurs, ownerUidOf } from './is-ours.ts';

/** Why Secrets could not be read or written. */
export type SecretsFailure =
  /** It exists and was not made for this cluster, and neither was the one that would stand in for it. */
  | { readonly kind: 'name-taken'; readonly secret: string }
  /** The operator has no right to. */
  | { readonly kind: 'forbidden'; readonly message: string }
  /** It may work later. */
  | { readonly kind: 'failed'; readonly why: string };

/** Thrown by whatever needs Secrets that could not be read or written. */
export class SecretsError extends Error {
  readonly failure: SecretsFailure;

  constructor(failure: SecretsFailure) {
    super(failure.kind === 'failed' ? failure.why : failure.kind);
    this.name = 'SecretsError';
    this.failure = failure;
  }
}

/** Any Secret; undefined if it does not exist. @throws SecretsError */
export async function readSecret(
  secrets: Pick<RecordKeeper, 'read'>,
  name: { readonly namespace: string; readonly name: string },
  signal: AbortSignal,
): Promise<LiveObject | undefined> {
  const outcome = await secrets.read(SECRET, name, signal);
  if (outcome.kind !== 'done' && outcome.kind !== 'not-found') {
    throw new SecretsError(secretsFailureOf(outcome));
  }
  return outcome.kind === 'done' ? outcome.value : undefined;
}

type SecretsOwner = {
  readonly namespace: string;
  readonly name: string;
  /** UID of the cluster; undefined: Secrets of any cluster of this name are read. */
  readonly uid?: string | undefined;
};

/**
 * The Secrets of one cluster, each read before it is written. Whoever has a Secret of a name that we would take keeps
 * it: ours then has another name, for as long as it exists.
 */
export class ClusterSecrets {
  readonly #secrets: RecordKeeper;
  readonly #cluster: SecretsOwner;
  /** Names of Secrets of ours that are not called as usual, by their usual names. */
  readonly #aside = new Map<string, string>();
  /** Secrets of a deleted cluster of the same name, by their usual names, which the garbage collector is about to remove. */
  readonly #leftOver = new Map<string, LiveObject>();

  constructor(secrets: RecordKeeper, cluster: SecretsOwner) {
    this.#secrets = secrets;
    this.#cluster = cluster;
  }

  /** The cluster's Secret that is usually called `name`; undefined if it does not exist. @throws SecretsError */
  async read(name: string, signal: AbortSignal): Promise<LiveObject | undefined> {
    const { namespace, name: cluster } = this.#cluster;
    const usual = await readSecret(this.#secrets, { namespace, name }, signal);
    if (usual !== undefined && isOurs(usual, cluster)) {
      return this.#unlessLeftOver(name, usual);
    }
    const aside = asideNameOf(name);
    const other = await readSecret(this.#secrets, { namespace, name: aside }, signal);
    if (other !== undefined && !isOurs(other, cluster)) {
      throw new SecretsError({ kind: 'name-taken', secret: aside });
    }
    if (usual !== undefined || other !== undefined) {
      this.#aside.set(name, aside);
    }
    return other === undefined ? undefined : this.#unlessLeftOver(name, other);
  }

  /** What the Secret that is usually called `name` is called; known once it was read. */
  nameOf(name: string): string {
    return this.#aside.get(name) ?? name;
  }

  /**
   * Replaces `before`, or creates the Secret where there was none. `object` has the usual name. @throws SecretsError
   */
  async write(before: LiveObject | undefined, object: KubeObject, signal: AbortSignal): Promise<void> {
    const { name } = object.metadata;
    const named = { ...object, metadata: { ...object.metadata, name: this.nameOf(name) } };
    const replaced = before ?? this.#leftOver.get(name);
    const outcome =
      replaced === undefined
        ? await this.#secrets.create(SECRET, named, signal)
        : await this.#secrets.update(SECRET, overwriting(replaced, named), signal);
    if (outcome.kind !== 'done') {
      throw new SecretsError(secretsFailureOf(outcome));
    }
  }

  #unlessLeftOver(name: string, secret: LiveObject): LiveObject | undefined {
    const { uid } = this.#cluster;
    if (uid === undefined || !isOfAnother(ownerUidOf(secret), uid)) {
      return secret;
    }
    this.#leftOver.set(name, secret);
    return undefined;
  }
}

function overwriting(before: LiveObject, object: KubeObject): KubeObject {
  const { uid, resourceVersion, annotations } = before.metadata;
  return {
    ...object,
    // The type of a Secret is immutable, and annotations of others stay.
    type: before['type'],
    metadata: {
      ...object.metadata,
      annotations: { ...annotations, ...object.metadata.annotations },
      uid,
      resourceVersion,
    },
  };
}

/** What a failed call means for the Secrets. */
export function secretsFailureOf(failure: Failure): SecretsFailure {
  const why = failureText(failure);
  return failure.kind === 'refused' && failure.status === 403
    ? { kind: 'forbidden', message: why }
    : { kind: 'failed', why };
}
