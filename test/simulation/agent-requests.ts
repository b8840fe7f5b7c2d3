/** Simulates the latency of an agent's requests and of their responses. */
import type { Agent } from './agent-state.ts';
import { deliverToAgent, pause } from './agent-time.ts';
import { schedule } from './base-world.ts';
import type { World } from './world.ts';

/**
 * The requests of one step, which arrive together like those of one observation. Occasionally one arrives separately.
 */
export type RequestBatch = {
  readonly step: number;
  readonly delayMs: number;
  size: number;
  readonly requests: PendingRequest[];
};

/** Runs when the request arrives, and returns a function that delivers the response. */
type PendingRequest = () => () => void;

const LATENCY_MS_MAX = 25;
const SEPARATE_PROBABILITY = 0.1;
/**
 * Enough for several observations of the largest cluster. Further requests take time, so that a busy loop cannot stop
 * the clock.
 */
const BATCH_SIZE_MAX = 200;

/**
 * Sends a request. `answer` computes the response when the request arrives, which may be immediately. A paused agent
 * receives the response when it continues. If `answer` returns undefined, the agent waits for `timeoutMs` and gets
 * `timeoutResult`.
 */
export function sendRequest<T>(
  world: World,
  agent: Agent,
  signal: AbortSignal,
  answer: () => T | undefined,
  timeoutResult: T,
  timeoutMs: number,
): Promise<T> {
  if (signal.aborted) {
    return Promise.resolve(timeoutResult);
  }
  const batch = batchOf(world, agent);
  if (batch.delayMs === 0) {
    const response = answer();
    return response === undefined
      ? timeOut(world, agent, signal, timeoutResult, timeoutMs)
      : Promise.resolve(response);
  }
  return sendDelayed(world, agent, batch, answer).then((response) =>
    response === undefined ? timeOut(world, agent, signal, timeoutResult, timeoutMs) : response,
  );
}

function batchOf(world: World, agent: Agent): RequestBatch {
  const { batch } = agent;
  if (batch?.step === world.steps && batch.size < BATCH_SIZE_MAX) {
    batch.size += 1;
    return batch;
  }
  const isImmediate = batch?.step !== world.steps && world.random.chance(0.5);
  const delayMs = isImmediate ? 0 : world.random.between(1, LATENCY_MS_MAX);
  agent.batch = { step: world.steps, delayMs, size: 1, requests: [] };
  return agent.batch;
}

function sendDelayed<T>(
  world: World,
  agent: Agent,
  batch: RequestBatch,
  answer: () => T | undefined,
): Promise<T | undefined> {
  return new Promise((resolve) => {
    const request = (): (() => void) => {
      const response = answer();
      return () => resolve(response);
    };
    if (world.random.chance(SEPARATE_PROBABILITY)) {
      scheduleArrival(world, agent, world.random.between(1, LATENCY_MS_MAX), [request]);
      return;
    }
    batch.requests.push(request);
    if (batch.requests.length === 1) {
      scheduleArrival(world, agent, batch.delayMs, batch.requests);
    }
  });
}

function scheduleArrival(
  world: World,
  agent: Agent,
  delayMs: number,
  requests: readonly PendingRequest[],
): void {
  schedule(world, delayMs, 'answers', () => {
    if (agent.isAlive) {
      const answers = requests.map((request) => request());
      deliverToAgent(world, agent, 'answers', () => {
        for (const deliver of answers) {
          deliver();
        }
      });
    }
  });
}

async function timeOut<T>(
  world: World,
  agent: Agent,
  signal: AbortSignal,
  timeoutResult: T,
  timeoutMs: number,
): Promise<T> {
  await pause(world, agent, timeoutMs, signal);
  return timeoutResult;
}
