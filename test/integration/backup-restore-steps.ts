/**
 * Runs backups and restores on a real API server. No Pods run, so the test writes the statuses that the Jobs would
 * write.
 */
import assert from 'node:assert/strict';
import type { EtcdBackupSpec } from '../../src/api/types/etcd-backup.ts';
import type { EtcdRestoreSpec } from '../../src/api/types/etcd-restore.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { createCluster, untilObject } from './cluster-handle.ts';
import { API, anObject, create, messageOf, PLURALS } from './custom-resources.ts';
import type { OperatorTestbed } from './operator-fixture.ts';
import { untilDeleted } from './until-deleted.ts';

const BATCH = '/apis/batch/v1';
const STORE = { storageType: 'Local', local: { claimName: 'shelf' } } as const;
const SOURCE = { ...STORE, path: 'somewhere/store/20261201T000000Z-r1' };
/** The location at which a restore Job would serve its data. */
const DATA = { url: 'http://127.0.0.1:1/', listSha256: '0'.repeat(64) };
const COMPLETED = { phase: 'Completed', completionTime: '2026-01-01T00:00:00Z' };

/** Makes the operator create, update and delete every kind of object that backups and restores need. */
export async function runBackupsAndRestores(testbed: OperatorTestbed, namespace: string): Promise<void> {
  const driver = createDriver(testbed, namespace);
  const store = await createCluster(testbed, namespace, 'store', { size: 1 });
  await store.untilSettled();
  await backUp(driver);
  await restoreIntoNewCluster(driver);
  await failNewRestore(driver);
  await rehearse(driver);
  await driver.make('EtcdRestore', 'over', {
    clusterName: 'store',
    restoreType: 'Replace',
    source: SOURCE,
  });
  await driver.until(BATCH, 'jobs', 'over-restore');
  await driver.serve('over');
  const hasFinalizer = (each: unknown): boolean => valueAt(each, 'metadata.finalizers.0') !== undefined;
  await driver.until(API, 'etcdrestores', 'over', hasFinalizer);
  const last = await driver.until(API, 'etcdbackups', 'store-before-restore-');
  const records = `/api/v1/namespaces/${namespace}/configmaps`;
  const before = await testbed.client().send('GET', `${records}/store-formation`);
  assert.match(
    String(valueAt(before.body, 'data.record')),
    /"Formed"/,
    'no data is replaced before the safety backup completes',
  );
  await driver.setStatus('EtcdBackup', last, COMPLETED);
  await driver.until(
    '/api/v1',
    'configmaps',
    'store-formation',
    (each) => valueAt(each, 'data.restore') !== undefined,
  );
}

/** Runs a single backup, and then a schedule whose continuous backup and restore test are enabled and disabled. */
async function backUp(driver: Driver): Promise<void> {
  await driver.make('EtcdBackup', 'once', { ...STORE, clusterName: 'store', ttl: '1h' });
  await driver.until(BATCH, 'jobs', 'once-backup');
  await driver.setStatus('EtcdBackup', 'once', COMPLETED);
  await driver.untilGone(API, 'etcdbackups', 'once');
  const schedule = '0 3 * * *';
  const more = { continuous: {}, drill: { schedule } };
  await driver.make('EtcdBackup', 'nightly', { ...STORE, ...more, clusterName: 'store', schedule });
  await driver.until(BATCH, 'cronjobs', 'nightly-drill');
  await driver.until('/apis/apps/v1', 'deployments', 'nightly-archive');
  await driver.merge('EtcdBackup', 'nightly', '', { spec: { continuous: null, drill: null } });
  await driver.untilGone(BATCH, 'cronjobs', 'nightly-drill');
  await driver.untilGone('/apis/apps/v1', 'deployments', 'nightly-archive');
}

/** Restores into a new cluster, and then deletes that cluster with a final backup. */
async function restoreIntoNewCluster(driver: Driver): Promise<void> {
  await driver.make('EtcdRestore', 'new', {
    clusterName: 'copy',
    source: SOURCE,
    clusterTemplate: { size: 1, backupBeforeDelete: { backupName: 'nightly' } },
  });
  await driver.until(BATCH, 'jobs', 'new-restore');
  await driver.serve('new');
  await driver.until(API, 'etcdrestores', 'new', (each) => valueAt(each, 'status.phase') === 'Completed');
  await driver.untilGone(BATCH, 'jobs', 'new-restore');
  await driver.remove('EtcdCluster', 'copy');
  const last = await driver.until(API, 'etcdbackups', 'copy-end-');
  await driver.setStatus('EtcdBackup', last, COMPLETED);
  await driver.untilGone(API, 'etcdclusters', 'copy');
}

