/**
 * Scale-downs in which the remaining member cannot serve alone yet. A leaving member waits as long as its grace period
 * allows.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decimalOf, type EtcdId } from '../../src/model/member.ts';
import { memberNameOf } from '../../src/model/member-names-and-urls.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { type Scenario, startCluster } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { idOf, leaderUrl, moveLeaderTo } from './support/move-leader.ts';
import { delaySyncs, NO_SLOW_SYNCS, pidOfEtcd } from './support/slow-syncs.ts';
import { suspendMember, waitForEtcdRestart } from './support/suspend-member.ts';
import { databaseOf } from './support/volumes.ts';
import { confirmedList, waitUntilHealthy } from './support/wait-until-healthy.ts';

/**
 * The Kubernetes default, which gives the preStop hook 28 s. A joining member may keep its client port closed for 7 s.
 */
const GRACE_SECONDS = 30;

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F41: a scale-down from 3 to 1 keeps every write if the remaining member is a learner (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version, graceSeconds: GRACE_SECONDS });
    await waitUntilHealthy(scenario, 3);
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    const learner = await holdAsLearner(scenario, 0);
    scenario.local().scale(1);
    await scenario.journal.waitForLine(1, { verdict: 'look-again', reason: 'LastVoter' }, 0);
    learner.resume();
    await assertInvariants(scenario, {
      voters: 1,
      writers: [writer],
      calls: { add: 3, promote: 3, remove: 3 },
    });
  });

  test(`F12, F41: a scale-down from 3 to 1 completes if the remaining member has just lost its disk (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version, graceSeconds: GRACE_SECONDS });
    await waitUntilHealthy(scenario, 3);
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    const emptied = scenario.local().wipeVolume(0);
    scenario.local().scale(1);
    await emptied;
    await assertInvariants(scenario, {
      voters: 1,
      writers: [writer],
      calls: { add: 3, promote: 3, remove: 3 },
    });
  });

  test(`F41: the last voter recovers although the agent that removed the other voter died after the call (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 2, version, graceSeconds: 4 });
    const { journal } = scenario;
    const members = await waitUntilHealthy(scenario, 2);
    scenario.kill(1, 'agent', 'SIGSTOP');
    await removeWithoutFlush(scenario, idOf(scenario, members, 1));
    const from = journal.lines.length;
    scenario.local().scale(1);
    await journal.waitForLine(0, { decision: 'compare-hashes' }, from);
    // The next decision shows that the action of the previous decision has completed.
    await journal.waitForLine(0, { decision: 'settled' }, from);
    scenario.kill(0, 'etcd');
    await assertInvariants(scenario, { voters: 1, calls: { add: 1, promote: 1 }, etcdExits: 1 });
  });

  for (const [moment, isApplied] of [
    ['after it has applied', true],
    ['before it has stored', false],
  ] as const) {
    test(`F41: the last voter resumes if it is killed ${moment} the removal of the other (${version})`, {
      skip: !isApplied && NO_SLOW_SYNCS,
    }, async (t) => {
      const scenario = await startCluster(t, { size: 2, version, graceSeconds: 4 });
      const members = await waitUntilHealthy(scenario, 2);
      await moveLeaderTo(scenario, 0);
      const writer = startWriter(scenario);
      await writer.waitForWrites(20);
      await writer.stop();
      await scenario.journal.until('the agent of the leader has settled', () =>
        /^settled/.test(scenario.journal.statuses.get(0)?.decision.kind ?? ''),
      );

      scenario.kill(0, 'agent', 'SIGSTOP');
      scenario.kill(1, 'agent', 'SIGSTOP');
      const from = scenario.journal.events.length;
      const heal = isApplied
        ? undefined
        : delaySyncs(t, pidOfEtcd(scenario, 0), 600_000, databaseOf(scenario, 0));
      void removeWithoutFlush(scenario, idOf(scenario, members, 1)).catch(() => {});
      await waitForEtcdRestart(scenario, 1, from);
      scenario.kill(0, 'etcd');
      await heal?.();

      scenario.local().scale(1);
      await scenario.journal.until('Pod 1 is gone', () => !scenario.pods().includes(1));
      scenario.kill(0, 'agent', 'SIGCONT');
      await assertInvariants(scenario, { voters: 1, writers: [writer], etcdExits: 2 });
    });
  }
}

test('F41: a voter whose Pod terminated before it could leave returns, and then leaves', async (t) => {
  const scenario = await startCluster(t, { size: 2, graceSeconds: 4 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 2);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);

  scenario.local().resize(1);
  await journal.until('the preStop hook is called', () =>
    journal.events.some(({ kind }) => kind === 'pre-stop-called'),
  );
  scenario.kill(0, 'etcd', 'SIGSTOP');
  await journal.waitForLine(1, { verdict: 'stay', reason: 'DeadlineReached' });
  await journal.until('Pod 1 is gone', () => journal.events.some(({ kind }) => kind === 'pod-gone'));
  scenario.kill(0, 'etcd');

  await assertInvariants(scenario, { voters: 1, writers: [writer], etcdExits: 2 });
});

/** Longer than half of the grace period. */
const DOWN_MS = 16_000;

test('F41: a scale-down from 2 to 1 completes if the remaining member is down for over half of the grace period', async (t) => {
  const scenario = await startCluster(t, { size: 2, graceSeconds: GRACE_SECONDS });
  await waitUntilHealthy(scenario, 2);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  const down = suspendMember(scenario, 0);
  scenario.local().scale(1);
  await waitForDuration(scenario, DOWN_MS);
  down.resume();
  await assertInvariants(scenario, {
    voters: 1,
    writers: [writer],
    calls: { add: 1, promote: 1, remove: 1 },
  });
});

