/** Enables etcd authentication, and checks that it keeps working through membership changes. */
import assert from 'node:assert/strict';
import { applySecret } from './support/certificate-fixtures.ts';
import { e2eTest } from './support/e2e-test.ts';
import { ACCESS_DENIED, assertDenied, etcdctl, etcdctlWithCertificate } from './support/etcdctl.ts';
import { assertInvariants } from './support/oracle.ts';
import { replacePods } from './support/replace-pods.ts';
import { seconds } from './support/seconds.ts';
import { TLS } from './support/security-mode.ts';
import { applyCluster, ensureUserPassword } from './support/test-cluster.ts';
import { CERTIFICATE_USER, READER, READER_SECRET, WITH_USERS } from './support/user-fixtures.ts';
import { untilReason } from './support/wait-for-condition.ts';
import { startWriter } from './support/writer.ts';

e2eTest(
  'authentication is enabled while clients write: roles are enforced, and scaling and member replacement work',
  { minutes: 12 },
  async (testbed) => {
    const { space } = testbed;
    const cluster = await applyCluster(testbed, { spec: { size: 3, security: TLS } });
    await cluster.untilSettled({ size: 3 });
    await ensureUserPassword(space, 'demo');
    await applySecret(space, READER_SECRET, { password: 'first' });
    const writer = await startWriter(cluster);
    await writer.untilMore(50);
    await etcdctl(cluster, undefined, ['put', 'shop/item', '1']);

    await writer.section('authentication is enabled');
    const startedMs = performance.now();
    await cluster.edit({ security: WITH_USERS });
    await untilReason(cluster, 'AuthReady', 'AuthEnabled');
    testbed.note(`enabled after ${seconds(performance.now() - startedMs)}`);
    await writer.untilMore(20);
    const reader = `${READER}:first`;
    assert.equal(await etcdctl(cluster, reader, ['get', 'shop/item', '--print-value-only']), '1');
    await assertDenied(cluster, reader, ['put', 'shop/item', '2']);
    await assertDenied(cluster, reader, ['get', 'bench']);
    await assertDenied(cluster, undefined, ['get', 'shop/item']);
    assert.equal(
      await etcdctlWithCertificate(cluster, CERTIFICATE_USER, ['get', 'shop/item', '--print-value-only']),
      '1',
    );
    assert.match(
      await etcdctlWithCertificate(cluster, CERTIFICATE_USER, ['put', 'shop/item', '2']),
      ACCESS_DENIED,
    );

    await writer.section('membership changes');
    for (const size of [5, 3]) {
      await cluster.edit({ size });
      testbed.note(`at ${size} after ${seconds(await cluster.untilSettled({ size }))}`);
    }
    await replacePods(cluster, [cluster.leader()]);
    await cluster.untilSettled({ size: 3 });
    await replacePods(cluster, ['demo-1'], { claims: true });
    testbed.note(`healed after ${seconds(await cluster.untilSettled({ size: 3 }))}`);
    await writer.untilMore(20);
    await assertInvariants(cluster, {
      size: 3,
      writer,
      warnings: [{ about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /LostIdentity/ }],
    });
  },
);
