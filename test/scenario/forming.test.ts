/** Failure catalog, group A: the first start of a cluster. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathsOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { etcdutlOf, installedEtcdctl } from '../support/installed-etcd.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { startCluster, temporaryFolder } from './support/cluster-fixture.ts';
import { assertInvariants, callsMade, freshStarts } from './support/cluster-invariants.ts';
import { readFormation, writeFormation } from './support/edit-formation.ts';
import { startNameServer, trueAddresses } from './support/name-server.ts';
import { freezeAtStart, whileDown } from './support/suspend-member.ts';
import { blankLog, quarantined } from './support/volumes.ts';
import { confirmedList, idsByName, waitUntilHealthy } from './support/wait-until-healthy.ts';

test('F1: with incomplete DNS records there is one seed, and no member joins before its name is published', async (t) => {
  const dns = await startNameServer(t);
  const scenario = await startCluster(t, { size: 3, agentEnv: dns.agentEnv });
  dns.publish(scenario, trueAddresses(scenario, [0]));
  await scenario.journal.waitForLine(1, { reason: 'OwnNameUnpublished' }, 0);
  await scenario.journal.waitForLine(2, { reason: 'OwnNameUnpublished' }, 0);
  assert.equal((await confirmedList(scenario, 0)).length, 1);
  dns.publish(scenario, trueAddresses(scenario, [0, 1, 2]));
  await assertInvariants(scenario, { voters: 3, calls: { add: 2, promote: 2 } });
});

test('F2: members wait for a late member to report its volume, and form without it when the user allows that', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const { journal } = scenario;
  const late = await freezeAtStart(scenario, 2);
  for (const ordinal of [0, 1]) {
    await journal.waitForLine(ordinal, { reason: 'VolumeUnheard' }, 0);
  }
  assert.equal(freshStarts(scenario), 0);
  scenario.local().formWithout([2]);
  await journal.until('agent 1 serves', () => journal.statuses.get(1)?.decision.stage === 'serving');
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  late.resume();
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
});

test('F3: the record and the volume determine whether a cluster is new: after a full stop, all members resume', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const quorumLost = scenario.journal.findLines(undefined, { reason: 'QuorumLost' });
  assert.deepEqual(quorumLost, [], 'no agent reports QuorumLost during a healthy first start');
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  await writer.stop();
  await scenario.stop();
  const from = scenario.journal.lines.length;
  await scenario.start();
  assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
  for (const ordinal of [0, 1, 2]) {
    assert.equal(scenario.journal.findLines(ordinal, { decision: 'resume' }, from).length, 1);
  }
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
});

test('F4: a late Pod whose volume holds a restored backup quarantines the data and joins', async (t) => {
  const scenario = await startCluster(t, { size: 1 });
  await waitUntilHealthy(scenario, 1);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  const snapshot = join(temporaryFolder(t), 'snapshot.db');
  execFileSync(await installedEtcdctl(scenario.version, t.signal), [
    `--endpoints=${scenario.clientUrl(0)}`,
    'snapshot',
    'save',
    snapshot,
  ]);
  const paths = pathsOf(scenario.folder);
  execFileSync(await etcdutlOf(scenario.version, t.signal), [
    'snapshot',
    'restore',
    snapshot,
    `--data-dir=${paths.dataOf(2)}`,
  ]);
  scenario.local().scale(3);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
  assert.equal(
    scenario.journal.findLines(2, { decision: 'set-data-aside', reason: 'ForeignData' }).length,
    1,
  );
  const [place] = readdirSync(join(paths.volumeOf(2), 'quarantine'));
  assert.ok(
    existsSync(join(paths.volumeOf(2), 'quarantine', place ?? '', 'data', 'member', 'wal')),
    'the WAL is in quarantine',
  );
});

for (const [version, size] of [
  ['3.6.16', 5],
  ['3.7.3', 1],
] as const) {
  test(`F5: changing the size from 3 to ${size} during formation creates one cluster (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version });
    await scenario.journal.waitForLine(0, { decision: 'claim-seed' }, 0);
    scenario.local().scale(size);
    const calls = size === 5 ? { add: 4, promote: 4 } : { add: 2, promote: 2, remove: 2 };
    await assertInvariants(scenario, { voters: size, calls });
  });
}

for (const kind of ['silent', 'servfail'] as const) {
  test(`F6: a Pod that loses its volume during a DNS failure (${kind}) waits, and never starts a new cluster`, async (t) => {
    const scenario = await startCluster(t, { size: 3 });
    const before = idsByName(await waitUntilHealthy(scenario, 3));
    const writer = startWriter(scenario);
    scenario.local().setDnsFault({ kind });
    const from = scenario.journal.lines.length;
    await scenario.local().wipeVolume(1);
    await scenario.journal.waitForLine(1, { reason: 'OwnNameUnpublished' }, from);
    await writer.waitForWrites(20);
    assert.equal(freshStarts(scenario), 1);
    scenario.local().setDnsFault({ kind: 'none' });
    const after = idsByName(await waitUntilHealthy(scenario, 3));
    assert.notEqual(after.get('demo-1'), before.get('demo-1'));
    await assertInvariants(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 3, promote: 3, remove: 1 },
    });
  });
}

test('F7: no agent looks up the name of a Pod that does not exist yet, so no negative response is cached', async (t) => {
  const dns = await startNameServer(t, { negativeTtlMs: 30_000 });
  const scenario = await startCluster(t, { size: 1, agentEnv: dns.agentEnv });
  dns.publish(scenario, trueAddresses(scenario, [0, 1, 2]));
  await waitUntilHealthy(scenario, 1);
  const grownAtMs = Date.now();
  scenario.local().scale(3);
  await assertInvariants(scenario, { voters: 3, calls: { add: 2, promote: 2 } });
  const early = dns.questions.filter(({ name, atMs }) => atMs < grownAtMs && /^demo-[12]\./.test(name));
  assert.deepEqual(early, []);
});

test('F8: a seed that is killed at each of its steps still forms one cluster', async (t) => {
  const scenario = await startCluster(t, {
    size: 3,
    backOff: { firstMs: 50, maxMs: 200, resetAfterMs: 600_000 },
  });
  const done = new Set<string>();
  const stop = scenario.journal.onLine(({ ordinal, line }) => {
    const step = `${String(line['decision'])} ${String(line['reason'])}`;
    if (ordinal === 0 && line['decision'] !== undefined && line['stage'] !== 'serving' && !done.has(step)) {
      done.add(step);
      scenario.kill(0, 'agent');
    }
  });
  await waitUntilHealthy(scenario, 3);
  stop();
  for (const step of [
    'write-marker NewVolume',
    'claim-seed Unformed',
    'write-marker SeedClaimed',
    'seed SeedClaimed',
    'seal QuorumProven',
  ]) {
    assert.ok(done.has(step), `${step} was never reached; killed at ${[...done].join(', ')}`);
  }
  await assertInvariants(scenario, { voters: 3, calls: { add: 2, promote: 2 }, freshStarts: 2 });
});

test('F8: a seed that loses its volume before the seal starts over with a new token, and no other member seeds', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  await scenario.journal.waitForLine(0, { decision: 'write-marker', reason: 'SeedClaimed' }, 0);
  await scenario.local().wipeVolume(0);
  await waitUntilHealthy(scenario, 3);
  await assertInvariants(scenario, {
    voters: 3,
    calls: { add: 3, promote: 3, remove: 1 },
    freshStarts: 2,
    clusterIds: 2,
  });
  assert.deepEqual(
    [...new Set(scenario.journal.findLines(undefined, { decision: 'seed' }).map((each) => each.ordinal))],
    [0],
  );
});

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F8: a seed that is killed while it creates its WAL seeds again, and forms one cluster (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version });
    await scenario.journal.waitForLine(0, { decision: 'seed' }, 0);
    // The cluster cannot be sealed while the formation record is unreachable.
    scenario.local().setApiFault({ kind: 'unreachable' });
    await scenario.journal.until('the seed serves', () => {
      return scenario.journal.statuses.get(0)?.etcd.state === 'running';
    });
    await whileDown(scenario, 0, () => blankLog(scenario, 0));
    scenario.local().setApiFault({ kind: 'none' });
    await scenario.journal.waitForLine(0, { decision: 'set-data-aside', reason: 'SeedInterrupted' }, 0);
    await assertInvariants(scenario, {
      voters: 3,
      calls: { add: 2, promote: 2 },
      freshStarts: 2,
      clusterIds: 2,
    });
    assert.equal(quarantined(scenario, 0).length, 1);
  });
}

for (const fault of [
  { kind: 'unreachable' },
  { kind: 'status', code: 503 },
  { kind: 'slow', delayMs: 5_000 },
] as const) {
  test(`F9: no cluster forms while the API fails (${fault.kind}), and formation completes when the API is back`, async (t) => {
    const scenario = await startCluster(t, { size: 3, apiFault: fault });
    for (const ordinal of [0, 1, 2]) {
      await scenario.journal.waitForLine(ordinal, { reason: 'FormationUnknown' }, 0);
    }
    assert.equal(freshStarts(scenario), 0);
    scenario.local().setApiFault({ kind: 'none' });
    await assertInvariants(scenario, { voters: 3, calls: { add: 2, promote: 2 } });
  });
}

test('F9: lost responses to seed claims and stale reads still result in one cluster', async (t) => {
  const scenario = await startCluster(t, { size: 3, apiFault: { kind: 'lose-acks' } });
  await scenario.journal.waitForLine(1, { decision: 'join-as-learner' }, 0);
  scenario.local().setApiFault({ kind: 'stale-reads' });
  await waitUntilHealthy(scenario, 3);
  scenario.local().setApiFault({ kind: 'none' });
  await assertInvariants(scenario, { voters: 3, calls: { add: 2, promote: 2 } });
});

test('F9: agents that may not write the formation record report the error of the API server in their status', async (t) => {
  const scenario = await startCluster(t, { size: 3, apiFault: { kind: 'forbid-writes' } });
  const { line } = await scenario.journal.waitForLine(0, { reason: 'FormationUnwritable' }, 0);
  assert.match(String(line['msg']), /\b403\b.*injected fault/);
  await scenario.journal.until(
    'the status reports FormationUnwritable',
    () => scenario.journal.statuses.get(0)?.decision.reason === 'FormationUnwritable',
  );
  assert.equal(freshStarts(scenario), 0);
  scenario.local().setApiFault({ kind: 'none' });
  await assertInvariants(scenario, { voters: 3, calls: { add: 2, promote: 2 } });
});

test('F9: a missing or unreadable formation record counts as unknown, never as Unformed', async (t) => {
  const scenario = await startCluster(t, { size: 1, apiFault: { kind: 'status', code: 500 } });
  await scenario.journal.waitForLine(0, { reason: 'FormationUnknown' }, 0);
  scenario.local().setApiFault({ kind: 'none' });
  const record = await readFormation(scenario);
  await writeFormation(scenario, undefined);
  await scenario.journal.until('the agent reports the missing record', () =>
    (scenario.journal.statuses.get(0)?.decision.message ?? '').includes('does not exist'),
  );
  await writeFormation(scenario, '{"phase":"Unformed"');
  await scenario.journal.until('the agent reports the invalid record', () =>
    (scenario.journal.statuses.get(0)?.decision.message ?? '').includes('cannot be parsed'),
  );
  assert.equal(callsMade(scenario, 'add') + freshStarts(scenario), 0);
  await writeFormation(scenario, record);
  await assertInvariants(scenario, { voters: 1, calls: {} });
});

test('F10: a seed that lost its volume rejoins the cluster that it formed, and never forms another', async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  const before = idsByName(await waitUntilHealthy(scenario, 3));
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  await scenario.local().wipeVolume(0);
  const after = idsByName(await waitUntilHealthy(scenario, 3));
  assert.notEqual(after.get('demo-0'), before.get('demo-0'), 'the member has a new ID');
  await writer.waitForWrites(20);
  await assertInvariants(scenario, {
    voters: 3,
    writers: [writer],
    calls: { add: 3, promote: 3, remove: 1 },
  });
});
