/** Follows the rollout of another release of quorate. */

import assert from 'node:assert/strict';
import type { TestCluster } from './test-cluster.ts';
import { type Replacement, watchReplacements } from './watch-replacements.ts';

export const SIZE = 3;
/** Covers the replacement of six members, one at a time, on two CPU cores. */
const ROLL_MS_MAX = 400_000;

/** Waits until every Pod has a new template revision, and returns the replacements. */
export async function rollOut(cluster: TestCluster): Promise<readonly Replacement[]> {
  const { testbed, space, name } = cluster;
  const before = new Map(cluster.pods().map((pod) => [pod.name, pod.revision]));
  const watch = watchReplacements(cluster);
  const isNew = (): boolean =>
    cluster.pods().length === SIZE &&
    cluster.pods().every((pod) => !pod.deleting && pod.revision !== before.get(pod.name));
  await space.view.until(`every Pod of ${name} runs the other release`, isNew, ROLL_MS_MAX);
  await cluster.untilSettled({ size: SIZE });
  const replaced = watch.stop();
  testbed.note(`${name}: ${replaced.map(({ pod }) => pod).join(', ')}`);
  return replaced;
}

export function assertOneByOne(replaced: readonly Replacement[]): void {
  for (const { pod, others } of replaced) {
    assert.deepEqual(others, [], `Pods that did not serve when ${pod} was replaced`);
  }
}
