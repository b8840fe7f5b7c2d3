/** Scales clusters, also while an earlier scaling operation is in progress. */

import assert from 'node:assert/strict';
import { e2eTest } from './support/e2e-test.ts';
import type { WarningPattern } from './support/expected-warning.ts';
import { assertInvariants, assertMembers } from './support/oracle.ts';
import { seconds } from './support/seconds.ts';
import { signalContainer } from './support/signal-container.ts';
import { applyCluster, type TestCluster } from './support/test-cluster.ts';
import { startWriter } from './support/writer.ts';

const ROUNDS = 3;
const STAGES = [3, 5, 3, 1, 0, 3] as const;

/** A removed member that returns on its old volume quarantines that data and rejoins as a new member. */
const REJOINED: WarningPattern = {
  about: 'EtcdCluster/demo',
  reason: 'MemberGivesUp',
  message: /RemovedData/,
};

e2eTest(
  'a cluster scales from 1 to 3, 5, 3, 1, 0 and 3, three times on retained volumes, and the members always match the Pods',
  { minutes: 20 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 1 } });
    await cluster.untilSettled({ size: 1 });
    const writer = await startWriter(cluster);
    for (let round = 1; round <= ROUNDS; round++) {
      let size = 1;
      if (round > 1) {
        await scaleTo(cluster, 1);
      }
      const times: string[] = [];
      for (const next of STAGES) {
        await writer.section(`round ${round}, ${size} to ${next}`);
        const tookMs = await scaleTo(cluster, next);
        times.push(`${size}→${next} ${seconds(tookMs)}`);
        size = next;
        if (next > 0) {
          await assertMembers(cluster);
        }
      }
      testbed.note(`round ${round}: ${times.join(', ')}`);
    }
    const retained = [...cluster.space.view.claims().keys()];
    const expected = [0, 1, 2, 3, 4].map((ordinal) => `data-demo-${ordinal}`);
    assert.deepEqual(retained, expected, 'volumes');
    const { history } = cluster.space.view;
    const lost = history.filter(
      ({ kind, change }) => kind === 'PersistentVolumeClaim' && change === 'removed',
    );
    assert.deepEqual(lost, [], 'volumes that were deleted during scaling');
    const quarantined = ['demo-1', 'demo-2', 'demo-3', 'demo-4'];
    // etcd exits if it starts with the data of a removed member, and the kubelet backs off.
    const warnings = [REJOINED, { about: 'Pod', reason: 'BackOff', message: /container etcd/ }];
    await assertInvariants(cluster, { size: 3, writer, quarantined, warnings });
  },
);

/**
 * The scale-down is on hold until enough of the remaining members are voters. A member whose Pod is deleted before it
 * starts is removed by another agent.
 */
const REVERSAL_WARNINGS: readonly WarningPattern[] = [
  { about: 'EtcdCluster/demo', reason: 'ScalingHeld' },
  { about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /OrphanedMember|LearnerNeverStarted/ },
];

e2eTest(
  'a scale-up to 5 is changed to 3 while members are joining, and ends at 3',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 1 } });
    await cluster.untilSettled({ size: 1 });
    const writer = await startWriter(cluster);
    await cluster.edit({ size: 5 });
    await cluster.space.view.until(
      'a second member is listed',
      () => (cluster.status().members ?? []).filter(({ id }) => id !== undefined).length > 1,
    );
    const tookMs = await scaleTo(cluster, 3);
    testbed.note(`at 3 after ${seconds(tookMs)}`);
    await assertInvariants(cluster, { size: 3, writer, warnings: REVERSAL_WARNINGS });
  },
);

e2eTest(
  'a scale-down to 1 is reverted to 3 while members are leaving, and ends at 3',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    const writer = await startWriter(cluster);
    await cluster.edit({ size: 1 });
    await cluster.space.view.until('a Pod is being deleted', () =>
      cluster.pods().some(({ deleting }) => deleting),
    );
    const tookMs = await scaleTo(cluster, 3);
    testbed.note(`at 3 again after ${seconds(tookMs)}`);
    const quarantined = ['demo-1', 'demo-2'];
    // etcd exits if it starts with the data of a removed member, and the kubelet backs off.
    const warnings = [REJOINED, { about: 'Pod', reason: 'BackOff', message: /container etcd/ }];
    await assertInvariants(cluster, { size: 3, writer, quarantined, warnings });
  },
);

