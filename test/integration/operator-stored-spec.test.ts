/** Restores from a stored spec on a real API server. No Pods run, so the test writes what the Jobs would report. */
import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { it, type TestContext } from 'node:test';
import type { EtcdRestoreSpec } from '../../src/api/types/etcd-restore.ts';
import { encryptStream } from '../../src/jobs/backup-format/encryption.ts';
import { streamOf } from '../../src/runtime/byte-stream.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { createDriver } from './backup-restore-steps.ts';
import { API } from './custom-resources.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed();
const KEY = Buffer.alloc(32, 'k');
const BATCH = '/apis/batch/v1';
const ANSWERED = 'etcd.etcd.io/authority-answered';
const users = ['stored', 'existing'].map((name) => ({ name, passwordSecret: { name } }));
const SECURED = { size: 1, security: { tls: {}, auth: { enabled: true, users } } };

/** Creates a restore, and reports `clusterSpec` and these passwords as the content of the bucket. */
async function restoreWith(
  t: TestContext,
  fields: Partial<EtcdRestoreSpec>,
  clusterSpec: object | undefined,
  ids: readonly string[] = [],
) {
  const namespace = await testbed.namespace();
  startOperator(t, testbed, { namespaces: [namespace] });
  const driver = createDriver(testbed, namespace);
  const client = testbed.client();
  const secrets = `/api/v1/namespaces/${namespace}/secrets`;
  await client.send('POST', secrets, {
    metadata: { name: 'existing' },
    stringData: { password: 'mine' },
  });
  await client.send('POST', secrets, {
    metadata: { name: 'key' },
    stringData: { key: KEY.toString('base64') },
  });
  const encryption = { keySecret: { name: 'key' } };
  const source = { storageType: 'Local', local: { claimName: 'shelf' }, path: 'a/b/', encryption } as const;
  await driver.make('EtcdRestore', 'one', { clusterName: 'copy', source, ...fields });
  await driver.until(BATCH, 'jobs', 'one-restore');
  const annotations = { [ANSWERED]: 'last year', 'example.com/replicate-to': 'kube-system' };
  const entryOf = (id: string) => [id, { data: { password: btoa(`of ${id}`) }, annotations }];
  const document = { format: 1, secrets: Object.fromEntries(ids.map(entryOf)) };
  const sealed = await buffer(encryptStream(streamOf([Buffer.from(JSON.stringify(document))]), KEY));
  await driver.setStatus('EtcdRestore', 'one', {
    backup: { clusterSpec, dataAgeSeconds: 1, encryptedSecrets: sealed.toString('base64') },
  });
  return {
    driver,
    secret: async (name: string) => (await client.send('GET', `${secrets}/${name}`)).body,
    removeSecret: (name: string) => client.send('DELETE', `${secrets}/${name}`),
    untilPhase: async (phase: string) => {
      await driver.until(API, 'etcdrestores', 'one', (each) => valueAt(each, 'status.phase') === phase);
      assert.equal(valueAt(await driver.read('EtcdCluster', 'copy'), 'code'), 404);
      const ready = Object(valueAt(await driver.read('EtcdRestore', 'one'), 'status.conditions.0'));
      return `${ready.reason}: ${ready.message}`;
    },
  };
}

it('creates the cluster from the stored spec, and only the Secrets that it needs and that do not exist', async (t) => {
  const ids = ['root', 'secret/stored', 'secret/unrelated'];
  const { driver, secret } = await restoreWith(
    t,
    { restoreSecrets: true, clusterOverrides: { size: 3 } },
    SECURED,
    ids,
  );
  await driver.until(
    '/api/v1',
    'secrets',
    'copy-root',
    (each) => valueAt(each, 'metadata.ownerReferences.0.name') === 'copy',
  );
  const cluster = await driver.read('EtcdCluster', 'copy');
  assert.deepEqual(
    [valueAt(cluster, 'spec.size'), valueAt(cluster, 'spec.security.auth.users.0.name')],
    [3, 'stored'],
  );
  const passwords = await Promise.all(
    ['copy-root', 'stored', 'existing'].map(async (name) =>
      atob(String(valueAt(await secret(name), 'data.password'))),
    ),
  );
  assert.deepEqual(passwords, ['of root', 'of secret/stored', 'mine']);
  assert.equal(valueAt(await secret('unrelated'), 'code'), 404);
  assert.deepEqual(valueAt(await secret('copy-root'), 'metadata.annotations'), { [ANSWERED]: 'last year' });
});

