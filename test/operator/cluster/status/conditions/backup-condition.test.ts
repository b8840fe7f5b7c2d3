import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { backupVerdict } from '../../../../../src/operator/cluster/status/conditions/backup-condition.ts';
import { anObservedCluster } from '../../../../support/observed-cluster-fixture.ts';

const NIGHTLY = { name: 'nightly', lastSuccessMs: undefined, lastVerifiedMs: undefined, late: undefined };

const verdictOf = (...schedules: Parameters<typeof backupVerdict>[0]['schedules'] & {}) =>
  backupVerdict({ ...anObservedCluster(1).observed, schedules });

describe('the BackupReady condition', () => {
  it('is absent without a backup schedule', () => {
    assert.equal(verdictOf(), undefined);
  });

  it('is Unknown before the first backup, and True after it', () => {
    assert.partialDeepStrictEqual(verdictOf(NIGHTLY), { status: 'Unknown', reason: 'BackupAwaited' });
    const stored = { ...NIGHTLY, name: 'weekly', lastSuccessMs: Date.parse('2026-03-01T02:01:00Z') };
    const verdict = verdictOf(NIGHTLY, stored);
    assert.partialDeepStrictEqual(verdict, { status: 'True', reason: 'BackupsOnTime' });
    assert.match(verdict?.message ?? '', /weekly .* 2026-03-01T02:01:00/);
  });

  it('names the cause, and ends with the command that describes the schedule', () => {
    const late = { ...NIGHTLY, late: 'The bucket does not exist.' };
    assert.match(
      verdictOf(late)?.message ?? '',
      /^EtcdBackup nightly: The bucket does not exist\. .*: kubectl describe etcdbackup nightly$/,
    );
  });

  it('is False if any schedule is late, regardless of the others', () => {
    const late = { ...NIGHTLY, name: 'weekly', late: 'the backup of Monday failed' };
    const stored = { ...NIGHTLY, lastSuccessMs: 1 };
    assert.partialDeepStrictEqual(verdictOf(stored, late), { status: 'False', reason: 'BackupLate' });
  });
});
