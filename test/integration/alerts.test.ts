/** Evaluates the alerts with promtool on the operator's real metrics, to check when each alert fires and when not. */
import assert from 'node:assert/strict';
import { before, describe, it, type TestContext } from 'node:test';
import { ALERTS } from '../../scripts/monitoring/alerts.ts';
import { SECTIONS } from '../../scripts/monitoring/dashboard-panels.ts';
import { renderRuleFile } from '../../scripts/monitoring/rule-file.ts';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { PROMTOOL } from '../../scripts/tools/go-tools.ts';
import { type AnObservedCluster, anObservedCluster } from '../support/observed-cluster-fixture.ts';
import { aRow } from '../support/observed-objects-fixture.ts';
import { promtool } from '../support/promtool.ts';
import { type Span, scrapedSeries } from '../support/scraped-series.ts';

/** Only the first build of promtool takes this long. */
const BUILD_TIMEOUT_MS = 20 * 60_000;
const DAY_MS = 86_400_000;

const healthy = anObservedCluster(3);
const CLUSTER = { cluster: 'demo', namespace: 'default' };
const member = (name: string) => ({ ...CLUSTER, member: name });
const backup = { ...CLUSTER, backup: 'nightly' };
const withFullDatabase = healthy.withAgentStatus(1, {
  etcd: { dbSizeBytes: 900, dbSizeInUseBytes: 100, quotaBytes: 1_000 },
});
const withOldEtcd = [0, 1, 2].reduce(
  (cluster, ordinal) => cluster.withAgentStatus(ordinal, { etcd: { version: '3.6.3' } }),
  healthy.withSpec({ version: '3.6.3' }),
);
const withLearner = healthy.learner(2).listing(aRow(0), aRow(1), aRow(2, 'Learner'));

type Case = {
  readonly state: Omit<Span, 'minutes'>;
  readonly labels: Readonly<Record<string, string>>;
  /** The number of minutes in this state after which the alert fires. It must not fire a minute earlier. */
  readonly after: number;
  /** The formatted `$value` in the description. */
  readonly value?: string;
};

const CASES: Readonly<Record<string, Case>> = {
  EtcdClusterDown: {
    state: { cluster: healthy.gated(0, 'QuorumLost').gated(1, 'EtcdFails').gated(2, 'EtcdFails') },
    labels: CLUSTER,
    after: 5,
  },
  EtcdNoLeader: {
    state: {
      cluster: healthy,
      others: Object.fromEntries([0, 1, 2].map((each) => [hasLeaderSeries(each), 0])),
    },
    labels: CLUSTER,
    after: 1,
  },
  EtcdQuorumAtRisk: { state: { cluster: healthy.gated(2, 'EtcdStarting') }, labels: CLUSTER, after: 10 },
  EtcdMemberDown: { state: { cluster: healthy.withoutPod(2) }, labels: member('demo-2'), after: 10 },
  EtcdLearnerStuck: { state: { cluster: withLearner }, labels: member('demo-2'), after: 17 },
  EtcdAgentSilent: {
    state: { cluster: healthy.withUnreachableAgents(1) },
    labels: member('demo-1'),
    after: 10,
  },
  EtcdNeedsHuman: { state: { cluster: healthy.gated(2, 'DataUnreadable') }, labels: CLUSTER, after: 10 },
  EtcdOperatorSilent: { state: { cluster: undefined }, labels: {}, after: 10 },
  EtcdOperatorUpgradeStopped: {
    state: { cluster: healthy, upgrades: { queued: 7, rolling: 0, failing: 1 } },
    labels: {},
    after: 10,
  },
  EtcdStatusOutdated: { state: { cluster: healthy, isUnobserved: true }, labels: CLUSTER, after: 25 },
  EtcdNotScraped: { state: { cluster: healthy, isUnscraped: true }, labels: CLUSTER, after: 30 },
  EtcdDatabaseNearQuota: { state: { cluster: withFullDatabase }, labels: CLUSTER, after: 10, value: '90%' },
  EtcdDiskSlow: {
    state: { cluster: healthy, syncSeconds: 1 },
    labels: member('demo-0'),
    after: 10,
    value: '995ms',
  },
  EtcdLeaderFlapping: { state: { cluster: healthy, elections: 1 }, labels: CLUSTER, after: 8, value: '9' },
  EtcdBackupStale: {
    state: { cluster: healthy, schedule: { late: 'the last backup failed' } },
    labels: backup,
    after: 5,
  },
  EtcdBackupUnverified: {
    state: { cluster: healthy, schedule: { createdAtMs: -32 * DAY_MS, lastVerifiedMs: undefined } },
    labels: backup,
    after: 60,
  },
  EtcdArchiveBehind: {
    state: { cluster: healthy, schedule: { isContinuous: true } },
    labels: backup,
    after: 10,
  },
  EtcdRehearsalFailing: {
    state: { cluster: healthy, rehearsal: 'Failed' },
    labels: { ...CLUSTER, restore: 'hourly' },
    after: 5,
  },
  EtcdClusterSuperseded: {
    state: { cluster: healthy, takeover: { clusterID: 'a1', time: '2026-03-01T12:00:00Z', revision: 7 } },
    labels: CLUSTER,
    after: 1,
  },
  EtcdCertificateExpiring: {
    state: {
      cluster: healthy,
      expiries: [{ certificate: 'server', secret: 'demo-server-tls', notAfterMs: 3 * DAY_MS }],
    },
    labels: { ...CLUSTER, certificate: 'server' },
    after: 60,
    value: '2d 22h 30m 0s',
  },
  EtcdCaNotLoaded: {
    state: {
      cluster: healthy,
      others: { 'quorate_certificate_ca_outdated{cluster="demo",namespace="default",member="demo-0"}': 1 },
    },
    labels: CLUSTER,
    after: 30,
  },
  EtcdVersionHasKnownBugs: { state: { cluster: withOldEtcd }, labels: CLUSTER, after: 60 },
};