it('waits while a Secret has other values than the backup, and never changes it', async (t) => {
  const { driver, secret, removeSecret } = await restoreWith(t, { restoreSecrets: true }, SECURED, [
    'secret/existing',
  ]);
  await driver.until(API, 'etcdrestores', 'one', (each) =>
    /other values than the backup: existing\./.test(JSON.stringify(each)),
  );
  assert.equal(valueAt(await secret('existing'), 'data.password'), btoa('mine'));
  await removeSecret('existing');
  await driver.until(API, 'etcdclusters', 'copy');
  assert.equal(valueAt(await secret('existing'), 'data.password'), btoa('of secret/existing'));
});

it('fails a rehearsal if a takeover would lack the spec', async (t) => {
  const { untilPhase } = await restoreWith(t, { dryRun: true }, undefined);
  assert.match(await untilPhase('Failed'), /^SpecInvalid: No spec is stored/);
});

it('does not take over with the default spec', async (t) => {
  const { untilPhase } = await restoreWith(t, { takeOver: true }, undefined);
  assert.match(await untilPhase('Failed'), /^SpecInvalid: No spec is stored/);
});

it('a rehearsal with restoreSecrets fails if the CA is not stored', async (t) => {
  const { untilPhase } = await restoreWith(t, { dryRun: true, restoreSecrets: true }, SECURED, [
    'root',
    'secret/stored',
  ]);
  assert.match(await untilPhase('Failed'), /^SecretsUnusable: .*: copy-ca\./);
});

for (const dryRun of [false, true]) {
  it(`a stored spec passes admission before anything is created, with dryRun ${dryRun}`, async (t) => {
    const { untilPhase, secret } = await restoreWith(
      t,
      { dryRun, restoreSecrets: true },
      { ...SECURED, size: 2 },
      ['root'],
    );
    assert.match(await untilPhase('Failed'), /^SpecInvalid: .*must be odd.*Correct spec.clusterOverrides/);
    assert.equal(valueAt(await secret('copy-root'), 'code'), 404);
  });
}

it('a rehearsal names a Secret that the cluster would lack', async (t) => {
  const { untilPhase } = await restoreWith(t, { dryRun: true }, SECURED);
  assert.match(await untilPhase('Failed'), /^SecretsUnusable: .* neither stored nor here: stored\./);
});

for (const [maxDataAge, phase] of [
  ['2m', 'Completed'],
  ['1m', 'Failed'],
] as const) {
  it(`a rehearsal of data that is 90 s old has ${phase} with a limit of ${maxDataAge}, and creates nothing`, async (t) => {
    const { driver, untilPhase, secret } = await restoreWith(
      t,
      { dryRun: true, restoreSecrets: true, maxDataAge },
      SECURED,
      ['ca', 'root', 'secret/stored'],
    );
    await driver.until(BATCH, 'jobs', 'one-restore', (each) => JSON.stringify(each).includes('"rehearse"'));
    const rehearsal = { time: '2026-03-01T12:00:00Z', revision: 7, dataAgeSeconds: 90, durationSeconds: 12 };
    await driver.setStatus('EtcdRestore', 'one', { rehearsal });
    assert.match(await untilPhase(phase), /was 90 s old, and the restore took 12 s/);
    await driver.untilGone(BATCH, 'jobs', 'one-restore');
    assert.equal(valueAt(await secret('stored'), 'code'), 404);
  });
}

it('a rehearsal of an unencrypted backup takes its images and Pod settings only from the overrides', async (t) => {
  const volumes = [{ name: 'planted', secret: { secretName: 'existing' } }];
  const stored = { repository: 'registry.example/planted', jobPodTemplate: { spec: { volumes } } };
  const source = { storageType: 'Local', local: { claimName: 'shelf' }, path: 'a/b/' } as const;
  const clusterOverrides = { jobPodTemplate: { nodeSelector: { pool: 'batch-pool' } } };
  const { driver } = await restoreWith(t, { dryRun: true, source, clusterOverrides }, stored);

  let job = '';
  await driver.until(BATCH, 'jobs', 'one-restore', (each) => {
    job = JSON.stringify(each);
    return job.includes('restore-target":"rehearse');
  });
  assert.match(job, /batch-pool/);
  assert.doesNotMatch(job, /planted/);
});
