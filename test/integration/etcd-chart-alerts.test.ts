/** Evaluates the alerts of the etcd chart with promtool, as Helm renders them. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { ETCD_CHART } from '../../scripts/generate-etcd-chart.ts';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../scripts/tools/go-tools.ts';
import { PORTS } from '../../src/resources/ports.ts';
import { promtool } from '../support/promtool.ts';

const helm = await ensureGoTool(HELM);
const BACKUP = { schedule: '0 0 * * *', s3: { bucket: 'backups' } };

type Rule = { readonly alert: string; readonly annotations: Readonly<Record<string, string>> };

function render(kind: string, values: object = { backup: BACKUP }) {
  const chart = join(import.meta.dirname, '..', '..', ETCD_CHART);
  const metrics = { podMonitor: { enabled: true }, prometheusRule: { enabled: true } };
  const text = execFileSync(helm, ['template', 'shop', chart, '--namespace=team', '--values=-'], {
    input: JSON.stringify({ metrics, ...values }),
    encoding: 'utf8',
  });
  return parseAllDocuments(text)
    .map((document) => document.toJSON())
    .find((object) => object?.kind === kind).spec;
}

const rules = render('PrometheusRule');

const RELEASE = 'cluster="shop-etcd",namespace="team"';
const ofMember = (metric: string, more = ''): string =>
  `${metric}{${RELEASE},job="quorate-member",member="shop-etcd-0"${more}}`;
const ofCronJob = (metric: string): string =>
  `kube_cronjob_${metric}{namespace="team",cronjob="shop-etcd-backup",job="kube-state-metrics"}`;
const JOB = 'namespace="team",job_name="shop-etcd-backup-1",job="kube-state-metrics"';
const EXPIRY = `quorate_certificate_expiry_seconds{${RELEASE},job="quorate-agent",member="shop-etcd-0",side="client"}`;
const [LAST_SCHEDULE, LAST_SUCCESS, NEXT_SCHEDULE] = [
  ofCronJob('status_last_schedule_time'),
  ofCronJob('status_last_successful_time'),
  ofCronJob('next_schedule_time'),
];

/** Series in promtool's notation, with one sample a minute. The alerts are evaluated after two hours. */
type Series = Readonly<Record<string, string>>;
const constant = (value: number): string => `${value}+0x120`;

const HEALTHY: Series = {
  [ofMember('up')]: constant(1),
  [ofMember('etcd_server_has_leader')]: constant(1),
  [ofMember('etcd_mvcc_db_total_size_in_bytes')]: constant(79),
  [ofMember('etcd_server_quota_backend_bytes')]: constant(100),
  [ofMember('etcd_server_leader_changes_seen_total')]: constant(1),
  [EXPIRY]: constant(8 * 86_400),
  [LAST_SCHEDULE]: constant(0),
  [LAST_SUCCESS]: constant(60),
  [NEXT_SCHEDULE]: constant(86_400),
  [ofCronJob('spec_suspend')]: constant(0),
};
const FAILED_JOB: Series = {
  [LAST_SCHEDULE]: constant(6_000),
  [`kube_job_created{${JOB}}`]: constant(6_000),
  [`kube_job_failed{${JOB},condition="true"}`]: constant(1),
};

const MEMBER_DOWN = 'alertname="EtcdMemberDown",member="shop-etcd-0"';
const BACKUP_STALE = 'alertname="EtcdBackupStale",backup="shop-etcd-backup"';

