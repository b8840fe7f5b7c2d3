import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { asExternalReason } from '../../../src/api/condition-reasons.ts';
import type { Condition } from '../../../src/api/types/kubernetes.ts';
import type { ObservedRun, ScheduleFacts } from '../../../src/operator/backup/schedule-health.ts';
import { scheduleProblems } from '../../../src/operator/backup/schedule-health.ts';
import { timestampOf } from '../../../src/runtime/timestamp.ts';
import { aCondition } from '../../support/examination-fixture.ts';

const DUE_MS = Date.parse('2026-03-02T02:00:00Z');
const [MINUTE_MS, HOUR_MS, DAY_MS] = [60_000, 3_600_000, 86_400_000];
const SPEC = {
  clusterName: 'demo',
  storageType: 'Local',
  local: { claimName: 'b' },
  schedule: '0 2 * * *',
} as const;
const CAUSE = { reason: asExternalReason('StoreForbidden'), message: 'The backup Job failed.' };

const run = (more: Partial<ObservedRun> = {}): ObservedRun => ({
  name: 'job',
  createdAtMs: DUE_MS,
  isFinished: false,
  problem: undefined,
  ...more,
});

/** Returns the reasons of all problems. By default, yesterday's backup succeeded, and today's is due. */
function reasons(changes: Partial<ScheduleFacts>): string {
  const facts: ScheduleFacts = {
    nowMs: DUE_MS,
    spec: SPEC,
    status: {},
    sinceMs: DUE_MS - 3 * DAY_MS,
    lastSuccessMs: DUE_MS - DAY_MS + MINUTE_MS,
    isSettling: false,
    backups: [],
    drills: [],
    check: undefined,
    cronWarning: undefined,
    archivePod: undefined,
    archiveSilentMs: 0,
    previous: {},
    ...changes,
  };
  return Object.values(scheduleProblems(facts))
    .flatMap((problem) => problem?.reason ?? [])
    .join();
}

describe('the backups of a schedule', () => {
  it('are overdue within a minute if no Job exists for the due time', () => {
    assert.equal(reasons({ nowMs: DUE_MS + 30_000 }), '');
    assert.equal(reasons({ nowMs: DUE_MS + 50_000 }), 'BackupOverdue');
    assert.equal(reasons({ lastSuccessMs: undefined }), 'BackupOverdue');
    assert.equal(reasons({ lastSuccessMs: undefined, isSettling: true }), '');
  });

  it('are overdue if a Job has completed without storing anything', () => {
    assert.equal(
      reasons({ nowMs: DUE_MS + MINUTE_MS, backups: [run({ isFinished: true })] }),
      'BackupOverdue',
    );
  });

  it('have an hour while their Job runs', () => {
    assert.equal(reasons({ nowMs: DUE_MS + HOUR_MS, backups: [run()] }), '');
    assert.equal(reasons({ nowMs: DUE_MS + HOUR_MS + 1, backups: [run()] }), 'BackupOverdue');
    assert.equal(
      reasons({ backups: [run({ createdAtMs: DUE_MS - DAY_MS })] }),
      'BackupOverdue',
      'an old Job blocks the next',
    );
  });

  it('fail as soon as a Job has a problem, and until the next backup is stored', () => {
    const backups = [run({ problem: CAUSE, isFinished: true }), run({ createdAtMs: DUE_MS + 1 })];
    assert.equal(reasons({ backups }), 'StoreForbidden');
    assert.equal(
      reasons({ nowMs: DUE_MS + HOUR_MS, previous: { backup: CAUSE } }),
      'StoreForbidden',
      'the Job was removed',
    );
    assert.equal(reasons({ backups, previous: { backup: CAUSE }, lastSuccessMs: DUE_MS + 9_000 }), '');
  });

  it('stay overdue when the operator restarts', () => {
    const status = { conditions: [aCondition('Ready', 'False', 'BackupOverdue')] };
    assert.equal(reasons({ nowMs: DUE_MS + HOUR_MS, isSettling: true, status }), 'BackupOverdue');
  });

  it('are not excused by a success that is dated in the future', () => {
    assert.equal(reasons({ lastSuccessMs: DUE_MS + DAY_MS }), 'ClockSkewed');
  });
});

describe('the archive of a schedule', () => {
  const spec = { ...SPEC, continuous: { maxLag: '10s' } };
  const archive = (
    status: Condition['status'],
    reason: string,
    lagSeconds?: number,
  ): Partial<ScheduleFacts> => ({
    spec,
    status: {
      archive: lagSeconds === undefined ? {} : { lagSeconds },
      conditions: [
        {
          ...aCondition('Archiving', status, reason),
          lastTransitionTime: timestampOf(DUE_MS - 10 * MINUTE_MS),
        },
      ],
    },
  });

  it('fails when it stops reporting, whatever it said last', () => {
    assert.equal(reasons(archive('True', 'Following', 0)), '');
    assert.equal(
      reasons({ ...archive('True', 'Following', 0), archiveSilentMs: MINUTE_MS }),
      'ArchiveSilent',
    );
    assert.equal(reasons({ spec, archiveSilentMs: MINUTE_MS }), 'ArchiveSilent');
  });

  it('fails when its lag exceeds maxLag by more than a restart takes', () => {
    assert.equal(reasons(archive('False', 'Interrupted', 20)), '');
    assert.equal(reasons(archive('False', 'Interrupted', 41)), 'ArchiveInterrupted');
    assert.equal(reasons(archive('False', 'Interrupted')), 'ArchiveInterrupted');
    assert.equal(reasons(archive('True', 'Following', 41)), 'ArchiveBehind');
  });

  it('has time for its first snapshot, but not for a start that hangs', () => {
    assert.equal(reasons(archive('Unknown', 'Snapshotting')), '');
    assert.equal(reasons(archive('Unknown', 'Starting')), 'ArchiveBehind');
  });
});

describe('the other tasks of a schedule', () => {
  const spec = { ...SPEC, drill: { schedule: '0 5 * * *' } };

  it('include a restore test that fails, or that does not run', () => {
    const lastVerifiedTime = timestampOf(DUE_MS - HOUR_MS);
    assert.equal(reasons({ spec, status: { lastVerifiedTime } }), '');
    assert.equal(
      reasons({
        spec,
        status: { lastVerifiedTime, conditions: [aCondition('Verified', 'False', 'DrillFailed')] },
      }),
      'RestoreTestFailed',
    );
    assert.equal(reasons({ spec }), 'RestoreTestOverdue');
  });

  it('include a store check, whose failure stays while it is repeated', () => {
    assert.equal(reasons({ check: { problem: CAUSE } }), 'StoreForbidden');
    assert.equal(reasons({ check: { problem: undefined }, previous: { check: CAUSE } }), 'StoreForbidden');
    assert.equal(reasons({ previous: { check: CAUSE } }), '');
  });
});

it('a schedule whose newest backups a restore would refuse is not healthy', () => {
  assert.equal(reasons({ restoreError: 'a segment is missing' }), 'BackupNotRestorable');
});
