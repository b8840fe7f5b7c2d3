import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { WalEndMonitor, WalMonitor } from '../../../src/agent/observe/wal-monitors.ts';
import type { MemberView } from '../../../src/model/agent-observed-state.ts';
import { peerUrlOf } from '../../../src/model/member-names-and-urls.ts';
import type { LogTail } from '../../../src/model/wal-v2-entry-scan-result.ts';
import { aFakeVolume } from '../../support/fake-volume-store.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import {
  aMemberView,
  CLUSTER,
  dataVolume,
  memberId,
  NAMES,
  running,
} from '../../support/member-view-fixture.ts';

const LOG = { kind: 'read', entries: 1n, lastIndex: 812n, lastV2Index: null } as const;

describe('the end of the WAL', () => {
  it('is read while etcd has no leader, and is cached between observations', async (t) => {
    const clock = aManualClock();
    const volume = aFakeVolume();
    volume.putData(CLUSTER, memberId(1));
    volume.putLog(LOG);
    const monitor = new WalEndMonitor({ volume: volume.store, clock });
    const led = running();
    assert.ok(led.kind === 'running');
    assert.deepEqual(await monitor.observe(aMemberView({ etcd: led }), t.signal), {});
    const alone = aMemberView({ etcd: { ...led, status: { ...led.status, leaderId: null } } });
    assert.deepEqual(await monitor.observe(alone, t.signal), { logEnd: { term: 2n, index: 812n } });
    volume.putLog({ ...LOG, lastIndex: 813n });
    assert.deepEqual(await monitor.observe(alone, t.signal), { logEnd: { term: 2n, index: 812n } });
    clock.advance(15_000);
    assert.deepEqual(await monitor.observe(alone, t.signal), { logEnd: { term: 2n, index: 813n } });
    volume.putLog({ ...LOG, lastIndex: 814n });
    const restarted = aMemberView({ etcd: { kind: 'starting', sinceMs: 1, alive: true, hasLeader: false } });
    assert.deepEqual(await monitor.observe(restarted, t.signal), { logEnd: { term: 2n, index: 814n } });
  });
});

const OLD: LogTail = { kind: 'read', entries: 9n, lastIndex: 9n, lastV2Index: 4n };
const CLEAN: LogTail = { kind: 'read', entries: 1n, lastIndex: 11n, lastV2Index: null };
const NOTHING = { log: { kind: 'unread' }, clusterMinor: null };
const A_MINUTE_MS = 60_000;

/** Creates a monitor for a volume with data, and a fake etcd whose cluster version can be set. */
function createMonitor() {
  const clock = aManualClock();
  const volume = aFakeVolume();
  volume.putData(CLUSTER, memberId(1));
  volume.putLog(OLD);
  const cluster: { minor: number | undefined; asked: string[] } = { minor: 6, asked: [] };
  const monitor = new WalMonitor({
    clock,
    volume: volume.store,
    peers: {
      contact: async () => ({ kind: 'silent' }),
      requestTransfer: async () => undefined,
      wasRemoved: async () => undefined,
      localMembers: async () => ({ kind: 'unknown', why: 'not used in this test' }),
      clusterVersion: async (peerUrl) => {
        cluster.asked.push(peerUrl);
        return cluster.minor === undefined ? undefined : { major: 3, minor: cluster.minor, patch: 0 };
      },
    },
  });
  return { clock, volume, cluster, watch: monitor };
}

function atGate(sinceMs = 1, fields: Partial<MemberView> = {}): MemberView {
  return aMemberView({
    volume: dataVolume(),
    etcd: { kind: 'at-gate', sinceMs, failedStarts: 0 },
    ...fields,
  });
}

function serving(sinceMs = 1, fields: Partial<MemberView> = {}): MemberView {
  const etcd = running();
  return aMemberView({
    volume: dataVolume(),
    etcd: etcd.kind === 'running' ? { ...etcd, sinceMs } : etcd,
    ...fields,
  });
}

describe('the WAL monitor', () => {
  it('scans once while etcd waits at the gate, and again for the next etcd process', async (t) => {
    const { watch: monitor, volume, cluster } = createMonitor();
    for (const sinceMs of [1, 1, 1, 2]) {
      assert.deepEqual(await monitor.observe(atGate(sinceMs), false, t.signal), {
        log: OLD,
        clusterMinor: null,
      });
    }
    assert.deepEqual(volume.operations, ['read log for 3.6', 'read log for 3.6']);
    assert.deepEqual(cluster.asked, []);
  });

  it('scans again at the gate to confirm a decision', async (t) => {
    const { watch: monitor, volume } = createMonitor();
    await monitor.observe(atGate(), false, t.signal);
    volume.putLog(CLEAN);
    assert.deepEqual((await monitor.observe(atGate(), true, t.signal)).log, CLEAN);
    assert.deepEqual((await monitor.observe(atGate(), false, t.signal)).log, CLEAN);
    assert.equal(volume.operations.length, 2);
  });

  it('neither scans nor queries etcd if the marker records a clean WAL', async (t) => {
    const { watch: monitor, volume, cluster } = createMonitor();
    const recorded = { volume: dataVolume({ logCleanFor: 6 }) };
    assert.deepEqual(await monitor.observe(atGate(1, recorded), false, t.signal), NOTHING);
    assert.deepEqual(await monitor.observe(serving(1, recorded), false, t.signal), NOTHING);
    assert.deepEqual([volume.operations, cluster.asked], [[], []]);
  });

  it('scans again while etcd runs, because entries may have been added since the start', async (t) => {
    const { watch: monitor, volume, cluster } = createMonitor();
    await monitor.observe(atGate(1), false, t.signal);
    volume.putLog(CLEAN);
    assert.deepEqual(await monitor.observe(serving(7), false, t.signal), { log: CLEAN, clusterMinor: 6 });
    assert.deepEqual(cluster.asked, [peerUrlOf(NAMES, 1)], 'only the local etcd is queried');
  });

  it('polls the cluster version while etcd runs, and scans only once it is high enough', async (t) => {
    const { watch: monitor, volume, cluster } = createMonitor();
    cluster.minor = undefined;
    assert.deepEqual(await monitor.observe(serving(), false, t.signal), NOTHING);
    cluster.minor = 5;
    assert.deepEqual(await monitor.observe(serving(), false, t.signal), { ...NOTHING, clusterMinor: 5 });
    assert.deepEqual(volume.operations, []);
    cluster.minor = 6;
    assert.deepEqual(await monitor.observe(serving(), false, t.signal), { log: OLD, clusterMinor: 6 });
    assert.equal(cluster.asked.length, 3);
  });

  it('rescans a WAL that was not clean after one minute', async (t) => {
    const { watch: monitor, volume, clock } = createMonitor();
    await monitor.observe(serving(), false, t.signal);
    volume.putLog(CLEAN);
    clock.advance(A_MINUTE_MS - 1);
    assert.deepEqual((await monitor.observe(serving(), false, t.signal)).log, OLD);
    clock.advance(1);
    assert.deepEqual((await monitor.observe(serving(), false, t.signal)).log, CLEAN);
    assert.equal(volume.operations.length, 2);
  });
});
