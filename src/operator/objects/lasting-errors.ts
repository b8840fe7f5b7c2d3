import type { Problem } from '../../model/problem-reason-and-message.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';

/** A conflict or a restart of the API server clears within this time. */
const LASTING_MS = 10_000;

/** Decides when the error of a reconcile belongs in the status. Tenants cannot read the operator's log. */
export class LastingErrors {
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #sinceMs = new Map<string, number>();

  constructor(clock: Pick<Clock, 'nowMs'>) {
    this.#clock = clock;
  }

  /** Records a failed reconcile of the object `key`. Returns a problem once all reconciles have failed for a while. */
  record(key: string, why: string): Problem<'ObjectRefused'> | undefined {
    const sinceMs = this.#sinceMs.get(key) ?? this.#clock.nowMs();
    this.#sinceMs.set(key, sinceMs);
    const message = `A request keeps failing: ${why.replace(/\.$/, '')}. The operator keeps retrying.`;
    return this.#clock.nowMs() - sinceMs < LASTING_MS ? undefined : { reason: 'ObjectRefused', message };
  }

  forget(key: string): void {
    this.#sinceMs.delete(key);
  }

  /** Waits for a reconcile that fails by throwing, and passes a lasting error to `report`. */
  async watch<T>(
    key: string,
    reconcile: Promise<T>,
    report: (problem: Problem<'ObjectRefused'>) => Promise<unknown>,
  ): Promise<T> {
    try {
      const result = await reconcile;
      this.forget(key);
      return result;
    } catch (error) {
      const problem = this.record(key, errorText(error));
      if (problem !== undefined) {
        await report(problem);
      }
      throw error;
    }
  }
}
