/** Virtual time for an agent process: event delivery, timers and pauses. */
import type { Decision } from '../../src/model/agent-decision.ts';
import { withAbortScope } from '../../src/runtime/abort-signals.ts';
import type { Clock } from '../../src/runtime/clock.ts';
import type { Agent } from './agent-state.ts';
import { schedule, writeTrace } from './base-world.ts';
import type { SimulatedEvent } from './event-queue.ts';
import { killAgent } from './kubelet.ts';
import type { World } from './world.ts';

/** Schedules a cancelable event for the process. At delivery, the process may crash, or may be paused. */
export function agentStep(
  world: World,
  agent: Agent,
  delayMs: number,
  name: string,
  run: () => void,
): SimulatedEvent {
  return world.queue.push(world.nowMs + delayMs, name, () => deliverToAgent(world, agent, name, run));
}

/** Calls `run` in the process. Does nothing if the process is dead, and queues the call if the process is paused. */
export function deliverToAgent(world: World, agent: Agent, name: string, run: () => void): void {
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

/** Sends SIGSTOP, and SIGCONT after `forMs`. */
export function stopAgent(world: World, agent: Agent, forMs: number): void {
  writeTrace(world, () => `m${agent.pod.ordinal} agent is paused for ${forMs} ms`);
  agent.pausedUntilMs = world.nowMs + forMs;
  schedule(world, forMs, 'SIGCONT', () => {
    if (agent.pausedUntilMs <= world.nowMs) {
      continueAgent(world, agent);
    }
  });
}

/** Sends SIGCONT. The process handles its queued events in order. */
export function continueAgent(world: World, agent: Agent): void {
  agent.pausedUntilMs = 0;
  for (const { name, run } of agent.held.splice(0)) {
    agentStep(world, agent, 0, name, run);
  }
}

/** Returns a clock that runs on virtual time, and whose timers do not fire while the process is paused. */
export function createAgentClock(world: World, agent: Agent): Clock {
  return {
    nowMs: () => world.nowMs,
    timestamp: () => new Date(world.nowMs).toISOString(),
    pause: (ms, signal) => pause(world, agent, ms, signal),
    bounded: (ms, signal, work) =>
      withAbortScope(signal, async (scope, stop) => {
        const timer = agentStep(world, agent, ms, 'timeout', () => stop());
        try {
          return await work(scope);
        } finally {
          timer.isCancelled = true;
          await maybePause(world, agent);
        }
      }),
  };
}

const IDLE_DECISIONS: ReadonlySet<Decision['kind']> = new Set(['wait', 'stay-out', 'settled']);

/**
 * May pause the agent after an observation. A pause is harmful only before an action, which is likely if the previous
 * decision was an action.
 */
async function maybePause(world: World, agent: Agent): Promise<void> {
  const { probability, forMs } = world.standstills;
  const isActive = agent.decision !== undefined && !IDLE_DECISIONS.has(agent.decision.kind);
  if (isActive && world.random.chance(probability)) {
    stopAgent(world, agent, forMs);
    await new Promise<void>((resolve) => {
      agentStep(world, agent, 0, 'observation ends', resolve);
    });
  }
}

/** Resolves after `ms`, or as soon as `signal` aborts. */
export function pause(world: World, agent: Agent, ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) {
      resolve();
      return;
    }
    // Timers have a resolution of one millisecond.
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
