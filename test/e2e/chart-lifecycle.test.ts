/** The etcd chart, as the dependency of another chart, under Pod Security `restricted` and with namespace permissions. */

import assert from 'node:assert/strict';
import { parseAllDocuments } from 'yaml';
import { issueLeaf } from '../../src/adapters/pki/x509-issuer.ts';
import { applySecret, newCa } from './support/certificate-fixtures.ts';
import { e2eTest } from './support/e2e-test.ts';
import { backupValues, loseVolume, NAME, openRelease } from './support/helm-release.ts';
import { resourcesWith } from './support/resources.ts';
import type { Testbed } from './support/testbed.ts';
import { startWriter } from './support/writer.ts';

const writerOf = (testbed: Testbed) =>
  startWriter({ testbed, space: testbed.space, name: NAME }, [], `${NAME}-connection`);

e2eTest('a parent chart scales, heals, upgrades and restores its etcd', { minutes: 20 }, async (testbed) => {
  const release = await openRelease(testbed);
  await release.apply({ replicaCount: 1, version: '3.5.35', backup: await backupValues(testbed) });
  const writer = await writerOf(testbed);
  for (const replicaCount of [3, 5, 3]) {
    await writer.section(`to ${replicaCount}`);
    await release.apply({ replicaCount });
    await release.untilReady(replicaCount);
    assert.equal(
      (await release.etcdctl('member', 'list')).match(/, started,.*false$/gm)?.length,
      replicaCount,
    );
    assert.equal((await release.secret(`${NAME}-connection`, 'endpoints')).split(',').length, replicaCount);
  }
  await writer.section('lost volume');
  await loseVolume(testbed, `${NAME}-1`);
  await release.assertRefused({ version: '3.7.3' }, /must not skip a minor version/);
  await writer.section('upgrade');
  await release.apply({
    version: '3.6.16',
    resources: resourcesWith({ memory: '100Mi' }, '600Mi'),
  });
  assert.deepEqual(await release.versions(), ['3.6.16']);
  await release.assertRefused({ version: '3.5.35' }, /does not downgrade/);
  await writer.section('from 3 to 1 with a restart');
  await release.apply({ replicaCount: 1, logLevel: 'warn' });
  await release.untilReady(1);
  assert.equal((await release.etcdctl('member', 'list')).trim().split('\n').length, 1);
  await release.apply({ replicaCount: 3 });
  await writer.untilMore(20);
  const { acknowledged } = await writer.finish();

  await release.etcdctl('put', 'state', 'backed up');
  await release.backUp('first');
  await release.etcdctl('put', 'state', 'later');
  await release.apply({ restore: { name: 'mistake' } });
  assert.match(await release.etcdctl('get', 'state'), /backed up/);
  const { count } = JSON.parse(await release.etcdctl('get', '', '--prefix', '--limit=1', '--write-out=json'));
  assert.ok(count > acknowledged, 'the backup has all writes');

  await release.etcdctl('put', 'state', 'after the restore');
  await release.apply({ restore: {} });
  await release.helm('rollback', release.release, '--wait', '--wait-for-jobs');
  assert.match(
    await release.etcdctl('get', 'state'),
    /after the restore/,
    'a rollback does not restore again',
  );
});