/** Checks that a restore with a permanent error leaves no empty cluster behind. */
async function failNewRestore(driver: Driver): Promise<void> {
  await driver.make('EtcdRestore', 'damaged', { clusterName: 'empty', source: SOURCE, clusterTemplate: {} });
  await driver.until(BATCH, 'jobs', 'damaged-restore');
  const job = { reason: 'BackupDamaged', message: 'It is damaged.', isError: true, isPermanent: true };
  await driver.setStatus('EtcdRestore', 'damaged', { job });
  await driver.untilGone(API, 'etcdclusters', 'empty');
}

/** Checks that a scheduled rehearsal keeps only its last finished run. */
async function rehearse(driver: Driver): Promise<void> {
  const spec = { clusterName: 'store', source: SOURCE, dryRun: true };
  await driver.make('EtcdRestore', 'yearly', { ...spec, schedule: '@yearly' });
  const first = await driver.until(API, 'etcdrestores', 'yearly-');
  const { ownerReferences } = Object(valueAt(await driver.read('EtcdRestore', first), 'metadata'));
  await driver.make('EtcdRestore', 'yearly-z', spec, { ownerReferences });
  const job = { reason: 'BackupMissing', message: 'There is none.', isError: true, isPermanent: true };
  for (const name of [first, 'yearly-z']) {
    await driver.until(BATCH, 'jobs', `${name}-restore`);
    await driver.setStatus('EtcdRestore', name, { job });
  }
  await driver.untilGone(API, 'etcdrestores', first);
}

type Driver = ReturnType<typeof createDriver>;

/** Returns the actions of a user, and of the Jobs, in one namespace. */
export function createDriver(testbed: OperatorTestbed, namespace: string) {
  const client = testbed.client();
  const pathOf = (group: string, plural: string): string => `${group}/namespaces/${namespace}/${plural}`;
  const ownPath = (kind: string, name: string): string => `${pathOf(API, PLURALS[kind] ?? kind)}/${name}`;
  const merge = async (kind: string, name: string, subresource: string, change: object): Promise<void> => {
    const contentType = 'application/merge-patch+json';
    const path = `${ownPath(kind, name)}${subresource}`;
    const answer = await client.send('PATCH', path, change, { contentType });
    assert.equal(answer.status, 200, messageOf(answer));
  };
  return {
    merge,
    read: async (kind: string, name: string): Promise<unknown> =>
      (await client.send('GET', ownPath(kind, name))).body,
    /** Fakes a running Pod of a restore Job that reports its data. */
    serve: async (restore: string): Promise<void> => {
      const name = `${restore}-restore`;
      const uid = valueAt(
        (await client.send('GET', `${pathOf(BATCH, 'jobs')}/${name}`)).body,
        'metadata.uid',
      );
      const pods = pathOf('/api/v1', 'pods');
      const created = await client.send('POST', pods, {
        metadata: {
          name,
          labels: { 'job-name': name },
          ownerReferences: [{ apiVersion: 'batch/v1', kind: 'Job', name, uid }],
        },
        spec: { serviceAccountName: name, containers: [{ name: 'restore', image: 'none' }] },
      });
      assert.equal(created.status, 201, messageOf(created));
      const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
      await client.send(
        'PATCH',
        `${pods}/${name}/status`,
        { status },
        { contentType: 'application/merge-patch+json' },
      );
      await merge('EtcdRestore', restore, '/status', {
        status: { data: { ...DATA, podUID: valueAt(created.body, 'metadata.uid') } },
      });
    },
    make: async (
      kind: string,
      name: string,
      spec: EtcdBackupSpec | EtcdRestoreSpec,
      metadata = {},
    ): Promise<void> => {
      const made = await create(client, anObject(kind, { metadata: { name, namespace, ...metadata }, spec }));
      assert.equal(made.status, 201, messageOf(made));
    },
    setStatus: (kind: string, name: string, status: object): Promise<void> =>
      merge(kind, name, '/status', { status }),
    remove: async (kind: string, name: string): Promise<void> => {
      const answer = await client.send('DELETE', ownPath(kind, name));
      assert.equal(answer.status, 200, messageOf(answer));
    },
    /** Waits for a matching object whose name starts with `name`, and returns its full name. */
    until: async (
      group: string,
      plural: string,
      name: string,
      matches: (object: unknown) => boolean = () => true,
    ): Promise<string> => {
      const isMatch = (each: unknown): boolean =>
        String(valueAt(each, 'metadata.name')).startsWith(name) && matches(each);
      const found = await untilObject(client, pathOf(group, plural), `${plural} ${name}`, isMatch);
      return String(valueAt(found, 'metadata.name'));
    },
    untilGone: (group: string, plural: string, name: string): Promise<void> =>
      untilDeleted(client, `${pathOf(group, plural)}/${name}`),
  };
}
