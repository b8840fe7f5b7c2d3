/** Whoever has clusters of an earlier release puts this one over it, and may go back. */

import assert from 'node:assert/strict';
import { FORMAT_1_COMMIT, whyNotBuilt } from '../../../scripts/tools/ensure-earlier-release.ts';
import { applyCluster, type TestCluster } from '../support/a-cluster.ts';
import { startWriter } from '../support/a-writer.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { earlierRelease, installRelease, todaysRelease } from '../support/earlier-release.ts';
import { assertEqualHashes, assertMembers } from '../support/oracle.ts';
import { replacePods } from '../support/replace-pods.ts';
import { withAuth } from '../support/security-mode.ts';
import { type Replacement, watchReplacements } from '../support/watch-replacements.ts';

const SIZE = 3;
/** Six members, one after the other, on two cores. */
const ROLL_MS_MAX = 400_000;

e2eTest(
  'clusters of the first format go over to this release member by member, and back, while clients write',
  { minutes: 25, skip: whyNotBuilt(FORMAT_1_COMMIT) },
  async (ground) => {
    const [before, today] = [await earlierRelease(ground, FORMAT_1_COMMIT), todaysRelease(ground)];
    try {
      await installRelease(ground, before);
      const clusters = [
        await applyCluster(ground, { name: 'plain', spec: { size: SIZE, security: {} } }),
        await applyCluster(ground, { name: 'secured', spec: { size: SIZE, security: withAuth('secured') } }),
      ];
      await Promise.all(clusters.map((cluster) => cluster.untilSettled({ size: SIZE })));
      const writers = await Promise.all(clusters.map((cluster) => startWriter(cluster)));

      await Promise.all(writers.map((writer) => writer.section('this release')));
      const rolls = clusters.map((cluster) => rollOut(cluster));
      await installRelease(ground, today);
      const [plain] = clusters;
      assert.ok(plain);
      const lost = await loseOneBesideOlderOnes(plain);
      assertOneByOne((await Promise.all(rolls)).flat().filter(({ uid }) => uid !== lost));
      await Promise.all(clusters.map(assertMembers));

      await Promise.all(writers.map((writer) => writer.section('the earlier one again')));
      const back = clusters.map((cluster) => rollOut(cluster));
      await installRelease(ground, before);
      assertOneByOne((await Promise.all(back)).flat());
      await Promise.all(writers.map((writer) => writer.finish()));
      for (const cluster of clusters) {
        await assertMembers(cluster);
        await assertEqualHashes(cluster);
      }
    } finally {
      await installRelease(ground, today);
    }
  },
);

/** Resolves with what was replaced once every Pod is of another template than now. */
async function rollOut(cluster: TestCluster): Promise<readonly Replacement[]> {
  const { ground, space, name } = cluster;
  const before = new Map(cluster.pods().map((pod) => [pod.name, pod.revision]));
  const watch = watchReplacements(cluster);
  const isNew = (): boolean =>
    cluster.pods().length === SIZE &&
    cluster.pods().every((pod) => !pod.deleting && pod.revision !== before.get(pod.name));
  await space.view.until(`every Pod of ${name} is of the other release`, isNew, ROLL_MS_MAX);
  await cluster.untilSettled({ size: SIZE });
  const replaced = watch.stop();
  ground.note(`${name}: ${replaced.map(({ pod }) => pod).join(', ')}`);
  return replaced;
}

function assertOneByOne(replaced: readonly Replacement[]): void {
  for (const { pod, others } of replaced) {
    assert.deepEqual(others, [], `Pods that did not serve when ${pod} was replaced`);
  }
}

/**
 * A member of the new release, beside older ones, while the operator replaces the next one. Not before: it cannot know of
 * a deletion in the very moment of its own. Gives the UID of the Pod that was deleted.
 */
async function loseOneBesideOlderOnes(cluster: TestCluster): Promise<string> {
  const first = new Set(cluster.pods().map(({ revision }) => revision));
  const { name, uid } = await cluster.space.view.until('one member is of the new release', () =>
    cluster.pods().find(({ revision, ready, deleting }) => ready && !deleting && !first.has(revision)),
  );
  await cluster.space.view.until('the next one is being replaced', () =>
    cluster.pods().some((pod) => pod.name !== name && (pod.deleting || !first.has(pod.revision))),
  );
  await replacePods(cluster, [name], { claims: true });
  return uid;
}
