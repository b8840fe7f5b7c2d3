/** Tests Secrets that the operator may not read, or that do not exist yet. */
import assert from 'node:assert/strict';
import {
  applyCertificates,
  LEAF_SECRET,
  membersLeaf,
  newCa,
  USER_PROVIDED_TLS,
} from './support/certificate-fixtures.ts';
import { CERTIFICATES_BINDING } from './support/certificates-binding.ts';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { applyCluster } from './support/test-cluster.ts';
import { untilReason } from './support/wait-for-condition.ts';
import { startWriter } from './support/writer.ts';

e2eTest(
  'missing access to Secrets and missing Secrets are reported, and the cluster starts after both are fixed',
  { minutes: 8 },
  async (testbed) => {
    const { space } = testbed;
    await space.kubectl.must(['delete', 'rolebinding', CERTIFICATES_BINDING, '--ignore-not-found']);
    const cluster = await applyCluster(testbed, { spec: { size: 1, security: USER_PROVIDED_TLS } });
    if (testbed.facts.deployment !== undefined) {
      const { message } = await untilReason(cluster, 'TLSReady', 'SecretsForbidden');
      const command = /kubectl (.*)$/.exec(message)?.[1]?.split(' ') ?? assert.fail(message);
      testbed.note(message);
      await space.kubectl.must(command);
    }
    const { message } = await untilReason(cluster, 'TLSReady', 'SecretMissing');
    assert.match(message, new RegExp(`Secret ${LEAF_SECRET}`));
    assert.deepEqual(cluster.pods(), [], 'no member starts in plaintext');
    const ca = await newCa('given');
    await applyCertificates(space, await membersLeaf(space, ca), ca.certificate);
    await cluster.untilSettled({ size: 1 });
    const writer = await startWriter(cluster);
    await writer.untilMore(20);
    await assertInvariants(cluster, {
      size: 1,
      writer,
      warnings: ['SecretsForbidden', 'SecretMissing', 'ClusterFailed'].map((reason) => ({
        about: 'EtcdCluster/demo',
        reason,
      })),
    });
  },
);
