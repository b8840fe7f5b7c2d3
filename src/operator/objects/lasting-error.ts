import type { Problem } from '../../model/problem-reason-and-message.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';

/** A conflict or a restart of the API server clears within this time. */
const LASTING_MS = 10_000;

/** Decides when the error of one object belongs in its status. Tenants cannot read the operator's log. */
export class LastingError {
  readonly #clock: Pick<Clock, 'nowMs'>;
  #sinceMs: number | undefined;

  constructor(clock: Pick<Clock, 'nowMs'>) {
    this.#clock = clock;
  }

  /** Records a failed reconcile. Returns a problem once all reconciles have failed for a while. */
  record(why: string): Problem<'ObjectRefused'> | undefined {
    this.#sinceMs ??= this.#clock.nowMs();
    const message = `A request keeps failing: ${why.replace(/\.$/, '')}. The operator keeps retrying.`;
    return this.#clock.nowMs() - this.#sinceMs < LASTING_MS
      ? undefined
      : { reason: 'ObjectRefused', message };
  }

  /** Records a successful reconcile. */
  clear(): void {
    this.#sinceMs = undefined;
  }

  /** Waits for a reconcile that fails by throwing, and passes a lasting error to `report`. */
  async watch<T>(
    reconcile: Promise<T>,
    report: (problem: Problem<'ObjectRefused'>) => Promise<unknown>,
  ): Promise<T> {
    try {
      const result = await reconcile;
      this.clear();
      return result;
    } catch (error) {
      const problem = this.record(errorText(error));
      if (problem !== undefined) {
        await report(problem);
      }
      throw error;
    }
  }
}
