/** Tests volumes that are lost, and volumes that outlive their cluster. */
import assert from 'node:assert/strict';
import type { Condition } from '../../src/api/types/kubernetes.ts';
import { assertNoChanges } from './support/assert-no-changes.ts';
import { e2eTest } from './support/e2e-test.ts';
import type { MemberList } from './support/etcd-gateway.ts';
import { gatewayOf } from './support/etcd-request.ts';
import type { WarningPattern } from './support/expected-warning.ts';
import type { ObservedChange } from './support/namespace-view.ts';
import { assertInvariants } from './support/oracle.ts';
import { renewCertificates } from './support/program-pod.ts';
import { replacePods } from './support/replace-pods.ts';
import { seconds } from './support/seconds.ts';
import { applyCluster, type TestCluster } from './support/test-cluster.ts';
import { startWriter } from './support/writer.ts';

for (const role of ['leader', 'follower'] as const) {
  e2eTest(
    `the Pod of the ${role} is deleted with its volume: a new member replaces it, and the old member is removed`,
    { minutes: 10 },
    async (testbed) => {
      const cluster = await applyCluster(testbed, { spec: { size: 3 } });
      await cluster.untilSettled({ size: 3 });
      const writer = await startWriter(cluster);
      await writer.untilMore(50);
      await writer.section('the volume is lost');
      const leader = cluster.leader();
      const pod = cluster.pods().find(({ name }) => (name === leader) === (role === 'leader'))?.name;
      assert.ok(pod !== undefined);
      const [before, claims] = [idsOf(cluster), cluster.space.view.claims()];
      const startedMs = performance.now();
      await replacePods(cluster, [pod], { claims: true });
      testbed.note(`the new Pod exists ${seconds(performance.now() - startedMs)} after the deletion`);
      await cluster.untilSettled({ size: 3 });
      testbed.note(`settled ${seconds(performance.now() - startedMs)} after the deletion`);
      await writer.untilMore(20);
      await assertInvariants(cluster, {
        size: 3,
        writer,
        warnings: [{ about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /LostIdentity/ }],
      });
      const after = idsOf(cluster);
      for (const { name } of cluster.pods()) {
        assert.equal(after.get(name) === before.get(name), name !== pod, `the member ID of ${name}`);
      }
      const claim = `data-${pod}`;
      assert.notEqual(cluster.space.view.claims().get(claim), claims.get(claim), 'the PVC is new');
    },
  );
}

/** The period in which nothing may change. Each agent polls several times per second. */
const QUIET_MS = 15_000;

e2eTest(
  'two of three volumes are lost: the status reports it, and no member, volume or record is changed',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    const writer = await startWriter(cluster);
    await writer.untilMore(50);
    await writer.finish();
    const { view } = cluster.space;
    const before = await readDurableState(cluster);
    // Any member may have been the seed.
    const whileForming = destructiveLines(cluster);
    const startedMs = performance.now();
    await replacePods(cluster, ['demo-1', 'demo-2'], { claims: true });
    const lost = await view.until('QuorumLost is True', () => condition(cluster, 'QuorumLost', 'True'));
    testbed.note(
      `QuorumLost reported ${seconds(performance.now() - startedMs)} after the deletion: ${lost.message}`,
    );
    const data = await view.until('DataLost is True', () => condition(cluster, 'DataLost', 'True'));
    testbed.note(
      `DataLost reported ${seconds(performance.now() - startedMs)} after the deletion: ${data.message}`,
    );
    assert.match(data.message, /demo-1/);
    assert.match(data.message, /demo-2/);
    await view.until('the phase is Failed', () => cluster.status().phase === 'Failed');
    // The operator records the survivor's applied index when its Pod becomes unready. The formation record is compared
    // below.
    const isAppliedIndexUpdate = ({ kind, change }: ObservedChange): boolean =>
      kind === 'ConfigMap' && change === 'changed';
    await assertNoChanges(
      testbed,
      cluster.space,
      QUIET_MS,
      (seen) => touchesMembers(seen) && !isAppliedIndexUpdate(seen),
    );
    const calls = destructiveLines(cluster).filter((line) => !whileForming.includes(line));
    assert.deepEqual(calls, [], 'destructive actions of the agents');
    assert.deepEqual(
      await readDurableState(cluster),
      before,
      'the formation record, and the member list and volume of the survivor',
    );
    testbed.note(`status: ${cluster.status().message}`);
  },
);

e2eTest(
  'a cluster is deleted and applied again: the old volumes block its creation and are not changed',
  { minutes: 10 },
  async (testbed) => {
    const first = await applyCluster(testbed, { spec: { size: 3 } });
    await first.untilSettled({ size: 3 });
    const { space } = first;
    const claims = [...space.view.claims()];
    const { clusterID } = first.status();
    await space.kubectl.must(['delete', 'etcdcluster', 'demo', '--timeout=90s'], { timeoutMs: 120_000 });
    await space.view.until('the Pods are gone', () => space.view.pods('demo').length === 0);
    assert.deepEqual([...space.view.claims()], claims, 'volumes after the deletion');
    const second = await applyCluster(testbed, { spec: { size: 3 } });
    await space.view.until('the phase is Failed', () => second.status().phase === 'Failed');
    const blocked = await space.view.until('Available is False', () =>
      condition(second, 'Available', 'False'),
    );
    assert.equal(blocked.reason, 'FormationBlocked');
    for (const [claim] of claims) {
      assert.ok(blocked.message.includes(claim), `the message names ${claim}: ${blocked.message}`);
    }
    assert.match(blocked.message, /etcd\.etcd\.io\/adopt=true.*etcd\.etcd\.io\/discard=true/);
    testbed.note(`status: ${second.status().message}`);
    await assertNoChanges(testbed, space, QUIET_MS, touchesMembers);
    assert.equal(space.view.record('demo')?.phase, 'Blocked');
    assert.deepEqual([...space.view.claims()], claims, 'volumes after the second apply');
    assert.notEqual(second.status().clusterID, clusterID);
  },
);

