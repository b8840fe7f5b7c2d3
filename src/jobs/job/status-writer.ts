import type { ObjectWriter } from '../../adapters/kube/object-api.ts';
import { failureText } from '../../adapters/kube/outcome.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import { pause } from '../../runtime/abort.ts';
import type { Logger } from '../../runtime/logger.ts';

/** So that people see it move, and the API server hardly notices. */
const PROGRESS_EVERY_MS = 5_000;
/** An API server that is restarted is back within a minute. */
const ATTEMPTS_MAX = 20;
const RETRY_MS = 5_000;

type StatusWriterDeps = {
  readonly api: Pick<ObjectWriter, 'applyStatus'>;
  readonly type: ResourceType;
  readonly object: { readonly name: string; readonly namespace: string; readonly uid: string };
  readonly logger: Logger;
  readonly nowMs: () => number;
};

/** Writes the status of the object that a Job is of. */
export class StatusWriter<Status> {
  readonly #deps: StatusWriterDeps;
  #lastMs = Number.NEGATIVE_INFINITY;
  #underWay: Promise<unknown> = Promise.resolve();

  constructor(deps: StatusWriterDeps) {
    this.#deps = deps;
  }

  /** For news that the next ones replace: written now and then, and only once. */
  soon(status: () => Status, signal: AbortSignal): void {
    const nowMs = this.#deps.nowMs();
    if (nowMs - this.#lastMs >= PROGRESS_EVERY_MS) {
      this.#lastMs = nowMs;
      this.#underWay = this.#write(status(), signal);
    }
  }

  /** For how it ended. Rejects if the API server does not take it. */
  async settle(status: Status, signal: AbortSignal): Promise<void> {
    this.#lastMs = Number.POSITIVE_INFINITY;
    await this.#underWay;
    let why = '';
    for (let attempt = 1; attempt <= ATTEMPTS_MAX && !signal.aborted; attempt++) {
      const refusal = await this.#write(status, signal);
      if (refusal === undefined) {
        return;
      }
      why = refusal;
      await pause(RETRY_MS, signal);
    }
    throw new Error(`the status of the ${this.#deps.type.kind} cannot be written: ${why}`);
  }

  /** Why it was not written, if it was not. An object that is gone has nobody who reads its status. */
  async #write(status: Status, signal: AbortSignal): Promise<string | undefined> {
    const { api, type, object: metadata, logger } = this.#deps;
    const outcome = await api.applyStatus(type, { metadata, status }, signal);
    if (outcome.kind === 'done' || outcome.kind === 'not-found') {
      return undefined;
    }
    const why = failureText(outcome);
    logger.warn({ why }, 'status not written');
    return why;
  }
}
