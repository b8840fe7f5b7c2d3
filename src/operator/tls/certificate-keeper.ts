/**
 * Keeps the Secrets with the certificates of each cluster: issues, renews and rotates them, or takes over given ones.
 */

import { keyOf } from '../../adapters/controller-runtime/cache/object-store.ts';
import { errorText } from '../../runtime/error-text.ts';
import { SecretsError, type SecretsFailure } from '../objects/cluster-secrets.ts';
import type { CertificatesOf, Kept } from './certificate-request.ts';
import type { Expiry } from './expiry.ts';
import { type KeepSecretsDeps, keepSecrets, type Memory } from './keep-secrets.ts';
import { isUnderWay } from './rotation.ts';
import type { Unusable } from './unusable.ts';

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
