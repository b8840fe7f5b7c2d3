/** F25, F41, F42, F46, F48: size changes while an earlier change is in progress, and outages during a change. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LocalClusterEvent } from '../../src/playground/local/cluster-event.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { type Scenario, startCluster } from './support/cluster-fixture.ts';
import { assertInvariants, countCalls } from './support/cluster-invariants.ts';
import { idsByName, waitUntilHealthy } from './support/wait-until-healthy.ts';

test('F25: the cluster scales from 1 to 9 in three overlapping size changes', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  scenario.local().scale(3);
  await journal.waitForLine(undefined, { membershipCall: 'MemberAdd' });
  scenario.local().scale(5);
  await journal.waitForLine(undefined, { decision: 'start-joined' });
  scenario.local().scale(9);
  await waitUntilHealthy(scenario, 9, 180_000);
  await assertInvariants(scenario, { voters: 9, writers: [writer], calls: { add: 8, promote: 8 } });
});

for (const when of ['pre-stop-called', 'pre-stop-returned'] as const) {
  test(`F46: a scale-down from 5 to 3 that is canceled at ${when} returns to 5 members`, async (t) => {
    const scenario = await startCluster(t, { size: 5 });
    const { journal } = scenario;
    const before = idsByName(await waitUntilHealthy(scenario, 5));
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    scenario.local().scale(3);
    await journal.until(when, () => journal.events.some((event) => event.kind === when));
    scenario.local().scale(5);
    await journal.until('every terminating Pod is gone', () => {
      const count = (kind: LocalClusterEvent['kind']): number =>
        journal.events.filter((event) => event.kind === kind).length;
      return count('pod-gone') === count('pod-deleting');
    });
    const after = idsByName(await waitUntilHealthy(scenario, 5));
    for (const name of ['demo-0', 'demo-1', 'demo-2']) {
      assert.equal(after.get(name), before.get(name));
    }
    const { done: removed } = countCalls(scenario, 'remove');
    const calls = { add: 4 + removed, promote: 4 + removed, remove: 2 };
    await assertInvariants(scenario, { voters: 5, writers: [writer], calls });
  });
}

test('F46: a scale-up from 1 to 5 that is canceled while members join returns to 1 member', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  scenario.local().scale(5);
  await scenario.journal.waitForLine(undefined, { decision: 'start-joined' });
  scenario.local().scale(1);
  await waitUntilHealthy(scenario, 1);
  const { done: added } = countCalls(scenario, 'add');
  await assertInvariants(scenario, {
    voters: 1,
    writers: [writer],
    calls: { add: 4, promote: 4, remove: added },
  });
});

test('F48: the membership follows any size that is set through the scale subresource', async (t) => {
  const scenario = await startCluster(t, { size: 1, version: '3.7.3' });
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  for (const size of [5, 2, 4]) {
    await kubectlScale(scenario, size);
    await waitUntilHealthy(scenario, size);
  }
  await assertInvariants(scenario, {
    voters: 4,
    writers: [writer],
    calls: { add: 6, promote: 6, remove: 3 },
  });
});

for (const fault of [{ kind: 'unreachable' }, { kind: 'stale-reads' }] as const) {
  test(`F39, F84: a scale-down during an API fault (${fault.kind}) completes when the API is back`, async (t) => {
    const scenario = await startCluster(t, { size: 5 });
    const { journal } = scenario;
    await waitUntilHealthy(scenario, 5);
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    scenario.local().setApiFault(fault);
    scenario.local().scale(3);
    await journal.until('Pods 3 and 4 are gone', () => scenario.pods().length === 3);
    assert.equal(
      countCalls(scenario, 'remove').done,
      0,
      'no member is removed while the desired size is unknown',
    );
    scenario.local().setApiFault({ kind: 'none' });
    await assertInvariants(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 4, promote: 4, remove: 2 },
    });
  });
}

test('F58: a scale-down does not need DNS', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  await waitUntilHealthy(scenario, 3);
  const writer = startWriter(scenario);
  scenario.local().setDnsFault({ kind: 'silent' });
  scenario.local().scale(1);
  await assertInvariants(scenario, {
    voters: 1,
    writers: [writer],
    calls: { add: 2, promote: 2, remove: 2 },
  });
});

/** Patches the scale subresource as `kubectl scale` does, which bypasses the manager of the StatefulSet. */
async function kubectlScale(scenario: Scenario, replicas: number): Promise<void> {
  const { apiUrl, names } = scenario.local().template;
  const path = `/apis/apps/v1/namespaces/${names.namespace}/statefulsets/${names.cluster}/scale`;
  const response = await fetch(`${apiUrl}${path}`, {
    method: 'PATCH',
    headers: { 'content-type': 'application/merge-patch+json' },
    body: JSON.stringify({ spec: { replicas } }),
  });
  assert.equal(response.status, 200);
}
