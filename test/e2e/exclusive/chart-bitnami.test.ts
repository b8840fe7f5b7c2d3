/** Switches releases of the real Bitnami chart to the etcd chart and back, with the commands of the manual. */

import assert from 'node:assert/strict';
import type { BitnamiRelease, OldRelease } from '../support/bitnami-release.ts';
import { installBitnami, startReleaseClients, WITHOUT_SOURCES } from '../support/bitnami-release.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { NAME } from '../support/helm-release.ts';
import { membershipOf } from '../support/migration-steps.ts';
import type { Testbed } from '../support/testbed.ts';

const OPTIONS = { minutes: 15, skip: WITHOUT_SOURCES };
const NO_PASSWORD = { auth: { rbac: { create: false } } };
const CHART_8: OldRelease = { chart: '8.12.0', helm: 3, values: { replicaCount: 3, ...NO_PASSWORD } };
const CHART_9: OldRelease = { chart: '9.7.3', helm: 4, values: { replicaCount: 3 } };
const CHART_12: OldRelease = { chart: '12.0.18', helm: 4, values: { replicaCount: 3 } };

/** Runs `steps` under a writer, a watcher and a lease holder. Without a quorum, only the writer keeps running. */
async function underLoad(
  testbed: Testbed,
  old: OldRelease,
  steps: (release: BitnamiRelease, members: () => Promise<readonly string[]>) => Promise<unknown>,
  check: 'finish' | 'finishWrites' = 'finish',
): Promise<void> {
  const release = await installBitnami(testbed, old);
  const clients = await startReleaseClients(testbed, release);
  const { clusterId } = await membershipOf(clients.etcdctl);
  await steps(release, async () => (await membershipOf(clients.etcdctl)).members);
  await clients[check]();
  assert.equal((await membershipOf(clients.etcdctl)).clusterId, clusterId);
  const voters = (await clients.etcdctl('member', 'list')).match(/, started, .*, false$/gm);
  assert.equal(voters?.length, old.values.replicaCount);
}

async function switchByPage(release: BitnamiRelease): Promise<void> {
  await release.run('Switch');
  await release.assertPodsOf('quorate');
  await release.run('Check that the switch has ended');
}

async function returnByPage(release: BitnamiRelease, heading = 'Roll back'): Promise<void> {
  await release.run(heading);
  await release.assertPodsOf('bitnami');
}

/** Starts a switch that cannot go on, because only `count` new Pods can be scheduled. */
async function stallSwitch(
  { space: { view } }: Testbed,
  release: BitnamiRelease,
  count: 0 | 1,
): Promise<void> {
  const podLabels = { switched: 'yes' };
  const term = { topologyKey: 'kubernetes.io/os', labelSelector: { matchLabels: podLabels } };
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  const obstacle = count === 0 ? { resources: { requests: { cpu: '10000' } } } : { affinity };
  assert.match(await release.upgrade({ podLabels, ...obstacle }), /^exit 0/);
  const isPending = () => view.pod(`${NAME}-${2 - count}`)?.labels['switched'] !== undefined;
  await view.until('a new Pod cannot be scheduled', isPending, 180_000);
}

e2eTest(
  'chart 8 with its preStop hook and no password switches, rolls back and switches again',
  OPTIONS,
  (testbed) =>
    underLoad(testbed, CHART_8, async (release, members) => {
      await switchByPage(release);
      const switched = await members();
      await returnByPage(release);
      assert.deepEqual(await members(), switched, 'the old scripts keep the data of the new members');
      await switchByPage(release);
    }),
);

e2eTest(
  'chart 9 with its preStop hook and a password switches, and returns after an upgrade',
  OPTIONS,
  (testbed) =>
    underLoad(testbed, CHART_9, async (release) => {
      const before = release.podUids();
      const wrong = { auth: { rbac: { rootPassword: 'another' } } };
      assert.match(await release.upgrade(wrong), /^exit 1.*etcd rejects the root password/s);
      assert.deepEqual(release.podUids(), before);
      await switchByPage(release);
      const switched = release.podUids();
      assert.match(await release.upgrade({}, '--wait', '--wait-for-jobs'), /^exit 0/);
      assert.match((await release.rollBack()).stderr, /StatefulSet/);
      assert.match(await release.upgrade({}, '--wait', '--wait-for-jobs'), /^exit 0/);
      assert.deepEqual(
        release.podUids(),
        switched,
        'neither the upgrade nor the failed rollback restarts a Pod',
      );
      await returnByPage(release, 'Return after a later upgrade');
    }),
);

e2eTest('chart 12 switches with the same members, and rolls back', OPTIONS, (testbed) =>
  underLoad(testbed, CHART_12, async (release, members) => {
    const before = await members();
    await switchByPage(release);
    assert.deepEqual(await members(), before);
    await returnByPage(release);
    assert.deepEqual(await members(), before);
  }),
);

for (const [old, count] of [
  [{ ...CHART_8, helm: 4 }, 0],
  [{ ...CHART_9, helm: 3 }, 1],
  [{ ...CHART_12, helm: 3 }, 1],
] as const) {
  e2eTest(
    `chart ${old.chart} rolls back in the middle of a switch, with ${count} new members`,
    OPTIONS,
    (testbed) =>
      underLoad(
        testbed,
        old,
        async (release) => {
          await stallSwitch(testbed, release, count);
          await returnByPage(release);
        },
        count === 0 ? 'finish' : 'finishWrites',
      ),
  );
}