/** The changes to a healthy release, and the labels of the alerts that then fire. */
const CASES: Readonly<Record<string, readonly [changes: Series, ...firing: string[]]>> = {
  'a healthy release': [{}],
  'a member without a leader': [
    { [ofMember('etcd_server_has_leader')]: constant(0) },
    'alertname="EtcdNoLeader"',
    MEMBER_DOWN,
  ],
  'members that are all down': [
    { [ofMember('up')]: constant(0), [ofMember('etcd_server_has_leader')]: '_' },
    'alertname="EtcdNoLeader"',
    MEMBER_DOWN,
  ],
  'a nearly full database': [
    { [ofMember('etcd_mvcc_db_total_size_in_bytes')]: constant(81) },
    'alertname="EtcdDatabaseNearQuota"',
  ],
  'a slow disk': [
    {
      [ofMember('etcd_disk_wal_fsync_duration_seconds_bucket', ',le="1"')]: '0+9x120',
      [ofMember('etcd_disk_wal_fsync_duration_seconds_bucket', ',le="+Inf"')]: '0+9x120',
    },
    'alertname="EtcdDiskSlow",member="shop-etcd-0"',
  ],
  'frequent elections': [
    { [ofMember('etcd_server_leader_changes_seen_total')]: '0+1x120' },
    'alertname="EtcdLeaderFlapping"',
  ],
  'an expiring server certificate': [
    { [EXPIRY]: constant(6 * 86_400) },
    'alertname="EtcdCertificateExpiring",certificate="server"',
  ],
  'a CA that is not loaded': [
    { [`quorate_certificate_ca_outdated{${RELEASE},job="quorate-agent",member="shop-etcd-0"}`]: constant(1) },
    'alertname="EtcdCaNotLoaded"',
  ],
  'a failed backup': [FAILED_JOB, BACKUP_STALE],
  'a first backup that failed': [{ ...FAILED_JOB, [LAST_SUCCESS]: '_' }, BACKUP_STALE],
  'a successful backup after a failed backup': [{ ...FAILED_JOB, [LAST_SUCCESS]: constant(6_500) }],
  'a running backup': [{ [LAST_SCHEDULE]: constant(6_000) }],
  'a backup that does not finish': [{ [LAST_SCHEDULE]: constant(600) }, BACKUP_STALE],
  'a backup Job that is not created': [{ [NEXT_SCHEDULE]: constant(600) }, BACKUP_STALE],
  'a schedule that was not due yet': [{ [LAST_SCHEDULE]: '_', [LAST_SUCCESS]: '_' }],
  'a suspended schedule': [{ ...FAILED_JOB, [ofCronJob('spec_suspend')]: constant(1) }],
};

describe('the alerts of the etcd chart', () => {
  for (const [name, [changes, ...firing]] of Object.entries(CASES)) {
    it(`${firing.length === 0 ? 'do not fire' : 'fire'} for ${name}`, async (t) => {
      const test = {
        interval: '1m',
        input_series: Object.entries({ ...HEALTHY, ...changes }).map(([series, values]) => ({
          series,
          values,
        })),
        promql_expr_test: [
          {
            expr: 'count without (alertstate, severity) (ALERTS{alertstate="firing"})',
            eval_time: '2h',
            exp_samples: firing.map((labels) => ({ labels: `{${labels},${RELEASE}}`, value: 1 })),
          },
        ],
      };
      const files = {
        'rules.json': JSON.stringify(rules),
        'test.json': JSON.stringify({ rule_files: ['rules.json'], tests: [test] }),
      };
      assert.match(await promtool(['test', 'rules'], files, t.signal), /SUCCESS/);
    });
  }

  it('link to their runbooks, and cover backups only if there is a schedule', () => {
    const withoutSchedule: readonly Rule[] = render('PrometheusRule', {}).groups[0].rules;
    assert.deepEqual(
      withoutSchedule.map(({ annotations }) => annotations['runbook_url']),
      rules.groups[0].rules.flatMap(({ alert }: Rule) =>
        alert === 'EtcdBackupStale' ? [] : `docs/runbooks/${alert}.md`,
      ),
    );
  });

  it('get the metrics of the agents from the PodMonitor', () => {
    const endpoints: readonly { relabelings: { replacement?: string }[] }[] =
      render('PodMonitor').podMetricsEndpoints;
    const targets = endpoints.map(
      ({ relabelings: [address, job] }) => `${job?.replacement} ${address?.replacement}`,
    );
    assert.ok(targets.includes(`quorate-agent $1:${PORTS.agentMetrics}`), targets.join());
  });
});
