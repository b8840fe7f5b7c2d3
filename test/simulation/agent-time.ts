/** How time passes for an agent process: what reaches it, how it waits, and where it stands still. */
import type { Decision } from '../../src/model/decision.ts';
import { withAbortScope } from '../../src/runtime/abort.ts';
import type { Clock } from '../../src/runtime/clock.ts';
import type { Agent } from './agent-state.ts';
import { note, schedule } from './base-world.ts';
import type { SimulatedEvent } from './event-queue.ts';
import { killAgent } from './kubelet.ts';
import type { World } from './world.ts';

/** Something reaches the process: it may die of it, or stand still before it takes it in. The event can be cancelled. */
export function agentStep(
  world: World,
  agent: Agent,
  delayMs: number,
  name: string,
  run: () => void,
): SimulatedEvent {
  return world.queue.push(world.nowMs + delayMs, name, () => reach(world, agent, name, run));
}

/** Does `run` in the process, if it lives and does not stand still. */
export function reach(world: World, agent: Agent, name: string, run: () => void): void {
  if (!agent.isAlive) {
    return;
  }
  if (agent.pausedUntilMs > world.nowMs) {
    agent.held.push({ name, run });
  } else if (world.random.chance(world.agentCrashes)) {
    killAgent(world, agent.pod);
  } else {
    world.isAwake = true;
    run();
  }
}

/** SIGSTOP for `forMs`. */
export function stopAgent(world: World, agent: Agent, forMs: number): void {
  note(world, () => `m${agent.pod.ordinal} agent stands still for ${forMs} ms`);
  agent.pausedUntilMs = world.nowMs + forMs;
  schedule(world, forMs, 'SIGCONT', () => {
    if (agent.pausedUntilMs <= world.nowMs) {
      continueAgent(world, agent);
    }
  });
}

/** SIGCONT: it takes in what has reached it, one after the other. */
export function continueAgent(world: World, agent: Agent): void {
  agent.pausedUntilMs = 0;
  for (const { name, run } of agent.held.splice(0)) {
    agentStep(world, agent, 0, name, run);
  }
}

/** The world's time, as far as the process notices that it passes. */
export function createAgentClock(world: World, agent: Agent): Clock {
  return {
    nowMs: () => world.nowMs,
    timestamp: () => new Date(world.nowMs).toISOString(),
    pause: (ms, signal) => pause(world, agent, ms, signal),
    bounded: (ms, signal, work) =>
      withAbortScope(signal, async (scope, stop) => {
        const timer = agentStep(world, agent, ms, 'time is up', () => stop());
        try {
          return await work(scope);
        } finally {
          timer.isCancelled = true;
          await mayStandStill(world, agent);
        }
      }),
  };
}

const RESTING: ReadonlySet<Decision['kind']> = new Set(['wait', 'stay-out', 'settled']);

/** A standstill does harm after a look on which something is to be done: likely where the last one was such. */
async function mayStandStill(world: World, agent: Agent): Promise<void> {
  const { probability, forMs } = world.standstills;
  const isAtWork = agent.decision !== undefined && !RESTING.has(agent.decision.kind);
  if (isAtWork && world.random.chance(probability)) {
    stopAgent(world, agent, forMs);
    await new Promise<void>((resolve) => {
      agentStep(world, agent, 0, 'has looked', resolve);
    });
  }
}

/** Resolves after `ms`, or as soon as `signal` fires. */
export function pause(world: World, agent: Agent, ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) {
      resolve();
      return;
    }
    // Timers count whole milliseconds.
    const timer = agentStep(world, agent, Math.ceil(ms), 'pause', () => {
      signal.removeEventListener('abort', end);
      resolve();
    });
    const end = (): void => {
      timer.isCancelled = true;
      resolve();
    };
    signal.addEventListener('abort', end, { once: true });
  });
}
