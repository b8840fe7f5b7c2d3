/** Tests restores and recoveries that lose their Job, are canceled, or run on ephemeral storage. */
import assert from 'node:assert/strict';
import type { AnyModel } from '../support/any-object.ts';
import { applyBackup, backUp, beginRestore, keysOf, put, restore } from './support/backup-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import {
  BACKED_UP,
  CURRENT,
  createBackedUpCluster,
  followAdvice,
  holdBeforeCommit,
  jobPodOf,
  limitPods,
  loseQuorum,
  REPLACE,
  readRestore,
  resultOf,
} from './support/restore-steps.ts';
import { applyCluster } from './support/test-cluster.ts';

const DELETION = { timeoutMs: 200_000 };

e2eTest('a recovery of an Ephemeral cluster keeps the last copy', { minutes: 8 }, async (testbed) => {
  const cluster = await applyCluster(testbed, {
    spec: { size: 3, storage: { medium: 'Ephemeral', size: '1Gi' } },
  });
  await cluster.untilSettled({ size: 3 });
  await put(cluster, 'shop/kept', 'yes');
  const survivor = cluster.space.view.pod('demo-0')?.uid;
  await loseQuorum(cluster);
  await followAdvice(cluster);
  await cluster.space.view.until(
    'the cluster has new data, or the survivor is gone',
    () => cluster.status().generation === 2 || cluster.space.view.pod('demo-0')?.uid !== survivor,
  );
  assert.equal(cluster.space.view.pod('demo-0')?.uid, survivor);
  assert.equal(await resultOf(cluster.space, 'demo-recovery-g2'), 'Completed Completed');
  await cluster.untilSettled({ size: 3 });
  assert.deepEqual(await keysOf(cluster, 'shop/'), BACKED_UP);
});

e2eTest(
  'a restore completes although its Job is evicted after the members have stopped',
  { minutes: 8 },
  async (testbed) => {
    const cluster = await createBackedUpCluster(testbed, { size: 1 });
    const { space } = cluster;
    await holdBeforeCommit(cluster, 'back');
    await space.view.until('the member has stopped', () => cluster.pods().length === 0);
    await space.kubectl.must(['delete', 'pod', jobPodOf(space, 'back') ?? '']);
    await limitPods(space, undefined);
    assert.equal(await resultOf(space, 'back'), 'Completed Completed');
    assert.deepEqual(await keysOf(cluster, 'shop/'), BACKED_UP);
  },
);

e2eTest(
  'a restore that is canceled before its commit point brings back the previous data',
  { minutes: 8 },
  async (testbed) => {
    const cluster = await createBackedUpCluster(testbed, { size: 3 });
    const { space } = cluster;
    const { clusterID } = cluster.status();
    await holdBeforeCommit(cluster, 'regretted');
    await space.view.until('the members have stopped', () => cluster.pods().length === 0);
    await space.kubectl.must(['delete', 'etcdrestore', 'regretted', '--wait=false']);
    await space.view.until('the rollback is recorded', () => space.view.record('demo')?.phase === 'Formed');
    await limitPods(space, undefined);
    await cluster.untilSettled({ size: 3 });
    assert.equal(cluster.status().clusterID, clusterID);
    assert.deepEqual(await keysOf(cluster, 'shop/'), CURRENT);
  },
);

e2eTest(
  'a StatefulSet that is deleted during a restore returns without the edits that wait',
  { minutes: 8 },
  async (testbed) => {
    const cluster = await createBackedUpCluster(testbed, { size: 3, security: {} });
    const { space } = cluster;
    const { version = null } = cluster.status();
    await holdBeforeCommit(cluster, 'back');
    await space.view.until('the members have stopped', () => cluster.pods().length === 0);
    const before: AnyModel = space.view.statefulSet('demo');

    const tls = { certificateSecret: 'not-created', caSecret: 'not-created' };
    await cluster.edit({ size: 1, version: 'v3.7.3', security: { tls } });
    await space.kubectl.must(['delete', 'statefulset', 'demo']);
    const after: AnyModel = await space.view.until('the StatefulSet is created again', () => {
      const set = space.view.statefulSet('demo');
      return set?.metadata.uid !== before.metadata.uid && set;
    });
    assert.deepEqual([after.spec.replicas, after.spec.template], [3, before.spec.template]);

    await cluster.edit({ size: 3, version, security: { tls: null } as never });
    await limitPods(space, undefined);
    assert.equal(await resultOf(space, 'back'), 'Completed Completed');
    await cluster.untilSettled({ size: 3 });
    assert.deepEqual(await keysOf(cluster, 'shop/'), BACKED_UP);
  },
);

