import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { IGNORE_PREDECESSOR_ANNOTATION } from '../../../src/api/annotations.ts';
import type { EtcdBackupStatus } from '../../../src/api/types/etcd-backup.ts';
import {
  isWritten,
  lastRunOf,
  lastSuccessMsOf,
  predecessorText,
  scheduleStatusOf,
} from '../../../src/operator/backup/schedule-status.ts';
import type { CachedBackup } from '../../../src/resources/read/parse-backup-resource.ts';
import { readBackup } from '../../../src/resources/read/parse-backup-resource.ts';
import { aResolvedBackup } from '../../resources/backup/resolved-backup-fixture.ts';

const NOW_MS = Date.parse('2026-03-02T12:00:00Z');
const CLUSTER = { uid: 'uid-c', createdAtMs: Date.parse('2026-01-01T00:00:00Z') };
const CATALOG = {
  time: '2026-03-02T03:00:00Z',
  location: '/backups/',
  observedGeneration: 1,
  clusterUID: 'uid-c',
  histories: [],
};
const NIGHT = '2026-03-02T02:00:00Z';

function aSchedule(status: EtcdBackupStatus, annotations = {}): CachedBackup {
  const metadata = { name: 'nightly', namespace: 'team', uid: 'u', resourceVersion: '1', annotations };
  return readBackup({ metadata, spec: aResolvedBackup().backup.spec, status });
}

describe('the status of a schedule', () => {
  it('takes the last success from the store, so that a base snapshot counts and a lost status returns', () => {
    const backup = aSchedule({
      catalog: { ...CATALOG, lastBackupTime: NIGHT },
      archive: { confirmedTime: '2026-03-02T11:59:50Z' },
    });
    const status = scheduleStatusOf(backup, CLUSTER, undefined, NOW_MS);
    assert.partialDeepStrictEqual(status, {
      phase: 'Completed',
      lastSuccessfulTime: NIGHT,
      recoveryPoint: '2026-03-02T11:59:50Z',
    });
    assert.equal(isWritten(backup.status, status), false);
    assert.equal(isWritten({ ...backup.status, ...status }, status), true);
  });

  it('does not count a success in another store, or of an earlier cluster', () => {
    assert.equal(lastSuccessMsOf(aSchedule({ lastSuccessfulTime: NIGHT }), CLUSTER), Date.parse(NIGHT));
    assert.equal(
      lastSuccessMsOf(aSchedule({ lastSuccessfulTime: NIGHT, catalog: CATALOG }), CLUSTER),
      undefined,
    );
    assert.equal(
      lastSuccessMsOf(aSchedule({ lastSuccessfulTime: NIGHT }), { uid: 'new', createdAtMs: NOW_MS }),
      undefined,
    );
  });

  it('says that expired backups remain, and that a hibernated cluster is not backed up', () => {
    const backup = aSchedule({ catalog: { ...CATALOG, lastBackupTime: NIGHT, retentionError: 'a lock' } });
    assert.equal(scheduleStatusOf(backup, CLUSTER, undefined, NOW_MS).conditions[0].reason, 'BackupsKept');
    assert.equal(
      scheduleStatusOf(backup, { ...CLUSTER, isHibernated: true }, undefined, NOW_MS).conditions[0].reason,
      'Suspended',
    );
  });

  it('points to a predecessor with the command that restores it, unless the annotation names it', () => {
    const status = { catalog: { ...CATALOG, predecessor: 'a1' } };
    const [, found] = scheduleStatusOf(aSchedule(status), CLUSTER, undefined, NOW_MS).conditions;
    assert.match(found?.message ?? '', /: kubectl etcd restore demo -n team --backup nightly --history a1$/);
    assert.equal(
      predecessorText(aSchedule(status, { [IGNORE_PREDECESSOR_ANNOTATION]: 'a1' }), CLUSTER),
      undefined,
    );
    assert.notEqual(
      predecessorText(aSchedule(status, { [IGNORE_PREDECESSOR_ANNOTATION]: 'b2' }), CLUSTER),
      undefined,
    );
  });

  it('stops pointing to a predecessor as soon as the cluster is restored from any of its histories', () => {
    const history = (id: string, clusterUID: string) => ({
      id,
      clusterID: id,
      clusterUID,
      path: 'team/demo/',
      snapshots: 1,
      ranges: [],
      gaps: [],
    });
    const histories = [history('a1', 'lost'), history('a0', 'lost'), history('b2', 'another')];
    const backup = aSchedule({ catalog: { ...CATALOG, predecessor: 'a1', histories } });
    const isReported = (parent: string) => predecessorText(backup, { ...CLUSTER, parent }) !== undefined;
    assert.deepEqual(['a1', 'a0', 'b2'].map(isReported), [false, false, true]);
  });

  it('has the size and the duration of the newest completed run', () => {
    const run = (day: number, backupSize: number) => ({
      startTime: `2026-03-0${day}T02:00:00Z`,
      completionTime: `2026-03-0${day}T02:0${day}:00Z`,
      backupSize,
    });
    assert.deepEqual(lastRunOf([run(3, 9), run(1, 7), { startTime: 'now' }]), {
      lastRun: { sizeBytes: 9, durationMs: 180_000 },
    });
    assert.deepEqual(lastRunOf([{}]), {});
  });
});