e2eTest(
  'kubectl scale etcdcluster grows and shrinks a cluster, and whenScaled: Delete deletes the volumes of removed members',
  { minutes: 10 },
  async (testbed) => {
    const storage = { size: '1Gi', retentionPolicy: { whenScaled: 'Delete' } } as const;
    const cluster = await applyCluster(testbed, { spec: { size: 1, storage } });
    await cluster.untilSettled({ size: 1 });
    const writer = await startWriter(cluster);
    const { kubectl, view } = cluster.space;
    for (const size of [3, 1]) {
      const { generation = 0 } = cluster.object().metadata;
      await kubectl.must(['scale', 'etcdcluster/demo', `--replicas=${size}`]);
      await view.until(
        `size ${size} is observed`,
        () => (cluster.object().metadata.generation ?? 0) > generation,
      );
      testbed.note(`at ${size} after ${seconds(await cluster.untilSettled({ size }))}`);
    }
    await view.until('one volume is left', () => [...view.claims().keys()].join() === 'data-demo-0');
    await assertInvariants(cluster, { size: 1, writer });
  },
);

async function scaleTo(cluster: TestCluster, size: number): Promise<number> {
  const startedMs = performance.now();
  await cluster.edit({ size });
  await cluster.untilSettled({ size });
  return performance.now() - startedMs;
}

/**
 * The operator holds the step from 2 to 1 as soon as it notices that the agent of demo-1 does not respond. The test
 * therefore takes that step too, as if the agent had frozen just after the operator's check.
 */
async function scaleToOneWithFrozenAgent(cluster: TestCluster): Promise<void> {
  const { kubectl, view } = cluster.space;
  await signalContainer(cluster, 'demo-1', 'agent', 'SIGSTOP');
  await cluster.edit({ size: 1 });
  await view.until('demo-2 has left', () => cluster.status().members?.length === 2);
  await kubectl.must(['scale', 'statefulset', 'demo', '--replicas=1']);
}

e2eTest(
  'F41: a voter that cannot leave in time gets its Pod back, and then leaves',
  { minutes: 8 },
  async (testbed) => {
    const podTemplate = { terminationGracePeriodSeconds: 20 };
    const cluster = await applyCluster(testbed, { spec: { size: 3, podTemplate } });
    await cluster.untilSettled({ size: 3 });
    const writer = await startWriter(cluster);
    const { view } = cluster.space;
    const first = view.pod('demo-1')?.uid;

    await scaleToOneWithFrozenAgent(cluster);
    await view.until('demo-1 has a new Pod', () => (view.pod('demo-1')?.uid ?? first) !== first);

    await cluster.untilSettled({ size: 1 });
    await writer.untilMore(20);
    await writer.finish();
  },
);

e2eTest(
  'F46: a scale-down to 1 keeps the quorum if it is reverted while one of two voters is stopping',
  { minutes: 8 },
  async (testbed) => {
    const podTemplate = { terminationGracePeriodSeconds: 90 };
    const cluster = await applyCluster(testbed, { spec: { size: 3, podTemplate } });
    await cluster.untilSettled({ size: 3 });
    const writer = await startWriter(cluster);
    const { view } = cluster.space;
    const memberId = () => cluster.status().members?.find(({ name }) => name === 'demo-1')?.id;
    const first = memberId();

    // The preStop hook reads the size only after the operator has seen the revert.
    await scaleToOneWithFrozenAgent(cluster);
    await view.until('demo-1 is being deleted', () => view.pod('demo-1')?.deleting === true);
    await cluster.edit({ size: 3 });
    await view.until(
      'the revert is observed',
      () => cluster.status().observedGeneration === cluster.object().metadata.generation,
    );
    await signalContainer(cluster, 'demo-1', 'agent', 'SIGCONT');

    await cluster.untilSettled({ size: 3 });
    await writer.finish();
    const outages = view.events().filter(({ reason }) => reason === 'QuorumLost');
    assert.deepEqual(outages, [], 'Events that report an outage');
    assert.notEqual(memberId(), first, 'demo-1 has left and joined again');
  },
);
