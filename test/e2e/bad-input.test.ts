/** An invalid spec is either rejected when it is applied, or reported in the status until it is corrected. */

import assert from 'node:assert/strict';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { CLUSTER_RULES } from '../../src/api/validation/cluster-rules.ts';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { resourcesWith } from './support/resources.ts';
import { seconds } from './support/seconds.ts';
import { applyCluster, manifestOf, type TestCluster } from './support/test-cluster.ts';
import { startWriter } from './support/writer.ts';

type InvalidSpec = { readonly what: string; readonly spec: unknown; readonly remedy: string };

/** Returns the message of a validation rule. The API server must pass it on to the user in full. */
function ruleMessage(name: string): string {
  return CLUSTER_RULES.find((rule) => rule.name === name)?.message ?? assert.fail(`unknown rule ${name}`);
}

const INVALID_SPECS: readonly InvalidSpec[] = [
  { what: 'an even size', spec: { size: 2 }, remedy: ruleMessage('odd-size') },
  { what: 'a negative size', spec: { size: -1 }, remedy: 'greater than or equal to 0' },
  { what: 'a size of eleven', spec: { size: 11 }, remedy: 'less than or equal to 9' },
  { what: 'a size that is not a number', spec: { size: 'three' }, remedy: 'must be of type integer' },
  { what: 'a malformed version', spec: { version: 'latest' }, remedy: 'spec.version' },
  {
    what: 'a version that is too old',
    spec: { version: 'v3.4.30' },
    remedy: ruleMessage('supported-version'),
  },
  {
    what: 'a repository with a tag',
    spec: { repository: 'etcd:v3.6.16' },
    remedy: ruleMessage('repository-without-tag'),
  },
  {
    what: 'a volume that is too small',
    spec: { storage: { size: '10Mi' } },
    remedy: ruleMessage('volume-holds-etcd'),
  },
  {
    what: 'an option that the agent manages',
    spec: { etcd: { extraArgs: { 'initial-cluster-state': 'new' } } },
    remedy: ruleMessage('known-extra-args'),
  },
  {
    what: 'an option with a value that etcd rejects',
    spec: { etcd: { extraArgs: { 'max-request-bytes': 'many' } } },
    remedy: ruleMessage('extra-args-of-type-integer'),
  },
  {
    what: 'an election timeout that is too short',
    spec: { etcd: { electionTimeoutMs: 300 } },
    remedy: ruleMessage('election-over-heartbeat'),
  },
  {
    what: 'a request above its limit',
    spec: { resources: { requests: { cpu: '2' }, limits: { cpu: '1' } } },
    remedy: ruleMessage('cpu-request-within-limit'),
  },
];

e2eTest(
  'an invalid spec is rejected when it is applied, with a message that says how to correct it',
  { minutes: 3 },
  async (testbed) => {
    const { kubectl, view } = testbed.space;
    for (const { what, spec, remedy } of INVALID_SPECS) {
      const { code, stderr } = await kubectl.run(['apply', '-f', '-'], {
        input: manifestOf({ spec: spec as EtcdClusterSpec }),
      });
      assert.notEqual(code, 0, `${what} is accepted`);
      assert.ok(stderr.includes(remedy), `${what}: ${stderr}`);
    }
    assert.deepEqual(view.clusters(), []);
  },
);

e2eTest(
  'an even size is rejected for a running cluster, by kubectl patch and by kubectl scale',
  { minutes: 6 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 1 } });
    await cluster.untilSettled({ size: 1 });
    const writer = await startWriter(cluster);
    for (const args of [
      ['scale', 'etcdcluster/demo', '--replicas=2'],
      ['patch', 'etcdcluster', 'demo', '--type=merge', '-p', '{"spec":{"size":4}}'],
    ]) {
      const { code, stderr } = await cluster.space.kubectl.run(args);
      assert.notEqual(code, 0);
      assert.ok(stderr.includes(ruleMessage('odd-size')), stderr);
    }
    await writer.untilMore(20);
    await assertInvariants(cluster, { size: 1, writer });
  },
);

const NO_SUCH_VERSION = 'v3.6.999';
const PULL_FAILS = /ErrImagePull|ImagePullBackOff/;
/** The Warnings that Kubernetes emits for an image that does not exist. */
const PULL_WARNINGS = ['Failed', 'BackOff', 'ErrImagePull', 'ImagePullBackOff', 'InspectFailed'].map(
  (reason) => ({
    about: 'Pod',
    reason,
  }),
);

