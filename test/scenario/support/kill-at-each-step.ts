import assert from 'node:assert/strict';
import type { Scenario } from './cluster-fixture.ts';
import type { LoggedLine } from './journal.ts';

/** The processes to kill at a step: the agent, or both the agent and etcd, as when the node resets. */
export type Victims = readonly ('agent' | 'etcd')[];

/** The steps so far. Each is the `decision reason`, `verdict reason` or `membershipCall` of one ordinal. */
export type Steps = {
  readonly killedAt: ReadonlySet<string>;
  readonly stop: () => void;
};

/**
 * Kills the `victims` of a Pod the first time that its agent logs each decision, membership call or verdict. The agent
 * logs a step after the previous action and before the next, so a kill hits every gap between two actions, at a varying
 * point. A function injects another fault instead, such as a power cut.
 */
export function killAtEachStep(
  scenario: Scenario,
  victims: Victims | ((ordinal: number) => void),
  filter: (logged: LoggedLine) => boolean = () => true,
): Steps {
  const killedAt = new Set<string>();
  const stop = scenario.journal.onLine((logged) => {
    const step = stepOf(logged);
    if (step === undefined || killedAt.has(step) || !filter(logged)) {
      return;
    }
    killedAt.add(step);
    if (typeof victims === 'function') {
      victims(logged.ordinal);
      return;
    }
    for (const victim of victims) {
      killIfRunning(scenario, logged.ordinal, victim);
    }
  });
  return { killedAt, stop };
}

function stepOf({ ordinal, line }: LoggedLine): string | undefined {
  const what = line['decision'] ?? line['verdict'] ?? line['membershipCall'];
  return what === undefined || IDLE.has(String(what))
    ? undefined
    : `${ordinal}: ${String(what)} ${String(line['reason'] ?? '')}`;
}

/** No action follows these decisions, so there is nothing to interrupt. */
const IDLE: ReadonlySet<string> = new Set(['wait', 'settled', 'stay-out']);

export function killIfRunning(scenario: Scenario, ordinal: number, victim: 'agent' | 'etcd'): void {
  try {
    scenario.kill(ordinal, victim);
  } catch {
    // The container is between two starts, or its Pod is gone.
  }
}

export function assertReached(steps: Steps, expected: readonly string[]): void {
  const missed = expected.filter((step) => !steps.killedAt.has(step));
  assert.deepEqual(missed, [], `killed only at ${[...steps.killedAt].join('; ')}`);
}

/** These tests kill processes dozens of times in a row, so a restart backoff would only slow them down. */
export const NO_BACKOFF = { firstMs: 20, maxMs: 50, resetAfterMs: 600_000 };
