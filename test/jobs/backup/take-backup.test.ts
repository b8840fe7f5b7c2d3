import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SnapshotInterruptedError } from '../../../src/adapters/etcd/snapshot-api.ts';
import { parseManifest } from '../../../src/backup-catalog/manifest.ts';
import { manifestNameOf } from '../../../src/backup-catalog/read-backup-manifest.ts';
import { completedStatus, findNamesakes, repeatedStatus } from '../../../src/jobs/backup/run-backup-job.ts';
import { findAsRestoreDoes } from '../../../src/jobs/backup/take-backup.ts';
import type { EtcdId } from '../../../src/model/member.ts';
import type { BackupJobConfig } from '../../../src/resources/backup/backup-job-config.ts';
import { BackupWorld } from '../support/backup-world.ts';

describe('a backup', () => {
  it('continues with another member if the first stops sending', async (t) => {
    const world = new BackupWorld();
    const { members, maintenance, snapshots } = world.apis;
    const [{ value: list }, { value: status }, { snapshot }] = [
      await members.listMembers(),
      await maintenance.status(),
      snapshots,
    ];
    const three = ['1', '2', '3'].map((id) => ({ ...list.members[0], id, name: `m${id}`, clientUrls: [id] }));
    t.mock.method(members, 'listMembers', async () => ({
      kind: 'answered',
      value: { ...list, members: three },
    }));
    t.mock.method(maintenance, 'status', async (id: EtcdId) => ({
      kind: 'answered',
      value: { ...status, memberId: id },
    }));
    async function* brokenOff() {
      yield Buffer.of(1);
      throw new SnapshotInterruptedError('it sent nothing for 60 s');
    }
    t.mock.method(snapshots, 'snapshot', async (url: string) =>
      url === '2' ? { kind: 'answered', value: { revision: 1n, bytes: brokenOff() } } : snapshot(),
    );
    assert.partialDeepStrictEqual((await world.backUp()).etcd, {
      memberId: '3',
      hash: { witness: { memberId: '1', agrees: true } },
    });
  });

  it('is taken even if the comparison with the stored changes fails', async (t) => {
    const world = new BackupWorld();
    await world.startArchive();
    await world.put('a');
    await world.stopArchive();
    t.mock.method(world.apis.changes, 'changes', () => assert.fail('the response is too large'));
    assert.equal((await world.backUp()).cluster.timeline, undefined);
  });
});

it('a re-created one-time EtcdBackup refers to its new backup, and lists the earlier ones until their ttl has passed', async (t) => {
  const world = new BackupWorld();
  const backUp = (uid: string) => world.backUp(null, undefined, false, { takenBy: { name: 'before', uid } });
  const first = await backUp('first');
  await world.put('today');
  const second = await backUp('second');
  const find = (name: string, uid: string, more = {}) => {
    const config = {
      backup: { namespace: 'team', name, uid },
      cluster: { name: 'demo' },
      schedule: null,
      ...more,
    };
    return findNamesakes(world.store, config as BackupJobConfig, world.nowMs, t.signal);
  };
  assert.deepEqual(await find('before', 'third'), [second, first]);
  assert.deepEqual(await find('before', 'second'), [first], 'a retry of the same object');
  assert.deepEqual(await find('other', 'third'), []);
  assert.deepEqual(await find('before', 'third', { ttlMs: 500 }), []);
  assert.deepEqual(
    await find('before', 'third', { precedes: 'Other', cluster: { name: 'demo', id: 'b2' } }),
    [],
  );
  const start = { startTime: '', observedGeneration: 1 };
  assert.partialDeepStrictEqual(repeatedStatus(start, [first], '/', completedStatus(start, second, '/', 0)), {
    phase: 'Completed',
    storagePath: `/${second.stored.name}`,
    earlierBackups: [{ storagePath: `/${first.stored.name}`, revision: 1 }],
    conditions: [{ reason: 'AlreadyRan' }],
  });
});

it('a Job stores nothing of another cluster that has the same addresses', async () => {
  const world = new BackupWorld();
  world.cluster = { ...world.cluster, id: 'ff' };
  await assert.rejects(world.backUp(), { code: 'BACKUP_CLUSTER_GONE' });
  assert.equal(world.memory.objects.size, 0);
});

it('a backup fails if the listing of the store does not show it', async (t) => {
  const world = new BackupWorld();
  await world.backUp();
  await world.put('a');
  const manifest = await world.backUp();
  const deps = { store: world.store, key: undefined, clock: { pause: async () => {} } };
  await findAsRestoreDoes(deps, manifest, t.signal);
  world.memory.objects.delete(manifestNameOf(manifest));
  await assert.rejects(findAsRestoreDoes(deps, manifest, t.signal), { code: 'BACKUP_NOT_LISTED' });
});

it('the checksum file of another tool is not a damaged manifest', () => {
  for (const file of [
    { sha256: 'a'.repeat(64) },
    { format: 2, sha256: 'a'.repeat(64), cluster: 'prod' },
    null,
  ]) {
    assert.partialDeepStrictEqual(parseManifest(JSON.stringify(file)), { why: 'no-manifest' });
  }
});
