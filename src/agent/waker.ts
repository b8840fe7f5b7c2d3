import { withAbortScope } from '../runtime/abort-signals.ts';
import type { Clock } from '../runtime/clock.ts';

/** Lets events end the loop's pause early. Events never act directly, so the loop controls the order of actions. */
export class Waker {
  readonly #clock: Pick<Clock, 'pause'>;
  #end: (() => void) | undefined;
  #isWakePending = false;

  constructor(clock: Pick<Clock, 'pause'>) {
    this.#clock = clock;
  }

  /** Ends the current pause, or the next pause if the loop is busy. */
  wake(): void {
    this.#isWakePending = true;
    this.#end?.();
  }

  /** Pauses for `ms`, until `wake` is called, or until `signal` aborts. */
  async sleep(ms: number, signal: AbortSignal): Promise<void> {
    if (!this.#isWakePending) {
      await withAbortScope(signal, (scope, stop) => {
        this.#end = () => stop();
        return this.#clock.pause(ms, scope);
      });
      this.#end = undefined;
    }
    this.#isWakePending = false;
  }
}
