import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { backupVerdict } from '../../../../../src/operator/cluster/status/conditions/backup-condition.ts';
import { anObservedCluster } from '../../../../support/an-observed-cluster.ts';

const NIGHTLY = { name: 'nightly', lastSuccessMs: undefined, lastVerifiedMs: undefined, late: undefined };

const verdictOf = (...schedules: Parameters<typeof backupVerdict>[0]['schedules'] & {}) =>
  backupVerdict({ ...anObservedCluster(1).observed, schedules });

describe('whether a cluster has its backups', () => {
  it('is not said of one that nobody wants to be backed up', () => {
    assert.equal(verdictOf(), undefined);
  });

  it('is unknown before the first, and true from then on', () => {
    assert.partialDeepStrictEqual(verdictOf(NIGHTLY), { status: 'Unknown', reason: 'BackupAwaited' });
    const stored = { ...NIGHTLY, name: 'weekly', lastSuccessMs: Date.parse('2026-03-01T02:01:00Z') };
    const verdict = verdictOf(NIGHTLY, stored);
    assert.partialDeepStrictEqual(verdict, { status: 'True', reason: 'BackupsOnTime' });
    assert.match(verdict?.message ?? '', /weekly .* 2026-03-01T02:01:00/);
  });

  it('names the cause, and points to the schedule', () => {
    const late = { ...NIGHTLY, late: 'The bucket does not exist.' };
    assert.equal(
      verdictOf(late)?.message,
      'EtcdBackup nightly: The bucket does not exist. See: kubectl describe etcdbackup nightly',
    );
  });

  it('is false where one is late, whatever the others did', () => {
    const late = { ...NIGHTLY, name: 'weekly', late: 'the one of Monday has failed' };
    const stored = { ...NIGHTLY, lastSuccessMs: 1 };
    assert.partialDeepStrictEqual(verdictOf(stored, late), { status: 'False', reason: 'BackupLate' });
  });
});
