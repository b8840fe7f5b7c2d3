/** A backup Pod stores a cluster from a real API server in a real bucket, and the plugin plans a restore from there. */
import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { parse } from 'yaml';
import { openStore } from '../../src/adapters/backup-store/open-store.ts';
import { createHttpObjectClient } from '../../src/adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../src/adapters/kube/http-transport.ts';
import { ETCD_BACKUP } from '../../src/api/custom-resource-kinds.ts';
import { writeTakeover } from '../../src/backup-catalog/takeover-marks.ts';
import { ClusterSync } from '../../src/jobs/backup/sync-cluster-with-store.ts';
import { readDocument } from '../../src/jobs/backup-format/cluster-documents.ts';
import { StatusWriter } from '../../src/jobs/job-runtime/status-writer.ts';
import type { BackupJobConfig } from '../../src/resources/backup/backup-job-config.ts';
import { CLUSTER_LABEL, MANAGED_BY } from '../../src/resources/labels.ts';
import { startS3Server } from '../contract/s3-server.ts';
import { setEnvironment } from '../contract/server-process.ts';
import { aKey, BackupWorld, FOLDER } from '../jobs/support/backup-world.ts';
import { captureLog } from '../support/captured-log.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { API, anObject, create } from './custom-resources.ts';
import { credentialsOf } from './kube-client-fixture.ts';
import { NAMESPACE, setUpPluginTestbed } from './plugin-fixture.ts';

const testbed = setUpPluginTestbed();
const SECRETS = '/api/v1/namespaces/team/secrets';
const ROTATION = { 'etcd.etcd.io/authority-answered': 'last year' };
const SPEC = {
  size: 5,
  storage: { storageClassName: 'east' },
  security: {
    tls: {},
    auth: { enabled: true, users: [{ name: 'app', passwordSecret: { name: 'shared' } }] },
  },
};

async function aBackedUpCluster(t: TestContext) {
  const client = testbed.client();
  await client.send('POST', '/api/v1/namespaces', { metadata: { name: 'team' } });
  const make = async (kind: string, name: string, spec: object) => {
    const { body } = await create(client, anObject(kind, { metadata: { name, namespace: 'team' }, spec }));
    return { name, namespace: 'team', generation: 1, uid: String(valueAt(body, 'metadata.uid')) };
  };
  const cluster = await make('EtcdCluster', 'demo', SPEC);
  const backup = await make('EtcdBackup', 'nightly', {
    clusterName: 'demo',
    storageType: 'S3',
    s3: { bucket: 'far' },
  });
  const labels = { [CLUSTER_LABEL]: 'demo', 'app.kubernetes.io/managed-by': MANAGED_BY };
  for (const secret of [
    { metadata: { name: 'demo-ca' }, stringData: { 'tls.key': 'of another owner' } },
    {
      metadata: { name: 'demo-ca-quorate', labels, annotations: { ...ROTATION, other: 'x' } },
      stringData: { 'tls.key': 'own' },
    },
    { metadata: { name: 'shared' }, stringData: { password: 'app', unrelated: 'of another application' } },
  ]) {
    await client.send('POST', SECRETS, secret);
  }
  const s3 = await startS3Server(t);
  const [store, key] = [await openStore(s3), aKey('a')];
  const transport = createHttpTransport(await credentialsOf(t, testbed.server()));
  t.after(() => Promise.all([store.close(), transport.close()]));
  const world = Object.assign(new BackupWorld(), {
    store,
    key,
    cluster: { uid: cluster.uid, generation: 1 },
  });
  await world.put('key');
  await world.backUp();
  const { logger } = captureLog();
  const apiOf = (fieldManager: string) => createHttpObjectClient({ transport, fieldManager });
  const writerOf = (_: unknown, owner: string) =>
    new StatusWriter<object>({
      api: apiOf(owner),
      type: ETCD_BACKUP,
      object: { name: 'nightly', namespace: 'team', uid: backup.uid },
      logger,
    });
  const config = {
    backup,
    cluster: { ...cluster, id: 'a1' },
    schedule: {},
  } as unknown as BackupJobConfig;
  /** Runs the sync of one backup Job, and returns the status of the EtcdBackup. */
  const sync = async (through = store, includesSecrets = true) => {
    await new ClusterSync({
      store: through,
      key,
      status: { api: apiOf('test'), writerOf },
      config: { ...config, ...(includesSecrets && { includesSecrets }) },
      logger,
      signal: t.signal,
    }).runOnce();
    return Object(
      valueAt((await client.send('GET', `${API}/namespaces/team/etcdbackups/nightly`)).body, 'status'),
    );
  };
  return { s3, store, key, sync, place: { store, key, folder: FOLDER, clusterUid: cluster.uid } };
}

