import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { HistoricBug } from './historic-bug.ts';
import type { Plan } from './plan.ts';
import type { Outcome } from './run-plan.ts';

/** The number of parallel simulators: one per CPU, but no more than fit into a gigabyte of memory. */
export const SIMULATORS = Math.min(availableParallelism(), 4);

/** A task for a simulator. A bug is identified by its name, because functions cannot be passed between threads. */
export type SimulatorTask = { readonly plan: Plan; readonly bug: HistoricBug['name'] | undefined };

/**
 * Runs plans one at a time in a separate thread. The test runner tracks every promise in its own thread, which makes a
 * simulation three times slower there.
 */
export class Simulator {
  readonly #thread = new Worker(new URL('./simulator-thread.ts', import.meta.url));

  /** Runs `plan` with the production agents, or with `bug` injected into them. */
  async run(plan: Plan, bug?: HistoricBug): Promise<Outcome> {
    const task: SimulatorTask = { plan, bug: bug?.name };
    this.#thread.postMessage(task);
    const [answer]: (Outcome | Error)[] = await once(this.#thread, 'message');
    if (answer === undefined || answer instanceof Error) {
      throw new Error(`failed to simulate seed ${plan.seed}`, { cause: answer });
    }
    return answer;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#thread.terminate();
  }
}
