import type { Scenario } from '../support/cluster-fixture.ts';
import { type Clients, KEYS } from './clients.ts';
import type { Operation } from './operation.ts';

/** A healthy cluster responds immediately, or after one election. */
const TRIES_MAX = 20;

/**
 * Writes each key twice, and reads it twice through each member. This reveals a write that any member has lost, and
 * gives `injectAnomalies` operations to modify.
 */
export async function runFinalOperations(scenario: Scenario, clients: Clients): Promise<void> {
  const pods = scenario.pods();
  const [first = 0] = pods;
  for (const key of KEYS) {
    for (const label of ['last but one', 'last']) {
      await retryUntilResponse(scenario, (attempt) =>
        clients.ask(first, { kind: 'put', key, value: `${label}.${attempt}` }),
      );
    }
    for (const ordinal of [...pods, ...pods]) {
      await retryUntilResponse(scenario, () => clients.ask(ordinal, { kind: 'get', key }));
    }
  }
}

async function retryUntilResponse(
  scenario: Scenario,
  ask: (attempt: number) => Promise<Operation | undefined>,
): Promise<void> {
  for (let attempt = 0; attempt < TRIES_MAX; attempt++) {
    if ((await ask(attempt)) !== undefined) {
      return;
    }
  }
  throw new Error(`the cluster is healthy but does not respond to clients\n${scenario.journal.describe()}`);
}