const HEALTHY_MINUTES = 30;

function hasLeaderSeries(ordinal: number): string {
  return `etcd_server_has_leader{cluster="demo",namespace="default",member="demo-${ordinal}"}`;
}

/** Runs `promtool test rules` with `assertions` on the series that are scraped during `spans`. Returns its output. */
async function runRuleTest(t: TestContext, spans: readonly Span[], assertions: object): Promise<string> {
  const test = { interval: '1m', input_series: await scrapedSeries(spans), ...assertions };
  const file = { rule_files: ['alerts.yaml'], evaluation_interval: '1m', tests: [test] };
  // JSON is valid YAML.
  return promtool(
    ['test', 'rules'],
    { 'alerts.yaml': renderRuleFile(), 'test.yaml': JSON.stringify(file) },
    t.signal,
  );
}

describe('alerts', () => {
  before(() => ensureGoTool(PROMTOOL), { timeout: BUILD_TIMEOUT_MS });

  it('all have a test case', () => {
    assert.deepEqual(Object.keys(CASES).toSorted(), ALERTS.map(({ name }) => name).toSorted());
  });

  for (const { name, severity, summary, description } of ALERTS) {
    it(`${name} fires after its delay, with the expected labels and annotations`, async (t) => {
      const { state, labels, after, value = '' } = CASES[name] ?? assert.fail();
      const rendered = description
        .replaceAll(
          /\{\{ \$labels\.(\w+) \}\}/g,
          (_, label) => new Map(Object.entries(labels)).get(label) ?? '',
        )
        .replaceAll(/\{\{ \$value [^}]+\}\}/g, value);
      const fired = {
        exp_labels: { severity, ...labels },
        exp_annotations: { summary, description: rendered, runbook_url: `docs/runbooks/${name}.md` },
      };
      const at = (minute: number, exp_alerts: readonly object[]): object => ({
        eval_time: `${HEALTHY_MINUTES + minute}m`,
        alertname: name,
        exp_alerts,
      });
      const spans = [
        { cluster: healthy, minutes: HEALTHY_MINUTES },
        { ...state, minutes: after + 2 },
      ];
      const assertions = { alert_rule_test: [at(after - 1, []), at(after, [fired])] };
      assert.match(await runRuleTest(t, spans, assertions), /SUCCESS/);
    });
  }
});

it('an operator failover does not delay alerts', async (t) => {
  const withBrokenMember = healthy.gated(2, 'DataUnreadable');
  const spans = [
    { cluster: healthy, minutes: HEALTHY_MINUTES },
    { cluster: withBrokenMember, minutes: 4 },
    { cluster: undefined, minutes: 3 },
    { cluster: withBrokenMember, minutes: 4 },
  ];
  const names = ['EtcdNeedsHuman', 'EtcdQuorumAtRisk'];
  const expr = `ALERTS{alertstate="firing", alertname=~"${names.join('|')}"}`;
  const exp_samples = names.map((alertname) => {
    const labels = { alertname, alertstate: 'firing', severity: 'warning', ...CLUSTER };
    const matchers = Object.entries(labels).map(([label, value]) => `${label}="${value}"`);
    return { labels: `ALERTS{${matchers.join(', ')}}`, value: 1 };
  });
  const assertions = { promql_expr_test: [{ eval_time: `${HEALTHY_MINUTES + 10}m`, expr, exp_samples }] };
  assert.match(await runRuleTest(t, spans, assertions), /SUCCESS/);
});

