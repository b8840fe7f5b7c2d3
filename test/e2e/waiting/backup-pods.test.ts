/** The Pods of Jobs use the configured identity, finish next to sidecars, and leave no objects behind. */

import assert from 'node:assert/strict';
import {
  applyBackup,
  backUp,
  beginRestore,
  keysOf,
  put,
  readFile,
  restore,
  runSchedule,
} from '../support/backup-steps.ts';
import { bareContainer } from '../support/bare-pod.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { gatewayOf } from '../support/etcd-request.ts';
import { PROGRAM_PORT, startProgram } from '../support/program-pod.ts';
import { resultOf } from '../support/restore-steps.ts';
import { S3_CREDENTIALS, startS3Store } from '../support/s3-store.ts';
import type { TestCluster } from '../support/test-cluster.ts';
import { applyCluster } from '../support/test-cluster.ts';
import type { TestNamespace } from '../support/testbed.ts';

const WAIT = ['--timeout=180s'];
const LONG = { timeoutMs: 190_000 };

function untilReported({ kubectl }: TestNamespace, field: string): Promise<string> {
  return kubectl.must(['wait', 'etcdbackup/nightly', `--for=jsonpath={.status.${field}}`, ...WAIT], LONG);
}

/** Returns what a cloud's webhook would inject, for a token endpoint that accepts only the ServiceAccount `cloud`. */
async function startTokenEndpoint(cluster: TestCluster): Promise<object> {
  const { kubectl, namespace } = cluster.space;
  const environment = {
    SUBJECT: `system:serviceaccount:${namespace}:cloud`,
    ACCESS_KEY: S3_CREDENTIALS.accessKey,
    SECRET_KEY: S3_CREDENTIALS.secretKey,
  };
  await startProgram(cluster, { pod: 'sts', files: ['sts-program.ts'], environment, probePath: '/' });
  await kubectl.must(['create', 'serviceaccount', 'cloud']);
  await kubectl.must(['expose', 'pod', 'sts', `--port=${PROGRAM_PORT}`]);
  const env = [
    { name: 'AWS_ROLE_ARN', value: 'arn:aws:iam::123456789012:role/backup' },
    { name: 'AWS_WEB_IDENTITY_TOKEN_FILE', value: '/identity/token' },
    { name: 'AWS_ENDPOINT_URL_STS', value: `http://sts.${namespace}.svc.cluster.local:${PROGRAM_PORT}` },
    // Unlike the real endpoint, this one cannot be reached through the platform's proxy.
    { name: 'no_proxy', value: `sts.${namespace}.svc.cluster.local` },
  ];
  const token = { serviceAccountToken: { audience: 'sts.amazonaws.com', path: 'token' } };
  return {
    containers: [{ name: 'job', env, volumeMounts: [{ name: 'identity', mountPath: '/identity' }] }],
    volumes: [{ name: 'identity', projected: { sources: [token] } }],
  };
}

e2eTest(
  'backups, the archive, restore tests and restores use one workload identity',
  { minutes: 12 },
  async (testbed) => {
    // No Pod of this cluster may contact a cloud metadata address, even if the test fails.
    const env = [{ name: 'AWS_EC2_METADATA_DISABLED', value: 'true' }];
    const jobPodTemplate = { spec: { containers: [{ name: 'job', env }] } };
    const cluster = await applyCluster(testbed, { spec: { size: 1, jobPodTemplate } });
    const { space } = cluster;
    const { kubectl } = space;
    const s3 = { ...(await startS3Store(testbed)), credentialsSecret: undefined };
    await cluster.untilSettled({ size: 1 });
    await applyBackup(cluster, 'nightly', {
      storageType: 'S3',
      local: undefined,
      s3,
      serviceAccountName: 'cloud',
      schedule: '@yearly',
      continuous: { maxLag: '1s' },
      drill: { schedule: '@yearly' },
      podTemplate: { spec: await startTokenEndpoint(cluster) },
    });
    await cluster.waitFor('condition=BackupReady', 120);

    for (const object of ['cronjob/nightly', 'deployment/nightly-archive']) {
      await kubectl.must(['delete', object]);
      await kubectl.must(['wait', object, '--for=create', ...WAIT], LONG);
    }
    await runSchedule(cluster, 'nightly-now');
    await put(cluster, 'shop/archived', 'yes');
    const { revision } = await gatewayOf(cluster).hashKv('demo-0');
    await kubectl.must(
      ['wait', 'etcdbackup/nightly', `--for=jsonpath={.status.archive.newestRevision}=${revision}`, ...WAIT],
      LONG,
    );
    await kubectl.must(['create', 'job', 'drill-now', '--from=cronjob/nightly-drill']);
    await untilReported(space, 'lastVerifiedTime');
    await restore(space, 'back', { backupName: 'nightly', clusterName: 'demo', restoreType: 'Replace' });
    await cluster.untilSettled({ size: 1 });
    assert.deepEqual(await keysOf(cluster, 'shop/'), { 'shop/archived': 'yes' });

    const pods = await kubectl.must(['logs', 'sts']);
    for (const prefix of ['nightly-now', 'nightly-archive', 'drill-now', 'demo-', 'back-restore']) {
      assert.match(pods, new RegExp(`^${prefix}`, 'm'));
    }
  },
);

