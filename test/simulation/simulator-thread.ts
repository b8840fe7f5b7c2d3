/** The thread of a `Simulator`. Responds to each task with the outcome, or with the error that ended the run. */
import { on } from 'node:events';
import { parentPort } from 'node:worker_threads';
import { HISTORIC_BUGS } from './historic-bugs.ts';
import { runPlan } from './run-plan.ts';
import type { SimulatorTask } from './simulator.ts';

if (parentPort === null) {
  throw new Error('this module must run in a worker thread');
}
for await (const [{ plan, bug }] of on(parentPort, 'message') as AsyncIterable<[SimulatorTask]>) {
  const by = HISTORIC_BUGS.find(({ name }) => name === bug)?.by;
  parentPort.postMessage(await runPlan(plan, by).catch((error: unknown) => error));
}
