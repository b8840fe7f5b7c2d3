/** Runs real etcd processes without agents through every step that the benchmark measures. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { newBareCluster } from '../../bench/local/bare-cluster.ts';
import { bareFlagsOf } from '../../bench/local/bare-etcd.ts';
import { formSeeded, waitForFirstWrite } from '../../bench/local/bare-forming.ts';
import { openBareTestCluster } from '../../bench/local/bare-test-cluster.ts';
import type { LocalBenchConfig } from '../../bench/local/bench-config.ts';
import { makeMemberLeader, waitForLeaderAmong } from '../../bench/local/leadership.ts';
import { waitForDesiredMemberList } from '../../bench/local/member-list.ts';
import { DEFAULT_ETCD_VERSION, parseEtcdVersion } from '../../src/model/etcd-version.ts';
import { installDeps, isInstallProblem } from '../../src/playground/install/etcd-binaries.ts';
import { findEtcd } from '../../src/playground/install/find-etcd.ts';
import { NAMES } from '../support/member-view-fixture.ts';

async function aBenchConfig(t: TestContext, maxLearners = 8): Promise<LocalBenchConfig> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const version = parseEtcdVersion(DEFAULT_ETCD_VERSION);
  assert.ok(version !== undefined);
  const etcd = await findEtcd(
    version,
    installDeps(process.env, () => undefined),
    t.signal,
  );
  assert.ok(!isInstallProblem(etcd));
  return {
    folder,
    etcdVersion: DEFAULT_ETCD_VERSION,
    maxLearners,
    etcdPath: etcd.etcd,
    agentEntry: [],
    environment: { PATH: process.env['PATH'], ETCD_NAME: 'not-this' },
    supervisorMark: `${process.pid}:0:${folder}`,
    log: () => undefined,
  };
}

test('scales up, restarts members, moves the leader, replaces a member and scales down', async (t) => {
  const cluster = await openBareTestCluster(await aBenchConfig(t), 1, t.signal);
  t.after(() => cluster.close());
  const { during } = cluster.traffic;
  const grown = await during(() => cluster.scale(3, t.signal), t.signal);
  assert.ok(grown.value.ms > 0 && grown.gapMs > 0);
  await during(() => cluster.roll(t.signal), t.signal);
  await makeMemberLeader(cluster, [0, 1, 2], 2, t.signal);
  assert.equal(await waitForLeaderAmong(cluster, [0, 1, 2], t.signal), 2);
  await during(() => cluster.loseDisk(1, t.signal), t.signal);
  await during(() => cluster.scale(1, t.signal), t.signal);
  await cluster.untilQuiet(t.signal);
  assert.equal(await waitForLeaderAmong(cluster, [0], t.signal), 0);
});

test('forms from a seed, and joins members one at a time if only one learner is allowed', async (t) => {
  const cluster = await newBareCluster(await aBenchConfig(t, 1));
  t.after(() => cluster.close());
  await formSeeded(cluster, 2, t.signal);
  await waitForFirstWrite(cluster, t.signal);
  const { access, names } = cluster;
  const desired = { size: 2, without: null };
  await waitForDesiredMemberList(access, names, desired, 1, () => () => Promise.resolve(), t.signal);
});

test('passes --max-learners only to an etcd that supports the flag', () => {
  const start = { ordinal: 1, state: 'existing', listed: [0, 1] } as const;
  const place = { names: NAMES, clusterFolder: '/data' };
  const flags = bareFlagsOf({ ...place, maxLearners: 8 }, start);
  assert.ok(flags.includes('--max-learners=8'));
  assert.ok(flags.includes('--data-dir=/data/1'));
  assert.ok(flags.includes('--initial-cluster-state=existing'));
  assert.ok(!bareFlagsOf({ ...place, maxLearners: 1 }, start).some((flag) => flag.includes('learners')));
});
