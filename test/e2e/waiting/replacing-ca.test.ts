/** Rotates the CA while clients write. */
import assert from 'node:assert/strict';
import { e2eTest } from '../support/e2e-test.ts';
import { assertInvariants } from '../support/oracle.ts';
import { seconds } from '../support/seconds.ts';
import { TLS } from '../support/security-mode.ts';
import { applyCluster } from '../support/test-cluster.ts';
import { untilReason } from '../support/wait-for-condition.ts';
import { startWriter } from '../support/writer.ts';

/** Covers two rollouts, and three minutes for clients after each of the first two phases. */
const ROTATION_MS_MAX = 800_000;

e2eTest(
  'the CA is rotated on request, in three phases, while clients write',
  { minutes: 18 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3, security: TLS } });
    await cluster.untilSettled({ size: 3 });
    const writer = await startWriter(cluster);
    await writer.untilMore(50);
    const { kubectl } = cluster.space;
    const ca = () => kubectl.must(['get', 'secret', 'demo-ca', '-o', 'jsonpath={.data.tls\\.crt}']);
    const before = await ca();
    const startedMs = performance.now();
    await kubectl.must(['annotate', 'etcdcluster', 'demo', 'etcd.etcd.io/rotate-authority=once']);
    await untilReason(cluster, 'TLSReady', 'ReplacingAuthority');
    await untilReason(cluster, 'TLSReady', 'Encrypted', ROTATION_MS_MAX);
    await cluster.untilSettled({ size: 3 });
    testbed.note(`CA rotated after ${seconds(performance.now() - startedMs)}`);
    assert.notEqual(await ca(), before);
    await writer.untilMore(50);
    await assertInvariants(cluster, { size: 3, writer });
  },
);
