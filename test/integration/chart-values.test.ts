/** Checks the effect of each chart value on the objects in a real API server, or on the operator's behavior. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, it } from 'node:test';
import { parse } from 'yaml';
import { RELEASE_NAMESPACE, renderTemplates } from '../../scripts/chart/render-install.ts';
import { flattenValues, readValuesSchema } from '../../scripts/chart/values-schema.ts';
import { CHART } from '../../scripts/generate-chart.ts';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../scripts/tools/go-tools.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { conditionOf, START_TIMEOUT_MS } from '../support/real-api-server-kinds.ts';
import { applyManifest } from './apply-manifest.ts';
import { createCluster, untilObject } from './cluster-handle.ts';
import { messageOf } from './custom-resources.ts';
import { kubeconfigFor } from './operator-config.ts';
import { setUpOperatorTestbed } from './operator-fixture.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const CRDS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
/** A loopback address that no other test uses. */
const HOST = '127.91.19.1';

const testbed = setUpOperatorTestbed();
let helm = '';

type Values = Readonly<Record<string, unknown>>;
type Installed = readonly unknown[];

/** Installs the chart with `values`, keyed by path, and returns the objects that the API server stored. */
async function install(values: Values, release?: string): Promise<Installed> {
  const options = Object.entries(values).flatMap(([path, value]) => [
    '--set-json',
    `${path}=${JSON.stringify(value)}`,
  ]);
  const texts = await renderTemplates(ROOT, helm, options, release);
  const stored: unknown[] = [];
  for (const text of texts) {
    const response = await applyManifest(testbed.client(), parse(text, { uniqueKeys: true }));
    assert.ok(response.status < 300, `${messageOf(response)}\n${text}`);
    assert.deepEqual(response.warnings, [], text);
    stored.push(response.body);
  }
  return stored;
}

/** Returns a field of the first object with this kind and name suffix, or undefined if there is no such object. */
function readField(installed: Installed, [kind, nameSuffix, path]: FieldLocation): unknown {
  const found = installed.find(
    (object) =>
      valueAt(object, 'kind') === kind && String(valueAt(object, 'metadata.name')).endsWith(nameSuffix),
  );
  return found === undefined ? undefined : path.split('/').reduce(valueAtKey, found);
}

function valueAtKey(object: unknown, key: string): unknown {
  return Object(object)[key];
}

type FieldLocation = readonly [kind: string, nameSuffix: string, path: string];
/** The value to set, the other values that it requires, the field that it changes, and that field's expected value. */
type Case = readonly [value: unknown, requiredValues: Values, location: FieldLocation, expected: unknown];

const inDeployment = (path: string): FieldLocation => ['Deployment', '', `spec/${path}`];
const inPod = (path: string): FieldLocation => inDeployment(`template/spec/${path}`);
const inContainer = (path: string): FieldLocation => inPod(`containers/0/${path}`);
const DIGEST = `sha256:${'0'.repeat(64)}`;
const TOLERATION = { key: 'slow', operator: 'Exists' };
const AFFINITY = {
  podAntiAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [
      { topologyKey: 'zone', labelSelector: { matchLabels: { a: 'b' } } },
    ],
  },
};
const MONITOR = { 'metrics.serviceMonitor.enabled': true };
const RULE = { 'metrics.prometheusRule.enabled': true };
const PODS = { 'metrics.podMonitor.enabled': true };
const POLICY = { 'networkPolicy.enabled': true };
const PEER = { namespaceSelector: { matchLabels: { team: 'watchers' } } };

