/** Backups and restores on a real API server, where nothing runs: their Jobs' part is played by writing statuses. */
import assert from 'node:assert/strict';
import type { EtcdBackupSpec } from '../../src/api/types/etcd-backup.ts';
import type { EtcdRestoreSpec } from '../../src/api/types/etcd-restore.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { createCluster, type OperatorGround, untilObject } from './operator-kit.ts';
import { API, anObject, create, messageOf, PLURALS } from './own-objects.ts';
import { untilDeleted } from './until-deleted.ts';

const BATCH = '/apis/batch/v1';
const STORE = { storageType: 'Local', local: { claimName: 'shelf' } } as const;
const SOURCE = { ...STORE, path: 'somewhere/store/20261201T000000Z-r1' };
/** Where a Job would say that it serves the data. */
const DATA = { url: 'http://127.0.0.1:1/', listSha256: '0'.repeat(64) };
const COMPLETED = { phase: 'Completed', completionTime: '2026-01-01T00:00:00Z' };

/** Has the operator make, change and remove whatever a backup or a restore needs. */
export async function moveData(ground: OperatorGround, namespace: string): Promise<void> {
  const hand = handOf(ground, namespace);
  const store = await createCluster(ground, namespace, 'store', { size: 1 });
  await store.right();
  await backUp(hand);
  await restoreAnew(hand);
  await failNewRestore(hand);
  await hand.make('EtcdRestore', 'over', {
    clusterName: 'store',
    restoreType: 'Replace',
    source: SOURCE,
  });
  await hand.until(BATCH, 'jobs', 'over-restore');
  await hand.serve('over');
  const isHeld = (each: unknown): boolean => valueAt(each, 'metadata.finalizers.0') !== undefined;
  await hand.until(API, 'etcdrestores', 'over', isHeld);
  const last = await hand.until(API, 'etcdbackups', 'store-before-restore-');
  const records = `/api/v1/namespaces/${namespace}/configmaps`;
  const before = await ground.client().send('GET', `${records}/store-formation`);
  assert.match(String(valueAt(before.body, 'data.record')), /"Formed"/, 'nothing is replaced before that');
  await hand.tell('EtcdBackup', last, COMPLETED);
  await hand.until(
    '/api/v1',
    'configmaps',
    'store-formation',
    (each) => valueAt(each, 'data.restore') !== undefined,
  );
}

/** Once, and by a schedule that is told to do more, then less. */
async function backUp(hand: Hand): Promise<void> {
  await hand.make('EtcdBackup', 'once', { ...STORE, clusterName: 'store', ttl: '1h' });
  await hand.until(BATCH, 'jobs', 'once-backup');
  await hand.tell('EtcdBackup', 'once', COMPLETED);
  await hand.untilGone(API, 'etcdbackups', 'once');
  const schedule = '0 3 * * *';
  const more = { continuous: {}, drill: { schedule } };
  await hand.make('EtcdBackup', 'nightly', { ...STORE, ...more, clusterName: 'store', schedule });
  await hand.until(BATCH, 'cronjobs', 'nightly-drill');
  await hand.until('/apis/apps/v1', 'deployments', 'nightly-archive');
  await hand.merge('EtcdBackup', 'nightly', '', { spec: { continuous: null, drill: null } });
  await hand.untilGone(BATCH, 'cronjobs', 'nightly-drill');
  await hand.untilGone('/apis/apps/v1', 'deployments', 'nightly-archive');
}

/** Into a new cluster, which is backed up once more before it goes. */
async function restoreAnew(hand: Hand): Promise<void> {
  await hand.make('EtcdRestore', 'new', {
    clusterName: 'copy',
    source: SOURCE,
    clusterTemplate: { size: 1, backupBeforeDelete: { backupName: 'nightly' } },
  });
  await hand.until(BATCH, 'jobs', 'new-restore');
  await hand.serve('new');
  await hand.until(API, 'etcdrestores', 'new', (each) => valueAt(each, 'status.phase') === 'Completed');
  await hand.untilGone(BATCH, 'jobs', 'new-restore');
  await hand.remove('EtcdCluster', 'copy');
  const last = await hand.until(API, 'etcdbackups', 'copy-end-');
  await hand.tell('EtcdBackup', last, COMPLETED);
  await hand.untilGone(API, 'etcdclusters', 'copy');
}

/** An error that no retry can cure leaves no empty cluster behind. */
async function failNewRestore(hand: Hand): Promise<void> {
  await hand.make('EtcdRestore', 'damaged', { clusterName: 'empty', source: SOURCE });
  await hand.until(BATCH, 'jobs', 'damaged-restore');
  const job = { reason: 'BackupDamaged', message: 'It is damaged.', isError: true, isPermanent: true };
  await hand.tell('EtcdRestore', 'damaged', { job });
  await hand.untilGone(API, 'etcdclusters', 'empty');
}

type Hand = ReturnType<typeof handOf>;

/** What a person, and the Jobs, do in one namespace. */
function handOf(ground: OperatorGround, namespace: string) {
  const client = ground.client();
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
    /** Plays a running Pod of a restore's Job that reports its data. */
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
    make: async (kind: string, name: string, spec: EtcdBackupSpec | EtcdRestoreSpec): Promise<void> => {
      const made = await create(client, anObject(kind, { metadata: { name, namespace }, spec }));
      assert.equal(made.status, 201, messageOf(made));
    },
    tell: (kind: string, name: string, status: object): Promise<void> =>
      merge(kind, name, '/status', { status }),
    remove: async (kind: string, name: string): Promise<void> => {
      const answer = await client.send('DELETE', ownPath(kind, name));
      assert.equal(answer.status, 200, messageOf(answer));
    },
    /** Until there is such an object whose name begins so; returns the name. */
    until: async (
      group: string,
      plural: string,
      name: string,
      isWanted: (object: unknown) => boolean = () => true,
    ): Promise<string> => {
      const isIt = (each: unknown): boolean =>
        String(valueAt(each, 'metadata.name')).startsWith(name) && isWanted(each);
      const found = await untilObject(client, pathOf(group, plural), `${plural} ${name}`, isIt);
      return String(valueAt(found, 'metadata.name'));
    },
    untilGone: (group: string, plural: string, name: string): Promise<void> =>
      untilDeleted(client, `${pathOf(group, plural)}/${name}`),
  };
}
