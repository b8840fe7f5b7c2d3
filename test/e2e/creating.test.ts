/** Creates clusters and checks that they serve. */
import assert from 'node:assert/strict';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { seconds } from './support/seconds.ts';
import { applyCluster } from './support/test-cluster.ts';
import { startWriter } from './support/writer.ts';

const AVAILABLE_SECONDS_MAX = 90;
/** Seven members and their agents start slowly on two busy CPU cores. */
const TIMEOUT_MS_PER_MEMBER = 40_000;

for (const size of [1, 3, 5, 7]) {
  e2eTest(
    `a cluster of ${size} that is applied becomes available, and every member votes`,
    { minutes: 8 },
    async (testbed) => {
      const startedMs = performance.now();
      const cluster = await applyCluster(testbed, { spec: { size } });
      await cluster.waitFor('condition=Available', AVAILABLE_SECONDS_MAX);
      testbed.note(`available after ${seconds(performance.now() - startedMs)}`);
      await cluster.untilSettled({ size }, TIMEOUT_MS_PER_MEMBER * (size + 1));
      testbed.note(`settled after ${seconds(performance.now() - startedMs)}`);
      const writer = await startWriter(cluster);
      await writer.untilMore(100);
      await assertInvariants(cluster, { size, writer });
    },
  );
}

e2eTest(
  'two clusters with the same name in two namespaces are independent',
  { minutes: 8, namespaces: 2 },
  async (testbed) => {
    const clusters = await Promise.all(
      testbed.spaces.map((space) => applyCluster(testbed, { space, spec: { size: 3 } })),
    );
    await Promise.all(clusters.map((cluster) => cluster.untilSettled({ size: 3 })));
    const writers = await Promise.all(clusters.map((cluster) => startWriter(cluster)));
    const ids = clusters.map((cluster) => cluster.status().clusterID);
    assert.equal(new Set(ids).size, 2, `cluster IDs ${ids.join(', ')}`);
    for (const [index, cluster] of clusters.entries()) {
      const writer = writers[index];
      await writer?.untilMore(50);
      await assertInvariants(cluster, { size: 3, ...(writer === undefined ? {} : { writer }) });
    }
  },
);
