import type { Scenario } from './cluster-fixture.ts';

/**
 * Keeps the etcd of `ordinal` down until `resume` is called. Freezes the agent and kills etcd, so that the restarted
 * etcd waits at the gate.
 */
export function suspendMember(scenario: Scenario, ordinal: number): { readonly resume: () => void } {
  scenario.kill(ordinal, 'agent', 'SIGSTOP');
  try {
    scenario.kill(ordinal, 'etcd');
  } catch {
    // etcd is between two starts. The next process also waits at the gate.
  }
  return { resume: () => scenario.kill(ordinal, 'agent', 'SIGCONT') };
}

/** Freezes the agent of `ordinal` as soon as its process starts, long before the agent can act. */
export async function freezeAtStart(
  scenario: Scenario,
  ordinal: number,
  fromEvent = 0,
): Promise<{ readonly resume: () => void }> {
  await scenario.journal.until(`agent ${ordinal} starts`, () =>
    scenario.journal.events
      .slice(fromEvent)
      .some(
        (event) =>
          event.kind === 'container-started' && event.container === 'agent' && event.ordinal === ordinal,
      ),
  );
  scenario.kill(ordinal, 'agent', 'SIGSTOP');
  return { resume: () => scenario.kill(ordinal, 'agent', 'SIGCONT') };
}

/** Resolves when the killed etcd of `ordinal` has been restarted. The new process waits at the gate. */
export async function waitForEtcdRestart(
  scenario: Scenario,
  ordinal: number,
  fromEvent: number,
): Promise<void> {
  await scenario.journal.until(`etcd ${ordinal} restarts`, () =>
    scenario.journal.events
      .slice(fromEvent)
      .some(
        (event) =>
          event.kind === 'container-started' && event.container === 'etcd' && event.ordinal === ordinal,
      ),
  );
}

/** Runs `action` while no etcd uses the volume of `ordinal`. The restarted etcd waits at the gate in the meantime. */
export async function whileDown(scenario: Scenario, ordinal: number, action: () => void): Promise<void> {
  const from = scenario.journal.events.length;
  const down = suspendMember(scenario, ordinal);
  await waitForEtcdRestart(scenario, ordinal, from);
  action();
  down.resume();
}