e2eTest('rollback, reinstall and helm template keep the cluster', { minutes: 15 }, async (testbed) => {
  const { kubectl } = testbed.space;
  const release = await openRelease(testbed);
  await release.apply({ version: '3.5.35', backup: await backupValues(testbed) });
  await release.etcdctl('put', 'greeting', 'hello');
  await release.backUp('first');
  const record = await release.record();
  const password = await release.secret(NAME, 'etcd-root-password');
  const assertUnchanged = async () => {
    await release.untilReady(3);
    assert.deepEqual(await release.record(), record);
    assert.equal(await release.secret(NAME, 'etcd-root-password'), password);
    assert.match(await release.etcdctl('get', 'greeting'), /hello/);
  };

  await release.apply({ version: '3.6.16' });
  await release.helm('rollback', release.release, '1', '--wait', '--wait-for-jobs');
  assert.deepEqual(await release.versions(), ['3.6.16']);
  await release.helm('rollback', release.release, '2', '--wait', '--wait-for-jobs');
  await assertUnchanged();

  await release.uninstall();
  await release.assertRefused({ replicaCount: 1 }, /stopped cluster has 3 members/);
  await release.apply({});
  await assertUnchanged();

  // Argo CD applies the hooks first, and the other objects after the hook Job has succeeded.
  await release.uninstall();
  const objects = parseAllDocuments(await release.template()).flatMap((document) => document.toJSON() ?? []);
  const kubectlOn = (verb: string, areHooks: boolean) => {
    const items = objects.filter(
      ({ metadata }) => (metadata.annotations?.['helm.sh/hook'] !== undefined) === areHooks,
    );
    return kubectl.must([verb, '-f', '-'], {
      input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
    });
  };
  for (const _sync of [1, 2]) {
    await kubectlOn('apply', true);
    await kubectl.must(['wait', `job/${NAME}-prepare`, '--for=condition=Complete', '--timeout=50s']);
    await kubectlOn('delete', true);
    await kubectlOn('apply', false);
    await assertUnchanged();
  }

  await kubectlOn('delete', false);
  await release.untilReady(0);
  await kubectl.must(['delete', 'pvc', `--selector=etcd.etcd.io/cluster=${NAME}`]);
  await release.assertRefused({}, /its PVCs are gone/);
  await kubectl.must(['delete', 'configmaps,secrets', `--selector=etcd.etcd.io/cluster=${NAME}`]);
  await release.apply({ restore: { name: 'disaster' } });
  assert.match(await release.etcdctl('get', 'greeting'), /hello/);
});

e2eTest(
  'with TLS from a Secret, the chart changes the password and recovers a quorum',
  { minutes: 12 },
  async (testbed) => {
    const { space } = testbed;
    const release = await openRelease(testbed);
    const ca = await newCa('provided');
    const domain = `${space.namespace}.svc.cluster.local`;
    const request = {
      commonName: 'etcd',
      dnsNames: [`${NAME}.${domain}`, `*.${NAME}-headless.${domain}`],
      ipAddresses: [],
    };
    const { certificate, key } = await issueLeaf(
      ca,
      { ...request, usages: ['server', 'client'], lifeMs: 86_400_000 },
      Date.now(),
    );
    await applySecret(space, 'provided', {
      'tls.crt': certificate,
      'tls.key': key,
      'ca.crt': ca.certificate,
    });
    await release.apply({
      tls: { enabled: true, existingSecret: 'provided' },
      auth: { rbac: { rootPassword: 'first' } },
    });
    await release.assertRefused({ tls: {} }, /these values would disable it/);
    await release.apply({ auth: { rbac: { rootPassword: 'pa$$ "$(HOME)" {x}' } } });
    assert.equal(await release.secret(`${NAME}-connection`, 'password'), 'pa$$ "$(HOME)" {x}');
    const writer = await writerOf(testbed);
    await writer.untilMore(20);

    await writer.section('recovery');
    const lost = [1, 2].map((ordinal) => `${NAME}-${ordinal}`);
    await space.kubectl.must(['delete', 'pvc', ...lost.map((pod) => `data-${pod}`), '--wait=false']);
    await space.kubectl.must(['delete', 'pod', ...lost, '--grace-period=1']);
    await space.view.until('no member serves', () => space.view.pod(`${NAME}-0`)?.ready === false);
    await release.apply({ restore: { name: 'lost-quorum', survivor: 'Newest' } });
    await writer.untilMore(20);
    // The survivor may have been a follower that had not received the last write.
    await writer.finish(1);
  },
);
