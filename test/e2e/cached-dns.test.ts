/** Rollouts while DNS caches still have the old addresses of the replaced Pods. */

import assert from 'node:assert/strict';
import { e2eTest } from './support/e2e-test.ts';
import { NAME, openRelease } from './support/helm-release.ts';
import { applyCluster, type ClusterRef } from './support/test-cluster.ts';
import { startWriter } from './support/writer.ts';

const ROLLOUTS = 3;

e2eTest(
  'the operator stops no member while the others cannot reach each other',
  { minutes: 15 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3, security: {} } });
    await cluster.untilSettled({ size: 3 });
    await restartRepeatedly(cluster);
  },
);

e2eTest(
  'the chart stops no member while the others cannot reach each other',
  { minutes: 15 },
  async (testbed) => {
    await (await openRelease(testbed)).apply({ replicaCount: 3, auth: { rbac: { create: false } } });
    await restartRepeatedly({ testbed, space: testbed.space, name: NAME }, `${NAME}-connection`);
  },
);

async function restartRepeatedly(cluster: ClusterRef, connection?: string): Promise<void> {
  const { kubectl, view, logs } = cluster.space;
  const members = () => [0, 1, 2].map((ordinal) => view.pod(`${cluster.name}-${ordinal}`));
  const writer = await startWriter(cluster, [], connection);

  for (let rollout = 1; rollout <= ROLLOUTS; rollout++) {
    const old = members().map((pod) => pod?.uid);
    await writer.section(`rollout ${rollout}`);
    await kubectl.must(['rollout', 'restart', `statefulset/${cluster.name}`]);
    await view.until(
      'all Pods are replaced',
      () => members().every((pod) => pod?.ready && !old.includes(pod.uid)),
      300_000,
    );
  }

  await writer.finish();
  // A new process campaigns until it finds the leader. One that had a leader campaigns repeatedly only without a quorum.
  const events = logs
    .lines('etcd')
    .flatMap(
      ({ line }) => /newRaft|elected leader|became pre-candidate/.exec(String(line['msg']))?.[0] ?? [],
    );
  assert.ok(events.includes('elected leader'));
  assert.doesNotMatch(events.join(), /elected leader(,became pre-candidate){3}/);
}
