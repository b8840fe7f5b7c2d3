import { type Failure, failureText } from '../../adapters/kube/api-call-outcome.ts';
import type { LiveObject, Secret } from '../../adapters/kube/kubernetes-models.ts';
import type { RecordClient } from '../../adapters/kube/object-client-interface.ts';
import { SECRET } from '../../resources/kubernetes-resource-kinds.ts';
import { isManagedForCluster } from '../../resources/labels.ts';
import { withCommonMetadata } from '../../resources/object-metadata.ts';
import { alternateSecretName } from '../../resources/object-names.ts';
import { errorText } from '../../runtime/error-text.ts';
import { isOwnedByOtherCluster, ownerUidOf } from './ownership.ts';

/** Why Secrets could not be read or written. */
export type SecretsFailure =
  /** Secrets of another owner use both the default name and the fallback name. */
  | { readonly kind: 'name-taken'; readonly secret: string }
  /** The operator lacks the RBAC permissions. */
  | { readonly kind: 'forbidden'; readonly message: string }
  /** A failure that may be temporary. */
  | { readonly kind: 'failed'; readonly why: string };

/** Thrown when a required Secret cannot be read or written. */
export class SecretsError extends Error {
  readonly failure: SecretsFailure;

  constructor(failure: SecretsFailure) {
    super(failure.kind === 'failed' ? failure.why : failure.kind);
    this.name = 'SecretsError';
    this.failure = failure;
  }
}

/** Returns the failure that a caught error stands for. */
export function failureOfError(error: unknown): SecretsFailure {
  return error instanceof SecretsError ? error.failure : { kind: 'failed', why: errorText(error) };
}

/** Reads a Secret, regardless of its owner. Returns undefined if it does not exist. @throws SecretsError */
export async function readSecret(
  secrets: Pick<RecordClient, 'read'>,
  name: { readonly namespace: string; readonly name: string },
  signal: AbortSignal,
): Promise<LiveObject<Secret> | undefined> {
  const outcome = await secrets.read(SECRET, name, signal);
  if (outcome.kind !== 'done' && outcome.kind !== 'not-found') {
    throw new SecretsError(secretsFailureOf(outcome));
  }
  return outcome.kind === 'done' ? outcome.value : undefined;
}

type SecretsOwner = {
  readonly namespace: string;
  readonly name: string;
  /** The UID of the cluster. If undefined, the Secrets of any cluster with this name are accepted. */
  readonly uid?: string | undefined;
};

/**
 * The Secrets of one cluster. Each must be read before it is written. If a Secret of another owner already has the
 * default name, it is left alone, and the cluster's Secret uses a fallback name for as long as it exists.
 */
export class ClusterSecrets {
  readonly #secrets: RecordClient;
  readonly #cluster: SecretsOwner;
  /** The fallback names in use, indexed by default name. */
  readonly #fallbackNames = new Map<string, string>();
  /**
   * The Secrets of a deleted cluster with the same name, indexed by default name. The garbage collector is about to
   * remove them.
   */
  readonly #leftOver = new Map<string, LiveObject<Secret>>();

  constructor(secrets: RecordClient, cluster: SecretsOwner) {
    this.#secrets = secrets;
    this.#cluster = cluster;
  }

  /**
   * Reads the cluster's Secret with the default name `name`. Returns undefined if it does not exist. @throws
   * SecretsError
   */
  async read(name: string, signal: AbortSignal): Promise<LiveObject<Secret> | undefined> {
    const { namespace, name: cluster } = this.#cluster;
    const atDefaultName = await readSecret(this.#secrets, { namespace, name }, signal);
    if (atDefaultName !== undefined && isManagedForCluster(atDefaultName, cluster)) {
      return this.#unlessLeftOver(name, atDefaultName);
    }
    const fallbackName = alternateSecretName(name);
    const atFallbackName = await readSecret(this.#secrets, { namespace, name: fallbackName }, signal);
    if (atFallbackName !== undefined && !isManagedForCluster(atFallbackName, cluster)) {
      throw new SecretsError({ kind: 'name-taken', secret: fallbackName });
    }
    if (atDefaultName !== undefined || atFallbackName !== undefined) {
      this.#fallbackNames.set(name, fallbackName);
    }
    return atFallbackName === undefined ? undefined : this.#unlessLeftOver(name, atFallbackName);
  }

  /** Returns the actual name of the Secret with the default name `name`. Valid only after that Secret was read. */
  nameOf(name: string): string {
    return this.#fallbackNames.get(name) ?? name;
  }

  /** Replaces `before`, or creates the Secret if there was none. `object` has the default name. @throws SecretsError */
  async write(before: LiveObject<Secret> | undefined, object: Secret, signal: AbortSignal): Promise<void> {
    const { name } = object.metadata;
    const named = { ...object, metadata: { ...object.metadata, name: this.nameOf(name) } };
    const replaced = before ?? this.#leftOver.get(name);
    const outcome =
      replaced === undefined
        ? await this.#secrets.create(SECRET, named, signal)
        : await this.#secrets.update(SECRET, replacementFor(replaced, named), signal);
    if (outcome.kind !== 'done') {
      throw new SecretsError(secretsFailureOf(outcome));
    }
  }

  #unlessLeftOver(name: string, secret: LiveObject<Secret>): LiveObject<Secret> | undefined {
    const { uid } = this.#cluster;
    if (uid === undefined || !isOwnedByOtherCluster(ownerUidOf(secret), uid)) {
      return secret;
    }
    this.#leftOver.set(name, secret);
    return undefined;
  }
}

function replacementFor(before: LiveObject<Secret>, object: Secret): Secret {
  const { uid, resourceVersion } = before.metadata;
  return {
    ...object,
    // The type of a Secret is immutable. Third-party labels and annotations are preserved.
    type: before.type,
    metadata: {
      ...withCommonMetadata(object.metadata, before.metadata),
      uid,
      resourceVersion,
    },
  };
}

/** Converts a failed API call to a `SecretsFailure`. */
function secretsFailureOf(failure: Failure): SecretsFailure {
  const why = failureText(failure);
  // Kubernetes also responds with 403 if a ResourceQuota is exceeded, which no RoleBinding can fix.
  return failure.kind === 'refused' && failure.status === 403 && !why.includes('exceeded quota')
    ? { kind: 'forbidden', message: why }
    : { kind: 'failed', why };
}
