import type { EventQueue } from './event-queue.ts';
import type { Network } from './network.ts';
import type { Prng } from './prng.ts';

/** The state that every part of the simulation uses: virtual time, the random generator and the network. */
export type BaseWorld = {
  nowMs: number;
  steps: number;
  readonly random: Prng;
  readonly queue: EventQueue;
  readonly network: Network;
  /** Receives the human-readable trace. Undefined if tracing is off. */
  readonly trace: ((line: string) => void) | undefined;
};

/** Schedules `run` as a separate step, `delayMs` from now. */
export function schedule(world: BaseWorld, delayMs: number, name: string, run: () => void): void {
  world.queue.push(world.nowMs + delayMs, name, run);
}

/** Runs the earliest event. Returns false if the queue is empty. */
export function step(world: BaseWorld): boolean {
  const event = world.queue.pop();
  if (event === undefined) {
    return false;
  }
  world.nowMs = Math.max(world.nowMs, event.atMs);
  world.steps += 1;
  event.run();
  return true;
}

/** Writes a line to the trace, with the virtual time. */
export function writeTrace(world: BaseWorld, text: () => string): void {
  world.trace?.(`${(world.nowMs / 1_000).toFixed(3).padStart(9)} s  ${text()}`);
}