const CASES: Readonly<Record<string, Case>> = {
  namespaces: [['one'], {}, ['Role', 'quorate-operator', 'metadata/namespace'], 'one'],
  certificateNamespaces: [['one'], {}, ['RoleBinding', '-secrets', 'metadata/namespace'], 'one'],
  replicas: [2, {}, ['PodDisruptionBudget', '', 'spec/minAvailable'], 1],
  'image.repository': ['host:5000/q', {}, inContainer('image'), 'host:5000/q:0.1.0'],
  'image.tag': ['next', {}, inContainer('image'), 'quorate:next'],
  'image.digest': [DIGEST, {}, inContainer('image'), `quorate@${DIGEST}`],
  'image.pullPolicy': ['Always', {}, inContainer('imagePullPolicy'), 'Always'],
  imagePullSecrets: [[{ name: 'registry' }], {}, inPod('imagePullSecrets/0/name'), 'registry'],
  nodeFlags: [['--no-warnings'], {}, inContainer('command/1'), '--no-warnings'],
  env: [{ ZONE: 'north' }, {}, inContainer('env/11'), { name: 'ZONE', value: 'north' }],
  resources: [{ limits: { memory: '1Gi' } }, {}, inContainer('resources/limits/memory'), '1Gi'],
  'serviceAccount.create': [false, {}, ['ServiceAccount', '', 'kind'], undefined],
  'serviceAccount.name': ['mine', {}, inPod('serviceAccountName'), 'mine'],
  'serviceAccount.annotations': [{ a: 'b' }, {}, ['ServiceAccount', '', 'metadata/annotations/a'], 'b'],
  'rbac.create': [false, {}, ['ClusterRole', '', 'kind'], undefined],
  'rbac.aggregateToUserRoles': [false, {}, ['ClusterRole', '-view', 'kind'], undefined],
  'metrics.enabled': [false, {}, ['Service', '-metrics', 'kind'], undefined],
  'metrics.serviceMonitor.enabled': [true, {}, ['ServiceMonitor', '', 'spec/endpoints/0/port'], 'metrics'],
  'metrics.serviceMonitor.interval': [
    '5s',
    MONITOR,
    ['ServiceMonitor', '', 'spec/endpoints/0/interval'],
    '5s',
  ],
  'metrics.serviceMonitor.labels': [{ a: 'b' }, MONITOR, ['ServiceMonitor', '', 'metadata/labels/a'], 'b'],
  'metrics.prometheusRule.enabled': [true, {}, ['PrometheusRule', '', 'spec/groups/0/name'], 'etcd-cluster'],
  'metrics.prometheusRule.labels': [{ a: 'b' }, RULE, ['PrometheusRule', '', 'metadata/labels/a'], 'b'],
  'metrics.prometheusRule.runbooks': [
    'https://docs.example/runbooks',
    RULE,
    ['PrometheusRule', '', 'spec/groups/0/rules/0/annotations/runbook_url'],
    'https://docs.example/runbooks/EtcdClusterDown.md',
  ],
  'metrics.podMonitor.enabled': [true, {}, ['PodMonitor', '', 'spec/podMetricsEndpoints/0/port'], 'metrics'],
  'metrics.podMonitor.interval': [
    '5s',
    PODS,
    ['PodMonitor', '', 'spec/podMetricsEndpoints/0/interval'],
    '5s',
  ],
  'metrics.podMonitor.labels': [{ a: 'b' }, PODS, ['PodMonitor', '', 'metadata/labels/a'], 'b'],
  'metrics.dashboard.enabled': [
    true,
    {},
    ['ConfigMap', '-dashboard', 'metadata/labels/grafana_dashboard'],
    '1',
  ],
  'metrics.dashboard.labels': [
    { a: 'b' },
    { 'metrics.dashboard.enabled': true },
    ['ConfigMap', '-dashboard', 'metadata/labels/a'],
    'b',
  ],
  'admission.policy.enabled': [false, {}, ['ValidatingAdmissionPolicy', '', 'kind'], undefined],
  'admission.limits': [{ 'max-size': 5 }, {}, ['ConfigMap', '-limits', 'data/max-size'], '5'],
  'admission.webhook.enabled': [true, {}, ['Service', '-webhook', 'spec/ports/0/port'], 443],
  'networkPolicy.enabled': [true, {}, ['NetworkPolicy', '', 'spec/policyTypes/1'], 'Egress'],
  'networkPolicy.metricsFrom': [[PEER], POLICY, ['NetworkPolicy', '', 'spec/ingress/0/from/0'], PEER],
  'networkPolicy.apiServerPorts': [[8443], POLICY, ['NetworkPolicy', '', 'spec/egress/0/ports/0/port'], 8443],
  commonLabels: [{ a: 'b' }, {}, ['ServiceAccount', '', 'metadata/labels/a'], 'b'],
  podLabels: [{ a: 'c' }, { commonLabels: { a: 'b' } }, inDeployment('template/metadata/labels/a'), 'c'],
  podAnnotations: [{ a: 'b' }, {}, inDeployment('template/metadata/annotations/a'), 'b'],
  nodeSelector: [{ disk: 'fast' }, {}, inPod('nodeSelector/disk'), 'fast'],
  affinity: [AFFINITY, {}, inPod('affinity'), AFFINITY],
  tolerations: [[TOLERATION], {}, inPod('tolerations'), [TOLERATION]],
  priorityClassName: ['system-cluster-critical', {}, inPod('priorityClassName'), 'system-cluster-critical'],
  fullnameOverride: ['etcds', {}, ['Deployment', '', 'metadata/name'], 'etcds'],
};

