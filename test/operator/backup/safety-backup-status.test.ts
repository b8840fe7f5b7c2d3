import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdBackupSpec } from '../../../src/api/types/etcd-backup.ts';
import {
  SAFETY_BACKUP_MS_MAX,
  safetyBackupStatusOf,
} from '../../../src/operator/backup/safety-backup-status.ts';
import { oneOffBackupSpec, safetyBackupName } from '../../../src/resources/backup/one-off-backup.ts';

const CREATED_MS = 1_000;

describe('a safety or final backup', () => {
  it('is awaited while it runs, up to a time limit', () => {
    const running = { phase: 'Running' } as const;
    const until = CREATED_MS + SAFETY_BACKUP_MS_MAX;
    assert.deepEqual(safetyBackupStatusOf(running, CREATED_MS, until - 1), { kind: 'under-way' });
    assert.equal(safetyBackupStatusOf(running, CREATED_MS, until).kind, 'given-up');
    assert.deepEqual(safetyBackupStatusOf({ phase: 'Completed' }, CREATED_MS, until), { kind: 'complete' });
  });

  it('passes on why it is stuck to the operation that waits for it', () => {
    const statusWith = (reason: string, message: string) => {
      const ready = { type: 'Ready', status: 'False', lastTransitionTime: '2026-01-01T00:00:00Z' } as const;
      const conditions = [{ ...ready, reason, message }];
      return safetyBackupStatusOf({ phase: 'Pending', conditions }, CREATED_MS, CREATED_MS);
    };
    assert.deepEqual(statusWith('PodWaits', 'No quota.'), { kind: 'under-way', problem: 'No quota.' });
    assert.deepEqual(statusWith('Running', 'Uploading.'), { kind: 'under-way' });
  });

  it('is abandoned with its error message once it has failed', () => {
    const ready = { type: 'Ready', status: 'False', reason: 'X', message: 'No such bucket.' } as const;
    const conditions = [{ ...ready, lastTransitionTime: '2026-01-01T00:00:00Z' }];
    assert.deepEqual(safetyBackupStatusOf({ phase: 'Failed', conditions }, CREATED_MS, CREATED_MS), {
      kind: 'given-up',
      why: 'No such bucket.',
    });
  });

  it('uses the store settings of the schedule, and runs only once', () => {
    const nightly: EtcdBackupSpec = {
      clusterName: 'demo',
      storageType: 'S3',
      s3: { bucket: 'backups' },
      compression: true,
      schedule: '@daily',
      retentionPolicy: { maxBackups: 3 },
      ttl: '1h',
    };
    assert.deepEqual(oneOffBackupSpec({ name: 'nightly', spec: nightly }, 'demo'), {
      serviceAccountName: 'nightly-backup',
      clusterName: 'demo',
      storageType: 'S3',
      s3: { bucket: 'backups' },
      compression: true,
    });
  });

  it('has a valid EtcdBackup name, even if the cluster name is long', () => {
    assert.equal(safetyBackupName('demo', 'end-1a2b3c4d'), 'demo-end-1a2b3c4d');
    const long = safetyBackupName(`${'a'.repeat(38)}-${'b'.repeat(14)}`, 'end-1a2b3c4d');
    assert.equal(long, `${'a'.repeat(38)}-end-1a2b3c4d`);
    assert.ok(long.length <= 52);
  });
});
