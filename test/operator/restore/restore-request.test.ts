import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { chooseBackup, type KnownBackup } from '../../../src/operator/restore/restore-request.ts';

const STORE = { storageType: 'S3', s3: { bucket: 'backups', path: 'etcd' } } as const;
const ONE: KnownBackup = {
  name: 'one',
  namespace: 'team',
  spec: { ...STORE, clusterName: 'demo' },
  status: {
    phase: 'Completed',
    storagePath: 's3://backups/etcd/team/demo/c1/snapshots/0000000000000000007-20260301T000000Z.db.zst',
  },
};

describe('the backup that is restored', () => {
  it('is the backup that the EtcdBackup stored, named relative to the path of the store', () => {
    const chosen = chooseBackup({ clusterName: 'demo', backupName: 'one' }, ONE);
    assert.ok('pick' in chosen);
    assert.deepEqual(chosen.pick, {
      kind: 'named',
      name: 'team/demo/c1/snapshots/0000000000000000007-20260301T000000Z.db.zst',
    });
  });

  it('is the newest backup of a schedule up to a point in time', () => {
    const nightly = { ...ONE, name: 'nightly', spec: { ...ONE.spec, schedule: '@daily' }, status: {} };
    const pointInTime = { time: '2026-03-01T00:00:00Z' };
    const chosen = chooseBackup({ clusterName: 'demo', backupName: 'nightly', pointInTime }, nightly);
    assert.ok('pick' in chosen);
    const untilMs = Date.parse(pointInTime.time);
    assert.deepEqual(chosen.pick, { kind: 'newest', folder: 'team/demo/', schedule: 'nightly', untilMs });
  });

  it('is none if the name was used again, unless the newest is requested', () => {
    const conditions = [
      { reason: 'AlreadyRan', message: 'It was stored separately as /new.db. Other.' },
    ] as never;
    const earlierBackups = [{ storagePath: '/old.db', revision: 2, time: '2026-02-01T00:00:00Z' }];
    const choose = (status: object, newest: boolean) =>
      chooseBackup(
        { clusterName: 'demo', backupName: 'one', newest },
        { ...ONE, status: { ...ONE.status, conditions, ...status } },
        'again',
      );
    assert.partialDeepStrictEqual(choose({ earlierBackups }, false), {
      reason: 'BackupAmbiguous',
      isFinal: true,
    });
    assert.match(
      JSON.stringify(choose({ earlierBackups }, false)),
      /`again --newest`.*`again --backup \/old.db`/,
    );
    assert.ok('pick' in choose({ earlierBackups }, true));
    assert.match(
      JSON.stringify(choose({}, true)),
      /`again --backup \/new.db`.*`again --backup s3:/,
      'an earlier release',
    );
  });

  it('needs no EtcdBackup if spec.source is set', () => {
    const source = { ...STORE, path: 'team/demo/c1/snapshots/7' };
    const chosen = chooseBackup({ clusterName: 'demo', source }, undefined);
    assert.deepEqual(chosen, {
      store: STORE,
      encryption: undefined,
      pick: { kind: 'named', name: source.path },
    });
  });

  it('is none while it is missing or not complete', () => {
    const spec = { clusterName: 'demo', backupName: 'one' };
    const running = { ...ONE, status: { phase: 'Running' } as const };
    for (const backup of [undefined, running]) {
      assert.partialDeepStrictEqual(chooseBackup(spec, backup), { reason: 'BackupMissing' });
    }
  });

  it('is none if pointInTime is set for a single backup, instead of ignoring that field', () => {
    const chosen = chooseBackup(
      { clusterName: 'demo', backupName: 'one', pointInTime: { revision: 3 } },
      ONE,
    );
    assert.partialDeepStrictEqual(chosen, { reason: 'SpecInvalid', isFinal: true });
  });
});
