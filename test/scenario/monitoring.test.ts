/** Checks that every alert and dashboard panel queries only metrics and labels that a real cluster serves. */

import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { ALERTS } from '../../scripts/monitoring/alerts.ts';
import { SECTIONS } from '../../scripts/monitoring/dashboard-panels.ts';
import { archiveMetricsOf, NO_ARCHIVE } from '../../src/jobs/continuous-backup/continuous-backup-state.ts';
import { parseAgentStatus } from '../../src/model/agent-status.ts';
import { computeMetricValues } from '../../src/operator/cluster/status/compute-metric-values.ts';
import { createOperatorMetrics } from '../../src/operator/operator-metrics.ts';
import { PORTS } from '../../src/resources/ports.ts';
import { readRestore } from '../../src/resources/read/parse-restore-resource.ts';
import { pause } from '../../src/runtime/abort-signals.ts';
import { CLUSTER } from '../support/member-view-fixture.ts';
import { type Served, servedBy, unservedIn } from '../support/metrics-in-queries.ts';
import { anObservedCluster } from '../support/observed-cluster-fixture.ts';
import { anAgentReport } from '../support/observed-objects-fixture.ts';
import { scrapeText } from '../support/scrape-text.ts';
import { type Scenario, startCluster } from './support/cluster-fixture.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

const POD_LABELS = ['cluster', 'namespace', 'member', 'job'];
const SIZE = 3;

async function read(
  t: TestContext,
  scenario: Scenario,
  ordinal: number,
  portAndPath: string,
): Promise<string> {
  const { hostname } = new URL(scenario.clientUrl(ordinal));
  const answer = await fetch(`http://${hostname}:${portAndPath}`, { signal: t.signal });
  assert.equal(answer.status, 200, portAndPath);
  return answer.text();
}

/** Returns the operator's metrics for the statuses of these agents. */
async function readOperatorMetrics(t: TestContext, scenario: Scenario): Promise<string> {
  let seen = anObservedCluster(SIZE);
  for (let ordinal = 0; ordinal < SIZE; ordinal += 1) {
    const status = parseAgentStatus(JSON.parse(await read(t, scenario, ordinal, `${PORTS.agent}/status`)));
    assert.ok(!('invalid' in status));
    const agent = anAgentReport({ ...status, etcd: { ...status.etcd, clusterId: CLUSTER } });
    seen = seen.pod(ordinal, { uid: status.podUid, agent });
  }
  const metrics = createOperatorMetrics(() => 0);
  const stats = computeMetricValues(seen.observed, seen.plan, seen.status);
  const learner = { name: 'demo-3', isLearner: true, serves: false, agentAnswers: true };
  const lastRun = { sizeBytes: 1, durationMs: 1 };
  const times = { createdAtMs: 0, lastSuccessMs: 0, lastVerifiedMs: 0 };
  metrics.setCluster({ namespace: 'default', cluster: 'demo', members: SIZE, isHealthy: true });
  metrics.setStats('default', 'demo', { ...stats, members: [...stats.members, learner] });
  metrics.setCertificates('default', 'demo', [{ certificate: 'peer', secret: 'x', notAfterMs: 1 }]);
  metrics.setSchedules('default', 'demo', [
    { name: 'nightly', late: undefined, isContinuous: true, lastRun, ...times },
  ]);
  const spec = { clusterName: 'demo', backupName: 'nightly', dryRun: true, schedule: '@daily' };
  const metadata = { name: 'daily', namespace: 'default', uid: 'u', resourceVersion: '1' };
  metrics.followRehearsals(() => [readRestore({ metadata, spec })]);
  metrics.followUpgrades(() => ({ queued: 0, rolling: 0, failing: 0 }));
  metrics.observeQueue({ kind: 'finished', key: 'default/demo', result: 'again', durationMs: 1 });
  return scrapeText(metrics);
}

/** Returns etcd's metrics. Waits for the first peer round-trip measurement, which etcd takes after 30 s. */
async function readEtcdMetrics(t: TestContext, scenario: Scenario): Promise<string> {
  for (;;) {
    const text = await read(t, scenario, 0, `${PORTS.metrics}/metrics`);
    if (text.includes('\netcd_network_peer_round_trip_time_seconds_bucket{')) {
      return text;
    }
    await pause(1_000, t.signal);
  }
}

async function collectServedMetrics(t: TestContext): Promise<Served> {
  const scenario = await startCluster(t, { size: SIZE });
  await waitUntilHealthy(scenario, SIZE);
  const archive = archiveMetricsOf({ ...NO_ARCHIVE, confirmedAtMs: 0 }, 1_000);
  return new Map([
    ['ALERTS', new Set(['alertname', 'alertstate', 'severity', ...POD_LABELS])],
    ...servedBy(await read(t, scenario, 0, `${PORTS.agentMetrics}/metrics`), POD_LABELS),
    ...servedBy(archive, ['cluster', 'namespace', 'backup']),
    // Order matters: after the agents, which use the same certificate metric, and before etcd, whose memory is queried.
    ...servedBy(await readOperatorMetrics(t, scenario)),
    ...servedBy(await readEtcdMetrics(t, scenario), POD_LABELS),
  ]);
}

describe('the metrics of a real cluster', () => {
  it('include everything that the alerts and the dashboard query', async (t) => {
    const served = await collectServedMetrics(t);
    const queries = [
      ...ALERTS.map(({ expression }) => expression),
      ...SECTIONS.flatMap(({ panels }) => panels.flatMap(({ queries: own }) => Object.values(own))),
    ];
    assert.ok(queries.length > 40);
    assert.deepEqual(
      queries.flatMap((query) => unservedIn(query, served)),
      [],
    );
    assert.deepEqual(unservedIn('sum by (zone) (etcd_x{a="b"}) / etcd_cluster_size{zone!="1"}', served), [
      'etcd_x',
      'etcd_cluster_size{zone}',
      'by zone',
    ]);
  });
});