/** The Warnings of a cluster that waits for the adopt or discard annotation. */
const BLOCKED: readonly WarningPattern[] = [
  { about: 'EtcdCluster/demo', reason: 'ClusterFailed' },
  { about: 'EtcdCluster/demo', reason: 'MemberNeedsHuman', message: /FormationBlocked/ },
];

e2eTest(
  'a cluster that is blocked by old volumes continues with their data when they are adopted',
  { minutes: 10 },
  async (testbed) => {
    const first = await applyCluster(testbed, { spec: { size: 3 } });
    await first.untilSettled({ size: 3 });
    const { clusterID } = first.status();
    const writer = await startWriter(first);
    await writer.untilMore(50);
    await writer.section('deleted and adopted');
    const second = await applyAgain(first);
    await renewCertificates(second);
    const startedMs = performance.now();
    await second.space.kubectl.must(['annotate', 'etcdcluster', 'demo', 'etcd.etcd.io/adopt=true']);
    await second.untilSettled({ size: 3 });
    testbed.note(`settled ${seconds(performance.now() - startedMs)} after the annotation`);
    assert.equal(second.status().clusterID, clusterID, 'the cluster ID is unchanged');
    await writer.untilMore(20);
    await assertInvariants(second, { size: 3, writer, warnings: BLOCKED });
  },
);

e2eTest(
  'a cluster that is blocked by old volumes starts empty when they are discarded, and their data is quarantined',
  { minutes: 10 },
  async (testbed) => {
    const first = await applyCluster(testbed, { spec: { size: 3 } });
    await first.untilSettled({ size: 3 });
    const { clusterID } = first.status();
    const second = await applyAgain(first);
    const startedMs = performance.now();
    await second.space.kubectl.must(['annotate', 'etcdcluster', 'demo', 'etcd.etcd.io/discard=true']);
    await second.untilSettled({ size: 3 });
    testbed.note(`settled ${seconds(performance.now() - startedMs)} after the annotation`);
    assert.notEqual(second.status().clusterID, clusterID, 'the cluster ID is new');
    const writer = await startWriter(second);
    await assertInvariants(second, {
      size: 3,
      writer,
      quarantined: ['demo-0', 'demo-1', 'demo-2'],
      warnings: [
        ...BLOCKED,
        { about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /DataDiscarded|ForeignData/ },
      ],
    });
  },
);

/** Deletes a cluster, applies it again, and waits until the new cluster is blocked. */
async function applyAgain(first: TestCluster): Promise<TestCluster> {
  const { testbed, space } = first;
  await space.kubectl.must(['delete', 'etcdcluster', 'demo', '--timeout=90s'], { timeoutMs: 120_000 });
  await space.view.until('the Pods are gone', () => space.view.pods('demo').length === 0);
  const second = await applyCluster(testbed, { spec: { size: 3 } });
  await space.view.until(
    'formation is blocked',
    () => condition(second, 'Available', 'False')?.reason === 'FormationBlocked',
  );
  return second;
}

function idsOf(cluster: TestCluster): ReadonlyMap<string, string | undefined> {
  return new Map((cluster.status().members ?? []).map(({ name, id }) => [name, id]));
}

function condition(cluster: TestCluster, type: string, status: string): Condition | undefined {
  return cluster.status().conditions?.find((each) => each.type === type && each.status === status);
}

type DurableState = {
  readonly record: unknown;
  readonly list: MemberList;
  readonly claim: string | undefined;
};

/**
 * Returns the state that must survive the loss. Reads the member list from demo-0 alone, because there is no quorum.
 */
async function readDurableState(cluster: TestCluster): Promise<DurableState> {
  const { space, name } = cluster;
  const gateway = gatewayOf(cluster);
  return {
    record: space.view.record(name),
    list: await gateway.listMembersLocally('demo-0'),
    claim: space.view.claims().get('data-demo-0'),
  };
}

/** Returns the log lines in which an agent removed a member, quarantined data or claimed the seed. */
function destructiveLines({ space }: TestCluster): readonly string[] {
  return space.logs
    .lines('agent')
    .filter(
      ({ line }) =>
        line['membershipCall'] === 'MemberRemove' ||
        line['decision'] === 'set-data-aside' ||
        line['decision'] === 'claim-seed',
    )
    .map(({ line }) => JSON.stringify(line));
}

/**
 * Returns whether a change affects the formation record or a PVC, which could make the loss worse. Pod changes are
 * harmless.
 */
function touchesMembers({ kind, name }: ObservedChange): boolean {
  return kind === 'ConfigMap' ? name === 'demo-formation' : kind === 'PersistentVolumeClaim';
}
