/**
 * Volumes are expanded if their StorageClass allows it. Otherwise, the status reports the error and other changes
 * continue.
 */
import assert from 'node:assert/strict';
import * as v from 'valibot';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { applyCluster, type TestCluster } from './support/test-cluster.ts';
import type { Testbed } from './support/testbed.ts';
import { startWriter } from './support/writer.ts';

const DEFAULT_CLASS = 'storageclass.kubernetes.io/is-default-class';

const classesSchema = v.object({
  items: v.array(
    v.looseObject({
      metadata: v.object({ annotations: v.optional(v.record(v.string(), v.string()), {}) }),
      provisioner: v.string(),
    }),
  ),
});
const storage = v.object({ storage: v.string() });
const claimsSchema = v.object({
  items: v.array(
    v.object({
      metadata: v.object({ name: v.string() }),
      spec: v.object({ resources: v.object({ requests: storage }) }),
    }),
  ),
});

e2eTest(
  'a larger volume size expands every PVC without a restart, and the cluster settles when all volumes have grown',
  { minutes: 8 },
  async (testbed) => {
    const className = `quorate-e2e-${testbed.space.namespace}`.slice(0, 60);
    await createGrowingClass(testbed, className);
    try {
      // 6Gi already fits the default quota, so a larger volume changes no etcd option and causes no restart.
      const spec = { size: 3, storage: { size: '6Gi', storageClassName: className } };
      const cluster = await applyCluster(testbed, { spec });
      await cluster.untilSettled({ size: 3 });
      const writer = await startWriter(cluster);
      await writer.section('the size is changed to 8Gi');
      const uids = cluster.pods().map(({ uid }) => uid);
      await cluster.edit({ storage: { size: '8Gi', storageClassName: className } });
      await untilReason(cluster, 'VolumesGrowing');
      const requested = await requestedSizesOf(cluster);
      assert.deepEqual(new Set(requested.values()), new Set(['8Gi']));
      await enlarge(cluster, [...requested.keys()]);
      await writer.untilMore(20);
      await assertInvariants(cluster, { size: 3, writer });
      assert.deepEqual(
        cluster.pods().map(({ uid }) => uid),
        uids,
        'no Pod was replaced',
      );
      await cluster.edit({ size: 5 });
      await untilAllRequest(cluster, 5, '8Gi');
      await enlarge(cluster, [...(await requestedSizesOf(cluster)).keys()]);
      await cluster.untilSettled({ size: 5 });
    } finally {
      await testbed.kubectl.must(['delete', 'storageclass', className, '--ignore-not-found']);
    }
  },
);

e2eTest(
  'a StorageClass without volume expansion is reported in the status, and other changes are still applied',
  { minutes: 8 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 1 } });
    await cluster.untilSettled({ size: 1 });
    const writer = await startWriter(cluster);
    await cluster.edit({ storage: { size: '2Gi' } });
    const message = await untilReason(cluster, 'ObjectRefused');
    assert.match(message, /PersistentVolumeClaim data-demo-0\b.*\b2Gi/);
    testbed.note(`status: ${message}`);
    await writer.untilMore(20);
    await writer.section('the Pod template is changed');
    const [before] = cluster.pods();
    await cluster.edit({ podTemplate: { metadata: { annotations: { team: 'blue' } } } });
    await cluster.space.view.until('the Pod is replaced', () =>
      cluster.pods().some(({ uid, ready }) => uid !== before?.uid && ready),
    );
    await writer.finish();
  },
);

/** Creates a copy of the default StorageClass that allows volume expansion. */
async function createGrowingClass({ kubectl }: Testbed, name: string): Promise<void> {
  const list = await kubectl.must(['get', 'storageclass', '-o', 'json']);
  const { items } = v.parse(classesSchema, JSON.parse(list));
  const defaultClass =
    items.find(({ metadata }) => metadata.annotations[DEFAULT_CLASS] === 'true') ?? items[0];
  assert.ok(defaultClass !== undefined, 'the cluster has a StorageClass');
  const growing = { ...defaultClass, metadata: { name }, allowVolumeExpansion: true };
  await kubectl.must(['create', '-f', '-'], { input: JSON.stringify(growing) });
}

async function untilReason(cluster: TestCluster, reason: string): Promise<string> {
  const found = await cluster.space.view.until(`Progressing has the reason ${reason}`, () =>
    cluster.status().conditions?.find((each) => each.type === 'Progressing' && each.reason === reason),
  );
  return found.message;
}

/** Returns the requested size of each PVC. */
async function requestedSizesOf({ space }: TestCluster): Promise<ReadonlyMap<string, string>> {
  const list = await space.kubectl.must(['get', 'pvc', '-o', 'json']);
  const { items } = v.parse(claimsSchema, JSON.parse(list));
  return new Map(items.map(({ metadata, spec }) => [metadata.name, spec.resources.requests.storage]));
}

/** Sets the new capacity in the status of the PVCs, as a real CSI driver would after an expansion. */
async function enlarge({ space }: TestCluster, claims: readonly string[]): Promise<void> {
  const patch = JSON.stringify({ status: { capacity: { storage: '8Gi' } } });
  for (const name of claims) {
    await space.kubectl.must(['patch', 'pvc', name, '--subresource=status', '--type=merge', '-p', patch]);
  }
}

/**
 * Waits until `count` PVCs request `size`. New PVCs start small and are then expanded, because the PVC templates of a
 * StatefulSet are immutable.
 */
async function untilAllRequest(cluster: TestCluster, count: number, size: string): Promise<void> {
  for (;;) {
    cluster.testbed.signal.throwIfAborted();
    const requested = await requestedSizesOf(cluster);
    if (requested.size === count && [...requested.values()].every((each) => each === size)) {
      return;
    }
  }
}
