/** Restores that must not guess: reused names, deleted clusters, manifests in Git, and the backup before an upgrade. */
import assert from 'node:assert/strict';
import type { EtcdRestore } from '../../src/api/types/etcd-restore.ts';
import {
  applyBackup,
  backUp,
  beginRestore,
  KEY,
  keysOf,
  put,
  restore,
  runSchedule,
  untilComplete,
  untilPhase,
} from './support/backup-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { renewCertificates } from './support/program-pod.ts';
import {
  BACKED_UP,
  CURRENT,
  createBackedUpCluster,
  REPLACE,
  readRestore,
  resultOf,
} from './support/restore-steps.ts';
import { OUTSIDE_STORE, startSharedStore } from './support/second-site.ts';
import { openTerminal } from './support/terminal.ts';
import { applyCluster, clusterOf, type TestCluster } from './support/test-cluster.ts';
import type { Testbed } from './support/testbed.ts';
import { untilReason } from './support/wait-for-condition.ts';

const LONG = { timeoutMs: 130_000 };

/** Reads keys through the plugin, because a restored cluster has no user for the clients of the tests. */
async function keysIn(testbed: Testbed, cluster: string): Promise<readonly string[]> {
  const command = `kubectl etcd -n ${testbed.space.namespace} shell ${cluster} -- get --prefix --keys-only shop/`;
  return (await openTerminal(testbed, testbed.folder).type(command)).match(/shop\/\w+/g) ?? [];
}

/** Returns the commands in the message of a failed restore. */
async function commandsOf({ space }: TestCluster, name: string): Promise<readonly string[]> {
  const message = (await readRestore(space, name)).status?.conditions?.[0]?.message ?? '';
  return [...message.matchAll(/`(kubectl .*?)`/g)].map(([, command = '']) => command);
}

