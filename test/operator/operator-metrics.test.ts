import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ClusterStats } from '../../src/operator/cluster/status/compute-metric-values.ts';
import { createOperatorMetrics } from '../../src/operator/operator-metrics.ts';
import { scrapeText } from '../support/scrape-text.ts';

/** Returns the series of a metric, such as `etcd_cluster_size{…} 3`. */
async function seriesOf(
  metrics: ReturnType<typeof createOperatorMetrics>,
  name: string,
): Promise<readonly string[]> {
  const lines = (await scrapeText(metrics)).split('\n');
  return lines.filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `));
}

describe('the metrics of the operator', () => {
  it('include two gauges per cluster, under the names that existing dashboards use', async () => {
    const metrics = createOperatorMetrics(() => 0);
    metrics.setCluster({ namespace: 'a', cluster: 'demo', members: 3, isHealthy: true });
    metrics.setCluster({ namespace: 'b', cluster: 'demo', members: 1, isHealthy: false });
    assert.deepEqual(await seriesOf(metrics, 'etcd_cluster_size'), [
      'etcd_cluster_size{namespace="a",cluster="demo"} 3',
      'etcd_cluster_size{namespace="b",cluster="demo"} 1',
    ]);
    assert.deepEqual(await seriesOf(metrics, 'etcd_cluster_health'), [
      'etcd_cluster_health{namespace="a",cluster="demo"} 1',
      'etcd_cluster_health{namespace="b",cluster="demo"} 0',
    ]);
  });

  it('drop only the cluster that was deleted', async () => {
    const metrics = createOperatorMetrics(() => 0);
    for (const namespace of ['a', 'b']) {
      metrics.setCluster({ namespace, cluster: 'demo', members: 3, isHealthy: true });
    }
    metrics.forgetCluster('a', 'demo');
    assert.deepEqual(await seriesOf(metrics, 'etcd_cluster_size'), [
      'etcd_cluster_size{namespace="b",cluster="demo"} 3',
    ]);
  });

  it('drop all clusters when this process loses leadership', async () => {
    const metrics = createOperatorMetrics(() => 0);
    const expiry = { certificate: 'peer', secret: 'demo-peer-tls', notAfterMs: 90_000 } as const;
    const nightly = { name: 'nightly', lastSuccessMs: 90_000, lastVerifiedMs: 90_000, late: undefined };
    metrics.setCluster({ namespace: 'a', cluster: 'demo', members: 3, isHealthy: false });
    metrics.setCertificates('a', 'demo', [expiry]);
    metrics.setSchedules('a', 'demo', [nightly]);
    const countSeries = async (): Promise<number> =>
      [...(await scrapeText(metrics)).matchAll(/cluster="demo"/g)].length;
    assert.ok((await countSeries()) >= 5);
    metrics.forgetClusters();
    assert.equal(await countSeries(), 0);
  });

  it('count down to the expiry of each certificate, and drop those of a deleted cluster', async () => {
    let nowMs = 0;
    const metrics = createOperatorMetrics(
      () => 0,
      () => nowMs,
    );
    const expiry = { certificate: 'peer', secret: 'demo-peer-tls', notAfterMs: 90_000 } as const;
    metrics.setCertificates('a', 'demo', [expiry]);
    const series = 'quorate_certificate_expiry_seconds{cluster="demo",namespace="a",certificate="peer"}';
    assert.deepEqual(await seriesOf(metrics, 'quorate_certificate_expiry_seconds'), [`${series} 90`]);
    nowMs = 100_000;
    assert.deepEqual(await seriesOf(metrics, 'quorate_certificate_expiry_seconds'), [`${series} -10`]);
    metrics.forgetCluster('a', 'demo');
    assert.deepEqual(await seriesOf(metrics, 'quorate_certificate_expiry_seconds'), []);
  });

  it('show the last successful backup and restore test of each schedule', async () => {
    const metrics = createOperatorMetrics(() => 0);
    const nightly = { name: 'nightly', lastSuccessMs: 90_000, lastVerifiedMs: undefined, late: undefined };
    metrics.setSchedules('a', 'demo', [nightly]);
    assert.deepEqual(await seriesOf(metrics, 'quorate_backup_last_success_timestamp_seconds'), [
      'quorate_backup_last_success_timestamp_seconds{cluster="demo",namespace="a",backup="nightly"} 90',
    ]);
    assert.deepEqual(await seriesOf(metrics, 'quorate_backup_last_verified_timestamp_seconds'), []);
    metrics.forgetCluster('a', 'demo');
    assert.deepEqual(await seriesOf(metrics, 'quorate_backup_last_success_timestamp_seconds'), []);
  });

  it('show the last observed state of a cluster and its members, and since when a member has been a learner', async () => {
    const metrics = createOperatorMetrics(() => 0);
    const member = { name: 'demo-0', isLearner: false, serves: true, agentAnswers: undefined };
    const stats = (observedAtMs: number, isLearner: boolean): ClusterStats => ({
      observedAtMs,
      desiredSize: 2,
      listed: 2,
      voting: 1,
      serving: 1,
      spareVoters: 0,
      needsHuman: false,
      hasKnownBugs: false,
      isSuperseded: false,
      database: undefined,
      members: [member, { ...member, name: 'demo-1', isLearner, serves: !isLearner, agentAnswers: true }],
    });
    metrics.setStats('a', 'demo', stats(60_000, true));
    metrics.setStats('a', 'demo', stats(90_000, true));
    const labels = '{cluster="demo",namespace="a"';
    const since = 'quorate_member_learner_since_timestamp_seconds';
    assert.deepEqual(await seriesOf(metrics, since), [`${since}${labels},member="demo-1"} 60`]);
    assert.deepEqual(await seriesOf(metrics, 'quorate_member_agent_answering'), [
      `quorate_member_agent_answering${labels},member="demo-1"} 1`,
    ]);
    assert.deepEqual(await seriesOf(metrics, 'quorate_cluster_needs_human'), [
      `quorate_cluster_needs_human${labels}} 0`,
    ]);
    assert.deepEqual(await seriesOf(metrics, 'quorate_cluster_database_size_bytes'), []);
    metrics.setStats('a', 'demo', stats(95_000, false));
    assert.deepEqual(await seriesOf(metrics, since), []);
  });

  it('omit the health of a cluster that is not expected to serve', async () => {
    const metrics = createOperatorMetrics(() => 0);
    metrics.setCluster({ namespace: 'a', cluster: 'demo', members: 3, isHealthy: false });
    metrics.setCluster({ namespace: 'a', cluster: 'demo', members: 3, isHealthy: undefined });
    assert.deepEqual(await seriesOf(metrics, 'etcd_cluster_health'), []);
    assert.equal((await seriesOf(metrics, 'etcd_cluster_size')).length, 1);
  });

  it('count reconciles by result, and show the queue depth', async () => {
    const metrics = createOperatorMetrics(() => 7);
    for (const result of ['again', 'again', 'failed', 'thrown'] as const) {
      metrics.observeQueue({ kind: 'finished', key: 'a/demo', result, durationMs: 30 });
    }
    metrics.observeQueue({ kind: 'started', key: 'a/demo', waitedMs: 1 });
    assert.deepEqual(await seriesOf(metrics, 'quorate_operator_reconciles_total'), [
      'quorate_operator_reconciles_total{result="again"} 2',
      'quorate_operator_reconciles_total{result="failed"} 1',
      'quorate_operator_reconciles_total{result="thrown"} 1',
    ]);
    assert.deepEqual(await seriesOf(metrics, 'quorate_operator_queue_depth'), [
      'quorate_operator_queue_depth 7',
    ]);
    assert.deepEqual(await seriesOf(metrics, 'quorate_operator_reconcile_duration_seconds_count'), [
      'quorate_operator_reconcile_duration_seconds_count 4',
    ]);
  });

  it('are generated in small pieces for a large fleet, from the state at the start of the scrape', async () => {
    const metrics = createOperatorMetrics(() => 0);
    const clusters = Array.from({ length: 2_000 }, (_, index) => `etcd-${index}`);
    let reads = 0;
    const schedule = {
      name: 'nightly',
      lastVerifiedMs: undefined,
      late: undefined,
      get lastSuccessMs() {
        reads += 1;
        return 90_000;
      },
    };
    for (const cluster of clusters) {
      metrics.setSchedules('a', cluster, [schedule]);
    }

    const scrape = await metrics.scrape();
    metrics.forgetClusters();
    const series: string[] = [];
    for (const piece of scrape) {
      series.push(...(piece.match(/^quorate_backup_last_success.*/gm) ?? []));
      assert.ok(piece.length < 20_000, `a piece has ${piece.length} characters`);
      assert.equal(reads, series.length, 'no series is computed before its piece');
    }
    const name = 'quorate_backup_last_success_timestamp_seconds';
    assert.deepEqual(
      series,
      clusters.map((cluster) => `${name}{cluster="${cluster}",namespace="a",backup="nightly"} 90`),
    );
  });

  it('escape the values of labels', async () => {
    const metrics = createOperatorMetrics(() => 0);
    const schedule = { name: 'a"b\\c\nd', lastSuccessMs: 0, lastVerifiedMs: 0, late: undefined };
    metrics.setSchedules('a', 'demo', [schedule]);
    assert.deepEqual(await seriesOf(metrics, 'quorate_backup_late'), [
      String.raw`quorate_backup_late{cluster="demo",namespace="a",backup="a\"b\\c\nd"} 0`,
    ]);
  });

  it('are not shared between two operator instances', async () => {
    const [one, other] = [createOperatorMetrics(() => 0), createOperatorMetrics(() => 0)];
    one.setCluster({ namespace: 'a', cluster: 'demo', members: 3, isHealthy: true });
    assert.deepEqual(await seriesOf(other, 'etcd_cluster_size'), []);
  });
});
