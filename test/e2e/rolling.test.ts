/** Rolls out changes of the Pod template and the etcd version while clients write. */
import assert from 'node:assert/strict';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { e2eTest } from './support/e2e-test.ts';
import type { WarningPattern } from './support/expected-warning.ts';
import { assertInvariants } from './support/oracle.ts';
import { resourcesWith } from './support/resources.ts';
import { seconds } from './support/seconds.ts';
import { applyCluster, type SpecPatch, type TestCluster } from './support/test-cluster.ts';
import { watchReplacements } from './support/watch-replacements.ts';
import { startWriter } from './support/writer.ts';

const ROLL_MS_MAX = 180_000;

const BLOCKED: WarningPattern = { about: 'EtcdCluster/demo', reason: 'UpgradeBlocked' };

const CHANGES: readonly { readonly what: string; readonly spec: EtcdClusterSpec }[] = [
  {
    what: 'a Pod annotation',
    spec: { podTemplate: { metadata: { annotations: { team: 'blue' } } } },
  },
  { what: 'an etcd option', spec: { etcd: { snapshotCount: 5_000 } } },
  { what: 'a resource request', spec: { resources: resourcesWith({ memory: '96Mi' }) } },
];

for (const { what, spec } of CHANGES) {
  e2eTest(
    `${what} is changed: Pods are replaced one at a time, only while all others serve, and the leader last`,
    { minutes: 8 },
    async (testbed) => {
      const cluster = await applyCluster(testbed, { spec: { size: 3 } });
      await cluster.untilSettled({ size: 3 });
      const writer = await startWriter(cluster);
      await writer.untilMore(50);
      await writer.section('rolling');
      await roll(cluster, spec);
      await writer.untilMore(20);
      await assertInvariants(cluster, { size: 3, writer });
    },
  );
}

for (const [from, to] of [
  ['v3.5.35', 'v3.6.16'],
  ['v3.6.16', 'v3.7.3'],
] as const) {
  e2eTest(
    `etcd goes from ${from} to ${to} while clients write, and the downgrade is blocked`,
    { minutes: 10 },
    async (testbed) => {
      const cluster = await applyCluster(testbed, { spec: { size: 3, version: from } });
      await cluster.untilSettled({ size: 3, version: from });
      const writer = await startWriter(cluster);
      await writer.untilMore(50);
      await writer.section('rolling');
      await roll(cluster, { version: to }, to);
      await writer.section('after');
      const [older, newer] = [from.slice(1), to.slice(1)];
      await assertBlocked(
        cluster,
        { version: from },
        new RegExp(`${newer}.*${older}.*spec\\.version .*${newer}`),
      );
      await cluster.edit({ version: to });
      await writer.untilMore(20);
      await assertInvariants(cluster, { size: 3, version: to, writer, warnings: [BLOCKED] });
    },
  );
}

e2eTest(
  'etcd is upgraded from 3.5 through 3.6 to 3.7 while clients write, and skipping 3.6 is blocked',
  { minutes: 15 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3, version: 'v3.5.35' } });
    await cluster.untilSettled({ size: 3, version: 'v3.5.35' });
    const writer = await startWriter(cluster);
    await writer.untilMore(50);
    await assertBlocked(cluster, { version: 'v3.7.3' }, /3\.5\.35.*3\.7\.3.*spec\.version .*3\.6\b/);
    await writer.section('3.5 to 3.6');
    await roll(cluster, { version: 'v3.6.16' }, 'v3.6.16');
    await writer.section('3.6 to 3.7');
    await roll(cluster, { version: 'v3.7.3' }, 'v3.7.3');
    await writer.section('after');
    await writer.untilMore(20);
    await assertInvariants(cluster, { size: 3, version: 'v3.7.3', writer, warnings: [BLOCKED] });
  },
);

/** Applies a change that replaces every Pod, and checks the order of the replacements. */
async function roll(cluster: TestCluster, spec: SpecPatch, version?: string): Promise<void> {
  const { testbed, space } = cluster;
  const before = new Map(cluster.pods().map(({ name, uid }) => [name, uid]));
  const watch = watchReplacements(cluster);
  const startedMs = performance.now();
  await cluster.edit(spec);
  await space.view.until(
    'every Pod was replaced',
    () =>
      cluster.pods().length === before.size &&
      cluster.pods().every(({ name, uid }) => before.get(name) !== uid),
    ROLL_MS_MAX,
  );
  await cluster.untilSettled({ size: before.size, version });
  testbed.note(`${version ?? 'rolled'} after ${seconds(performance.now() - startedMs)}`);
  const replaced = watch.stop();
  const order = replaced.map(({ pod, leader }) => `${pod}${pod === leader ? ' (leads)' : ''}`).join(', ');
  testbed.note(`order: ${order}`);
  assert.equal(replaced.length, before.size, `each Pod is replaced once: ${order}`);
  for (const [index, { pod, leader, others }] of replaced.entries()) {
    assert.deepEqual(others, [], `Pods that did not serve when ${pod} was replaced`);
    assert.equal(pod === leader, index === replaced.length - 1, `the leader is replaced last: ${order}`);
  }
}

/** Requests an unsupported version change. Checks that UpgradeBlocked gives the remedy and that no Pod is replaced. */
async function assertBlocked(cluster: TestCluster, spec: SpecPatch, remedy: RegExp): Promise<void> {
  const before = cluster.pods().map(({ uid }) => uid);
  await cluster.edit(spec);
  const blocked = await cluster.space.view.until('UpgradeBlocked is True', () => {
    const { conditions, observedGeneration } = cluster.status();
    return (
      observedGeneration === cluster.object().metadata.generation &&
      conditions?.find(({ type, status }) => type === 'UpgradeBlocked' && status === 'True')
    );
  });
  assert.equal(blocked.reason, 'StepNotSupported');
  assert.match(blocked.message, remedy);
  assert.deepEqual(
    cluster.pods().map(({ uid }) => uid),
    before,
    'the Pods are the same',
  );
}