e2eTest(
  'a missing image is reported in the status, and the cluster starts after the version is corrected',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3, version: NO_SUCH_VERSION } });
    const reported = await untilMessage(cluster, PULL_FAILS);
    assert.match(reported, /3\.6\.999/);
    assert.equal(cluster.status().phase, 'Creating');
    const startedMs = performance.now();
    await cluster.edit({ version: 'v3.6.16' });
    await cluster.untilSettled({ size: 3, version: 'v3.6.16' });
    testbed.note(`settled ${seconds(performance.now() - startedMs)} after the correction`);
    const writer = await startWriter(cluster);
    await writer.untilMore(20);
    await assertInvariants(cluster, { size: 3, version: 'v3.6.16', writer, warnings: PULL_WARNINGS });
  },
);

e2eTest(
  'an upgrade to a missing image affects only one follower, which recovers after the version is corrected',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3, version: 'v3.6.16' } });
    await cluster.untilSettled({ size: 3 });
    const writer = await startWriter(cluster);
    await writer.untilMore(50);
    const before = new Map(cluster.pods().map(({ name, uid }) => [name, uid]));
    await writer.section('the wrong image');
    await cluster.edit({ version: NO_SUCH_VERSION });
    await untilMessage(cluster, PULL_FAILS);
    await writer.untilMore(100);
    const replaced = cluster.pods().filter(({ name, uid }) => before.get(name) !== uid);
    assert.equal(
      replaced.length,
      1,
      `Pods that were replaced: ${replaced.map(({ name }) => name).join(', ')}`,
    );
    await writer.section('corrected');
    const startedMs = performance.now();
    await cluster.edit({ version: 'v3.6.16' });
    await cluster.untilSettled({ size: 3, version: 'v3.6.16' });
    testbed.note(`settled ${seconds(performance.now() - startedMs)} after the correction`);
    await assertInvariants(cluster, { size: 3, version: 'v3.6.16', writer, warnings: PULL_WARNINGS });
  },
);

e2eTest(
  'an unschedulable Pod is reported in the status, and the cluster starts after the requests are lowered',
  { minutes: 10 },
  async (testbed) => {
    const resources = resourcesWith({ cpu: '500' });
    const cluster = await applyCluster(testbed, { spec: { size: 1, resources } });
    await untilMessage(cluster, /Unschedulable.*Insufficient cpu/);
    await cluster.edit({ resources: null });
    await cluster.untilSettled({ size: 1 });
    const writer = await startWriter(cluster);
    await writer.untilMore(20);
    const warnings = [{ about: 'Pod', reason: 'FailedScheduling' }];
    await assertInvariants(cluster, { size: 1, writer, warnings });
  },
);

e2eTest(
  'a missing StorageClass is reported in the status, and the cluster starts with the default class',
  { minutes: 8 },
  async (testbed) => {
    const storage = { size: '1Gi', storageClassName: 'no-such-class' };
    const cluster = await applyCluster(testbed, { spec: { size: 3, storage } });
    await untilMessage(cluster, /"no-such-class" not found.*spec\.storage\.storageClassName/);
    const startedMs = performance.now();
    await cluster.edit({ storage: null });
    await cluster.untilSettled({ size: 3 });
    testbed.note(`settled ${seconds(performance.now() - startedMs)} after the correction`);
    const writer = await startWriter(cluster);
    await writer.untilMore(20);
    const warnings = [
      { about: 'PersistentVolumeClaim', reason: 'ProvisioningFailed' },
      { about: 'Pod', reason: 'FailedScheduling' },
    ];
    await assertInvariants(cluster, { size: 3, writer, warnings });
  },
);

e2eTest(
  'an exceeded ResourceQuota is reported in the status, and the cluster starts after the quota is removed',
  { minutes: 8 },
  async (testbed) => {
    const { kubectl } = testbed.space;
    await kubectl.must(['create', 'quota', 'small', '--hard=pods=0']);
    const cluster = await applyCluster(testbed, { spec: { size: 1 } });
    await untilMessage(cluster, /exceeded quota: small.*ResourceQuota/);
    await kubectl.must(['delete', 'quota', 'small']);
    await cluster.untilSettled({ size: 1 });
    const writer = await startWriter(cluster);
    await writer.untilMore(20);
    const warnings = [{ about: 'StatefulSet', reason: 'FailedCreate' }];
    await assertInvariants(cluster, { size: 1, writer, warnings });
  },
);

/**
 * Waits until `status.message` matches `pattern`, and returns the message. Prints the delay since the Pod status first
 * matched.
 */
async function untilMessage({ testbed, space, status }: TestCluster, pattern: RegExp): Promise<string> {
  const from = space.view.history.length;
  const reported = await space.view.until(`status.message matches ${pattern}`, () => {
    const { message = '' } = status();
    return pattern.test(message) && message;
  });
  const first = space.view.history
    .slice(from)
    .find(({ kind, object }) => kind === 'Pod' && pattern.test(JSON.stringify(object['status'])));
  const lag = first === undefined ? '' : ` ${seconds(Date.now() - first.atMs)} after the Pod status`;
  testbed.note(`reported in the status${lag}: ${reported}`);
  return reported;
}
