/** Runs the lifecycle of a cluster over TLS, with each source of certificates. */
import { readFileSync } from 'node:fs';
import type { SecuritySpec } from '../../src/api/types/security-spec.ts';
import {
  applyCertificates,
  applySecret,
  membersLeaf,
  newCa,
  USER_PROVIDED_TLS,
} from './support/certificate-fixtures.ts';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { replacePods } from './support/replace-pods.ts';
import { seconds } from './support/seconds.ts';
import { TLS } from './support/security-mode.ts';
import { applyCluster, type TestCluster } from './support/test-cluster.ts';
import type { Testbed } from './support/testbed.ts';
import { untilReason } from './support/wait-for-condition.ts';
import { startWriter, type Writer } from './support/writer.ts';

const FROM = 'v3.6.16';
const TO = 'v3.7.3';

/** Creates the objects that a certificate source needs, and returns its security settings. */
type Source = (testbed: Testbed) => Promise<SecuritySpec>;

const SOURCES: Readonly<Record<string, Source>> = {
  'from the operator': async () => TLS,
  'from user-provided Secrets': async ({ space }) => {
    const ca = await newCa('given');
    await applyCertificates(space, await membersLeaf(space, ca), ca.certificate);
    return USER_PROVIDED_TLS;
  },
  'from a user-provided CA': async ({ space }) => {
    const { certificate, key } = await newCa('given');
    await applySecret(space, 'own-ca', { 'ca.crt': certificate, 'tls.key': key });
    return { tls: { enabled: true, caSecret: 'own-ca' } };
  },
  'from a fake cert-manager': async ({ space, kubectl }) => {
    const definition = readFileSync(new URL('../support/fake-cert-manager.yaml', import.meta.url), 'utf8');
    await kubectl.must(['apply', '--server-side', '-f', '-'], { input: definition });
    await kubectl.must(['wait', '--for=condition=Established', 'crd/certificates.cert-manager.io']);
    const ca = await newCa('issuer');
    const { certificate, key } = await membersLeaf(space, ca);
    for (const name of ['demo-server-issued', 'demo-peer-issued']) {
      await applySecret(space, name, {
        'tls.crt': certificate,
        'tls.key': key,
        'ca.crt': ca.certificate,
      });
      // cert-manager sets this annotation. The operator treats a Secret without it as foreign, and does not use it.
      await space.kubectl.must(['annotate', 'secret', name, `cert-manager.io/certificate-name=${name}`]);
    }
    return { tls: { enabled: true, issuerRef: { name: 'house', kind: 'ClusterIssuer' } } };
  },
};

for (const [what, prepare] of Object.entries(SOURCES)) {
  e2eTest(
    `with certificates ${what}, a cluster forms, scales, restarts, heals and is upgraded`,
    { minutes: 12 },
    async (testbed) => {
      const security = await prepare(testbed);
      const startedMs = performance.now();
      const cluster = await applyCluster(testbed, { spec: { size: 3, version: FROM, security } });
      await cluster.untilSettled({ size: 3 });
      testbed.note(`settled after ${seconds(performance.now() - startedMs)}`);
      await untilReason(cluster, 'TLSReady', 'Encrypted');
      const writer = await startWriter(cluster);
      await writer.untilMore(20);
      await runLifecycle(cluster, writer);
      await assertInvariants(cluster, {
        size: 3,
        version: TO,
        writer,
        warnings: [{ about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /LostIdentity/ }],
      });
    },
  );
}

async function runLifecycle(cluster: TestCluster, writer: Writer): Promise<void> {
  for (const size of [5, 3]) {
    await writer.section(`to ${size}`);
    await cluster.edit({ size });
    cluster.testbed.note(`at ${size} after ${seconds(await cluster.untilSettled({ size }))}`);
  }
  await writer.section('the leader’s Pod is deleted');
  await replacePods(cluster, [cluster.leader()]);
  cluster.testbed.note(`leader's Pod back after ${seconds(await cluster.untilSettled({ size: 3 }))}`);
  await writer.section('a volume is lost');
  await replacePods(cluster, ['demo-1'], { claims: true });
  cluster.testbed.note(`healed after ${seconds(await cluster.untilSettled({ size: 3 }))}`);
  await writer.section('upgrade');
  await cluster.edit({ version: TO });
  const tookMs = await cluster.untilSettled({ size: 3, version: TO });
  cluster.testbed.note(`upgraded after ${seconds(tookMs)}`);
  await writer.untilMore(20);
}