/** The values that are checked through the behavior of a running operator. */
const OPERATOR_VALUES = {
  'agent.image': 'registry.example/agent:7',
  'agent.pullPolicy': 'Always',
  clusterDomain: 'corp.example',
  sidecarMode: 'ordinary',
  workers: 3,
  concurrentUpgrades: 0,
  logLevel: 'error',
} as const;

/** Installs a CRD of the Prometheus Operator, without its schema. */
async function installMonitoringCrd(kind: string): Promise<void> {
  const [group, singular] = ['monitoring.coreos.com', kind.toLowerCase()];
  const name = `${singular}s.${group}`;
  const schema = {
    openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
  };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const names = { kind, plural: `${singular}s`, singular };
  const spec = { group, scope: 'Namespaced', names, versions };
  const { status } = await testbed.client().send('POST', CRDS, { metadata: { name }, spec });
  assert.equal(status, 201);
  const isServed = (object: unknown): boolean =>
    valueAt(object, 'metadata.name') === name && conditionOf(object, 'Established') === 'True';
  await untilObject(testbed.client(), CRDS, `${kind} to be served`, isServed);
}

describe('the chart', () => {
  before(
    async () => {
      helm = await ensureGoTool(HELM);
      for (const name of [RELEASE_NAMESPACE, 'one']) {
        await testbed.client().send('POST', '/api/v1/namespaces', { metadata: { name } });
      }
      for (const kind of ['ServiceMonitor', 'PodMonitor', 'PrometheusRule']) {
        await installMonitoringCrd(kind);
      }
    },
    { timeout: START_TIMEOUT_MS + 15 * 60_000 },
  );

  describe('each chart value', () => {
    it('has a test case', () => {
      const schema = readFileSync(join(ROOT, CHART, 'values.schema.json'), 'utf8');
      const known = flattenValues(readValuesSchema(schema)).map(({ path }) => path.join('.'));
      assert.deepEqual([...Object.keys(CASES), ...Object.keys(OPERATOR_VALUES)].toSorted(), known.toSorted());
    });

    for (const [path, [value, requiredValues, location, expected]] of Object.entries(CASES)) {
      it(`changes the expected field: ${path}`, async () => {
        assert.notDeepEqual(readField(await install(requiredValues), location), expected);
        assert.deepEqual(readField(await install({ ...requiredValues, [path]: value }), location), expected);
      });
    }

    it('can repeat a label or environment variable of the chart without creating a duplicate', async () => {
      const labels = { 'app.kubernetes.io/name': 'mine', 'app.kubernetes.io/version': '9', team: 'a' };
      const more = { ...labels, team: 'b' };
      const installed = await install({
        ...MONITOR,
        ...RULE,
        commonLabels: labels,
        podLabels: more,
        'metrics.serviceMonitor.labels': more,
        'metrics.prometheusRule.labels': more,
        podAnnotations: { 'kubectl.kubernetes.io/default-container': 'other' },
        env: { POD_NAMESPACE: 'one', QUORATE_AGENT_IMAGE_PULL_POLICY: 'Never' },
      });
      const pod = readField(installed, inDeployment('template/metadata/labels'));
      assert.partialDeepStrictEqual(pod, { ...more, 'app.kubernetes.io/name': 'quorate' });
    });
  });

  describe('a release', () => {
    for (const release of ['r'.repeat(53), `${'o'.repeat(45)}operator`, '1.2', '123']) {
      it(`can be named ${release}`, async () => {
        const installed = await install(
          { 'admission.webhook.enabled': true, replicas: 2, ...POLICY },
          release,
        );
        const labels = Object(readField(installed, inDeployment('selector/matchLabels')));
        assert.equal(labels['app.kubernetes.io/instance'], release);
      });
    }
  });

  describe('the command line of the Deployment', () => {
    it('starts an operator that applies the chart values', async (t) => {
      const values = { ...OPERATOR_VALUES, namespaces: ['one'], 'admission.webhook.enabled': true };
      const installed = await install(values, 'r'.repeat(53));
      const { command, args, env } = Object(readField(installed, inPod('containers/0')));
      const variables = env.flatMap(({ name, value }: { name: string; value?: string }) =>
        value === undefined ? [] : [[name, value]],
      );
      const flags = args.map((arg: string) => arg.replace(/^(--[a-z-]+-address=):/, `$1${HOST}:`));
      const nodeFlags = command.slice(1, -2);
      const operator = spawn(
        process.execPath,
        [...nodeFlags, join(ROOT, 'src', 'main.ts'), 'operator', ...flags],
        {
          env: {
            ...Object.fromEntries(variables),
            POD_NAMESPACE: RELEASE_NAMESPACE,
            KUBECONFIG: await kubeconfigFor(t, testbed.server()),
          },
          stdio: ['ignore', 'pipe', 'inherit'],
        },
      );
      let log = '';
      operator.stdout.setEncoding('utf8').on('data', (text: string) => {
        log += text;
      });
      t.after(async () => {
        operator.kill();
        await once(operator, 'close');
      });
      const unmanaged = await createCluster(testbed, await testbed.namespace(), 'demo');
      await createCluster(testbed, 'one', 'demo');
      const sets = '/apis/apps/v1/namespaces/one/statefulsets';
      const set = await untilObject(testbed.client(), sets, 'a StatefulSet', (each) => each !== undefined);
      const containers = Object(valueAt(set, 'spec.template.spec.containers')) as readonly unknown[];
      const agent = containers.find((each) => valueAt(each, 'name') === 'agent');
      assert.partialDeepStrictEqual(agent, {
        image: OPERATOR_VALUES['agent.image'],
        imagePullPolicy: 'Always',
      });
      assert.match(JSON.stringify(agent), /corp\.example/);
      assert.ok(args.includes('--workers=3'));
      assert.ok(args.includes('--concurrent-upgrades=0'));
      assert.equal(valueAt(await unmanaged.read(), 'status'), undefined);
      const metrics = await fetch(`http://${HOST}:8080/metrics`, { signal: t.signal });
      assert.match(await metrics.text(), /^quorate_operator_leading 1$/m);
      const hooks = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
      const service = readField(installed, ['Service', '-webhook', 'metadata/name']);
      await untilObject(
        testbed.client(),
        hooks,
        `the webhook at ${service}`,
        (each) => valueAt(each, 'webhooks.0.clientConfig.service.name') === service,
      );
      assert.equal(log, '', 'a working operator logs nothing at the error level');
    });
  });
});
