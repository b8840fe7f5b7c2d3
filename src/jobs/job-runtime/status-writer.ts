import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type { ObjectWriter } from '../../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import { pause } from '../../runtime/abort-signals.ts';
import type { Logger } from '../../runtime/logger.ts';

/** Frequent enough for users to see progress, and rare enough not to load the API server. */
const PROGRESS_EVERY_MS = 5_000;
/** The retries outlast an API server restart, which takes less than a minute. */
const ATTEMPTS_MAX = 20;
const RETRY_MS = 5_000;

type StatusWriterDeps = {
  readonly api: Pick<ObjectWriter, 'applyStatus'>;
  readonly type: ResourceType;
  readonly object: { readonly name: string; readonly namespace: string; readonly uid: string };
  readonly logger: Logger;
};

/** Writes the status of the object that a Job belongs to. */
export class StatusWriter<Status> {
  readonly #deps: StatusWriterDeps;
  #lastMs = Number.NEGATIVE_INFINITY;
  #inFlight: Promise<unknown> = Promise.resolve();

  constructor(deps: StatusWriterDeps) {
    this.#deps = deps;
  }

  /** Writes a progress update that a later update replaces. The write is rate-limited and is not retried. */
  writeProgress(status: () => Status, signal: AbortSignal): void {
    const nowMs = performance.now();
    if (nowMs - this.#lastMs >= PROGRESS_EVERY_MS) {
      this.#lastMs = nowMs;
      this.#inFlight = this.#write(status(), signal);
    }
  }

  /**
   * Writes a result, with retries, and returns the whole status, or undefined if the object was deleted. Rejects if the
   * API server does not accept the status.
   */
  async writeResult(status: Status, signal: AbortSignal): Promise<Status | undefined> {
    this.#lastMs = Number.POSITIVE_INFINITY;
    await this.#inFlight;
    let why = '';
    for (let attempt = 1; attempt <= ATTEMPTS_MAX && !signal.aborted; attempt++) {
      const result = await this.#write(status, signal);
      if (typeof result !== 'string') {
        return result.status;
      }
      why = result;
      await pause(RETRY_MS, signal);
    }
    throw new Error(`failed to write the status of the ${this.#deps.type.kind}: ${why}`);
  }

  /** Returns a string that says why the write failed. A deleted object counts as success, because it needs no status. */
  async #write(status: Status, signal: AbortSignal): Promise<{ readonly status?: Status } | string> {
    const { api, type, object: metadata, logger } = this.#deps;
    const outcome = await api.applyStatus(type, { metadata, status }, signal);
    if (outcome.kind === 'done' || outcome.kind === 'not-found') {
      // The API server has validated the status against the schema.
      return outcome.kind === 'done' ? { status: outcome.value.status as Status } : {};
    }
    const why = failureText(outcome);
    logger.warn({ why }, 'failed to write the status');
    return why;
  }
}
