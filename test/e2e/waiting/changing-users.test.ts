/** The operator keeps etcd users and roles equal to the spec. It checks them once a minute. */
import assert from 'node:assert/strict';
import { applySecret } from '../support/certificate-fixtures.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { assertDenied, etcdctl } from '../support/etcdctl.ts';
import { assertInvariants } from '../support/oracle.ts';
import { seconds } from '../support/seconds.ts';
import { ETCD_USER, userSecretOf, withAuth } from '../support/security-mode.ts';
import { applyCluster, ensureUserPassword, type TestCluster } from '../support/test-cluster.ts';
import { CERTIFICATE_USER, READER, READER_SECRET, WITH_USERS } from '../support/user-fixtures.ts';
import { untilReason } from '../support/wait-for-condition.ts';
import { startWriter } from '../support/writer.ts';

/** Covers the minute until the next check, and the check itself, in which a busy etcd verifies each password. */
const DRIFT_MS_MAX = 180_000;

e2eTest(
  'manual changes to users are reverted, and changes in the spec or a password Secret are applied',
  { minutes: 12 },
  async (testbed) => {
    const { space } = testbed;
    await ensureUserPassword(space, 'demo');
    await applySecret(space, READER_SECRET, { password: 'first' });
    const cluster = await applyCluster(testbed, { spec: { size: 1, security: WITH_USERS } });
    await cluster.untilSettled({ size: 1 });
    await untilReason(cluster, 'AuthReady', 'AuthEnabled');
    const password = await passwordOf(cluster, userSecretOf('demo'));
    const root = `${ETCD_USER}:${password}`;
    const users = async () => (await etcdctl(cluster, root, ['user', 'list'])).split('\n').toSorted();
    assert.deepEqual(await users(), [ETCD_USER, READER, 'root', CERTIFICATE_USER]);

    // The operator may check between the two changes, so neither change depends on the other.
    const waits = [
      expectAuthEvent(cluster, /removed: intruder/),
      expectAuthEvent(cluster, /changed: reader/),
    ];
    await etcdctl(cluster, root, ['user', 'add', 'intruder', '--no-password']);
    await etcdctl(cluster, root, ['user', 'revoke-role', READER, 'read-shop']);
    const changedMs = performance.now();
    await Promise.all(waits.map((until) => until()));
    testbed.note(`reverted after ${seconds(performance.now() - changedMs)}`);
    assert.deepEqual(await users(), [ETCD_USER, READER, 'root', CERTIFICATE_USER]);
    await etcdctl(cluster, `${READER}:first`, ['get', 'shop/item']);

    const untilReaderChanged = expectAuthEvent(cluster, /reader/);
    await applySecret(space, READER_SECRET, { password: 'second' });
    await untilReaderChanged();
    await etcdctl(cluster, `${READER}:second`, ['get', 'shop/item']);
    await assertDenied(cluster, `${READER}:first`, ['get', 'shop/item']);

    await space.kubectl.must(['delete', 'secret', READER_SECRET]);
    const { message } = await untilReason(cluster, 'AuthReady', 'SecretMissing', DRIFT_MS_MAX);
    assert.match(message, new RegExp(READER_SECRET));
    await etcdctl(cluster, `${READER}:second`, ['get', 'shop/item']);

    const writer = await startWriter(cluster);
    await writer.untilMore(20);
    await cluster.edit({ security: withAuth('demo') });
    await untilReason(cluster, 'AuthReady', 'AuthEnabled', DRIFT_MS_MAX);
    assert.deepEqual(await users(), [ETCD_USER, 'root'], 'undeclared users are removed');
    await cluster.edit({ security: { auth: { enabled: false } } });
    await untilReason(cluster, 'AuthReady', 'AuthDisabled', DRIFT_MS_MAX);
    await etcdctl(cluster, undefined, ['get', 'shop/item']);
    await writer.untilMore(20);
    await assertInvariants(cluster, {
      size: 1,
      writer,
      warnings: [
        { about: 'EtcdCluster/demo', reason: 'SecretMissing' },
        { about: 'EtcdCluster/demo', reason: 'AuthDisabled' },
      ],
    });
  },
);

async function passwordOf({ space }: TestCluster, secret: string): Promise<string> {
  const text = await space.kubectl.must(['get', 'secret', secret, '-o', 'jsonpath={.data.password}']);
  return Buffer.from(text, 'base64').toString('utf8');
}

/** Returns a function that waits for one more AuthChanged Event that matches `what`. Call this before the change. */
function expectAuthEvent(cluster: TestCluster, what: RegExp): () => Promise<unknown> {
  const { view } = cluster.space;
  const countEvents = (): number =>
    view
      .events()
      .filter(({ reason, message }) => reason === 'AuthChanged' && what.test(message))
      .reduce((sum, { count }) => sum + count, 0);
  const before = countEvents();
  return () => view.until(`an AuthChanged Event matches ${what}`, () => countEvents() > before, DRIFT_MS_MAX);
}
