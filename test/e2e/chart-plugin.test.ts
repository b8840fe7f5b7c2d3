/** `kubectl etcd status` and `why` for a release of the etcd chart, as a user with the `admin` role of its namespace. */

import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { issueCa, issueLeaf } from '../../src/adapters/pki/x509-issuer.ts';
import { pause } from '../../src/runtime/abort-signals.ts';
import { applySecret } from './support/certificate-fixtures.ts';
import { e2eTest } from './support/e2e-test.ts';
import { NAME, openRelease } from './support/helm-release.ts';
import { createKubectl } from './support/kubectl.ts';
import { openTerminal } from './support/terminal.ts';
import type { Testbed } from './support/testbed.ts';

const DAY_MS = 86_400_000;

/** Returns a function that repeats a command of the plugin until its output matches, and returns the exit code. */
async function openPlugin(testbed: Testbed) {
  const { kubectl, namespace } = testbed.space;
  await kubectl.must(['create', 'serviceaccount', 'plugin-user']);
  await kubectl.must([
    'create',
    'rolebinding',
    'plugin-user',
    '--clusterrole=admin',
    `--serviceaccount=${namespace}:plugin-user`,
  ]);
  const token = (await kubectl.must(['create', 'token', 'plugin-user'])).trim();
  const config = JSON.parse(await kubectl.must(['config', 'view', '--minify', '--flatten', '-o=json']));
  config.users[0].user = { token };
  const folder = join(testbed.folder, 'terminal');
  mkdirSync(folder);
  writeFileSync(join(folder, 'config'), JSON.stringify(config));
  openTerminal(testbed, folder);
  const shell = createKubectl('/usr/bin/env', undefined, testbed.signal);
  const command = [
    `PATH=${folder}:${process.env['PATH']}`,
    'kubectl',
    'etcd',
    '-n',
    namespace,
    `--kubeconfig=${folder}/config`,
  ];
  return async (args: readonly string[], expected: RegExp): Promise<number | null> => {
    for (let noted = ''; ; await pause(2_000, testbed.signal)) {
      const { code, stdout, stderr } = await shell.run([...command, ...args]);
      if (stdout + stderr !== noted) {
        noted = stdout + stderr;
        testbed.note(`${args.join(' ')}:\n${noted.split('\nTIME')[0]}`);
      }
      if (expected.test(stdout)) {
        return code;
      }
    }
  };
}

e2eTest('the plugin explains a release without authentication', { minutes: 6 }, async (testbed) => {
  const [release, until] = await Promise.all([openRelease(testbed), openPlugin(testbed)]);
  await release.apply({ replicaCount: 3, auth: { rbac: { create: false } } });
  await until(['status'], /shop-etcd +Running +3\/3 +shop-etcd-[0-2] +v3\./);
  assert.equal(await until(['why', NAME], /^shop-etcd is healthy: 3 of 3/), 0);

  await release.assertRefused({ version: '3.5.35' }, /does not downgrade/);
  assert.equal(await until(['why', NAME], /^Job shop-etcd-prepare failed.*\n.*does not downgrade/), 1);

  const { kubectl } = testbed.space;
  const lost = [`${NAME}-1`, `${NAME}-2`];
  await kubectl.must(['delete', 'pvc', ...lost.map((pod) => `data-${pod}`), '--wait=false']);
  await kubectl.must(['delete', 'pod', ...lost, '--grace-period=1']);
  await until(['why', NAME], /The cluster cannot accept writes.*\n.*restore\.survivor/);
  await until(['status', NAME], /Failed · 0 of 3 serving/);
});

e2eTest('the plugin explains a release with a password', { minutes: 5 }, async (testbed) => {
  const [release, until] = await Promise.all([openRelease(testbed), openPlugin(testbed)]);
  await release.apply({ replicaCount: 1 });
  await until(['status', NAME], /Running · 1 of 1 serving.*shop-etcd-0 +Leader +yes/s);
});

e2eTest('the plugin names an expired server certificate', { minutes: 8 }, async (testbed) => {
  const [release, until] = await Promise.all([openRelease(testbed), openPlugin(testbed)]);
  const { space } = testbed;
  const ca = await issueCa('own', Date.now() - 99 * DAY_MS, 365 * DAY_MS);
  const provide = async (issuedAtMs: number): Promise<void> => {
    const dnsNames = [`*.${NAME}-headless.${space.namespace}.svc.cluster.local`, NAME];
    const request = {
      commonName: 'own',
      dnsNames,
      ipAddresses: [],
      usages: ['server', 'client'],
      lifeMs: 30 * DAY_MS,
    } as const;
    const { certificate, key } = await issueLeaf(ca, request, issuedAtMs);
    await applySecret(space, 'own', { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': ca.certificate });
  };
  await provide(Date.now() - 28 * DAY_MS);
  await release.apply({ replicaCount: 1, tls: { enabled: true, existingSecret: 'own' } });
  await until(['why', NAME], /^The server certificate expires on .* patch secret own /);
  const metrics = await space.kubectl.must([
    'get',
    `--raw=/api/v1/namespaces/${space.namespace}/pods/${NAME}-0:2386/proxy/metrics`,
  ]);
  const [, seconds] = /^quorate_certificate_expiry_seconds\{side="client"\} (\d+)/m.exec(metrics) ?? [];
  assert.equal(Math.round(Number(seconds) / 86_400), 2, 'the metric for the alert covers this certificate');

  await provide(Date.now() - 31 * DAY_MS);
  await space.kubectl.must(['delete', 'pod', `${NAME}-0`, '--grace-period=1']);
  await until(['why', NAME], /^The server certificate expired on .*client port: certificate has expired/s);
  await until(['status', NAME], /0 of 1 serving.*The server certificate expired/s);
});
