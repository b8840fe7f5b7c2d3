/** Failure catalog, group C: joining a cluster. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { DEFAULT_ETCD_VERSION } from '../../src/model/etcd-version.ts';
import { pathsOf, podAddressOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { type Scenario, startCluster, temporaryFolder } from './support/cluster-fixture.ts';
import { assertInvariants, callsMade } from './support/cluster-invariants.ts';
import { startNameServer, trueAddresses } from './support/name-server.ts';
import { freezeAtStart, suspendMember } from './support/suspend-member.ts';
import { idsByName, waitUntilHealthy } from './support/wait-until-healthy.ts';
import { isNewVoter, watchForUnstartedVoters } from './support/watch-joining-voters.ts';

for (const [what, disrupt] of [
  ['its agent is killed', (scenario: Scenario) => scenario.kill(1, 'agent')],
  ['its Pod is deleted by force', (scenario: Scenario) => scenario.local().deletePod(1, { force: true })],
] as const) {
  test(`F22: a joining member keeps its ID if ${what} right after its registration`, async (t) => {
    const scenario = await startCluster(t, { size: 1 });
    await waitUntilHealthy(scenario, 1);
    const writer = startWriter(scenario);
    scenario.local().scale(2);
    await scenario.journal.waitForLine(1, { membershipCall: 'MemberAdd' });
    await disrupt(scenario);
    await assertInvariants(scenario, { voters: 2, writers: [writer], calls: { add: 1, promote: 1 } });
  });
}

test('F22: a joining member that loses its volume right after its registration joins with a new ID', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  scenario.local().scale(2);
  await scenario.journal.waitForLine(1, { membershipCall: 'MemberAdd' });
  await scenario.local().wipeVolume(1);
  await assertInvariants(scenario, {
    voters: 2,
    writers: [writer],
    calls: { add: 2, promote: 1, remove: 1 },
  });
});

test('F23: after a MemberAdd without a response, the agent checks the member list before it retries', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  const stop = scenario.journal.onLine(({ line }) => {
    if (line['decision'] === 'join-as-learner') {
      stop();
      scenario.kill(0, 'etcd', 'SIGSTOP');
    }
  });
  scenario.local().scale(2);
  const { line } = await scenario.journal.waitForLine(1, { membershipCall: 'MemberAdd' });
  t.diagnostic(`the outcome of the call was ${JSON.stringify(line['outcome'])}`);
  scenario.kill(0, 'etcd', 'SIGCONT');
  await assertInvariants(scenario, { voters: 2, writers: [writer], calls: { add: 1, promote: 1 } });
});

test('F24: a learner whose agent died before the promotion is promoted by the restarted agent', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  const stop = scenario.journal.onLine(({ ordinal, line }) => {
    if (line['decision'] === 'promote-self') {
      stop();
      scenario.kill(ordinal, 'agent');
    }
  });
  scenario.local().scale(2);
  await assertInvariants(scenario, { voters: 2, writers: [writer], calls: { add: 1, promote: 1 } });
});

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F25, F26: four members that join at once all become voters, and none is a voter before it has started (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 1, version });
    await waitUntilHealthy(scenario, 1);
    const writer = startWriter(scenario);
    const grown = new AbortController();
    const watched = watchForUnstartedVoters(scenario, grown.signal);
    scenario.local().scale(5);
    await waitUntilHealthy(scenario, 5, 120_000);
    grown.abort();
    assert.equal(await watched, 0, 'voters that had not started');
    await assertInvariants(scenario, { voters: 5, writers: [writer], calls: { add: 4, promote: 4 } });
  });

  test(`a learner whose publish request was lost in a snapshot is promoted only after the retry (${version})`, async (t) => {
    // etcd truncates its raft log early, so that new members need a snapshot. Some of them then lose the request.
    const etcdOptions = { snapshotCount: 50, extraArgs: { 'snapshot-catchup-entries': '10' } };
    const scenario = await startCluster(t, { size: 1, version, etcdOptions });
    await waitUntilHealthy(scenario, 1);
    const writer = startWriter(scenario);
    await writer.waitForWrites(200);
    scenario.local().scale(5);
    await waitUntilHealthy(scenario, 5, 120_000);
    for (const ordinal of [1, 2, 3, 4]) {
      const [promotion] = scenario.journal.findLines(ordinal, { decision: 'promote-self' });
      const retries = readFileSync(pathsOf(scenario.folder).logOf(ordinal, 'etcd'), 'utf8')
        .split('\n')
        .filter((line) => line.includes('failed to publish local member'));
      t.diagnostic(`member ${ordinal} repeated ${retries.length} publish requests`);
      assert.ok(promotion !== undefined);
      assert.deepEqual(
        retries.filter((line) => Date.parse(JSON.parse(line).ts) > promotion.atMs),
        [],
      );
    }
    await assertInvariants(scenario, { voters: 5, writers: [writer], calls: { add: 4, promote: 4 } });
  });
}

test('F27: a lost volume is replaced while another voter is down, and that voter is not removed', async (t) => {
  const scenario = await startCluster(t, { size: 5 });
  const before = idsByName(await waitUntilHealthy(scenario, 5));
  const writer = startWriter(scenario);
  const down = suspendMember(scenario, 1);
  await scenario.local().wipeVolume(2);
  await scenario.journal.until('the wiped member serves again', () => isNewVoter(scenario, 2, before));
  await writer.waitForWrites(20);
  down.resume();
  const after = idsByName(await waitUntilHealthy(scenario, 5));
  assert.equal(after.get('demo-1'), before.get('demo-1'));
  await assertInvariants(scenario, {
    voters: 5,
    writers: [writer],
    calls: { add: 5, promote: 5, remove: 1 },
  });
});

test('F28: a MemberAdd that etcd rejects because its peer connections are too new is retried', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const writer = startWriter(scenario);
  await waitUntilHealthy(scenario, 3);
  scenario.local().scale(4);
  await assertInvariants(scenario, { voters: 4, writers: [writer], calls: { add: 3, promote: 3 } });
});

test('F29, F30: a learner whose etcd is frozen is not promoted, even if it had caught up', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 1);
  const from = journal.events.length;
  scenario.local().scale(3);
  const two = await freezeAtStart(scenario, 2, from);
  await journal.waitForLine(1, { reason: 'HoldingDoor' }, 0);
  scenario.kill(1, 'etcd', 'SIGSTOP');
  await journal.waitForLine(1, { decision: 'wait' });
  const writer = startWriter(scenario);
  await writer.waitForWrites(600);
  assert.equal(callsMade(scenario, 'promote'), 0);
  scenario.kill(1, 'etcd', 'SIGCONT');
  two.resume();
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
});

test('F31, F59: a learner is not promoted until a voter confirms that it can reach the learner', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  scenario.local().scale(2);
  await journal.waitForLine(1, { membershipCall: 'MemberAdd' });
  scenario.kill(0, 'agent', 'SIGSTOP');
  await journal.waitForLine(1, { reason: 'VoterCannotReachMe' }, 0);
  await writer.waitForWrites(50);
  assert.equal(callsMade(scenario, 'promote'), 0);
  scenario.kill(0, 'agent', 'SIGCONT');
  await assertInvariants(scenario, { voters: 2, writers: [writer], calls: { add: 1, promote: 1 } });
});

test('F32: on a scale-down, a learner gets the member list from the voters and leaves through its preStop hook', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  scenario.local().scale(2);
  await journal.waitForLine(1, { membershipCall: 'MemberAdd' });
  scenario.kill(0, 'agent', 'SIGSTOP');
  await journal.waitForLine(1, { reason: 'VoterCannotReachMe' }, 0);
  scenario.local().scale(1);
  await journal.waitForLine(1, { verdict: 'leave', reason: 'ScaledAway' }, 0);
  scenario.kill(0, 'agent', 'SIGCONT');
  await assertInvariants(scenario, { voters: 1, writers: [writer], calls: { add: 1, remove: 1 } });
  assert.equal(journal.findLines(1, { membershipCall: 'MemberRemove' }).length, 1);
});

test('F32: a scale-down frees the only learner slot if the learner in that slot never starts', async (t) => {
  const scenario = await startCluster(t, { size: 1, version: '3.5.35' });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  const stop = journal.onLine(({ ordinal, line }) => {
    if (line['membershipCall'] === 'MemberAdd') {
      stop();
      scenario.kill(ordinal, 'agent', 'SIGSTOP');
    }
  });
  scenario.local().scale(3);
  const { ordinal: first } = await journal.waitForLine(undefined, { membershipCall: 'MemberAdd' });
  await journal.waitForLine(3 - first, { reason: 'LearnerSlotTaken' }, 0);
  scenario.kill(first, 'agent');
  scenario.local().scale(1);
  await waitUntilHealthy(scenario, 1);
  assert.ok(journal.findLines(0, { decision: 'remove-orphan' }).length > 0);
  scenario.local().scale(3);
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 3, promote: 2, remove: 1 },
  });
});

test('F32: the only learner slot goes to a waiting member if the Pod of the current learner does not return', async (t) => {
  const scenario = await startCluster(t, { size: 1, version: '3.5.35' });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  scenario.local().scale(3);
  const { ordinal: first } = await journal.waitForLine(undefined, { membershipCall: 'MemberAdd' });
  scenario.kill(0, 'agent', 'SIGSTOP');
  await journal.waitForLine(first, { reason: 'VoterCannotReachMe' }, 0);
  const gone = suspendMember(scenario, first);
  scenario.kill(0, 'agent', 'SIGCONT');
  await journal.waitForLine(0, { decision: 'remove-orphan', reason: 'LearnerSilent' }, 0);
  await journal.waitForLine(3 - first, { membershipCall: 'MemberPromote', outcome: { kind: 'done' } }, 0);
  gone.resume();
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 3, promote: 2, remove: 1 },
  });
});

test('F33: a member does not register while its DNS name resolves to another address', async (t) => {
  const dns = await startNameServer(t);
  const scenario = await startCluster(t, { size: 1, agentEnv: dns.agentEnv });
  await waitUntilHealthy(scenario, 1);
  dns.publish(scenario, { 1: podAddressOf(scenario.local().template.block, 7) });
  scenario.local().scale(2);
  const { line } = await scenario.journal.waitForLine(1, { reason: 'OwnNameUnpublished' });
  assert.match(String(line['msg']), /another address/);
  assert.equal(callsMade(scenario, 'add'), 0);
  dns.publish(scenario, trueAddresses(scenario, [0, 1]));
  await assertInvariants(scenario, { voters: 2, calls: { add: 1, promote: 1 } });
});

test('F35: the response of another cluster at the address of a peer is not trusted', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 3);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  await writer.stop();
  const { block } = scenario.local().template;
  const from = journal.events.length;
  const down = suspendMember(scenario, 1);
  await journal.until('etcd 1 has exited', () =>
    journal.events.slice(from).some((event) => event.kind === 'container-exited' && event.ordinal === 1),
  );
  const foreign = await startEtcd({
    version: DEFAULT_ETCD_VERSION,
    address: podAddressOf(block, 1),
    dataDirectory: temporaryFolder(t),
    signal: t.signal,
  });
  await scenario.local().wipeVolume(2);
  await journal.waitForLine(2, { reason: 'QuorumLost' });
  scenario.kill(0, 'etcd', 'SIGSTOP');
  await journal.waitForLine(2, { reason: 'ForeignCluster' });
  scenario.kill(0, 'etcd', 'SIGCONT');
  await foreign.stop('SIGKILL');
  down.resume();
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 3, promote: 3, remove: 1 },
  });
});

test('F9, F84: an API outage delays joining members and loses no data', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  const { journal } = scenario;
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  scenario.local().scale(3);
  await journal.waitForLine(undefined, { membershipCall: 'MemberAdd' });
  scenario.local().setApiFault({ kind: 'unreachable' });
  await writer.waitForWrites(100);
  scenario.local().setApiFault({ kind: 'none' });
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
});

test('F6, F25: a DNS outage delays joining members and loses no data', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  scenario.local().setDnsFault({ kind: 'silent' });
  scenario.local().scale(3);
  await scenario.journal.waitForLine(1, { reason: 'OwnNameUnpublished' });
  await writer.waitForWrites(100);
  scenario.local().setDnsFault({ kind: 'truncate-all' });
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
});
