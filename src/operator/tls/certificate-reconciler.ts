/**
 * Reconciles the certificate Secrets of each cluster: issues, renews and rotates certificates, or copies user-provided
 * ones.
 */

import { keyOf } from '../../adapters/controller-runtime/cache/object-store.ts';
import { failureOfError, type SecretsFailure } from '../objects/cluster-secrets.ts';
import { isRotationInProgress } from './ca-rotation-steps.ts';
import type {
  CertificateDeps,
  ClusterCertificateOptions,
  ReconciledCertificates,
} from './certificate-reconcile-types.ts';
import type { Expiry } from './expiry.ts';
import { type CertificateCache, reconcileSecrets } from './reconcile-secrets.ts';
import type { Unusable } from './unusable-certificate-messages.ts';

export type CertificateOutcome = ReconciledCertificates | SecretsFailure | Unusable;

type CachedResult = { readonly inputKey: string; readonly outcome: ReconciledCertificates };

const EMPTY_CACHE: CertificateCache = { ca: undefined, expiries: [], missingSinceMs: undefined };

export class CertificateReconciler {
  readonly #deps: CertificateDeps;
  readonly #cachedResults = new Map<string, CachedResult>();
  readonly #caches = new Map<string, CertificateCache>();

  constructor(deps: CertificateDeps) {
    this.#deps = deps;
  }

  /**
   * Updates the Secrets of one cluster, advancing a rotation by at most one step. Never throws. If nothing is left to
   * do, the result is cached until `againAtMs`, or until an agent's report or the spec changes.
   */
  async reconcile(cluster: ClusterCertificateOptions, signal: AbortSignal): Promise<CertificateOutcome> {
    const key = keyOf(cluster.namespace, cluster.names.cluster);
    const inputKey = inputKeyOf(cluster);
    const cached = this.#cachedResults.get(key);
    if (cached?.inputKey === inputKey && this.#deps.nowMs() < cached.outcome.againAtMs) {
      return cached.outcome;
    }
    this.#cachedResults.delete(key);
    const outcome = await this.#tryReconcile(key, cluster, signal);
    if (
      outcome.kind === 'kept' &&
      !isRotationInProgress(outcome.step, outcome.trustStep) &&
      outcome.problem === undefined
    ) {
      this.#cachedResults.set(key, { inputKey, outcome });
    }
    return outcome;
  }

  /** Returns the expiry times of a cluster's certificates, as of the last successful reconcile. */
  expiriesOf(key: string): readonly Expiry[] {
    return this.#caches.get(key)?.expiries ?? [];
  }

  /** Drops the cached state of a deleted cluster. */
  forget(key: string): void {
    this.#cachedResults.delete(key);
    this.#caches.delete(key);
  }

  async #tryReconcile(
    key: string,
    cluster: ClusterCertificateOptions,
    signal: AbortSignal,
  ): Promise<CertificateOutcome> {
    try {
      const before = this.#caches.get(key) ?? EMPTY_CACHE;
      const { outcome, cache } = await reconcileSecrets(this.#deps, cluster, before, signal);
      this.#caches.set(key, cache);
      return outcome;
    } catch (error) {
      return failureOfError(error);
    }
  }
}

/** Returns a cache key of all inputs to the result, except for the Secrets and the time. */
function inputKeyOf(cluster: ClusterCertificateOptions): string {
  const { statuses, tls, users, hosts, request, isRenewOnly, isInUse } = cluster;
  const reported = statuses.map((status) =>
    status === undefined ? null : [status.peerUrl, status.certificates],
  );
  return JSON.stringify([tls, users, hosts, request, isRenewOnly, isInUse, reported]);
}
