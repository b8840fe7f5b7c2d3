/** The chart reads values as loosely as the Bitnami chart does, and no input crashes a template. */

import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { it } from 'node:test';
import type { Row, Section } from '../../scripts/etcd-chart/values/rows.ts';
import { VALUES_TABLE } from '../../scripts/etcd-chart/values/table.ts';
import { CHART_DIRECTORY, findRefusals, render } from './render-etcd-chart.ts';

/** Returns values in which all switches are on, and each row or section that `isOdd` selects is `value`. */
function fill(
  { rows, switch: toggle }: Section,
  value: unknown,
  isOdd: (path: string, row: Row) => boolean,
  prefix = '',
): object {
  const entries = Object.entries(rows).map(([name, row]) => {
    if (name === toggle && row.kind === 'honored') {
      return [name, true];
    }
    const inner = row.kind === 'section' ? fill(row, value, isOdd, `${prefix}${name}.`) : undefined;
    return [name, isOdd(prefix + name, row) ? value : inner];
  });
  return Object.fromEntries(entries);
}

const ODD_VALUES = [
  null,
  '',
  'text',
  '%s "\n',
  '{{ secret }}',
  0,
  -1,
  1.5,
  1e21,
  true,
  false,
  [],
  [null],
  ['text'],
  [[1]],
  [{}],
  [{ name: 1, value: {}, volumeMounts: [1], metadata: 1, mountPath: [] }],
  {},
  { a: null },
  { a: { b: 1 } },
  { httpGet: 1, limits: 1 },
];

for (const value of ODD_VALUES) {
  it(`renders or refuses ${JSON.stringify(value)} for every value and every section`, () => {
    findRefusals(fill(VALUES_TABLE, value, () => true));
    findRefusals(fill(VALUES_TABLE, value, (path) => path.includes('.')));
    // A refusal stops Helm before it renders the objects, so the refused values are removed until none is left.
    let removed =
      'extraDeploy restore. backup. tls. containerPorts. nameOverride fullnameOverride namespaceOverride auth.rbac.allow global.imageRegistry image. ';
    const isOdd = (path: string, row: Row) =>
      row.kind === 'honored' &&
      !removed.split(/[\s,]+/).some((word) => word.length > 3 && path.startsWith(word));
    findRefusals(fill(VALUES_TABLE, value, (_path, row) => row.kind !== 'section'));
    removed += findRefusals(fill(VALUES_TABLE, value, isOdd)).join(' ');
    assert.deepEqual(findRefusals(fill(VALUES_TABLE, value, isOdd)), []);
  });
}

it('converts numbers, booleans and text', () => {
  const { set, etcd, find, options } = render({
    replicaCount: '5',
    auth: { rbac: { create: 'true', rootPassword: 48_291_300 } },
    podLabels: { critical: true, build: 12_345_678 },
    extraEnvVars: [{ name: 'GOGC', value: 50 }],
    autoCompactionRetention: 1_000_000,
    pdb: { minAvailable: '3' },
  });
  assert.equal(set.spec.replicas, 5);
  assert.equal(atob(find('Secret', 'shop-etcd-desired-password').data.password), '48291300');
  assert.partialDeepStrictEqual(set.spec.template.metadata.labels, { critical: 'true', build: '12345678' });
  assert.deepEqual(
    [etcd.env.slice(-1), options.autoCompactionRetention],
    [[{ name: 'GOGC', value: '50' }], '1000000'],
  );
  assert.equal(find('PodDisruptionBudget', 'shop-etcd').spec.minAvailable, 3);
});

it('takes an empty key for none, but never for the loss of data', () => {
  const { set, pod, options } = render({
    podLabels: null,
    commonAnnotations: null,
    replicaCount: null,
    autoCompactionRetention: null,
    persistence: { enabled: null, annotations: null },
    podSecurityContext: { fsGroup: null },
  });
  assert.deepEqual([set.spec.replicas, set.spec.volumeClaimTemplates.length], [3, 1]);
  assert.deepEqual([options, pod.securityContext.fsGroup], [{ extraArgs: {} }, undefined]);
});

it('accepts what is empty, at Bitnami’s default, or below a switch that is off', () => {
  const { notes } = render({
    command: [],
    sidecars: {},
    configuration: '',
    updateStrategy: { type: 'RollingUpdate' },
    auth: { client: { secureTransport: false, certFilename: 'tls.crt', useAutoTLS: true } },
    disasterRecovery: { enabled: false, cronjob: { command: ['backup'], snapshotsDir: '/elsewhere' } },
    pdb: { create: false, minAvailable: 1, maxUnavailable: 1 },
  });
  assert.equal(notes, '');
});

it('names unknown keys and values without effect, but not their contents', () => {
  const { notes } = render({
    password: 'plum',
    defrag: { enable: true },
    'service.type': 'NodePort',
    initialClusterToken: 'a',
  });
  for (const pattern of [
    /^password is unknown/m,
    /^defrag.enable is unknown/m,
    /^"service.type" has no effect/m,
    /^initialClusterToken has no effect/m,
  ]) {
    assert.match(notes, pattern);
  }
  assert.doesNotMatch(notes, /plum/);
});

