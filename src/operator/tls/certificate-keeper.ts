/**
 * Keeps the Secrets with the certificates of each cluster: issues, renews and rotates them, or takes over given ones.
 */

import { keyOf } from '../../adapters/controller-runtime/cache/object-store.ts';
import type { KeyPair } from '../../adapters/pki/certificate.ts';
import type { TlsSpec } from '../../api/types/security-spec.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import type { Side } from '../../model/certificates.ts';
import type { AppliedMetadata } from '../../resources/applied-object.ts';
import type { ObjectNames } from '../../resources/names.ts';
import { errorText } from '../../runtime/error-text.ts';
import { SecretsError, type SecretsFailure } from '../objects/cluster-secrets.ts';
import type { ClusterCa } from './cluster-ca.ts';
import type { Expiry } from './expiry.ts';
import { type KeepSecretsDeps, keepSecrets, type Memory } from './keep-secrets.ts';
import { isUnderWay, type RotationStep } from './rotation.ts';
import type { Unusable } from './unusable.ts';

export type CertificatesOf = {
  readonly names: ObjectNames;
  readonly namespace: string;
  readonly clusterDomain: string;
  readonly tls: TlsSpec;
  /** Users of etcd who log in by certificate. */
  readonly users: readonly string[];
  /** The value of the annotation by which a human asks for another CA. */
  readonly request: string;
  /** The DNS names of the members that shall exist. */
  readonly hosts: readonly string[];
  /** One for each Pod; undefined if there is no recent report of its agent. */
  readonly statuses: readonly (AgentStatus | undefined)[];
  /** Whether members run with certificates: none of them would know a CA that is made in place of a lost one. */
  readonly isInUse: boolean;
  /** Whether nothing is to be changed, as in a cluster that is paused. What there is gets renewed, and no more. */
  readonly isHeld: boolean;
  /** Metadata of the object called `name`. */
  readonly metadataOf: (name: string) => AppliedMetadata;
};

export type Kept = {
  readonly kind: 'kept';
  readonly ca: ClusterCa;
  /** What agents show; undefined if there is none. */
  readonly agent: KeyPair | undefined;
  /** SHA-256 of the CAs that each side has to trust, as hex. */
  readonly trust: Readonly<Record<Side, string>>;
  /** The rotation of the cluster's own CA, and the change to or from given certificates. */
  readonly step: RotationStep;
  readonly trustStep: RotationStep;
  /** Why given certificates cannot be used; members keep the ones they have. */
  readonly problem: Unusable['problem'] | undefined;
  readonly expiries: readonly Expiry[];
  /** Usual names of Secrets that belong to somebody else, so that ours have others. */
  readonly aside: readonly string[];
  readonly againAtMs: number;
};

export type Keeping = Kept | SecretsFailure | Unusable;

type Settled = { readonly asked: string; readonly keeping: Kept };

const NOTHING_KNOWN: Memory = { ca: undefined, expiries: [], missingSinceMs: undefined };

export class CertificateKeeper {
  readonly #deps: KeepSecretsDeps;
  readonly #settled = new Map<string, Settled>();
  readonly #memories = new Map<string, Memory>();

  constructor(deps: KeepSecretsDeps) {
    this.#deps = deps;
  }

  /**
   * Brings the Secrets of one cluster up to date, by one step of a rotation at most. Never throws. If nothing is left
   * to do, it looks again after a while, or when a report or the spec changes.
   */
  async keep(cluster: CertificatesOf, signal: AbortSignal): Promise<Keeping> {
    const key = keyOf(cluster.namespace, cluster.names.cluster);
    const asked = questionOf(cluster);
    const settled = this.#settled.get(key);
    if (settled?.asked === asked && this.#deps.nowMs() < settled.keeping.againAtMs) {
      return settled.keeping;
    }
    this.#settled.delete(key);
    const keeping = await this.#tryToKeep(key, cluster, signal);
    if (
      keeping.kind === 'kept' &&
      !isUnderWay(keeping.step, keeping.trustStep) &&
      keeping.problem === undefined
    ) {
      this.#settled.set(key, { asked, keeping });
    }
    return keeping;
  }

  /** Until when the certificates of a cluster are valid, by the last look that succeeded. */
  expiriesOf(key: string): readonly Expiry[] {
    return this.#memories.get(key)?.expiries ?? [];
  }

  /** The cluster of `key` is gone. */
  forget(key: string): void {
    this.#settled.delete(key);
    this.#memories.delete(key);
  }

  async #tryToKeep(key: string, cluster: CertificatesOf, signal: AbortSignal): Promise<Keeping> {
    try {
      const before = this.#memories.get(key) ?? NOTHING_KNOWN;
      const { keeping, memory } = await keepSecrets(this.#deps, cluster, before, signal);
      this.#memories.set(key, memory);
      return keeping;
    } catch (error) {
      return error instanceof SecretsError ? error.failure : { kind: 'failed', why: errorText(error) };
    }
  }
}

/** Everything that the result depends on, except for the Secrets and the time. */
function questionOf({ statuses, tls, users, hosts, request, isHeld, isInUse }: CertificatesOf): string {
  const said = statuses.map((status) =>
    status === undefined ? null : [status.peerUrl, status.certificates],
  );
  return JSON.stringify([tls, users, hosts, request, isHeld, isInUse, said]);
}