e2eTest(
  'a reused backup name is refused, and each printed command restores its backup',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await createBackedUpCluster(testbed, { size: 1 });
    const { space } = cluster;
    const terminal = openTerminal(testbed, testbed.folder);
    await space.kubectl.must(['delete', 'etcdbackup', 'good', '--cascade=foreground'], LONG);
    assert.equal((await backUp(cluster, 'good')).conditions?.[0]?.reason, 'AlreadyRan');

    await assert.rejects(
      terminal.type(`kubectl etcd -n ${space.namespace} restore demo --backup good --yes`),
      /--yes --newest`/,
    );
    await beginRestore(space, 'guess', REPLACE);
    assert.equal(await resultOf(space, 'guess'), 'Failed BackupAmbiguous');
    const [newest = '', first = ''] = await commandsOf(cluster, 'guess');
    for (const [command, keys] of [
      [first, BACKED_UP],
      [newest, CURRENT],
    ] as const) {
      await terminal.type(command, 'demo');
      await cluster.untilSettled({ size: 1 });
      assert.deepEqual(await keysOf(cluster, 'shop/'), keys);
    }
  },
);

e2eTest(
  'the Job of a deleted cluster stores nothing of its replacement',
  { minutes: 10 },
  async (testbed) => {
    const { space } = testbed;
    const { kubectl, view } = space;
    const lost = await applyCluster(testbed, { spec: { size: 1 } });
    await applyBackup(lost, 'nightly', { schedule: '@yearly' });
    await lost.untilSettled({ size: 1 });
    await put(lost, 'shop/kept', 'yes');
    await runSchedule(lost, 'night');
    const { clusterID } = lost.status();
    const late = await kubectl.must([
      'create',
      'job',
      'late',
      '--from=cronjob/nightly',
      '--dry-run=client',
      '-o=json',
    ]);
    await kubectl.must(['delete', 'etcdcluster', 'demo', '--cascade=foreground', '--timeout=120s'], LONG);
    await kubectl.must(['delete', 'pvc', 'data-demo-0', '--timeout=120s'], LONG);
    await kubectl.must(['wait', 'cronjob/nightly', '--for=jsonpath={.spec.suspend}=true']);
    await view.until('the cluster is gone', () => view.cluster('demo') === undefined);

    const cluster = await applyCluster(testbed, { spec: { size: 1 } });
    await cluster.untilSettled({ size: 1 });
    await renewCertificates(cluster);
    await kubectl.must(['wait', 'cronjob/nightly', '--for=jsonpath={.spec.suspend}=false']);
    await kubectl.must(['create', '-f', '-'], { input: late });
    await kubectl.must(['wait', 'etcdbackup/late', '--for=create', '--timeout=55s']);
    await untilPhase(space, 'etcdbackup', 'late', 'Failed');
    assert.match(await kubectl.must(['get', 'etcdbackup', 'late', '-o=json']), /BackupClusterGone/);

    await runSchedule(cluster, 'next-night');
    await beginRestore(space, 'guess', { ...REPLACE, backupName: 'nightly' });
    assert.equal(await resultOf(space, 'guess'), 'Failed HistoryAmbiguous');
    const command = (await commandsOf(cluster, 'guess')).find((each) => each.endsWith(` ${clusterID}`));
    await openTerminal(testbed, testbed.folder).type(command ?? assert.fail(), 'demo');
    await cluster.untilSettled({ size: 1 });
    assert.deepEqual(await keysOf(cluster, 'shop/'), { 'shop/kept': 'yes' });
  },
);

e2eTest(
  'a printed failover follows a later restore, prepares its data once, and never runs twice',
  { minutes: 12, lenient: OUTSIDE_STORE },
  async (testbed) => {
    const { space } = testbed;
    const { kubectl, namespace } = space;
    const terminal = openTerminal(testbed, testbed.folder);
    const endpoint = await (await startSharedStore(testbed)).endpointFor(process.env['KUBECONFIG'] ?? '');
    await kubectl.must([
      'create',
      'secret',
      'generic',
      's3',
      '--from-literal=accessKey=tester',
      '--from-literal=secretKey=tester-secret',
    ]);
    const s3 = { bucket: 'etcd-backups', endpoint, forcePathStyle: true, credentialsSecret: { name: 's3' } };
    const cluster = await applyCluster(testbed, { spec: { size: 1 } });
    await applyBackup(cluster, 'nightly', { schedule: '@yearly', storageType: 'S3', local: undefined, s3 });
    await cluster.untilSettled({ size: 1 });
    await put(cluster, 'shop/january', 'yes');
    await runSchedule(cluster, 'january');

    const access = `--credentials-secret s3 --key-secret ${KEY.metadata.name} --backup ${namespace}/demo/`;
    const printed = await terminal.type(
      `AWS_ENDPOINT_URL=${endpoint} kubectl etcd -n ${namespace} restore heir --from s3://etcd-backups ${access} --take-over --dry-run -o json 2>/dev/null`,
    );
    const { spec }: EtcdRestore = JSON.parse(printed);
    assert.deepEqual(Object.keys(spec).toSorted(), ['clusterName', 'source', 'takeOver']);

    await restore(space, 'in-place', { ...REPLACE, backupName: 'nightly' });
    await cluster.untilSettled({ size: 1 });
    await put(cluster, 'shop/june', 'yes');
    await runSchedule(cluster, 'june');
    await restore(space, 'rehearsal', { ...spec, dryRun: true });
    await restore(space, 'failover', spec);
    assert.deepEqual(await keysIn(testbed, 'heir'), ['shop/january', 'shop/june']);
    const started = '--field-selector=involvedObject.name=failover-restore,reason=SuccessfulCreate';
    assert.equal(
      (await kubectl.must(['get', 'events', started, '-o=name'])).trim().split('\n').length,
      2,
      'one Job reads the spec, and one the data',
    );

    await runSchedule(cluster, 'finds-the-mark');
    const { message } = await untilReason(cluster, 'Superseded', 'TakenOver');
    await kubectl.must(['delete', 'etcdrestore/failover', 'etcdcluster/heir', '--timeout=120s'], LONG);
    await terminal.type(message.slice(message.lastIndexOf('kubectl')));
    await runSchedule(cluster, 'revokes-the-mark');
    await beginRestore(space, 'failover', spec);
    assert.equal(await resultOf(space, 'failover'), 'Failed TakeoverRepeated');
  },
);

e2eTest(
  'the backup before an upgrade restores with the earlier etcd version',
  { minutes: 10 },
  async (testbed) => {
    const { space } = testbed;
    const cluster = await applyCluster(testbed, { spec: { size: 1, version: 'v3.5.35' } });
    await applyBackup(cluster, 'nightly', { schedule: '@yearly' });
    await cluster.untilSettled({ size: 1, version: 'v3.5.35' });
    await put(cluster, 'shop/kept', 'yes');
    await cluster.edit({ version: 'v3.6.16' });
    await cluster.untilSettled({ size: 1, version: 'v3.6.16' });
    await untilComplete(space, 'etcdbackup', 'demo-before-3-6-g2');

    const command = `kubectl etcd -n ${space.namespace} restore back --new --backup demo-before-3-6-g2 --yes`;
    assert.match(await openTerminal(testbed, testbed.folder).type(command), /the cluster runs etcd 3\.5\b/);
    const back = clusterOf(testbed, space, 'back');
    await back.untilSettled({ size: 1, version: 'v3.5.35' });
    assert.deepEqual(await keysIn(testbed, 'back'), ['shop/kept']);
  },
);
