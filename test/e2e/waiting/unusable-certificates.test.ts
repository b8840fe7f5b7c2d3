/** Provides certificates that cannot be used. The cluster must keep serving. */
import assert from 'node:assert/strict';
import {
  applyCertificates,
  CA_SECRET,
  LEAF_SECRET,
  membersLeaf,
  newCa,
  USER_PROVIDED_TLS,
} from '../support/certificate-fixtures.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { plaintextRequester } from '../support/etcd-request.ts';
import { assertInvariants } from '../support/oracle.ts';
import { applyCluster } from '../support/test-cluster.ts';
import { triggerReconcile } from '../support/trigger-reconcile.ts';
import { untilReason } from '../support/wait-for-condition.ts';
import { startWriter } from '../support/writer.ts';

e2eTest(
  'each unusable certificate is reported with its fault, and does not affect the running members',
  { minutes: 14 },
  async (testbed) => {
    const { space } = testbed;
    const ca = await newCa('given');
    const good = await membersLeaf(space, ca);
    await applyCertificates(space, good, ca.certificate);
    const cluster = await applyCluster(testbed, { spec: { size: 3, security: USER_PROVIDED_TLS } });
    await cluster.untilSettled({ size: 3 });
    const writer = await startWriter(cluster);
    await writer.untilMore(20);
    const stranger = await newCa('stranger');
    const faults = [
      ['wrong CA', /does not chain/, good, stranger.certificate],
      ['wrong names', /not valid for/, await membersLeaf(space, ca, { dnsNames: ['demo'] })],
      ['expired', /valid only/, await membersLeaf(space, ca, { lifeMs: -60_000 })],
      ['swapped key', /tls\.key .*does not match/, { ...good, key: stranger.key }],
    ] as const;
    for (const [fault, expected, pair, by = ca.certificate] of faults) {
      await writer.section(fault);
      await applyCertificates(space, pair, by);
      await triggerReconcile(cluster, fault);
      const { status, message } = await untilReason(cluster, 'TLSReady', 'CertificateUnusable');
      assert.equal(status, 'False');
      assert.match(message, expected);
      assert.match(message, /keep their current certificates/);
      await applyCertificates(space, good, ca.certificate);
      await triggerReconcile(cluster, `${fault} fixed`);
      await untilReason(cluster, 'TLSReady', 'Encrypted');
    }
    for (const name of [LEAF_SECRET, CA_SECRET]) {
      await writer.section(`${name} is missing`);
      await space.kubectl.must(['delete', 'secret', name]);
      await triggerReconcile(cluster, name);
      const { message } = await untilReason(cluster, 'TLSReady', 'SecretMissing');
      assert.match(message, new RegExp(name));
      await applyCertificates(space, good, ca.certificate);
      await triggerReconcile(cluster, `${name} exists`);
      await untilReason(cluster, 'TLSReady', 'Encrypted');
    }
    const plain = await plaintextRequester(testbed.access, space.namespace, testbed.signal)(
      'demo-0',
      '/v3/maintenance/status',
      {},
    );
    assert.ok(plain.kind === 'unknown' || plain.status >= 400, 'a plaintext client is rejected');
    await writer.untilMore(20);
    await assertInvariants(cluster, {
      size: 3,
      writer,
      warnings: ['CertificateUnusable', 'SecretMissing'].map((reason) => ({
        about: 'EtcdCluster/demo',
        reason,
      })),
    });
  },
);
