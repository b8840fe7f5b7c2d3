/** For each way in which backups can break, the cluster's condition, the alert and the plugin report the cause. */

import assert from 'node:assert/strict';
import { renderRuleFile } from '../../../scripts/monitoring/rule-file.ts';
import { errorText } from '../../../src/runtime/error-text.ts';
import { promtool } from '../../support/promtool.ts';
import { applyBackup } from '../support/backup-steps.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { retryUntil } from '../support/poll-members.ts';
import { readRunFacts } from '../support/run-facts.ts';
import { applyS3Credentials, startS3Store } from '../support/s3-store.ts';
import { seconds } from '../support/seconds.ts';
import { signalContainer } from '../support/signal-container.ts';
import { slugOf } from '../support/slug.ts';
import type { Terminal } from '../support/terminal.ts';
import { openTerminal } from '../support/terminal.ts';
import type { TestCluster } from '../support/test-cluster.ts';
import { applyCluster } from '../support/test-cluster.ts';

type Breakage = {
  readonly title: string;
  /** Added to the spec of the working schedule. */
  readonly spec?: object;
  /** The reason of the Warning Event about the EtcdBackup. */
  readonly reason: string;
  /** The facts that every report of the problem must contain. */
  readonly cause: RegExp;
  readonly breakIt: (cluster: TestCluster) => Promise<unknown>;
};

const SCRAPING_MS_MAX = 60_000;
const ARCHIVE = { schedule: '@yearly', continuous: { maxLag: '1s' } };

const patch =
  (kind: string, name: string, body: object) =>
  ({ space }: TestCluster) =>
    space.kubectl.must(['patch', kind, name, '--type=merge', '-p', JSON.stringify(body)]);
const edit = (spec: object) => patch('etcdbackup', 'nightly', { spec });

async function forbid({ space }: TestCluster, resource: string): Promise<void> {
  await space.kubectl.must(['create', 'quota', 'none', `--hard=${resource}=0`]);
  await space.kubectl.must(['wait', 'quota/none', '--for=jsonpath={.status.used}']);
}

function archivePodOf({ space }: TestCluster): string {
  const pod = space.view
    .pods()
    .find(({ name, deleting }) => name.startsWith('nightly-archive-') && !deleting);
  return pod?.name ?? assert.fail('the archive has no Pod');
}

const BREAKAGES: readonly Breakage[] = [
  {
    title: 'the Secret is deleted',
    breakIt: ({ space }) => space.kubectl.must(['delete', 'secret', 's3-credentials']),
    reason: 'SecretMissing',
    cause: /Secret s3-credentials/,
  },
  {
    title: 'the secret key is wrong',
    breakIt: patch('secret', 's3-credentials', { stringData: { secretKey: 'expired' } }),
    reason: 'StoreForbidden',
    cause: /s3\.credentialsSecret/,
  },
  {
    title: 'the bucket does not exist',
    breakIt: edit({ s3: { bucket: 'gone' } }),
    reason: 'StorePlaceMissing',
    cause: /s3\.bucket/,
  },
  {
    title: 'the store is unreachable',
    breakIt: edit({ s3: { endpoint: 'http://127.0.0.1:9' } }),
    reason: 'StoreUnreachable',
    cause: /http:\/\/127\.0\.0\.1:9 .*s3\.endpoint/,
  },
  {
    title: 'the encryption key is a password',
    breakIt: patch('secret', 'backup-key', { stringData: { key: 'password' } }),
    reason: 'BackupKeyUnusable',
    cause: /encryption\.keySecret/,
  },
  {
    title: 'no node fits the Pod',
    breakIt: edit({ podTemplate: { nodeSelector: { pool: 'none' } } }),
    reason: 'PodWaits',
    cause: /node affinity\/selector/,
  },
  {
    title: 'the ServiceAccount does not exist',
    breakIt: edit({ serviceAccountName: 'missing' }),
    reason: 'PodWaits',
    cause: /serviceaccount "missing" not found/,
  },
  {
    title: 'Kubernetes rejects the CronJob',
    breakIt: edit({ podTemplate: { spec: { dnsPolicy: 'Sometimes' } } }),
    reason: 'ObjectRefused',
    cause: /CronJob.*dnsPolicy/,
  },
  {
    title: 'a quota forbids Jobs',
    breakIt: (cluster) => forbid(cluster, 'count/jobs.batch'),
    reason: 'BackupOverdue',
    cause: /backup.*exceeded quota/,
  },
  {
    title: 'a quota forbids the Pod of the archive',
    spec: ARCHIVE,
    breakIt: async (cluster) => {
      await forbid(cluster, 'pods');
      await cluster.space.kubectl.must(['delete', 'pod', archivePodOf(cluster)]);
    },
    reason: 'PodWaits',
    cause: /archive.*exceeded quota/,
  },
  {
    title: 'the archive hangs',
    spec: ARCHIVE,
    breakIt: (cluster) => signalContainer(cluster, archivePodOf(cluster), 'archive', 'SIGSTOP'),
    reason: 'ArchiveSilent',
    cause: /archive.*not reported/,
  },
];