/** Long enough for several API requests to fail. */
const API_OUTAGE_MS = 4_000;

test('F41, F84: a scale-down from 2 to 1 completes if the API is unreachable for several seconds', async (t) => {
  const scenario = await startCluster(t, { size: 2 });
  await waitUntilHealthy(scenario, 2);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  scenario.local().setApiFault({ kind: 'unreachable' });
  scenario.local().scale(1);
  await scenario.journal.waitForLine(1, { verdict: 'look-again', reason: 'IntentUnknown' }, 0);
  await waitForDuration(scenario, API_OUTAGE_MS);
  scenario.local().setApiFault({ kind: 'none' });
  await assertInvariants(scenario, {
    voters: 1,
    writers: [writer],
    calls: { add: 1, promote: 1, remove: 1 },
  });
});

test('F41: a scale-down from 2 to 1 completes if the leaving member is restarting: etcd starts in order to leave', async (t) => {
  const scenario = await startCluster(t, { size: 2 });
  await waitUntilHealthy(scenario, 2);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  const from = scenario.journal.events.length;
  const down = suspendMember(scenario, 1);
  await waitForEtcdRestart(scenario, 1, from);
  scenario.local().scale(1);
  await scenario.journal.until('the preStop hook is called', () =>
    scenario.journal.events.some((event) => event.kind === 'pre-stop-called'),
  );
  down.resume();
  await assertInvariants(scenario, {
    voters: 1,
    writers: [writer],
    calls: { add: 1, promote: 1, remove: 1 },
  });
});

test('F41: a learner whose Pod is being deleted is not promoted before the Pod is re-created', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  scenario.local().scale(2);
  const learner = await freezeAsLearner(scenario, 1, 0);
  const deleted = scenario.local().deletePod(1);
  learner.resume();
  await deleted;
  const gone = journal.events.findLast((event) => event.kind === 'pod-gone') ?? assert.fail();
  const promoted = journal.findLines(1, { membershipCall: 'MemberPromote' });
  assert.deepEqual(
    promoted.filter(({ atMs }) => atMs <= gone.atMs),
    [],
  );
  await assertInvariants(scenario, { voters: 2, writers: [writer], calls: { add: 1, promote: 1 } });
});

test('F41: after a scale-down without preStop hooks, the size that the agent reports restores the quorum', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 3);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  for (const ordinal of [1, 2]) {
    scenario.kill(ordinal, 'agent');
  }
  scenario.local().scale(1);
  const reportsSize = (): boolean => /\bat least 2\b/.test(journal.statuses.get(0)?.decision.message ?? '');
  await journal.until('the remaining agent reports the required size', reportsSize);
  scenario.local().scale(2);
  await assertInvariants(scenario, {
    voters: 2,
    writers: [writer],
    calls: { add: 2, promote: 2, remove: 1 },
  });
});

/** Removes a member without writing an entry afterward, like an agent that is killed right after the call. */
async function removeWithoutFlush(scenario: Scenario, id: EtcdId): Promise<void> {
  const { cluster } = scenario.clients.of(await leaderUrl(scenario));
  for (;;) {
    try {
      await cluster.memberRemove({ ID: decimalOf(id) });
      return;
    } catch (error) {
      // etcd rejects the removal until its peer connections are 5 s old.
      assert.match(String(error), /unhealthy cluster/);
      await scenario.journal.next(250, scenario.t.signal);
    }
  }
}

/** Wipes the volume of `ordinal`. The member rejoins, and remains a learner until it is resumed. */
async function holdAsLearner(scenario: Scenario, ordinal: number): Promise<{ readonly resume: () => void }> {
  const from = scenario.journal.lines.length;
  await scenario.local().wipeVolume(ordinal);
  return freezeAsLearner(scenario, ordinal, from);
}

const FREEZES_MAX = 5;

/**
 * Freezes the agent of `ordinal` after it has decided to promote its member, but before it has confirmed the decision.
 */
async function freezeAsLearner(
  scenario: Scenario,
  ordinal: number,
  fromLine: number,
): Promise<{ readonly resume: () => void }> {
  for (let attempt = 1; ; attempt++) {
    const from = attempt === 1 ? fromLine : scenario.journal.lines.length;
    if (attempt > 1) {
      await scenario.local().wipeVolume(ordinal);
    }
    await scenario.journal.waitForLine(ordinal, { decision: 'promote-self' }, from);
    scenario.kill(ordinal, 'agent', 'SIGSTOP');
    const resume = (): void => scenario.kill(ordinal, 'agent', 'SIGCONT');
    const [asked = 0] = scenario.pods().filter((other) => other !== ordinal);
    const members = await confirmedList(scenario, asked);
    const name = memberNameOf(scenario.local().template.names, ordinal);
    if (members.some((member) => member.name === name && member.isLearner)) {
      return { resume };
    }
    assert.ok(attempt < FREEZES_MAX, `${name} became a voter ${attempt} times before it could be frozen`);
    resume();
  }
}

/** Waits for a fixed time, because no event shows that a preStop hook is still waiting. */
async function waitForDuration(scenario: Scenario, ms: number): Promise<void> {
  const untilMs = performance.now() + ms;
  while (performance.now() < untilMs) {
    await scenario.journal.next(untilMs - performance.now(), scenario.t.signal);
  }
}
