/** Switches releases of the real Bitnami chart to the etcd chart and back, with the commands of the manual. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { parse } from 'yaml';
import { render } from '../integration/render-etcd-chart.ts';
import type { BitnamiRelease, OldRelease } from './support/bitnami-release.ts';
import {
  installBitnami,
  loadBitnamiImage,
  SOURCES,
  startReleaseClients,
  WITHOUT_SOURCES,
} from './support/bitnami-release.ts';
import { migrateWithTls } from './support/bitnami-tls.ts';
import { e2eTest } from './support/e2e-test.ts';
import { NAME } from './support/helm-release.ts';
import { membershipOf } from './support/migration-steps.ts';
import { resourcesWith } from './support/resources.ts';
import type { Testbed } from './support/testbed.ts';

const OPTIONS = {
  minutes: 15,
  lenient: 'the older charts have no NetworkPolicy and no resources',
  skip: WITHOUT_SOURCES,
};
const NO_PASSWORD = { auth: { rbac: { create: false } } };
const CHART_8: OldRelease = { chart: '8.12.0', helm: 3, values: { replicaCount: 3, ...NO_PASSWORD } };
const CHART_9: OldRelease = { chart: '9.7.3', helm: 4, values: { replicaCount: 3 } };
const CHART_12: OldRelease = { chart: '12.0.18', helm: 4, values: { replicaCount: 3 } };

/** Runs `steps` under a writer, a watcher and a lease holder. */
async function underLoad(
  testbed: Testbed,
  old: OldRelease,
  steps: (release: BitnamiRelease, members: () => Promise<readonly string[]>) => Promise<unknown>,
): Promise<void> {
  const release = await installBitnami(testbed, old);
  const clients = await startReleaseClients(testbed, release);
  const { clusterId } = await membershipOf(clients.etcdctl);
  await steps(release, async () => (await membershipOf(clients.etcdctl)).members);
  await clients.finish();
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
  const obstacle = count === 0 ? { resources: resourcesWith({ cpu: '10000' }) } : { affinity };
  assert.match(await release.upgrade({ podLabels, ...obstacle }), /^exit 0/);
  const isPending = () => view.pod(`${NAME}-${2 - count}`)?.labels['switched'] !== undefined;
  await view.until('a new Pod cannot be scheduled', isPending, 180_000);
  assert.match(await release.upgrade({ podLabels, ...obstacle }), /^exit 0/, 'a retry keeps the way back');
}

async function upgrade(release: BitnamiRelease, values: object, expected: RegExp): Promise<void> {
  assert.match(await release.upgrade(values, '--wait', '--wait-for-jobs'), expected);
}

function testCompleteSwitches(): void {
  e2eTest(
    'chart 8, with its preStop hook and no password, rolls back and switches again',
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

  e2eTest('chart 9, with its preStop hook and a password, returns after an upgrade', OPTIONS, (testbed) =>
    underLoad(testbed, CHART_9, async (release) => {
      const before = release.podUids();
      await upgrade(release, { auth: { rbac: { rootPassword: 'other' } } }, /etcd rejects the root password/);
      assert.deepEqual(release.podUids(), before);
      await switchByPage(release);
      const switched = release.podUids();
      await upgrade(release, {}, /^exit 0/);
      assert.deepEqual(release.podUids(), switched, 'an upgrade restarts no Pod');
      await returnByPage(release, 'Return if the StatefulSet was replaced');
    }),
  );

  e2eTest('chart 12 keeps its members, rolls back and switches again', OPTIONS, (testbed) =>
    underLoad(testbed, CHART_12, async (release, members) => {
      const before = await members();
      await switchByPage(release);
      await returnByPage(release);
      await switchByPage(release);
      assert.deepEqual(await members(), before);
    }),
  );
}

function testRollbacksInTheMiddle(): void {
  for (const [old, count] of [
    [{ ...CHART_8, helm: 4 }, 0],
    [{ ...CHART_9, helm: 3 }, 1],
    [{ ...CHART_12, helm: 3 }, 1],
  ] as const) {
    e2eTest(`chart ${old.chart} returns in the middle of a switch`, OPTIONS, (testbed) =>
      underLoad(testbed, old, async (release) => {
        await stallSwitch(testbed, release, count);
        await returnByPage(release);
      }),
    );
  }
}

function testOtherReleases(): void {
  e2eTest(
    'chart 9 keeps its image of etcd 3.5, and replaces a volume that is lost meanwhile',
    OPTIONS,
    (testbed) =>
      underLoad(testbed, CHART_9, async (release, members) => {
        const { kubectl } = testbed.space;
        const before = await members();
        const tag = release.image.split(':')[1];
        await loadBitnamiImage(testbed, '9.7.3', `quorate.test/bitnami/etcd:${tag}`);
        // Kubernetes deletes the PVC when the switch replaces the Pod.
        await kubectl.must(['delete', 'pvc', `data-${NAME}-2`, '--wait=false']);
        await release.run('Switch', { version: '', image: { registry: 'quorate.test', tag } });
        await release.assertPodsOf('quorate');
        assert.notEqual((await members())[2], before[2]);
      }),
  );

  e2eTest('three members without PVCs keep their data', OPTIONS, (testbed) => {
    const values = { replicaCount: 3, persistence: { enabled: false } };
    return underLoad(testbed, { ...CHART_12, values }, switchByPage);
  });

  e2eTest(
    'one member is not stopped for a wrong image, and switches and returns',
    OPTIONS,
    async (testbed) => {
      const release = await installBitnami(testbed, { ...CHART_12, values: { replicaCount: 1 } });
      const clients = await startReleaseClients(testbed, release);
      const before = release.podUids();
      const image = (repository: string) => ({
        image: { registry: 'quorate.test', repository, tag: 'v3.6.16' },
      });
      const missing = await release.upgrade(image('missing'), '--rollback-on-failure', '--timeout=20s');
      assert.match(missing, /has been rolled back/);
      await upgrade(release, { ...image('missing'), skipHealthChecks: true }, /Set skipHealthChecks=false/);
      await loadBitnamiImage(testbed, '9.7.3', 'quorate.test/older:v3.6.16');
      await upgrade(release, image('older'), /image contains version 3\.5\./);
      assert.deepEqual(release.podUids(), before);
      await switchByPage(release);
      await clients.finish();
      // The lease expires now, because etcd runs long before the old Pod is first probed.
      await returnByPage(release);
      await clients.finishWrites();
    },
  );

  e2eTest('a release with TLS is refused, and migrates to an EtcdCluster', OPTIONS, migrateWithTls);
}

// The tests mostly wait for the probes of the old Pods, so they run together.
describe('a release of the Bitnami chart', () => {
  testCompleteSwitches();
  testRollbacksInTheMiddle();
  testOtherReleases();
});

it('classifies every value of the real charts, and accepts their defaults', { skip: WITHOUT_SOURCES }, () => {
  for (const { chart } of [CHART_8, CHART_9, CHART_12]) {
    const defaults = parse(readFileSync(join(SOURCES ?? '', chart, 'chart', 'values.yaml'), 'utf8'), {
      uniqueKeys: false,
    });
    assert.doesNotMatch(render(defaults).notes, /is unknown/, chart);
  }
});
