/** Changes that the etcd chart has accepted can be reverted, and Secrets can arrive in any order. */

import assert from 'node:assert/strict';
import { applySecret, membersLeaf, newCa } from './support/certificate-fixtures.ts';
import { e2eTest } from './support/e2e-test.ts';
import { ATOMIC, backupValues, NAME, openRelease } from './support/helm-release.ts';
import { resourcesWith } from './support/resources.ts';
import { startWriter } from './support/writer.ts';

const ROLLED_BACK = /has been rolled back/;

e2eTest(
  'one member survives failed upgrades, and its password can be reverted',
  { minutes: 15 },
  async (testbed) => {
    const { view } = testbed.space;
    const release = await openRelease(testbed);
    await release.apply({ replicaCount: 1, auth: { rbac: { create: false } } });
    await release.etcdctl('put', 'greeting', 'hello');
    const assertUsable = async () => {
      await release.untilReady(1);
      assert.match(await release.etcdctl('get', 'greeting'), /hello/);
      assert.equal((await release.history()).at(-1)?.status, 'deployed');
    };

    const missingImage = {
      image: { repository: 'localhost/missing', pullPolicy: 'Never' },
      version: '3.7.3',
    };
    const { uid } = view.pod(`${NAME}-0`) ?? {};
    await release.assertRefused(missingImage, ROLLED_BACK, ATOMIC, '--timeout=40s');
    await assertUsable();
    assert.equal(view.pod(`${NAME}-0`)?.uid, uid, 'the serving Pod was not replaced');

    // The image check passes, but the new Pod never starts.
    const stuck = { version: '3.7.3', auth: {}, resources: resourcesWith({ cpu: '1000' }) };
    await release.assertRefused(stuck, ROLLED_BACK, ATOMIC, '--timeout=60s');
    await assertUsable();

    await release.apply({ auth: { rbac: { rootPassword: 'pear' } } });
    assert.deepEqual([await release.accepts(), await release.accepts('pear')], [false, true]);
    assert.equal(await release.secret(NAME, 'etcd-root-password'), 'pear');
    await release.helm('rollback', release.release, '--wait', '--wait-for-jobs');
    await assertUsable();
    assert.equal(await release.accepts(), true);
    assert.equal(await release.secret(`${NAME}-connection`, 'password'), '');
  },
);

e2eTest(
  'Secrets come with the release or later, and an expired certificate is named',
  { minutes: 10 },
  async (testbed) => {
    const { space } = testbed;
    const release = await openRelease(testbed);
    const secret = (name: string, stringData: object, type = 'Opaque') => ({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name },
      stringData,
      type,
    });
    release.bundle(
      secret('passwords', { etcd: 'pear' }),
      secret('registry', { '.dockerconfigjson': '{"auths":{}}' }, 'kubernetes.io/dockerconfigjson'),
    );
    const installed = release.apply({
      replicaCount: 1,
      image: { pullSecrets: ['registry'] },
      tls: { enabled: true, existingSecret: 'late' },
      auth: { rbac: { existingSecret: 'passwords', existingSecretPasswordKey: 'etcd' } },
    });
    const ca = await newCa('provided');
    const issue = async (lifeMs: number) => {
      const dnsNames = [`*.${NAME}-headless.${space.namespace}.svc.cluster.local`];
      const { certificate, key } = await membersLeaf(space, ca, { dnsNames, lifeMs });
      await applySecret(space, 'late', { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': ca.certificate });
    };
    await Promise.race([
      installed,
      space.kubectl.must(['wait', `secret/${NAME}-agent-tls`, '--for=create', '--timeout=50s']),
    ]);
    await issue(86_400_000);
    await installed;
    assert.doesNotMatch(await release.helm('get', 'hooks', release.release), /pre-install/);
    assert.equal(await release.secret(`${NAME}-connection`, 'password'), 'pear');
    assert.ok((await release.secret(`${NAME}-connection`, 'ca.crt')).includes(ca.certificate));

    await issue(1);
    await release.assertRefused({}, /certificate in Secret late is valid only/);
    await space.kubectl.must(['annotate', 'secret', 'late', 'cert-manager.io/certificate-name=late']);
    await release.assertRefused({ logLevel: 'warn' }, /certificate in Secret late is valid only/);
  },
);

e2eTest('a minor upgrade is rolled back while it is still progressing', { minutes: 10 }, async (testbed) => {
  const { view } = testbed.space;
  const release = await openRelease(testbed);
  await release.apply({ version: '3.5.35' });
  const writer = await startWriter({ testbed, space: testbed.space, name: NAME }, [], `${NAME}-connection`);
  const [first, second] = [0, 1].map((ordinal) => view.pod(`${NAME}-${ordinal}`)?.uid);
  await release.assertRefused(
    { version: '3.6.16', readinessProbe: { initialDelaySeconds: 60 } },
    /deadline exceeded|timed out/,
    '--timeout=60s',
  );
  await view.until('the second Pod is being replaced', () => view.pod(`${NAME}-1`)?.uid !== second);
  await release.helm('rollback', release.release, '1', '--wait', '--wait-for-jobs');
  await release.untilReady(3);
  assert.deepEqual(await release.versions(), ['3.5.35']);
  assert.equal(view.pod(`${NAME}-0`)?.uid, first);
  await writer.finish();
});

e2eTest(
  'a rollback starts no restore, and reverts a larger volume size',
  { minutes: 10 },
  async (testbed) => {
    const { kubectl } = testbed.space;
    const release = await openRelease(testbed);
    await release.apply({ replicaCount: 1, backup: await backupValues(testbed) });
    await release.backUp('first');
    await release.etcdctl('put', 'greeting', 'hello');

    // The hook refuses this upgrade, so its values are never current. Helm then rolls back to revision 1.
    await release.assertRefused({ restore: { name: 'oops' }, version: '3.5.35' }, ROLLED_BACK, ATOMIC);
    await kubectl.must(['create', 'quota', 'jobs', '--hard=count/jobs.batch=0']);
    await release.assertRefused({ restore: { name: 'oops' } }, /exceeded quota/);
    await kubectl.must(['delete', 'quota', 'jobs']);
    await release.helm('rollback', release.release, '4');
    const [job = ''] = await release.setupJobs();
    await kubectl.must(['wait', job, '--for=condition=Failed', '--timeout=50s']);
    assert.match(await kubectl.must(['logs', job, '-c', 'job']), /A rollback does not start a restore/);

    await kubectl.must(['delete', 'statefulset', NAME, '--cascade=orphan']);
    await release.apply({ persistence: { size: '9Gi' } });
    await release.helm('rollback', release.release, '1', '--wait', '--wait-for-jobs');
    const size = '-o=jsonpath={.spec.volumeClaimTemplates[0].spec.resources.requests.storage}';
    assert.equal(await kubectl.must(['get', 'statefulset', NAME, size]), '8Gi');
    assert.match(await release.etcdctl('get', 'greeting'), /hello/);
  },
);
