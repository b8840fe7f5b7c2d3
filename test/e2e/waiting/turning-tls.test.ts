/** Enables and disables TLS. The operator gives clients time to switch. */
import assert from 'node:assert/strict';
import { e2eTest } from '../support/e2e-test.ts';
import { assertInvariants } from '../support/oracle.ts';
import { seconds } from '../support/seconds.ts';
import { TLS } from '../support/security-mode.ts';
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