it('no alert fires for a problem that is resolved during an operator failover', async (t) => {
  const withoutQuorum = healthy.gated(0, 'QuorumLost').gated(1, 'EtcdFails').gated(2, 'EtcdFails');
  const spans = [
    { cluster: healthy, minutes: HEALTHY_MINUTES },
    { cluster: withoutQuorum, minutes: 3 },
    { cluster: undefined, minutes: 1 },
    { cluster: healthy, minutes: 6 },
  ];
  const minutes = [4, 5, 6, 7, 8, 9].map((minute) => HEALTHY_MINUTES + minute);
  const assertions = minutes.map((minute) => ({
    eval_time: `${minute}m`,
    alertname: 'EtcdClusterDown',
    exp_alerts: [],
  }));
  assert.match(await runRuleTest(t, spans, { alert_rule_test: assertions }), /SUCCESS/);
});

/** Returns a rolling restart that takes `minutes` for each member. The leader transfers leadership and restarts last. */
function rollingRestart(cluster: AnObservedCluster, minutes: number): readonly Span[] {
  return [1, 2, 0].flatMap((ordinal): readonly Span[] => [
    { cluster: cluster.starting(ordinal), minutes: 1, elections: ordinal === 0 ? 1 : 0 },
    { cluster: cluster.starting(ordinal), minutes: minutes - 1 },
    { cluster, minutes: 1 },
  ]);
}

const NORMAL_OPERATIONS: Readonly<Record<string, readonly Span[]>> = {
  'a healthy cluster': [{ cluster: healthy, minutes: 120 }],
  'a rolling restart': [...rollingRestart(healthy, 3), { cluster: healthy, minutes: 60 }],
  'a scale-down': [
    { cluster: anObservedCluster(5), minutes: 30 },
    {
      cluster: anObservedCluster(5).withSpec({ size: 3 }).pod(4, { deleting: true, ready: false }),
      minutes: 2,
    },
    { cluster: healthy, minutes: 60 },
  ],
  hibernation: [
    { cluster: healthy, minutes: 30 },
    { cluster: healthy.written().withSpec({ size: 0 }).withoutPods(), minutes: 180 },
    { cluster: healthy.written().starting(0, 1, 2), minutes: 2 },
    { cluster: healthy, minutes: 60 },
  ],
  'an upgrade': [
    { cluster: healthy, minutes: 30 },
    ...rollingRestart(healthy.withSpec({ version: '3.7.1' }).set({ updateRevision: 'r2' }), 5),
    { cluster: healthy, minutes: 60 },
  ],
  'an operator upgrade in which a cluster fails briefly': [
    { cluster: healthy, upgrades: { queued: 20, rolling: 5, failing: 0 }, minutes: 60 },
    { cluster: healthy, upgrades: { queued: 7, rolling: 4, failing: 1 }, minutes: 8 },
    { cluster: healthy, minutes: 30 },
  ],
  'an operator failover': [
    { cluster: healthy, minutes: 30 },
    { cluster: undefined, minutes: 3 },
    { cluster: healthy, minutes: 60 },
  ],
};

describe('no alert fires', () => {
  for (const [name, spans] of Object.entries(NORMAL_OPERATIONS)) {
    it(`for ${name}`, async (t) => {
      const minutes = spans.reduce((sum, span) => sum + span.minutes, 0);
      const assertions = {
        promql_expr_test: Array.from({ length: minutes }, (_, minute) => ({
          eval_time: `${minute}m`,
          expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
          exp_samples: [],
        })),
      };
      assert.match(await runRuleTest(t, spans, assertions), /SUCCESS/);
    });
  }
});

it('all dashboard queries are valid PromQL', async (t) => {
  const queries = SECTIONS.flatMap(({ panels }) => panels.flatMap((panel) => Object.values(panel.queries)));
  const rules = queries.map((query, index) => ({
    record: `panel:${index}`,
    expr: query.replaceAll('$__rate_interval', '5m'),
  }));
  const groups = [{ name: 'dashboard', rules }];
  const output = await promtool(['check', 'rules'], { 'rules.yaml': JSON.stringify({ groups }) }, t.signal);
  assert.ok(output.includes(`${queries.length} rules found`), output);
});
