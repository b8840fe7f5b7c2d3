import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ArchiveNotification } from '../../../src/jobs/continuous-backup/continuous-backup-loop.ts';
import type { ArchiveState } from '../../../src/jobs/continuous-backup/continuous-backup-state.ts';
import {
  applyArchiveNotification,
  archiveMetricsOf,
  archiveStatusOf,
  NO_ARCHIVE,
} from '../../../src/jobs/continuous-backup/continuous-backup-state.ts';

const START_MS = Date.parse('2026-03-01T12:00:00Z');
const FOLLOWING: ArchiveState = {
  ...NO_ARCHIVE,
  history: 'a1',
  newestRevision: 7n,
  newestAtMs: START_MS - 60_000,
};
const STORED: ArchiveNotification = {
  kind: 'stored',
  segment: { name: 'x', first: 8n, last: 12n, lastSeenAtMs: START_MS + 1_500, isLate: false, keyId: null },
};

const stateAfter = (...notifications: readonly ArchiveNotification[]): ArchiveState =>
  notifications.reduce(applyArchiveNotification, FOLLOWING);

describe('the status of an archive', () => {
  it('reports the newest restorable revision, and when it was last confirmed', () => {
    const state = stateAfter(STORED, { kind: 'confirmed', wallMs: START_MS + 59_500 });
    const { archive, conditions } = archiveStatusOf(state, undefined, 1, START_MS + 60_000);
    assert.deepEqual(archive, {
      history: 'a1',
      newestRevision: 12,
      newestTime: '2026-03-01T12:00:01.500Z',
      segments: 1,
      lagSeconds: 0,
      reportTime: '2026-03-01T12:01:00Z',
      confirmedTime: '2026-03-01T12:00:59Z',
    });
    assert.equal(conditions[0].status, 'True');
  });

  it('is not True before the archive follows a member', () => {
    const [archiving] = archiveStatusOf(NO_ARCHIVE, undefined, 1, START_MS).conditions;
    assert.deepEqual([archiving.status, archiving.reason], ['Unknown', 'Starting']);
  });

  it('has a lag that grows from the last confirmation, or from the last stored point', () => {
    const lagOf = (state: ArchiveState) =>
      archiveStatusOf(state, undefined, 1, START_MS + 10_000).archive?.lagSeconds;
    assert.equal(
      lagOf(stateAfter({ kind: 'confirmed', wallMs: START_MS + 1_000 }, { kind: 'interrupted', why: 'no' })),
      9,
    );
    assert.equal(lagOf(FOLLOWING), 70);
  });

  it('reports a gap, and keeps the transition time while the condition status is unchanged', () => {
    const state = stateAfter({ kind: 'gap', after: 7n, before: 20n }, { kind: 'interrupted', why: 'no' });
    const [first] = archiveStatusOf(state, undefined, 1, START_MS).conditions;
    assert.equal(first.status, 'False');
    const [second] = archiveStatusOf(
      applyArchiveNotification(state, STORED),
      first,
      1,
      START_MS + 5_000,
    ).conditions;
    assert.match(second.message, /after revision 7 and before revision 20\b/);
    const [third] = archiveStatusOf(state, first, 1, START_MS + 9_000).conditions;
    assert.equal(third.lastTransitionTime, first.lastTransitionTime);
    assert.notEqual(second.lastTransitionTime, first.lastTransitionTime);
  });

  it('is also exposed as metrics, which omit unknown values', () => {
    assert.match(archiveMetricsOf(stateAfter(STORED), START_MS), /^quorate_archive_newest_revision 12$/m);
    assert.equal(archiveMetricsOf(NO_ARCHIVE, START_MS).match(/^quorate/gm)?.length, 1);
  });
});
