/** However backups break, the cluster's condition, the alert and the plugin all say so. */

import assert from 'node:assert/strict';
import { renderRuleFile } from '../../../scripts/monitoring/rule-file.ts';
import { errorText } from '../../../src/runtime/error-text.ts';
import { promtool } from '../../support/promtool.ts';
import { applyBackup } from '../support/a-backup.ts';
import type { TestCluster } from '../support/a-cluster.ts';
import { applyCluster } from '../support/a-cluster.ts';
import { giveS3Credentials, startS3Store } from '../support/an-s3-store.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { readRunFacts } from '../support/run-facts.ts';
import { seconds } from '../support/seconds.ts';
import { slugOf } from '../support/slug.ts';
import { strike } from '../support/strike.ts';
import type { Terminal } from '../support/terminal.ts';
import { openTerminal } from '../support/terminal.ts';
import { untilAnswers } from '../support/until-asked.ts';

type Breakage = {
  readonly title: string;
  /** Added to the spec of the working schedule. */
  readonly spec?: object;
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
    cause: /the Secret s3-credentials does not exist/,
  },
  {
    title: 'the secret key is wrong',
    breakIt: patch('secret', 's3-credentials', { stringData: { secretKey: 'expired' } }),
    cause: /the secret key does not match the access key/,
  },
  {
    title: 'the bucket does not exist',
    breakIt: edit({ s3: { bucket: 'gone' } }),
    cause: /the bucket does not exist/,
  },
  {
    title: 'the store is unreachable',
    breakIt: edit({ s3: { endpoint: 'http://127.0.0.1:9' } }),
    cause: /http:\/\/127\.0\.0\.1:9 cannot be reached/,
  },
  {
    title: 'the encryption key is a password',
    breakIt: patch('secret', 'backup-key', { stringData: { key: 'password' } }),
    cause: /not 32 bytes in base64/,
  },
  {
    title: 'no node fits the Pod',
    breakIt: edit({ podTemplate: { nodeSelector: { pool: 'none' } } }),
    cause: /cannot start: .*node affinity\/selector/,
  },
  {
    title: 'the ServiceAccount does not exist',
    breakIt: edit({ serviceAccountName: 'missing' }),
    cause: /cannot start: .*serviceaccount "missing" not found/,
  },
  {
    title: 'Kubernetes rejects the CronJob',
    breakIt: edit({ podTemplate: { spec: { dnsPolicy: 'Sometimes' } } }),
    cause: /CronJob.*dnsPolicy/,
  },
  {
    title: 'a quota forbids Jobs',
    breakIt: (cluster) => forbid(cluster, 'count/jobs.batch'),
    cause: /is missing: .*exceeded quota/,
  },
  {
    title: 'a quota forbids the Pod of the archive',
    spec: ARCHIVE,
    breakIt: async (cluster) => {
      await forbid(cluster, 'pods');
      await cluster.space.kubectl.must(['delete', 'pod', archivePodOf(cluster)]);
    },
    cause: /The archive cannot start: .*exceeded quota/,
  },
  {
    title: 'the archive hangs',
    spec: ARCHIVE,
    breakIt: (cluster) => strike(cluster, archivePodOf(cluster), 'archive', 'SIGSTOP'),
    cause: /The archive has not reported/,
  },
];

/** Evaluates the shipped rules in promtool on what the operator exports now, as if that lasted for ten minutes. */
async function assertAlert({ ground, space }: TestCluster, isFiring: boolean): Promise<void> {
  const { namespace, name } = ground.facts.deployment ?? assert.fail('no operator in the cluster');
  const selector = ['-l', 'app.kubernetes.io/component=operator', '-o', 'jsonpath={.items[0].metadata.name}'];
  const pod = await ground.kubectl.must(['get', 'pods', '-n', namespace, ...selector]);
  const page = await ground.kubectl.must([
    'get',
    '--raw',
    `/api/v1/namespaces/${namespace}/pods/${pod}:8080/proxy/metrics`,
  ]);
  const input_series = [...page.matchAll(/^((?:etcd|quorate)_.*) (\S+)$/gm)].map(([, series, value]) => ({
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
    ground.signal,
  );
}

async function goThrough(
  cluster: TestCluster,
  s3: object,
  terminal: Terminal,
  breakage: Breakage,
): Promise<void> {
  const { ground, space } = cluster;
  const { title, spec, breakIt, cause } = breakage;
  const condition = () => cluster.status().conditions?.find(({ type }) => type === 'BackupReady');
  await giveS3Credentials(space);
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
  ground.note(`${title}: reported after ${seconds(performance.now() - brokenMs)}`);
  assert.match(await terminal.why(space.namespace, 'demo'), cause);
  // Like Prometheus, scrape again: an operator exports no metrics of clusters while it acquires its Lease.
  await untilAnswers(() => assertAlert(cluster, true), ground.signal, performance.now() + SCRAPING_MS_MAX);
  const events = await space.kubectl.must([
    'get',
    'events',
    '--field-selector=involvedObject.kind=EtcdBackup,type=Warning',
    '-o',
    'jsonpath={.items[*].message}',
  ]);
  assert.match(events, cause);
  assert.match(await ground.operator.log(), new RegExp(cause.source.replaceAll('"', '\\\\"')));

  await space.kubectl.must(['delete', 'quota', '--all']);
  await space.kubectl.must(['delete', 'etcdbackup', '--all', '--cascade=foreground', '--timeout=120s'], {
    timeoutMs: 130_000,
  });
  await space.view.until('the condition is gone with the schedule', () => condition() === undefined);
}

const skip =
  readRunFacts().deployment === undefined ? 'it reads the metrics of an operator in the cluster' : undefined;

e2eTest(
  'each way to break backups reaches BackupReady, the alert and kubectl etcd why',
  { minutes: 25, namespaces: 3, skip },
  async (ground) => {
    const s3 = await startS3Store(ground);
    const terminal = openTerminal(ground, ground.folder);
    const remaining = [...BREAKAGES];
    const lanes = await Promise.allSettled(
      ground.spaces.map(async (space) => {
        const cluster = await applyCluster(ground, { space, spec: { size: 1 } });
        await cluster.untilSettled({ size: 1 });
        for (let next = remaining.shift(); next !== undefined; next = remaining.shift()) {
          await goThrough(cluster, s3, terminal, next);
        }
      }),
    );
    assert.deepEqual(
      lanes.flatMap((lane) => (lane.status === 'rejected' ? [errorText(lane.reason)] : [])),
      [],
    );
  },
);