/** Evaluates the shipped alert rules with promtool, as if the operator's current metrics lasted for ten minutes. */
async function assertAlert({ testbed, space }: TestCluster, isFiring: boolean): Promise<void> {
  const { namespace, name } = testbed.facts.deployment ?? assert.fail('no operator in the cluster');
  const selector = ['-l', 'app.kubernetes.io/component=operator', '-o', 'jsonpath={.items[0].metadata.name}'];
  const pod = await testbed.kubectl.must(['get', 'pods', '-n', namespace, ...selector]);
  const metrics = await testbed.kubectl.must([
    'get',
    '--raw',
    `/api/v1/namespaces/${namespace}/pods/${pod}:8080/proxy/metrics`,
  ]);
  const input_series = [...metrics.matchAll(/^((?:etcd|quorate)_.*) (\S+)$/gm)].map(([, series, value]) => ({
    series,
    values: `${value}x10`,
  }));
  assert.ok(input_series.length > 0, `${name} has no metrics`);
  const expr = `count(ALERTS{alertname="EtcdBackupStale",alertstate="firing",namespace="${space.namespace}"})`;
  const promql_expr_test = [
    { expr, eval_time: '10m', exp_samples: isFiring ? [{ labels: '{}', value: 1 }] : [] },
  ];
  const file = { rule_files: ['alerts.yaml'], tests: [{ interval: '1m', input_series, promql_expr_test }] };
  await promtool(
    ['test', 'rules'],
    { 'alerts.yaml': renderRuleFile(), 'test.yaml': JSON.stringify(file) },
    testbed.signal,
  );
}

async function runBreakage(
  cluster: TestCluster,
  s3: object,
  terminal: Terminal,
  breakage: Breakage,
): Promise<void> {
  const { testbed, space } = cluster;
  const { title, spec, breakIt, reason, cause } = breakage;
  const condition = () => cluster.status().conditions?.find(({ type }) => type === 'BackupReady');
  await applyS3Credentials(space);
  const store = { storageType: 'S3', local: undefined, s3: { ...s3, path: slugOf(title) } };
  await applyBackup(cluster, 'nightly', { schedule: '* * * * *', ...store, ...spec });
  await space.view.until(`backups work before ${title}`, () => condition()?.status === 'True');
  await assertAlert(cluster, false);

  const brokenMs = performance.now();
  await breakIt(cluster);
  await space.view.until(
    `${title}: BackupReady is False with ${cause}`,
    () => condition()?.status === 'False' && cause.test(condition()?.message ?? ''),
  );
  testbed.note(`${title}: reported after ${seconds(performance.now() - brokenMs)}`);
  const { line, diagnosis } = await terminal.why(space.namespace, 'demo');
  assert.equal(diagnosis, 'BackupFailing', line);
  assert.match(line, cause);
  // Like Prometheus, scrape again: an operator exports no metrics of clusters while it acquires its Lease.
  await retryUntil(() => assertAlert(cluster, true), testbed.signal, performance.now() + SCRAPING_MS_MAX);
  const events = await space.kubectl.must([
    'get',
    'events',
    `--field-selector=involvedObject.kind=EtcdBackup,type=Warning,reason=${reason}`,
    '-o',
    'jsonpath={.items[*].message}',
  ]);
  assert.match(events, cause);
  assert.match(await testbed.operator.log(), new RegExp(cause.source.replaceAll('"', '\\\\"')));

  await space.kubectl.must(['delete', 'quota', '--all']);
  await space.kubectl.must(['delete', 'etcdbackup', '--all', '--cascade=foreground', '--timeout=120s'], {
    timeoutMs: 130_000,
  });
  await space.view.until('the condition is gone with the schedule', () => condition() === undefined);
}

const skip =
  readRunFacts().deployment === undefined
    ? 'the test reads the metrics of an operator that runs in the cluster'
    : undefined;

e2eTest(
  'each way to break backups reaches BackupReady, the alert and kubectl etcd why',
  { minutes: 25, namespaces: 3, skip },
  async (testbed) => {
    const s3 = await startS3Store(testbed);
    const terminal = openTerminal(testbed, testbed.folder);
    const remaining = [...BREAKAGES];
    const lanes = await Promise.allSettled(
      testbed.spaces.map(async (space) => {
        const cluster = await applyCluster(testbed, { space, spec: { size: 1 } });
        await cluster.untilSettled({ size: 1 });
        for (let next = remaining.shift(); next !== undefined; next = remaining.shift()) {
          await runBreakage(cluster, s3, terminal, next);
        }
      }),
    );
    assert.deepEqual(
      lanes.flatMap((lane) => (lane.status === 'rejected' ? [errorText(lane.reason)] : [])),
      [],
    );
  },
);