it('a bucket holds what the plugin needs to plan a restore', async (t) => {
  const { s3, store, key, sync, place } = await aBackedUpCluster(t);
  const secrets = {
    ca: { data: { 'tls.key': btoa('own') }, annotations: ROTATION },
    'secret/shared': { data: { password: btoa('app') } },
  };

  await t.test(
    'only the values that the cluster uses are stored, and they outlive their Secret',
    async () => {
      assert.deepEqual(await sync(), { storedSpec: { secrets: ['demo-ca', 'shared'] } });
      await testbed.client().send('DELETE', `${SECRETS}/shared`);
      await sync();
      assert.deepEqual((await readDocument(place, 'secrets', t.signal))?.content, secrets);
    },
  );

  await t.test('an unreachable bucket neither reports nor withdraws a takeover', async () => {
    const unreachable = { ...store, list: () => assert.fail('no route to the bucket') };
    assert.match(
      JSON.stringify(await sync(unreachable)),
      /^{"storedSpec":{"error":"no route to the bucket[^"]*"}}$/,
    );
    const takeover = { clusterID: 'a1', time: '2026-03-01T13:00:00Z', revision: 2 };
    await writeTakeover(store, FOLDER, takeover, 'a test', t.signal);
    assert.deepEqual((await sync()).takeover, takeover);
    assert.deepEqual((await sync(unreachable)).takeover, takeover);
  });

  await t.test('the error ends when the bucket returns, also if no Secrets are stored', async () => {
    assert.deepEqual((await sync(store, false)).storedSpec, {});
    assert.deepEqual((await sync()).storedSpec, { secrets: ['demo-ca', 'shared'] });
  });

  setEnvironment(t, { AWS_ENDPOINT_URL: s3.endpoint ?? '', AWS_REGION: 'us-east-1' });
  const stringData = {
    accessKey: 'tester',
    secretKey: 'tester-secret',
    key: Buffer.from(key.bytes).toString('base64'),
  };
  await testbed
    .client()
    .send('POST', `/api/v1/namespaces/${NAMESPACE}/secrets`, { metadata: { name: 'access' }, stringData });
  const request = ['restore', 'copy', '--from=s3://backups', '--credentials-secret=access', '--history=a1'];
  const restore = (...flags: string[]) => testbed.type(t, 'editor', ...request, '--dry-run', ...flags);

  await t.test('a printed manifest has only what the user gave', async () => {
    const { stdout, stderr } = await restore(
      '--key-secret=access',
      '--overrides={storage: {storageClassName: west}}',
      '-o',
      'yaml',
    );
    assert.match(stderr, /History a1: path team\/demo\/.* taken over at 2026/);
    const { source, ...spec } = parse(stdout).spec;
    assert.equal(source.path, FOLDER);
    assert.deepEqual(spec, {
      clusterName: 'copy',
      clusterOverrides: { storage: { storageClassName: 'west' } },
      history: 'a1',
      restoreSecrets: true,
    });
  });

  await t.test('a restore that starts at once has the spec that its plan has shown', async () => {
    const flags = ['--key-secret=access', '--yes', '--no-wait', '-o', 'yaml'];
    const { stdout } = await testbed.type(t, 'editor', ...request, ...flags);
    assert.equal(parse(stdout).spec.clusterTemplate.size, 5);
  });

  await t.test('the plan lists the Secrets that are not restored', async () => {
    const { stdout } = await restore('--key-secret=access', '--no-secrets');
    assert.match(
      stdout,
      /need new credentials.*caSecret.*: copy-ca, copy-root\.\n.*Create them first: shared\./,
    );
  });

  await t.test('a mistake is named before anything is created', async () => {
    for (const [flags, expected] of [
      [[], /is encrypted with key \w+, but no key was provided/],
      [
        ['--key-secret=access', '--take-over'],
        /has no directory for a cluster named copy\. Select one:\n.* --backup team\/demo\//,
      ],
      [['--key-secret=none'], /the Secret none does not exist/],
      [['--key-secret=access', '--overrides={sise: 3}'], /"spec.sise" is not a field/],
      [['--key-secret=access', '--overrides=size=3'], /--overrides must be a map/],
      [['--key-secret=access', '--overrides={size: 2}'], /must be odd/],
    ] as const) {
      assert.match((await restore(...flags)).stderr, expected);
    }
  });
});
