import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BackupDeps, Workloads } from '../../../src/operator/backup/controller-dependencies.ts';
import { applyOwned } from '../../../src/operator/backup/owned-objects.ts';
import { backupRbacObjects } from '../../../src/resources/backup/backup-rbac.ts';
import type { CachedBackup } from '../../../src/resources/read/parse-backup-resource.ts';
import { aResolvedBackup } from '../../resources/backup/resolved-backup-fixture.ts';

/** Returns the reason that is reported if the API server rejects every object with this message. */
async function reasonAfter(message: string): Promise<string | undefined> {
  const rejection = { kind: 'refused', status: 403, reason: 'Forbidden', message };
  const deps = {
    applied: { apply: async () => rejection },
    childOf: () => undefined,
  } as unknown as BackupDeps;
  const resolved = aResolvedBackup();
  const backup = resolved.backup as CachedBackup;
  const problem = await applyOwned(
    deps,
    backup,
    backupRbacObjects(resolved),
    {} as Workloads,
    AbortSignal.any([]),
  );
  return problem?.reason;
}

test('a rejected object is a problem of its EtcdBackup, unless the namespace is being deleted', async () => {
  assert.equal(await reasonAfter('exceeded quota: none'), 'ObjectRefused');
  const terminating = 'unable to create new content in namespace team because it is being terminated';
  assert.equal(await reasonAfter(terminating), undefined);
});
