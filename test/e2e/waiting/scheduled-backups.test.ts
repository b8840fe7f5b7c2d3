/** Tests a schedule with all features: backups every minute, continuous backup, a restore test, and a final backup. */
import assert from 'node:assert/strict';
import * as v from 'valibot';
import { applyBackup, keysOf, put, restore } from '../support/backup-steps.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { gatewayOf } from '../support/etcd-request.ts';
import { assertInvariants } from '../support/oracle.ts';
import { seconds } from '../support/seconds.ts';
import { applyCluster, clusterOf, templateOf } from '../support/test-cluster.ts';

const EVERY_MINUTE = '* * * * *';

e2eTest(
  'a schedule supports point-in-time recovery, verifies its backups, and takes a final backup of a deleted cluster',
  { minutes: 15 },
  async (testbed) => {
    const spec = { size: 1, backupBeforeDelete: { backupName: 'nightly' } } as const;
    const cluster = await applyCluster(testbed, { spec });
    await cluster.untilSettled({ size: 1 });
    const { space } = cluster;
    const { kubectl } = space;
    await applyBackup(cluster, 'nightly', {
      schedule: EVERY_MINUTE,
      continuous: { maxLag: '1s' },
      drill: { schedule: EVERY_MINUTE },
    });
    const untilStatus = (what: string): Promise<string> =>
      kubectl.must(['wait', 'etcdbackup/nightly', `--for=jsonpath={.status.${what}`, '--timeout=240s'], {
        timeoutMs: 250_000,
      });
    await untilStatus('lastSuccessfulTime}');

    await put(cluster, 'shop/kept', 'yes');
    const { revision } = await gatewayOf(cluster).hashKv('demo-0');
    await put(cluster, 'shop/kept', 'changed');
    await put(cluster, 'shop/later', 'lost');
    const storedMs = performance.now();
    await untilStatus(`archive.newestRevision}=${Number(revision) + 2}`);
    testbed.note(`a change was stored after ${seconds(performance.now() - storedMs)}`);
    await untilStatus('lastVerifiedTime}');

    const clusterTemplate = await templateOf(testbed, space, 'copy', { size: 1 });
    const pointInTime = { revision: Number(revision) };
    await restore(space, 'then', {
      backupName: 'nightly',
      clusterName: 'copy',
      pointInTime,
      clusterTemplate,
    });
    const copy = clusterOf(testbed, space, 'copy');
    await copy.untilSettled({ size: 1 });
    assert.deepEqual(await keysOf(copy, 'shop/'), { 'shop/kept': 'yes' });
    await assertInvariants(copy, { size: 1 });

    await kubectl.must(['delete', 'etcdcluster', 'demo', '--timeout=240s'], { timeoutMs: 250_000 });
    const objects = JSON.parse(await kubectl.must(['get', 'etcdbackups', '-o', 'json']));
    const { items } = v.parse(backupsSchema, objects);
    const last = items.find(({ metadata }) => metadata.name.startsWith('demo-end-'));
    assert.equal(last?.status?.phase, 'Completed', 'the cluster is deleted only after its final backup');
  },
);

const backupsSchema = v.object({
  items: v.array(
    v.object({
      metadata: v.object({ name: v.string() }),
      status: v.optional(v.object({ phase: v.optional(v.string()) })),
    }),
  ),
});
