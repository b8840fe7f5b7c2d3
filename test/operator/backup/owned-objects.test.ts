import assert from 'node:assert/strict';
import { describe, it, test } from 'node:test';
import type { BackupDeps, Workloads } from '../../../src/operator/backup/controller-dependencies.ts';
import {
  applyBackupObjects,
  removeOutdatedJobs,
  removeOwnedObject,
} from '../../../src/operator/backup/owned-objects.ts';
import { readJob } from '../../../src/operator/backup/parse-jobs-and-deployments.ts';
import { backupCronJob } from '../../../src/resources/backup/backup-job.ts';
import { backupRbacObjects } from '../../../src/resources/backup/backup-rbac.ts';
import { DEPLOYMENT } from '../../../src/resources/kubernetes-resource-kinds.ts';
import type { CachedBackup } from '../../../src/resources/read/parse-backup-resource.ts';
import { aResolvedBackup } from '../../resources/backup/resolved-backup-fixture.ts';
import type { AnyLiveObject, AnyModel } from '../../support/any-object.ts';

/** Returns the reason that is reported if the API server rejects every object with this message. */
async function reasonAfter(message: string): Promise<string | undefined> {
  const rejection = { kind: 'refused', status: 403, reason: 'Forbidden', message };
  const deps = {
    applied: { apply: async () => rejection },
    childOf: () => undefined,
  } as unknown as BackupDeps;
  const resolved = aResolvedBackup();
  const backup = resolved.backup as CachedBackup;
  const problem = await applyBackupObjects(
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

const BACKUP = { namespace: 'team', uid: 'uid-b' };
const NEVER = new AbortController().signal;

/** Returns what is removed if the Deployment has this owner. */
async function removedOf(owner: string): Promise<readonly unknown[]> {
  const removed: unknown[] = [];
  const value = {
    metadata: {
      name: 'nightly-archive',
      uid: 'uid-d',
      ownerReferences: [{ kind: 'EtcdBackup', name: 'x', uid: owner }],
    },
  } as unknown as AnyLiveObject;
  await removeOwnedObject(
    {
      reader: { read: async () => ({ kind: 'done', value: value as AnyModel }) },
      writer: {
        remove: async (_, { name }, { uid }) => {
          removed.push([name, uid]);
          return { kind: 'done', value: 'accepted' };
        },
      },
    },
    DEPLOYMENT,
    'nightly-archive',
    BACKUP,
    NEVER,
  );
  return removed;
}

describe('a schedule that no longer needs an object', () => {
  it('removes the object only if it owns it', async () => {
    assert.deepEqual(await removedOf('uid-b'), [['nightly-archive', 'uid-d']]);
    assert.deepEqual(await removedOf('uid-other'), []);
  });
});

it('deletes an outdated Job of a CronJob only if it is stuck, because the run is not repeated', async () => {
  const resolved = aResolvedBackup();
  const { jobTemplate } = backupCronJob(resolved, '@daily').spec;
  const ownerReferences = [
    { apiVersion: 'batch/v1', kind: 'CronJob', name: 'nightly', uid: 'uid-c', controller: true },
  ];
  const metadata = {
    ...jobTemplate.metadata,
    name: 'nightly-1',
    uid: 'uid-j',
    resourceVersion: '1',
    ownerReferences,
  };
  const workloads = { jobs: [readJob({ ...jobTemplate, metadata })], pods: [] };
  const jobPodTemplate = { metadata: { labels: { team: 'a' } } };
  const edited = backupCronJob({ ...resolved, cluster: { ...resolved.cluster, jobPodTemplate } }, '@daily');

  const removedWith = async (warning?: object) => {
    const removed: string[] = [];
    const remove = async (_: unknown, { name }: { name: string }) => {
      removed.push(name);
      return { kind: 'done', value: 'accepted' };
    };
    const deps = { writer: { remove }, warnings: { of: () => warning } } as unknown as BackupDeps;
    await removeOutdatedJobs(
      deps,
      resolved.backup as CachedBackup,
      [edited],
      workloads as unknown as Workloads,
      0,
      NEVER,
    );
    return removed;
  };
  assert.deepEqual(await removedWith(), []);
  assert.deepEqual(await removedWith({ reason: 'FailedCreate', message: 'no PriorityClass' }), ['nightly-1']);
});
