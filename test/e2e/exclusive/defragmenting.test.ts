/** Runs a scheduled defragmentation while clients write. */
import assert from 'node:assert/strict';
import { put } from '../support/backup-steps.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { base64, callEtcd } from '../support/etcd-request.ts';
import { assertInvariants } from '../support/oracle.ts';
import { applyCluster, type TestCluster } from '../support/test-cluster.ts';
import { startWriter } from '../support/writer.ts';

/** Covers the wait for the next minute, and a Job that may replace three Pods on a busy machine. */
const JOB_SECONDS_MAX = 300;
const DNS_CACHE_MS = 30_000;
const VALUE = 'x'.repeat(900_000);

type Method = 'online' | 'restart';

type Case = {
  readonly what: string;
  readonly values: number;
  readonly how: Method;
  /** Keeps the raft log so short that the leader sends a snapshot to each member that restarts. */
  readonly receivesSnapshot?: true;
};

const SHORT_LOG = { snapshotCount: 10, extraArgs: { 'snapshot-catchup-entries': '1' } };

const CASES: readonly Case[] = [
  { what: 'small databases are defragmented online', values: 10, how: 'online' },
  {
    what: 'members with large databases are defragmented by a restart, so that their clients use the other members',
    values: 60,
    how: 'restart',
  },
  {
    what: 'a member that receives a snapshot after its restart is defragmented before its Pod is ready',
    values: 60,
    how: 'restart',
    receivesSnapshot: true,
  },
];

for (const { what, values, how, receivesSnapshot } of CASES) {
  e2eTest(
    `${what}: one at a time, and the leader last, after it transfers leadership`,
    { minutes: 10 },
    async (testbed) => {
      const cluster = await applyCluster(testbed, {
        spec: { size: 3, ...(receivesSnapshot ? { etcd: SHORT_LOG } : {}) },
      });
      await cluster.untilSettled({ size: 3 });
      const before = cluster.pods().map(({ uid }) => uid);
      await leaveFreeSpace(cluster, values);
      const writer = await startWriter(cluster);
      await writer.section('defragmenting');
      await cluster.edit({ maintenance: { defrag: { schedule: '* * * * *', freeRatio: 0.3 } } });
      const lines = await untilJobSucceeds(cluster);
      await writer.section('afterwards');
      const membersOf = (method: Method) =>
        lines.filter((line) => methodOf(line) === method).map(({ member }) => member);
      const members = membersOf(how);
      testbed.note(`${how}: ${members.join(', ')}`);
      assert.deepEqual(members.toSorted(), ['demo-0', 'demo-1', 'demo-2']);
      assert.equal(members.at(-1), lines.findLast(({ leader }) => leader !== undefined)?.leader);
      if (how === 'restart') {
        // If the API server takes seconds to respond, a restarted member starts without defragmentation.
        assert.ok(membersOf('online').length < members.length, 'no member was defragmented at startup');
        const timeOf = (line?: JobLine) => new Date(line?.time ?? Number.NaN).getTime();
        const restartMs = timeOf(lines.find((line) => methodOf(line) === 'restart'));
        const transferMs = timeOf(lines.find(({ leader }) => leader !== undefined));
        assert.ok(
          transferMs - restartMs >= DNS_CACHE_MS,
          'a member led while its old address could be cached',
        );
      }
      if (receivesSnapshot) {
        const agents = cluster.space.logs.lines('agent');
        const repeated = agents.filter(({ line }) => line['reason'] === 'DefragBeforeReady');
        testbed.note(`defragmented before they were ready: ${repeated.map(({ file }) => file).join(', ')}`);
        assert.ok(repeated.length > 0, 'no agent defragmented its member');
      }
      const stayed = cluster.pods().filter(({ uid }) => before.includes(uid)).length;
      assert.equal(stayed, how === 'online' ? 3 : 0);
      // Another Job would transfer the leadership during the checks that follow.
      await cluster.edit({ maintenance: null });
      // A large database exceeds a quarter of its quota before the test compacts it.
      const growing = { about: 'EtcdCluster/demo', reason: 'HistoryGrowing', message: /quota/ };
      await assertInvariants(cluster, { size: 3, writer, warnings: how === 'restart' ? [growing] : [] });
    },
  );
}

/** Writes twice `values` values of 900 kB, deletes half of them, and compacts. */
async function leaveFreeSpace(cluster: TestCluster, values: number): Promise<void> {
  for (const prefix of ['kept/', 'gone/']) {
    for (let number = 0; number < values; number++) {
      await put(cluster, `${prefix}${number}`, VALUE);
    }
  }
  const gone = { key: base64('gone/'), range_end: base64('gone0') };
  const { header } = JSON.parse(await callEtcd(cluster, '/v3/kv/deleterange', gone));
  await callEtcd(cluster, '/v3/kv/compaction', { revision: header.revision, physical: true });
}

type JobLine = {
  readonly level: number;
  readonly time: number | string;
  readonly member?: string;
  readonly leader?: string;
  readonly answer?: string;
};

const PINO_INFO = 30;

/** Returns how a member was defragmented, if the line reports that. Only an online defragmentation has etcd's answer. */
function methodOf({ level, member, answer }: JobLine): Method | undefined {
  if (level !== PINO_INFO || member === undefined) {
    return undefined;
  }
  return answer === undefined ? 'restart' : 'online';
}

/** Returns the log of the first Job. Its injected sidecar never exits, so the Job itself never completes. */
function untilJobSucceeds({ space: { view, logs } }: TestCluster): Promise<readonly JobLine[]> {
  const readLog = (): readonly JobLine[] | undefined => {
    const all = logs.lines('defrag');
    const lines = all.filter(({ file }) => file === all[0]?.file).map(({ line }) => line);
    return lines.at(-1)?.['msg'] === 'nothing more to defragment' ? (lines as JobLine[]) : undefined;
  };
  return view.until('the first defragmentation Job has succeeded', readLog, JOB_SECONDS_MAX * 1_000);
}