e2eTest(
  'Jobs finish next to a sidecar that never exits, and their work volumes are removed',
  { minutes: 10 },
  async (testbed) => {
    const sidecar = bareContainer('proxy', testbed.facts.image, [
      '/usr/local/bin/node',
      '-e',
      "process.on('SIGTERM', process.exit); setInterval(() => {}, 1e6)",
    ]);
    const jobPodTemplate = { metadata: { labels: { egress: 'store' } }, spec: { containers: [sidecar] } };
    const cluster = await applyCluster(testbed, { spec: { size: 1, jobPodTemplate } });
    const { space } = cluster;
    const { kubectl } = space;
    const namesOf = async (kind: string, ...flags: readonly string[]) =>
      (await kubectl.must(['get', kind, '-o', 'name', ...flags])).split('\n').filter(Boolean);
    await cluster.untilSettled({ size: 1 });
    await applyBackup(cluster, 'nightly', { schedule: '@yearly', drill: { schedule: '@yearly' } });
    await untilReported(space, 'catalog');

    for (const [job, from, field] of [
      ['nightly-now', 'nightly', 'lastSuccessfulTime'],
      ['drill-now', 'nightly-drill', 'lastVerifiedTime'],
    ]) {
      await kubectl.must(['create', 'job', `${job}`, `--from=cronjob/${from}`]);
      await untilReported(space, `${field}`);
      assert.match((await namesOf('pods', '-l', 'egress=store')).join(), new RegExp(`pod/${job}-`));
      for (const selector of ['etcd.etcd.io/cluster=demo', 'app.kubernetes.io/name=etcd']) {
        assert.deepEqual(await namesOf('pods', '-l', selector), ['pod/demo-0']);
      }
      await kubectl.must(['wait', `job/${job}`, '--for=delete', ...WAIT], LONG);
    }
    await cluster.waitFor('condition=BackupReady', 60);

    await kubectl.must([
      'patch',
      'secret',
      'backup-key',
      '-p',
      JSON.stringify({ stringData: { key: Buffer.alloc(32).toString('base64') } }),
    ]);
    await beginRestore(space, 'back', { backupName: 'nightly', clusterName: 'demo', restoreType: 'Replace' });
    assert.equal(await resultOf(space, 'back'), 'Failed BackupKeyWrong');
    const kept = ['persistentvolumeclaim/backups', 'persistentvolumeclaim/data-demo-0'];
    for (const claim of (await namesOf('pvc')).filter((name) => !kept.includes(name))) {
      await kubectl.must(['wait', claim, '--for=delete', ...WAIT], LONG);
    }
    assert.deepEqual(await namesOf('pvc'), kept);
  },
);

e2eTest(
  'an expired EtcdBackup and the workloads of removed features are deleted',
  { minutes: 8 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 1 } });
    const { kubectl } = cluster.space;
    await cluster.untilSettled({ size: 1 });
    const { storagePath = '' } = await backUp(cluster, 'once');
    const stored = await readFile(cluster, storagePath);
    await applyBackup(cluster, 'once', { ttl: '1s' });
    await kubectl.must(['wait', 'etcdbackup/once', '--for=delete', ...WAIT], LONG);
    assert.equal(await readFile(cluster, storagePath), stored);
    await assert.rejects(readFile(cluster, `${storagePath}.missing`), /cannot read/);

    for (const [features, event] of [
      [{ continuous: { maxLag: '1s' }, drill: { schedule: '@yearly' } }, 'create'],
      [{}, 'delete'],
    ] as const) {
      await applyBackup(cluster, 'nightly', { schedule: '@yearly', ...features });
      for (const object of ['deployment/nightly-archive', 'cronjob/nightly-drill']) {
        await kubectl.must(['wait', object, `--for=${event}`, ...WAIT], LONG);
      }
    }
    assert.equal((await kubectl.must(['get', 'cronjobs', '-o', 'name'])).trim(), 'cronjob.batch/nightly');
  },
);
