/** JWTs in an EtcdCluster that has taken over the signing key of its source. */

import assert from 'node:assert/strict';
import { applySecret } from './support/certificate-fixtures.ts';
import { CERTIFICATES_BINDING } from './support/certificates-binding.ts';
import { e2eTest } from './support/e2e-test.ts';
import { BITNAMI, ROOT_PASSWORD, startForeignEtcd } from './support/foreign-etcd.ts';
import { runCommands } from './support/manual-page.ts';
import { TARGET } from './support/migration-steps.ts';
import { runPlanUntilPaused } from './support/printed-plan.ts';
import { clusterOf } from './support/test-cluster.ts';
import { startTokenClient } from './support/token-client.ts';

const OLD = 'etcd-0.etcd-headless';
const NEW = [0, 1, 2].map((ordinal) => `${TARGET}-${ordinal}.${TARGET}-peer`);

e2eTest(
  'the printed plan works in an empty namespace, and tokens stay valid during the migration and a rollout',
  { minutes: 12 },
  async (testbed) => {
    const { kubectl, view } = testbed.space;
    await kubectl.must(['delete', 'rolebinding', CERTIFICATES_BINDING, '--ignore-not-found']);
    await startForeignEtcd(testbed, BITNAMI);
    const client = await startTokenClient(testbed);
    const oldToken = await client.logIn(OLD, ROOT_PASSWORD);

    const plan = `kubectl etcd migrate ${TARGET} --plan --from statefulset/etcd -o yaml > migration.yaml`;
    const output = await runCommands(testbed, plan);
    testbed.note(output);
    await runPlanUntilPaused(testbed, output.split('\n'));
    assert.equal(await client.use(`${TARGET}-client`, oldToken), 'accepted');
    const newToken = await client.logIn(`${TARGET}-client`, ROOT_PASSWORD);
    assert.equal(await client.use(OLD, newToken), 'accepted');

    await runCommands(testbed, `kubectl etcd migrate ${TARGET} --cut-over --yes`);
    await kubectl.must(['delete', 'statefulset/etcd', 'secret/etcd', 'secret/etcd-jwt-token']);
    const cluster = clusterOf(testbed, testbed.space, TARGET);
    await cluster.untilSettled({ size: 3 }, 300_000);

    const { security } = cluster.object().spec;
    const uids = () => NEW.map((_, ordinal) => view.pod(`${TARGET}-${ordinal}`)?.uid);
    const before = uids();
    const untilReported = (reason: string) =>
      view.until(`${reason} is reported`, () =>
        cluster.status().conditions?.some((each) => each.reason === reason),
      );
    const jwt = { ...security?.auth?.jwt, signingKeySecret: { name: 'other' } };
    await cluster.edit({ security: { ...security, auth: { ...security?.auth, jwt } } });
    await untilReported('SecretMissing');
    await applySecret(testbed.space, 'other', { 'jwt-token.pem': 'no key' });
    await untilReported('SigningKeyUnusable');
    assert.deepEqual(uids(), before);

    const copy = JSON.parse(await kubectl.must(['get', 'secret', `${TARGET}-source-jwt`, '-o=json']));
    await applySecret(testbed.space, 'other', { 'jwt-token.pem': atob(copy.data['jwt-token.pem']) });
    await view.until(
      'all Pods are replaced',
      () => uids().every((uid) => uid && !before.includes(uid)),
      300_000,
    );
    await cluster.untilSettled({ size: 3 }, 300_000);
    for (const host of NEW) {
      assert.equal(await client.use(host, newToken), 'accepted');
    }
  },
);
