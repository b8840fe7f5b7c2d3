import assert from 'node:assert/strict';
import { test } from 'node:test';
import { summarizeStoredBackups } from '../../../src/backup-catalog/summarize-stored-backups.ts';
import { formatBackupList, storesOf } from '../../../src/plugin/output/format-backup-list.ts';
import { readBackup } from '../../../src/resources/read/parse-backup-resource.ts';
import { BackupWorld } from '../../jobs/support/backup-world.ts';
import { ModelEtcd } from '../../jobs/support/model-etcd.ts';

test('lists the histories, ranges and gaps of a cluster, including changes that were archived since the listing', async () => {
  const world = new BackupWorld();
  await world.put('earlier');
  await world.backUp();
  [world.etcd, world.cluster] = [new ModelEtcd('b2'), { uid: 'uid-2', generation: 1 }];
  await world.startArchive();
  await world.stopArchive();
  await world.put('late');
  await world.startArchive();
  await world.stopArchive();
  const catalog = {
    time: '2026-03-01T13:00:00Z',
    location: 's3://b/',
    observedGeneration: 1,
    clusterUID: 'uid-2',
    histories: summarizeStoredBackups(await world.histories()),
  };
  const status = {
    catalog,
    archive: { history: 'b2', newestRevision: 9, newestTime: '2026-03-01T14:00:00.250Z' },
  };
  const backup = readBackup({ metadata: { name: 'nightly', uid: 'u', resourceVersion: '1' }, status });
  assert.equal(
    formatBackupList(storesOf([backup])),
    `s3://b/ (listed at 2026-03-01T13:00:00Z by EtcdBackup nightly)

History b2: path team/demo/, cluster UID uid-2 (this cluster), 1 snapshot
STATE       REVISIONS  FROM                      TO                        NOTE
restorable  1-9        2026-03-01T12:00:04.000Z  2026-03-01T14:00:00.250Z
gap         1-2        2026-03-01T12:00:04.000Z  2026-03-01T12:00:07.000Z  restorable by revision only
A restore with --history b2 gives revision 9 (2026-03-01T14:00:00.250Z).

History a1: path team/demo/, cluster UID uid-1 (another cluster of this name), 1 snapshot
STATE       REVISIONS  FROM                      TO  NOTE
restorable  2          2026-03-01T12:00:02.000Z
A restore with --history a1 gives revision 2 (2026-03-01T12:00:02.000Z).
`,
  );
});
