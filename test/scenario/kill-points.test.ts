/** F8, F22, F24, F40, F56: SIGKILL between any two actions of an agent, in each of its procedures. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startWriter } from './support/acknowledged-writer.ts';
import { startCluster } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { assertReached, killAtEachStep, NO_BACKOFF, type Victims } from './support/kill-at-each-step.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

/** Allows for many consecutive Node.js restarts on a busy machine. */
const TIMEOUT_MS = 180_000;
/** etcd exits whenever the test kills it, and whenever an agent dies while etcd waits at the gate. */
const ANY = 1_000;

for (const victims of [['agent'], ['agent', 'etcd']] as const satisfies readonly Victims[]) {
  const victimNames = victims.join(' and ');
  /** An etcd that dies between leaving the gate and its first write may have voted, so it must rejoin with a new ID. */
  const rejoins = victims.length - 1;

  test(`F56: three members form a cluster with ${victimNames} killed at each step`, async (t) => {
    const scenario = await startCluster(t, { size: 3, backOff: NO_BACKOFF });
    const steps = killAtEachStep(scenario, victims);
    await waitUntilHealthy(scenario, 3, TIMEOUT_MS);
    steps.stop();
    assertReached(steps, [
      '0: claim-seed Unformed',
      '0: seed SeedClaimed',
      '0: seal QuorumProven',
      '1: join-as-learner NotListed',
      '1: start-joined Registered',
      '2: start-joined Registered',
    ]);
    await assertInvariants(scenario, {
      voters: 3,
      calls: { add: 2 + 2 * rejoins, promote: 2, remove: 2 * rejoins },
      etcdExits: ANY,
      freshStarts: ANY,
    });
  });

  test(`F56: a lost volume is replaced with ${victimNames} killed at each step`, async (t) => {
    const scenario = await startCluster(t, { size: 3, backOff: NO_BACKOFF });
    await waitUntilHealthy(scenario, 3);
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    const steps = killAtEachStep(scenario, victims, ({ ordinal }) => ordinal === 1);
    await scenario.local().wipeVolume(1);
    await waitUntilHealthy(scenario, 3, TIMEOUT_MS);
    steps.stop();
    assertReached(steps, ['1: remove-lost-identity LostIdentity', '1: join-as-learner NotListed']);
    await assertInvariants(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 3 + rejoins, promote: 3, remove: 1 + rejoins },
      etcdExits: ANY,
    });
  });

  test(`F56: removed members quarantine their data and rejoin with ${victimNames} killed at each step`, async (t) => {
    const scenario = await startCluster(t, { size: 3, backOff: NO_BACKOFF });
    await waitUntilHealthy(scenario, 3);
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    scenario.local().scale(1);
    await waitUntilHealthy(scenario, 1);
    const steps = killAtEachStep(scenario, victims, ({ ordinal }) => ordinal > 0);
    scenario.local().scale(3);
    await waitUntilHealthy(scenario, 3, TIMEOUT_MS);
    steps.stop();
    assertReached(steps, ['1: set-data-aside RemovedData', '2: set-data-aside RemovedData']);
    await assertInvariants(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 4 + 2 * rejoins, promote: 4, remove: 2 + 2 * rejoins },
      etcdExits: ANY,
    });
  });
}

test('F39, F56: if agents are killed at each step of leaving, the agent of the leader completes the removal', async (t) => {
  const scenario = await startCluster(t, { size: 5, backOff: NO_BACKOFF });
  await waitUntilHealthy(scenario, 5);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  const steps = killAtEachStep(
    scenario,
    ['agent'],
    ({ line }) => line['verdict'] !== undefined || line['membershipCall'] === 'MemberRemove',
  );
  scenario.local().scale(3);
  await waitUntilHealthy(scenario, 3, TIMEOUT_MS);
  steps.stop();
  assert.ok(steps.killedAt.size > 0);
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 4, promote: 4, remove: 2 },
    etcdExits: ANY,
  });
});

test('F39, F56: orphaned members are removed although the agent that removes them is killed at each step', async (t) => {
  const scenario = await startCluster(t, { size: 5, backOff: NO_BACKOFF });
  await waitUntilHealthy(scenario, 5);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  const steps = killAtEachStep(scenario, ['agent'], ({ ordinal }) => ordinal < 3);
  scenario.local().scale(3);
  await Promise.all([3, 4].map((ordinal) => scenario.local().deletePod(ordinal, { force: true })));
  await waitUntilHealthy(scenario, 3, TIMEOUT_MS);
  steps.stop();
  const removals = [...steps.killedAt].filter((step) => step.includes('remove-orphan OrphanedMember'));
  assert.ok(removals.length > 0, [...steps.killedAt].join('; '));
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 4, promote: 4, remove: 2 },
    etcdExits: ANY,
  });
});
