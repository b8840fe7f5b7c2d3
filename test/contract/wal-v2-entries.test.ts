import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { readWalSinceSnapshot } from '../../src/adapters/etcd/read-wal-since-snapshot.ts';
import type { LogTail } from '../../src/model/wal-v2-entry-scan-result.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { temporaryFolder } from '../support/local-cluster-fixture.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';

describe('the WAL of a real etcd', () => {
  it('has v2 entries with 3.5 and 3.6, and is clean for 3.7 once 3.6 has taken a snapshot', async (t) => {
    const dataDirectory = join(temporaryFolder(t), 'data');
    await using addresses = await claimLoopbackAddresses();
    const address = addresses.of(0);
    const clients = createEtcd3Clients();
    t.after(() => clients.close());
    /** Runs etcd, calls `meanwhile`, and returns the raft index that etcd reached. */
    const run = async (
      version: string,
      snapshotCount: number,
      meanwhile: (raftIndex: bigint) => Promise<void> = async () => undefined,
    ): Promise<bigint> => {
      const extraConfig = { 'snapshot-count': snapshotCount };
      await using etcd = await startEtcd({ version, address, dataDirectory, signal: t.signal, extraConfig });
      await clients.of(etcd.clientUrl).put(version).value('x'.repeat(100_000));
      const status = await createEtcd3MaintenanceApi(clients).status(etcd.clientUrl, t.signal);
      assert.ok(status.kind === 'answered');
      await meanwhile(status.value.raftIndex);
      assert.equal((await etcd.stop()).code, null);
      return status.value.raftIndex;
    };
    const tail = async (minor: number): Promise<Extract<LogTail, { kind: 'read' }>> => {
      const found = await readWalSinceSnapshot(dataDirectory, minor, t.signal);
      assert.equal(found.kind, 'read');
      return found;
    };

    const first = await run('3.5.35', 10_000, async (raftIndex) => {
      assert.equal((await tail(6)).lastIndex, raftIndex, 'while etcd is running');
    });
    const old = await tail(7);
    assert.equal(old.lastIndex, first);
    assert.equal(old.entries, first, 'there is no snapshot yet');
    assert.ok(old.lastV2Index !== null && old.lastV2Index > 1n && old.lastV2Index < first);
    await run('3.6.16', 10_000);
    assert.equal(
      (await tail(7)).lastV2Index,
      old.lastV2Index,
      'the v2 entry remains until there is a snapshot',
    );
    const { entries } = await tail(6);
    const second = await run('3.6.16', Number(entries) - 1);
    const clean = await tail(7);
    assert.deepEqual([clean.lastIndex, clean.lastV2Index], [second, null]);
    assert.ok(clean.entries < 10n);
    assert.ok((await readdir(join(dataDirectory, 'member', 'snap'))).some((name) => name.endsWith('.snap')));
    const third = await run('3.7.3', 10_000);
    assert.deepEqual([(await tail(7)).lastIndex, (await tail(7)).lastV2Index], [third, null]);
  });
});
