import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  buildManualBackup,
  chooseSource,
  findTemplateBackup,
} from '../../../src/plugin/operations/choose-backup.ts';
import { isActiveScheduleOf } from '../../../src/resources/backup/one-off-backup.ts';
import { podSettingsOf } from '../../../src/resources/backup/pod-cloud-identity.ts';
import type { CachedBackup } from '../../../src/resources/read/parse-backup-resource.ts';

function aBackup(name: string, spec: object, status: object = {}): CachedBackup {
  const common = {
    resourceVersion: '1',
    cluster: 'demo',
    isSchedule: false,
    ignoredPredecessor: undefined,
    namespace: 'prod',
    uid: name,
    generation: 1,
    createdAtMs: 0,
    schedule: undefined,
    isDeleted: false,
    jobName: name,
    isCarriedOut: false,
  };
  const local = { clusterName: 'demo', storageType: 'Local' as const, local: { claimName: name } };
  return { ...common, name, invalid: undefined, spec: { ...local, ...spec }, status };
}

test('only a valid schedule that is not suspended promises a backup before an upgrade', () => {
  const nightly = aBackup('nightly', { schedule: '@daily' });
  const others = [
    aBackup('once', {}),
    aBackup('suspended', { schedule: '@daily', suspend: true }),
    aBackup('foreign', { schedule: '@daily', clusterName: 'other' }),
    { ...nightly, invalid: 'spec.schedule is invalid' },
  ];
  assert.deepEqual(
    [nightly, ...others].filter((each) => isActiveScheduleOf('demo', each)),
    [nightly],
  );
});

test('a manual backup uses the store of the schedule, or else of the latest backup', () => {
  const old = aBackup('old', {}, { completionTime: '2026-01-01T00:00:00Z' });
  const last = aBackup('last', {}, { completionTime: '2026-02-01T00:00:00Z' });
  const nightly = aBackup('nightly', {
    schedule: '@daily',
    retentionPolicy: { maxBackups: 3 },
    compression: true,
  });
  assert.equal(findTemplateBackup([old, last])?.name, 'last');
  assert.equal(findTemplateBackup([last, nightly, old])?.name, 'nightly');
  assert.equal(findTemplateBackup([]), undefined);
  const { metadata, spec } = buildManualBackup('demo', 'prod', nightly, Date.parse('2026-03-01T12:00:00Z'));
  assert.deepEqual(metadata, { name: 'demo-now-20260301120000', namespace: 'prod' });
  assert.deepEqual(spec, {
    clusterName: 'demo',
    storageType: 'Local',
    local: { claimName: 'nightly' },
    compression: true,
  });
});

test('a restore selects the safety backup of an earlier restore only by name', () => {
  const good = aBackup('good', {}, { completionTime: '2026-01-01T00:00:00Z' });
  const safety = {
    ...aBackup('safety', {}, { completionTime: '2026-02-01T00:00:00Z' }),
    precedes: 'Restore',
  };
  assert.equal(chooseSource([good, safety], 'demo', undefined, '').backup, good);
  assert.equal(chooseSource([good, safety], 'demo', 'safety', '').backup, safety);
  assert.throws(() => chooseSource([safety], 'demo', undefined, ''), /--backup safety/);
});

test('the record of a run provides neither a default store nor Pod settings', () => {
  const run = { ...aBackup('forged', { serviceAccountName: 'admin' }), isCarriedOut: true };
  assert.equal(findTemplateBackup([run]), undefined);
  assert.deepEqual(podSettingsOf(run), {});
});
