/** Keeps the connection Secrets of each cluster up to date, without reading Secrets in every reconcile. */

import { createHash } from 'node:crypto';
import type { RecordClient } from '../../adapters/kube/object-client-interface.ts';
import type { SecretsFailure } from '../objects/cluster-secrets.ts';
import { failureOfError } from '../objects/cluster-secrets.ts';
import type { ConnectionSecretsRequest } from './write-connection-secrets.ts';
import { writeConnectionSecrets } from './write-connection-secrets.ts';

type ConnectionReconcilerDeps = { readonly secrets: RecordClient; readonly nowMs: () => number };

/** The same interval as for the certificate Secrets. It repairs a connection Secret that was edited or deleted. */
const POLL_MS = 600_000;
/** The interval while a certificate or a password is missing. */
const INCOMPLETE_POLL_MS = 10_000;

export class ConnectionReconciler {
  readonly #deps: ConnectionReconcilerDeps;
  readonly #written = new Map<string, { readonly inputs: string; readonly againAtMs: number }>();

  constructor(deps: ConnectionReconcilerDeps) {
    this.#deps = deps;
  }

  /**
   * Writes the Secrets if the request or `certificates` changed, or if they are due for a check. `certificates` is any
   * value that changes with the certificates.
   */
  async reconcile(
    key: string,
    request: ConnectionSecretsRequest,
    certificates: unknown,
    signal: AbortSignal,
  ): Promise<SecretsFailure | { readonly kind: 'written'; readonly againAtMs: number }> {
    const { secrets, nowMs } = this.#deps;
    const inputs = createHash('sha256')
      .update(JSON.stringify([request, certificates]))
      .digest('base64');
    const last = this.#written.get(key);
    if (last?.inputs === inputs && nowMs() < last.againAtMs) {
      return { kind: 'written', againAtMs: last.againAtMs };
    }
    this.forget(key);
    try {
      const isComplete = await writeConnectionSecrets(secrets, request, signal);
      const againAtMs = nowMs() + (isComplete ? POLL_MS : INCOMPLETE_POLL_MS);
      this.#written.set(key, { inputs, againAtMs });
      return { kind: 'written', againAtMs };
    } catch (error) {
      return failureOfError(error);
    }
  }

  /** Makes the next call read the Secrets again. Call this after a password changed, and for a deleted cluster. */
  forget(key: string): void {
    this.#written.delete(key);
  }
}
