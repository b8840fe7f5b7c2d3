/** Enables and disables TLS. The operator gives clients time to switch. */
import assert from 'node:assert/strict';
import { TLS_ANNOTATION } from '../../../src/resources/tls-mode.ts';
import { keysOf, put } from '../support/backup-steps.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { assertInvariants, assertMembers } from '../support/oracle.ts';
import { replacePods } from '../support/replace-pods.ts';
import { seconds } from '../support/seconds.ts';
import { TLS, withAuth } from '../support/security-mode.ts';
import { applyCluster } from '../support/test-cluster.ts';
import { untilReason } from '../support/wait-for-condition.ts';
import { startWriter } from '../support/writer.ts';

/** Covers two rollouts of three Pods each, and three minutes for clients between them. */
const SWITCH_MS_MAX = 480_000;

e2eTest('TLS is enabled and disabled again while clients write', { minutes: 20 }, async (testbed) => {
  const cluster = await applyCluster(testbed, { spec: { size: 3, security: {} } });
  await cluster.untilSettled({ size: 3 });
  const writer = await startWriter(cluster);
  await writer.untilMore(50);
  for (const [security, reason] of [
    [TLS, 'Encrypted'],
    [{ tls: { enabled: false } }, 'PlainText'],
  ] as const) {
    await writer.section(reason);
    const startedMs = performance.now();
    await cluster.edit({ security });
    await untilReason(cluster, 'TLSReady', reason, SWITCH_MS_MAX);
    await cluster.untilSettled({ size: 3 });
    testbed.note(`${reason} after ${seconds(performance.now() - startedMs)}`);
    const scheme = reason === 'Encrypted' ? 'https' : 'http';
    for (const { peerURL = '', clientURL = '' } of cluster.status().members ?? []) {
      assert.ok(peerURL.startsWith(`${scheme}://`) && clientURL.startsWith(`${scheme}://`), peerURL);
    }
    await writer.untilMore(50);
  }
  await assertInvariants(cluster, { size: 3, writer });
});

e2eTest(
  'the switch of the peers completes although all Pods restart at once',
  { minutes: 20 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3, security: {} } });
    await cluster.untilSettled({ size: 3 });
    const { view } = cluster.space;
    const { clusterID } = cluster.status();

    for (const [tls, step, reason] of [
      [{ enabled: true, clientTLSEnabled: false }, 'client=plain,peer=tls', 'Encrypted'],
      [{ enabled: false }, 'client=plain,peer=prepared', 'PlainText'],
    ] as const) {
      await cluster.edit({ security: { tls } });
      await view.until(
        `the Pod template has the mode ${step}`,
        () => JSON.stringify(view.statefulSet(cluster.name)).includes(`"${TLS_ANNOTATION}":"${step}"`),
        SWITCH_MS_MAX,
      );
      // Kubernetes re-creates the Pods before any member has updated its peer URL.
      await replacePods(cluster, ['demo-0', 'demo-1', 'demo-2']);

      await untilReason(cluster, 'TLSReady', reason, SWITCH_MS_MAX);
      await cluster.untilSettled({ size: 3 });
      await assertMembers(cluster);
      assert.equal(cluster.status().clusterID, clusterID);
    }
  },
);

e2eTest(
  'TLS and authentication are disabled although the StatefulSet was deleted during a pause',
  { minutes: 20 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3, security: withAuth('demo') } });
    await cluster.untilSettled({ size: 3 });
    const { view, kubectl } = cluster.space;
    await put(cluster, 'shop/kept', 'yes');

    await cluster.edit({ pause: true, security: { tls: { enabled: false }, auth: { enabled: false } } });
    await kubectl.must(['delete', 'statefulset', 'demo', '--cascade=foreground'], { timeoutMs: 200_000 });
    await view.until('all Pods are deleted', () => cluster.pods().length === 0);
    await cluster.edit({ pause: false });

    await untilReason(cluster, 'AuthReady', 'AuthDisabled', SWITCH_MS_MAX);
    await untilReason(cluster, 'TLSReady', 'PlainText', SWITCH_MS_MAX);
    await cluster.untilSettled({ size: 3 });
    assert.deepEqual(await keysOf(cluster, 'shop/'), { 'shop/kept': 'yes' });
  },
);