e2eTest(
  'a write that the seed has acknowledged survives the deletion of the restore',
  { minutes: 8 },
  async (testbed) => {
    const cluster = await createBackedUpCluster(testbed, { size: 3 });
    const { space } = cluster;
    await holdBeforeCommit(cluster, 'back');
    await space.view.until('the members have stopped', () => cluster.pods().length === 0);
    const running = space.view
      .pods()
      .filter(({ containers }) => containers.some(({ state }) => state === 'running'));
    await limitPods(space, running.length + 1);
    await space.view.until('the seed serves alone', () => space.view.pod('demo-0')?.ready);
    await put(cluster, 'shop/acknowledged', 'yes');
    await space.kubectl.must(['delete', 'etcdrestore', 'back', '--wait=false']);
    await limitPods(space, undefined);
    await space.kubectl.must(['wait', '--for=delete', 'etcdrestore/back', '--timeout=180s'], DELETION);
    await cluster.untilSettled({ size: 3 });
    assert.deepEqual(await keysOf(cluster, 'shop/'), { ...BACKED_UP, 'shop/acknowledged': 'yes' });
  },
);

e2eTest(
  'a restore that is canceled without a quorum does not block the next restore',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await createBackedUpCluster(testbed, { size: 3 });
    const { space } = cluster;
    await loseQuorum(cluster);
    await holdBeforeCommit(cluster, 'regretted');
    await space.kubectl.must(['delete', 'etcdrestore', 'regretted', '--wait=false']);
    await space.view.until('the rollback is recorded', () => space.view.record('demo')?.phase === 'Formed');
    await limitPods(space, undefined);
    await space.kubectl.must(['wait', '--for=delete', 'etcdrestore/regretted', '--timeout=120s'], DELETION);
    await restore(space, 'next', REPLACE);
    await cluster.untilSettled({ size: 3 });
    assert.deepEqual(await keysOf(cluster, 'shop/'), BACKED_UP);
  },
);

e2eTest(
  'a restore of a schedule keeps its first choice after an eviction, and the next one skips the safety backup',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await createBackedUpCluster(testbed, { size: 1 });
    const { space } = cluster;
    const { kubectl } = space;
    await applyBackup(cluster, 'yearly', { schedule: '@yearly' });
    const fromSchedule = { ...REPLACE, backupName: 'yearly' };
    await beginRestore(space, 'back', fromSchedule);
    await space.view.until('the Job has a Pod', () => jobPodOf(space, 'back'));
    await kubectl.must(
      ['wait', 'etcdrestore/back', '--for=jsonpath={.status.selection.revision}', '--timeout=180s'],
      DELETION,
    );
    const { selection } = (await readRestore(space, 'back')).status ?? {};
    await kubectl.must(['delete', 'pod', jobPodOf(space, 'back') ?? '', '--wait=false']);
    await backUp(cluster, 'meanwhile');
    assert.equal(await resultOf(space, 'back'), 'Completed Completed');
    assert.deepEqual(await keysOf(cluster, 'shop/'), BACKED_UP);
    assert.equal((await readRestore(space, 'back')).status?.restoredRevision, selection?.revision);

    await cluster.untilSettled({ size: 1 });
    await put(cluster, 'shop/mistake', 'yes');
    await restore(space, 'safety', { ...REPLACE, backupName: 'good' });
    await cluster.untilSettled({ size: 1 });
    await restore(space, 'again', fromSchedule);
    assert.deepEqual(await keysOf(cluster, 'shop/'), CURRENT);
  },
);