it('reports all refusals in one run, each with its replacement', () => {
  const refusals = findRefusals({
    args: ['--debug'],
    replicaCount: 'many',
    image: { tag: '3.3.15' },
    extraEnvVars: [{ name: 'ETCD_ROOT_PASSWORD', value: 'plum' }],
    restore: { time: '2026-01-31T12:00:00Z' },
  });
  const expected = [
    /^args .* extraArgs/,
    /^replicaCount must be a whole number/,
    /need restore.name/,
    /3.3.15.* snapshot/,
    /ETCD_ROOT_PASSWORD.* auth.rbac.rootPassword/,
  ];
  assert.equal(refusals.length, expected.length, refusals.join('\n'));
  for (const [index, pattern] of expected.entries()) {
    assert.match(refusals[index] ?? '', pattern);
  }
});

it('evaluates Helm templates in values, and leaves other templates alone', () => {
  const vault = '{{- with secret "db" -}}{{ .Data.user }}{{- end }}';
  const { set, pod, all, find, notes } = render({
    global: { password: 'plum' },
    sidecars: [{ name: 'shell', image: '{{ include "etcd.image" . }}', args: ['{{ b64enc "a" }}'] }],
    podLabels: { app: '{{ tpl (.Release.Name) . }}' },
    podAnnotations: { vault, name: '{{ include "common.names.fullname" . }}' },
    tolerations: '- key: {{ .Release.Namespace }}\n',
    auth: { rbac: { rootPassword: '{{ .Values.global.password }}' } },
    metrics: {
      enabled: true,
      podAnnotations: { 'prometheus.io/port': '{{ .Values.containerPorts.client }}' },
      prometheusRule: {
        enabled: true,
        rules: [{ a: '{{ $labels.pod }}', b: '{{ "{{ $value }}" }}', c: '{{ printf "%.1f" $value }}' }],
      },
    },
    extraDeploy: [
      'kind: ConfigMap\nmetadata:\n  labels: {{- include "common.labels.standard" . | nindent 4 }}',
    ],
  });
  assert.partialDeepStrictEqual(set.spec.template.metadata, {
    labels: { app: 'shop' },
    annotations: { vault, name: 'shop-etcd', 'prometheus.io/port': '2379' },
  });
  assert.deepEqual(pod.tolerations, [{ key: 'team' }]);
  assert.equal(atob(find('Secret', 'shop-etcd-desired-password').data.password), 'plum');
  assert.partialDeepStrictEqual(pod.containers[1], { image: pod.containers[0].image, args: [btoa('a')] });
  assert.match(notes, /^podAnnotations has text in double braces [^\n]*$/);
  assert.deepEqual(all('PrometheusRule')[0].spec.groups[0].rules.at(-1), {
    a: '{{ $labels.pod }}',
    b: '{{ $value }}',
    c: '{{ printf "%.1f" $value }}',
  });
  assert.equal(all('ConfigMap')[0].metadata.labels['app.kubernetes.io/instance'], 'shop');
});

it('gives a parent chart Bitnami’s defaults and named templates, without replacing those of another library', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'quorate-parent-'));
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(folder.path, path)), { recursive: true });
    writeFileSync(join(folder.path, path), text);
  };
  const chart = (name: string) => JSON.stringify({ apiVersion: 'v2', name, version: '1.0.0' });
  write('Chart.yaml', chart('parent'));
  cpSync(CHART_DIRECTORY, join(folder.path, 'charts', 'etcd'), { recursive: true });
  const reads = [
    ...['common.names.fullname', 'etcd.secretName'].map((name) => `include "${name}" .Subcharts.etcd`),
    ...['service.ports.client', 'auth.client.secureTransport'].map((path) => `.Values.etcd.${path}`),
  ];
  write('templates/map.yaml', `kind: ConfigMap\ndata: [${reads.map((read) => `{{ ${read} }}`).join(', ')}]`);
  const read = () =>
    render({ etcd: { podLabels: null, metrics: null } }, folder.path)
      .all('ConfigMap')
      .find(({ metadata }) => metadata === undefined).data;
  assert.deepEqual(read(), ['shop-etcd', 'shop-etcd', 2379, false]);

  write('charts/other/Chart.yaml', chart('other'));
  write('charts/other/charts/common/Chart.yaml', chart('common'));
  write(
    'charts/other/charts/common/templates/_names.tpl',
    '{{ define "common.names.fullname" }}theirs{{ end }}',
  );
  assert.equal(read()[0], 'theirs');

  write('templates/_names.tpl', '{{ define "etcd.fullname" }}{{ .Values.etcd.missing.name }}{{ end }}');
  assert.equal(render({}, folder.path).set.metadata.name, 'shop-etcd');
});
