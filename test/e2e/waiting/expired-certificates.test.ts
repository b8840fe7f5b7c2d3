/** The certificates expire while the cluster is serving. */
import assert from 'node:assert/strict';
import { applyCertificates, membersLeaf, newCa, USER_PROVIDED_TLS } from '../support/certificate-fixtures.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { assertInvariants } from '../support/oracle.ts';
import { untilEveryMemberAnswers } from '../support/poll-members.ts';
import { seconds } from '../support/seconds.ts';
import { applyCluster } from '../support/test-cluster.ts';
import { triggerReconcile } from '../support/trigger-reconcile.ts';
import { untilReason } from '../support/wait-for-condition.ts';
import { startWriter } from '../support/writer.ts';

e2eTest(
  'expired certificates are replaced by reloading the files, and no member restarts',
  { minutes: 12 },
  async (testbed) => {
    const { space } = testbed;
    const ca = await newCa('given');
    const short = await membersLeaf(space, ca, { lifeMs: 120_000 });
    await applyCertificates(space, short, ca.certificate);
    const cluster = await applyCluster(testbed, { spec: { size: 3, security: USER_PROVIDED_TLS } });
    await cluster.untilSettled({ size: 3 });
    const writer = await startWriter(cluster);
    await writer.untilMore(20);
    const pods = cluster.pods().map(({ uid }) => uid);
    await untilReason(cluster, 'TLSReady', 'CertificateUnusable', 240_000);
    await writer.section('expired');
    await applyCertificates(space, await membersLeaf(space, ca), ca.certificate);
    await triggerReconcile(cluster, 'renewed');
    await untilReason(cluster, 'TLSReady', 'Encrypted');
    const tookMs = await untilEveryMemberAnswers(cluster);
    testbed.note(`every member uses its new certificate after ${seconds(tookMs)}`);
    await writer.section('renewed');
    await writer.untilMore(20);
    await assertInvariants(cluster, {
      size: 3,
      writer,
      warnings: [
        { about: 'EtcdCluster/demo', reason: 'CertificateUnusable' },
        { about: 'EtcdCluster/demo', reason: 'CertificateExpiring' },
        { about: 'EtcdCluster/demo', reason: 'CertificateExpired' },
      ],
    });
    assert.deepEqual(
      cluster.pods().map(({ uid }) => uid),
      pods,
      'the same Pods',
    );
  },
);
