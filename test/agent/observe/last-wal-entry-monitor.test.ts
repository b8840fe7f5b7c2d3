import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { WalEndMonitor } from '../../../src/agent/observe/wal-monitors.ts';
import { aFakeVolume } from '../../support/fake-volume-store.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { aMemberView, CLUSTER, memberId, running } from '../../support/member-view-fixture.ts';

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
