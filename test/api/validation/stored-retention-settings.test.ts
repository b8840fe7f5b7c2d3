import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { BACKUP_RULES, BACKUP_TRANSITIONS } from '../../../src/api/validation/backup-rules.ts';
import { validateRequest } from '../../../src/api/validation/evaluate-admission-rules.ts';
import { backupCronJob } from '../../../src/resources/backup/backup-job.ts';
import { readBackup } from '../../../src/resources/read/parse-backup-resource.ts';
import { aResolvedBackup } from '../../resources/backup/resolved-backup-fixture.ts';

describe('a stored EtcdBackup with an empty keep and a maxAge of zero', () => {
  const resolved = aResolvedBackup({ schedule: '@daily', retentionPolicy: { keep: {}, maxAge: '0s' } });
  const { spec } = resolved.backup;
  const metadata = { name: 'nightly', uid: 'uid', resourceVersion: '1' };

  it('is valid for the operator, and its Job gets no age limit', () => {
    assert.equal(readBackup({ metadata, spec }).invalid, undefined);
    assert.doesNotMatch(JSON.stringify(backupCronJob(resolved, '@daily')), /maxAgeMs/);
  });

  it('can be edited', () => {
    const kind = { rules: BACKUP_RULES, transitions: BACKUP_TRANSITIONS, requests: [] };
    const next = { metadata, spec: { ...spec, retentionPolicy: { ...spec.retentionPolicy, maxBackups: 9 } } };
    assert.equal(validateRequest(kind, { before: { metadata, spec }, next, limits: {} }), undefined);
  });
});
