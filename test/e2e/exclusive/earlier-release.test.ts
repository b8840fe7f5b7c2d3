/** Upgrades the operator from an earlier release while it manages clusters, and then downgrades it again. */

import assert from 'node:assert/strict';
import { FORMAT_1_COMMIT, whyNotBuilt } from '../../../scripts/tools/ensure-earlier-release.ts';
import { e2eTest } from '../support/e2e-test.ts';
import {
  currentRelease,
  EARLIER_RELEASE,
  earlierRelease,
  installRelease,
} from '../support/earlier-release.ts';
import { assertEqualHashes, assertMembers } from '../support/oracle.ts';
import { assertOneByOne, rollOut, SIZE } from '../support/release-rollout.ts';
import { replacePods } from '../support/replace-pods.ts';
import { withAuth } from '../support/security-mode.ts';
import { applyCluster, type TestCluster } from '../support/test-cluster.ts';
import { startWriter } from '../support/writer.ts';

e2eTest(
  'clusters of format 1 are upgraded to this release and downgraded again, member by member, while clients write',
  { minutes: 25, lenient: EARLIER_RELEASE, skip: whyNotBuilt(FORMAT_1_COMMIT) },
  async (testbed) => {
    const [before, current] = [await earlierRelease(testbed, FORMAT_1_COMMIT), currentRelease(testbed)];
    try {
      await installRelease(testbed, before);
      const clusters = [
        await applyCluster(testbed, { name: 'plain', spec: { size: SIZE, security: {} } }),
        await applyCluster(testbed, { name: 'secured', spec: { size: SIZE, security: withAuth('secured') } }),
      ];
      await Promise.all(clusters.map((cluster) => cluster.untilSettled({ size: SIZE })));
      const writers = await Promise.all(clusters.map((cluster) => startWriter(cluster)));

      await Promise.all(writers.map((writer) => writer.section('this release')));
      const rolls = clusters.map((cluster) => rollOut(cluster));
      await installRelease(testbed, current);
      const [plain] = clusters;
      assert.ok(plain);
      const lost = await loseUpgradedMember(plain);
      assertOneByOne((await Promise.all(rolls)).flat().filter(({ uid }) => uid !== lost));
      await Promise.all(clusters.map(assertMembers));

      await Promise.all(writers.map((writer) => writer.section('the earlier release again')));
      const back = clusters.map((cluster) => rollOut(cluster));
      await installRelease(testbed, before);
      assertOneByOne((await Promise.all(back)).flat());
      await Promise.all(writers.map((writer) => writer.finish()));
      for (const cluster of clusters) {
        await assertMembers(cluster);
        await assertEqualHashes(cluster);
      }
    } finally {
      await installRelease(testbed, current);
    }
  },
);

/**
 * Deletes a member of the new release with its volume, while older members still run. Returns the UID of the deleted
 * Pod. The deletion waits until the operator is replacing the next member, because the operator cannot know about a
 * deletion that is simultaneous with its own.
 */
async function loseUpgradedMember(cluster: TestCluster): Promise<string> {
  const first = new Set(cluster.pods().map(({ revision }) => revision));
  const { name, uid } = await cluster.space.view.until('one member runs the new release', () =>
    cluster.pods().find(({ revision, ready, deleting }) => ready && !deleting && !first.has(revision)),
  );
  await cluster.space.view.until('the next member is being replaced', () =>
    cluster.pods().some((pod) => pod.name !== name && (pod.deleting || !first.has(pod.revision))),
  );
  await replacePods(cluster, [name], { claims: true });
  return uid;
}
