/** Renders the etcd chart with Helm, including with the values that other projects' charts set for Bitnami's chart. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { PROMTOOL } from '../../scripts/tools/go-tools.ts';
import { parseChartConfig } from '../../src/chart/config.ts';
import { storeFieldsOf } from '../../src/chart/take-backup.ts';
import { secretPathOf } from '../../src/resources/backup/credential-mount-paths.ts';
import { render } from './render-etcd-chart.ts';

const quota = (value: string) => ({ name: 'ETCD_QUOTA_BACKEND_BYTES', value });

it('has the names of the Bitnami chart, compacts, and renders no state', () => {
  const { objects, all, set, options } = render({});
  assert.deepEqual(
    all('Service')
      .map(({ metadata }) => metadata.name)
      .toSorted(),
    ['shop-etcd', 'shop-etcd-headless'],
  );
  assert.deepEqual(
    [set.metadata.name, set.spec.volumeClaimTemplates[0].metadata.name],
    ['shop-etcd', 'data'],
  );
  assert.equal(options.autoCompactionRetention, '1h');
  assert.deepEqual(
    objects
      .filter(({ kind }) => /^(Secret|ConfigMap|Cluster|Custom)/.test(kind))
      .map(({ metadata }) => metadata.name),
    ['shop-etcd-plugin'],
    'only the Job specs for the kubectl plugin',
  );
  assert.deepEqual(
    render({ replicaCount: 5 }).set.spec.template,
    set.spec.template,
    'scaling restarts no member',
  );
});

it('accepts the values of APISIX', () => {
  const { pod, version } = render({
    enabled: true,
    prefix: '/apisix',
    timeout: 30,
    replicaCount: 3,
    service: { port: 2379 },
    image: { registry: 'docker.io', repository: 'bitnamilegacy/etcd', tag: 'latest' },
    auth: {
      rbac: { create: false, rootPassword: '' },
      tls: { enabled: false, existingSecret: '', verify: true, sni: '' },
    },
    containerSecurityContext: { enabled: false },
    autoCompactionRetention: '1h',
    autoCompactionMode: 'periodic',
    global: { imagePullSecrets: [] },
  });
  assert.deepEqual([pod.containers[0].image, version], ['docker.io/bitnamilegacy/etcd:latest', '3.6.4']);
  assert.equal(pod.securityContext.runAsUser, 1001);
});

it('accepts the values of Milvus', () => {
  const { all, pod, version, options } = render({
    enabled: true,
    name: 'etcd',
    replicaCount: 3,
    pdb: { create: false },
    image: { repository: 'milvusdb/etcd', tag: '3.5.25-r1', pullPolicy: 'IfNotPresent' },
    service: { type: 'ClusterIP', port: 2379, peerPort: 2380 },
    auth: { rbac: { enabled: false, create: false }, token: { enabled: false } },
    persistence: { enabled: true, storageClass: null, accessMode: 'ReadWriteOnce', size: '10Gi' },
    livenessProbe: { enabled: true, timeoutSeconds: 10 },
    readinessProbe: { enabled: true, periodSeconds: 20, timeoutSeconds: 10 },
    autoCompactionMode: 'revision',
    autoCompactionRetention: '1000',
    extraEnvVars: [
      quota('4294967296'),
      { name: 'ETCD_HEARTBEAT_INTERVAL', value: '500' },
      { name: 'ETCD_ELECTION_TIMEOUT', value: '2500' },
    ],
  });
  assert.deepEqual(
    [version, pod.containers[0].readinessProbe.periodSeconds, all('PodDisruptionBudget')],
    ['3.5.25', 20, []],
  );
  assert.deepEqual(options, {
    autoCompactionMode: 'revision',
    autoCompactionRetention: '1000',
    extraArgs: {},
    quotaBackendBytes: 4 * 2 ** 30,
    heartbeatIntervalMs: 500,
    electionTimeoutMs: 2_500,
  });
});

it('accepts the values of Mayastor', () => {
  const { set, pod, options } = render({
    enabled: true,
    externalUrl: '',
    localpvScConfig: { basePath: '/var/local/{{ .Release.Name }}' },
    podLabels: { app: 'etcd' },
    replicaCount: 3,
    clusterDomain: 'cluster.local',
    debug: false,
    client: { secureTransport: false },
    peer: { secureTransport: false },
    removeMemberOnContainerTermination: false,
    persistence: {
      enabled: true,
      storageClass: 'mayastor-etcd-localpv',
      size: '2Gi',
      reclaimPolicy: 'Delete',
    },
    autoCompactionMode: 'revision',
    autoCompactionRetention: 100,
    extraEnvVars: [quota('8589934592')],
    auth: { rbac: { create: false, enabled: false, allowNoneAuthentication: true } },
    volumePermissions: {
      enabled: true,
      image: { registry: 'docker.io', repository: 'openebs/alpine-bash', tag: '4.1.0', pullSecrets: [] },
    },
    podAntiAffinityPreset: 'hard',
    nodeSelector: {},
    tolerations: [],
    priorityClassName: '',
    service: { type: 'ClusterIP', port: 2379, nodePorts: { clientPort: 31_379, peerPort: '' } },
  });
  assert.deepEqual([options.autoCompactionRetention, options.quotaBackendBytes], ['100', 8 * 2 ** 30]);
  assert.deepEqual(pod.initContainers[0].command, ['chown', '-R', '1001:1001', '/var/lib/etcd']);
  assert.equal(pod.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.length, 1);
  assert.equal(set.spec.volumeClaimTemplates[0].spec.storageClassName, 'mayastor-etcd-localpv');
});

it('issues JWTs with the values of the Bitnami chart, and otherwise leaves the tokens alone', () => {
  const flagOf = (values: object) => render(values).options.extraArgs['auth-token'];
  const start = 'jwt,priv-key=/etc/quorate/token/jwt-token.pem';
  assert.equal(
    flagOf({ auth: { token: { enabled: true, type: 'jwt' } } }),
    `${start},sign-method=RS256,ttl=10m`,
  );
  for (const token of [{}, null, { type: 'simple', ttl: '1h' }, { enabled: false, type: 'jwt' }]) {
    assert.equal(flagOf({ auth: { token } }), undefined);
  }
  assert.equal(flagOf({ extraArgs: { 'auth-token': 'jwt,priv-key=/own' } }), 'jwt,priv-key=/own');
  const privateKey = { existingSecret: 'signing', filename: 'key' };
  const { pod, options, all } = render({ auth: { token: { privateKey, signMethod: 'ES256', ttl: '60m' } } });
  assert.equal(options.extraArgs['auth-token'], `${start},sign-method=ES256,ttl=60m`);
  assert.deepEqual(pod.volumes.at(-1).projected.sources, [
    { secret: { name: 'signing', items: [{ key: 'key', path: 'jwt-token.pem' }] } },
  ]);
  assert.equal(pod.containers[0].volumeMounts.at(-1).mountPath, '/etc/quorate/token');
  for (const job of all('Job')) {
    const { signingKey } = parseChartConfig(job.spec.template.spec.containers[0].env.at(-1).value);
    assert.deepEqual(signingKey, { name: 'signing', key: 'key', signMethod: 'ES256', isProvided: true });
  }
});

for (const [values, name] of [
  [
    { auth: { token: { type: 'jwt' } }, extraArgs: { 'auth-token': 'simple' } },
    /auth.token cannot be combined/,
  ],
  [{ auth: { token: { ttl: '0s' } } }, /auth.token.ttl/],
  [{ auth: { client: { secureTransport: true } } }, /auth.client.secureTransport/],
  [{ replicaCount: 11 }, /replicaCount/],
  [{ extraEnvVars: [{ name: 'ETCD_DATA_DIR', value: '/data' }] }, /ETCD_DATA_DIR/],
  [{ backup: { encryptionKeySecrte: 'key' } }, /backup.encryptionKeySecrte is unknown/],
  [{ backup: { s3: { bukcet: 'b' } } }, /backup.s3 must be a map without bukcet and with bucket/],
  [{ restore: { name: 'x' } }, /need a backup store/],
] as const) {
  it(`fails with the name of ${JSON.stringify(values)}`, () => assert.throws(() => render(values), name));
}

it('gives its Jobs a config that they can parse', () => {
  const backup = {
    schedule: '@daily',
    maxAge: '720h',
    azure: { account: 'a', container: '$(HOME)' },
    credentialsSecret: 'azure',
  };
  const { all } = render({ backup, restore: { name: 'back' } });
  const jobs = [...all('Job'), all('CronJob')[0].spec.jobTemplate];
  assert.equal(jobs.length, 3);
  for (const job of jobs) {
    const { value } = job.spec.template.spec.containers[0].env.at(-1);
    assert.doesNotMatch(value, /\$/);
    assert.partialDeepStrictEqual(parseChartConfig(value).backup, {
      maxAge: '720h',
      store: { azure: backup.azure },
    });
  }
});

it('mounts and reads the credentials of a store under the key names in the values', () => {
  const credentialsKeys = { accessKey: 'id' };
  const { all } = render({
    backup: { schedule: '@daily', s3: { bucket: 'far' }, credentialsSecret: 's3', credentialsKeys },
  });
  const pod = all('CronJob')[0].spec.jobTemplate.spec.template.spec;
  const { backup } = parseChartConfig(pod.containers[0].env.at(-1).value);
  const read = storeFieldsOf(backup ?? assert.fail()).secrets?.flatMap(({ file, keys }) =>
    keys.map((key, index) => ({ key, path: secretPathOf(file, index) })),
  );
  const mounted = pod.volumes.find(({ name }: { name: string }) => name === 'store').projected.sources;
  assert.deepEqual(
    mounted.flatMap(({ secret }: { secret: { items: object[] } }) => secret.items),
    read,
  );
  assert.deepEqual(read?.[0], { key: 'id', path: 'accessKey' });
});

it('asks cert-manager for the Secrets that the Pods mount', () => {
  const { all, pod } = render({
    tls: { enabled: true, issuerRef: { name: 'ca' }, extraSANs: ['etcd.example.com', '192.0.2.7'] },
  });
  const issued = new Map(all('Certificate').map(({ spec }) => [spec.secretName, spec]));
  const mounted = JSON.stringify(pod.volumes).match(/shop-etcd-\w+-tls/g) ?? [];
  assert.deepEqual([...issued.keys()].toSorted(), [...mounted, 'shop-etcd-client-tls'].toSorted());
  const { dnsNames, ipAddresses, issuerRef } = issued.get('shop-etcd-server-tls');
  assert.deepEqual(
    [dnsNames.at(-1), ipAddresses.at(-1), issuerRef.name],
    ['etcd.example.com', '192.0.2.7', 'ca'],
  );
  assert.equal(issued.get('shop-etcd-client-tls').commonName, undefined);
});

it('has an alert that fires when no member has a leader', async () => {
  const { all } = render({ metrics: { podMonitor: { enabled: true }, prometheusRule: { enabled: true } } });
  assert.equal(all('PodMonitor')[0].spec.podMetricsEndpoints.length, 2);
  using folder = mkdtempDisposableSync(join(tmpdir(), 'quorate-alerts-'));
  const series = 'etcd_server_has_leader{cluster="shop-etcd",namespace="team",job="quorate-member"}';
  const firing = (time: string, exp_samples: object[]) => ({
    expr: 'count(ALERTS{alertname="EtcdNoLeader",alertstate="firing"})',
    eval_time: time,
    exp_samples,
  });
  const cases = {
    input_series: [{ series, values: '1 1 0 0 0 0' }],
    promql_expr_test: [firing('1m', []), firing('5m', [{ labels: '{}', value: 1 }])],
  };
  writeFileSync(join(folder.path, 'rules.json'), JSON.stringify(all('PrometheusRule')[0].spec));
  writeFileSync(
    join(folder.path, 'test.json'),
    JSON.stringify({ rule_files: ['rules.json'], tests: [{ interval: '1m', ...cases }] }),
  );
  execFileSync(await ensureGoTool(PROMTOOL), ['test', 'rules', 'test.json'], {
    cwd: folder.path,
    stdio: 'pipe',
  });
});
