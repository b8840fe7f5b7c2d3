/** Adopts the volumes of an etcd cluster that was run by a manually written StatefulSet. */
import assert from 'node:assert/strict';
import { plainEtcd } from '../../bench/kube/plain-etcd.ts';
import { HELPER_LABEL } from '../../scripts/e2e/strict-namespace.ts';
import { e2eTest } from './support/e2e-test.ts';
import { createEtcdGateway } from './support/etcd-gateway.ts';
import { plaintextRequester } from './support/etcd-request.ts';
import type { WarningPattern } from './support/expected-warning.ts';
import { assertInvariants } from './support/oracle.ts';
import { seconds } from './support/seconds.ts';
import { applyCluster, type TestCluster } from './support/test-cluster.ts';
import type { TestNamespace } from './support/testbed.ts';
import { startWriter } from './support/writer.ts';

const NAME = 'demo';
const SIZE = 3;
const VERSION = { major: 3, minor: 6, patch: 16 } as const;
const PODS_END_SECONDS = 90;

const WARNINGS: readonly WarningPattern[] = [
  { about: 'EtcdCluster/demo', reason: 'NameTaken' },
  { about: 'EtcdCluster/demo', reason: 'ClusterFailed' },
  { about: 'EtcdCluster/demo', reason: 'MemberNeedsHuman', message: /FormationBlocked/ },
];

e2eTest(
  'an unmanaged etcd StatefulSet is not modified, and its volumes are adopted with their data after it is deleted',
  { minutes: 10 },
  async (testbed) => {
    const { space } = testbed;
    const unmanaged = plainEtcd({
      name: NAME,
      namespace: space.namespace,
      size: SIZE,
      version: VERSION,
      podLabels: { [HELPER_LABEL]: NAME },
    });
    for (const object of unmanaged) {
      await space.kubectl.must(['apply', '-f', '-'], { input: JSON.stringify(object) });
    }
    const pods = (): readonly string[] =>
      space.view.pods().flatMap(({ name, ready }) => (ready && name.startsWith(`${NAME}-`) ? [name] : []));
    await space.view.until('the unmanaged etcd is serving', () => pods().length === SIZE);
    const gateway = createEtcdGateway(plaintextRequester(testbed.access, space.namespace, testbed.signal));
    const before = await gateway.listMembers(`${NAME}-0`);
    const claims = [...space.view.claims()];
    const writer = await startWriter({ testbed, space, name: NAME });
    await writer.untilMore(50);

    await writer.section('an EtcdCluster with the same name is applied');
    const cluster = await applyCluster(testbed, {
      // The members on these volumes have plaintext peer URLs.
      spec: { size: SIZE, version: 'v3.6.16', security: {} },
    });
    await untilReason(cluster, 'Progressing', 'NameTaken');
    await writer.untilMore(50);
    assert.equal(pods().length, SIZE, 'the unmanaged Pods keep serving');

    await writer.section('the unmanaged StatefulSet is deleted and its volumes are adopted');
    const objects = [`statefulset/${NAME}`, `service/${NAME}-peer`, `service/${NAME}-client`];
    await space.kubectl.must(
      ['delete', ...objects, '--cascade=foreground', `--timeout=${PODS_END_SECONDS}s`],
      { timeoutMs: PODS_END_SECONDS * 1_500 },
    );
    await untilReason(cluster, 'Available', 'FormationBlocked');
    assert.deepEqual([...space.view.claims()], claims, 'the PVCs while formation is blocked');
    const startedMs = performance.now();
    await space.kubectl.must(['annotate', 'etcdcluster', NAME, 'etcd.etcd.io/adopt=true']);
    await cluster.untilSettled({ size: SIZE });
    testbed.note(`settled ${seconds(performance.now() - startedMs)} after the annotation`);
    await writer.untilMore(20);
    await assertInvariants(cluster, { size: SIZE, writer, warnings: WARNINGS });
    assert.equal(cluster.status().clusterID, before.clusterId, 'the cluster ID is unchanged');
    const ids = (cluster.status().members ?? []).map(({ id }) => id).toSorted();
    assert.deepEqual(ids, before.members.map(({ id }) => id).toSorted(), 'the member IDs are unchanged');
    assert.deepEqual([...space.view.claims()], claims, 'the PVCs are unchanged');
    await scaleUpAndDown(cluster);
  },
);

/** Checks that the adopted cluster scales like any other cluster. */
async function scaleUpAndDown(cluster: TestCluster): Promise<void> {
  for (const size of [5, 3]) {
    await cluster.edit({ size });
    await cluster.untilSettled({ size });
  }
  await assertInvariants(cluster, { size: 3, warnings: WARNINGS });
}

async function untilReason(
  cluster: { readonly space: TestNamespace; readonly status: TestCluster['status'] },
  type: string,
  reason: string,
): Promise<void> {
  await cluster.space.view.until(`${type} has the reason ${reason}`, () =>
    cluster.status().conditions?.some((each) => each.type === type && each.reason === reason),
  );
}
