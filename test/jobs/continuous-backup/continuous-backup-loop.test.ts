import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { BackupStoreClient } from '../../../src/adapters/backup-store/backup-store.ts';
import type { StoreErrorCode } from '../../../src/adapters/backup-store/store-error.ts';
import { StoreError } from '../../../src/adapters/backup-store/store-error.ts';
import { lagMsOf } from '../../../src/jobs/continuous-backup/continuous-backup-state.ts';
import { readChanges } from '../../../src/jobs/continuous-backup/read-stored-changes.ts';
import { allOf } from '../byte-fixtures.ts';
import { aKey, type BackupWorld } from '../support/backup-world.ts';
import { aRunningArchive, stored } from '../support/running-archive.ts';

const NEVER = new AbortController().signal;

/** Advances the clock past the archive's backoff, and waits until the archive has reconnected. */
async function reconnected(world: BackupWorld, from: number): Promise<void> {
  await world.waitForNotification('interrupted', from);
  await world.pass(1);
  await world.waitForNotification('follows', from);
  await world.synced();
}

describe('the archive', () => {
  it('starts with a snapshot, and stores every later revision', async (t) => {
    const world = await aRunningArchive(t);
    await world.put('a');
    await world.put('b');
    assert.deepEqual(await stored(world), ['a1: 1-3', 1]);
  });

  it('resumes at the last stored revision after a connection breaks', async (t) => {
    const world = await aRunningArchive(t);
    await world.put('a');
    const from = world.notifications.length;
    world.etcd.breakConnections();
    world.etcd.put('b', 'x');
    await reconnected(world, from);
    assert.deepEqual(await stored(world), ['a1: 1-3', 1]);
  });

  it('takes a snapshot if etcd has compacted changes that were not stored, and reports the gap', async (t) => {
    const world = await aRunningArchive(t, async (before) => {
      await before.backUp();
      await before.put('a');
      await before.put('b');
      before.etcd.compactRevision = before.etcd.put('c', 'x');
    });
    await world.put('d');
    assert.deepEqual(world.state.gap, { after: 1n, before: 4n });
    assert.deepEqual(await stored(world), ['a1: 1-1 4-5', 2]);
  });

  it('fills the interval up to a snapshot that was taken while it was stopped', async (t) => {
    const world = await aRunningArchive(t);
    await world.put('a');
    await world.stopArchive();
    await world.put('b');
    await world.backUp();
    await world.put('c');
    await world.startArchive();
    assert.deepEqual(await stored(world), ['a1: 1-4', 2]);
  });

  for (const [name, writes] of [
    ['is behind', 0],
    ['has the same revision', 2],
    ['is ahead', 4],
  ] as const) {
    it(`starts a new history after a rollback, if the cluster ${name}`, async (t) => {
      const world = await aRunningArchive(t);
      await world.put('base');
      await world.put('undone');
      await world.put('heartbeat');
      const [old, from] = [world.etcd, world.notifications.length];
      world.etcd = old.rolledBackTo(2n);
      // Revision 4 is the same change in both histories.
      for (const key of ['new', 'heartbeat', 'later', 'last'].slice(0, writes)) {
        world.etcd.put(key, 'x');
      }
      old.breakConnections();
      await reconnected(world, from);
      await world.put('after');
      assert.deepEqual(await stored(world), [`a1.2: ${2 + writes}-${3 + writes}`, 'a1: 1-4', 2]);
      assert.deepEqual(await world.restore(), world.etcd.keys);
      assert.equal(await world.names({ history: 'a1' }), 'base heartbeat undone');
    });
  }

  it('starts a new chain with a snapshot when the key changes', async (t) => {
    const world = await aRunningArchive(t, (before) => Object.assign(before, { key: aKey('one') }));
    await world.put('before');
    await world.stopArchive();
    world.key = aKey('two');
    await world.startArchive();
    await world.put('after');
    assert.equal(await world.names(), 'after before');
    await assert.rejects(world.plan({ untilRevision: 1 }), {
      code: 'BACKUP_KEY_WRONG',
      message: new RegExp(aKey('one').id),
    });
    assert.equal(await world.names({ untilRevision: 1 }, aKey('two', 'one')), '');
  });

  it('marks changes as late if it reads them after its process was paused', async (t) => {
    const world = await aRunningArchive(t);
    await world.put('live');
    world.etcd.put('late', 'x');
    world.jump(10_000);
    await world.synced();
    await world.pass(1);
    await world.put('live again');
    assert.deepEqual(
      (await world.histories())[0]?.segments.map(({ isLate }) => isLate),
      [false, true, false],
    );
  });

  it('is not affected by a second archive that runs concurrently', async (t) => {
    const world = await aRunningArchive(t, (first) => Object.assign(first, { key: aKey('one') }));
    const { etcd, store, key, nowMs } = world;
    const other = await aRunningArchive(t, (second) => Object.assign(second, { etcd, store, key, nowMs }));
    world.jump(other.nowMs - world.nowMs);
    for (const name of ['a', 'b', 'c']) {
      await Promise.all([world.put(name), other.synced()]);
    }
    assert.equal(await world.names(), 'a b c');
  });

  it('stores what it has received when it is stopped', async (t) => {
    const world = await aRunningArchive(t, (before) => Object.assign(before, { maxLagMs: 3_600_000 }));
    await world.put('a');
    assert.equal(world.state.newestRevision, 1n);
    assert.equal(lagMsOf(world.state, world.nowMs), 1_000);
    await world.stopArchive();
    assert.equal(await world.names(), 'a');
  });

  it('stops watching a member that has lost its quorum', async (t) => {
    const world = await aRunningArchive(t);
    t.mock.method(world.apis.changes, 'revisionOf', () => Promise.reject(new Error('no quorum')));
    await world.pass(1);
    await world.waitForNotification('interrupted');
    assert.equal(world.state.problem, 'no quorum');
  });

  it('stores the TTL of a lease in each segment that uses it', async (t) => {
    const world = await aRunningArchive(t);
    world.etcd.leases.set(42n, 600n);
    world.etcd.put('lock', 'x', 42n);
    world.etcd.put('lock', undefined);
    world.etcd.put('lock', 'x', 42n);
    await world.synced();
    const [{ segments } = assert.fail()] = await world.histories();
    const changes = await Array.fromAsync(readChanges(world, world.etcd.clusterId, segments, 3n, NEVER));
    assert.deepEqual(
      changes.map(({ leases }) => leases),
      [[{ id: 42n, ttlSeconds: 600n }]],
    );
  });

  it('stores segments while it is behind, and asks for each TTL once, without waiting for it', async (t) => {
    const world = await aRunningArchive(t, (before) => Object.assign(before, { maxLagMs: 1_000 }));
    await world.stopArchive();
    for (let count = 0; count < 600; count++) {
      world.etcd.leases.set(BigInt(1 + (count % 200)), 600n);
      world.etcd.put('event', 'x', BigInt(1 + (count % 200)));
    }
    const { changes, ttlOf } = world.apis.changes;
    let [pending, mostPending] = [0, 0];
    const lookups = t.mock.method(world.apis.changes, 'ttlOf', async (...args: Parameters<typeof ttlOf>) => {
      mostPending = Math.max(mostPending, ++pending);
      await nextTurn();
      pending -= 1;
      return ttlOf(...args);
    });
    const delivered = Promise.withResolvers<void>();
    // Each change takes 5 ms and is always ready, so no timer gets its turn.
    t.mock.method(world.apis.changes, 'changes', async function* (...args: Parameters<typeof changes>) {
      for await (const change of changes(...args)) {
        world.nowMs += 5;
        yield change;
        if (change.revision === world.etcd.revision) {
          delivered.resolve();
        }
      }
    });
    await world.startArchive();
    await delivered.promise;
    await world.stopArchive();
    const sizes = world.notifications.flatMap((each) =>
      each.kind === 'stored' ? [each.segment.last - each.segment.first] : [],
    );
    assert.ok(
      sizes.every((size) => size < 200n),
      sizes.join(),
    );
    assert.equal(lookups.mock.callCount(), 200);
    assert.ok(mostPending > 1);
  });

  it('stores a change even if the TTL of its lease cannot be read', async (t) => {
    const world = await aRunningArchive(t);
    t.mock.method(world.apis.changes, 'ttlOf', () => Promise.reject(new Error('the member is gone')));
    world.etcd.put('leased', 'x', 42n);
    await world.synced();
    assert.equal(await world.names(), 'leased');
  });

  for (const code of ['STORE_BUSY', 'STORE_OBJECT_EXISTS'] as const) {
    it(`counts nothing as stored after ${code}, retries, and stops on a permanent error`, async (t) => {
      const codes: StoreErrorCode[] = [code, 'STORE_FORBIDDEN'];
      const world = await aRunningArchive(t, (before) => {
        const write: BackupStoreClient['write'] = async (name, bytes, signal) => {
          if (!name.includes('/segments/')) {
            return before.memory.write(name, bytes, signal);
          }
          await allOf(bytes);
          throw new StoreError(codes.shift() ?? assert.fail(), 'no');
        };
        before.store = { ...before.memory, write };
      });
      world.etcd.put('a', 'x');
      await world.waitForNotification('interrupted');
      await world.pass(1);
      await assert.rejects(world.waitForNotification('stored'), { code: 'STORE_FORBIDDEN' });
    });
  }
});
