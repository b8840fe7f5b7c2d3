/** The values of the Bitnami chart keep their meaning. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { findRefusals, render } from './render-etcd-chart.ts';

it('serves other ports, in the Pods, the Services, the NetworkPolicy and the Jobs', () => {
  const { config, etcd, variable, find } = render({
    containerPorts: { client: 2380, peer: 2379, metrics: 9091 },
    metrics: { useSeparateEndpoint: true },
    service: { ports: { client: 80 }, port: 4001, clientPortNameOverride: 'grpc' },
  });
  assert.deepEqual(config.ports, { client: 2380, peer: 2379, metrics: 9091, service: 80 });
  assert.deepEqual([variable('QUORATE_CLIENT_PORT'), variable('QUORATE_PEER_PORT')], ['2380', '2379']);
  assert.equal(etcd.readinessProbe.httpGet.port, 9091);
  assert.partialDeepStrictEqual(find('Service', 'shop-etcd').spec.ports, [
    { name: 'grpc', port: 80, targetPort: 'client' },
    { name: 'peer', port: 2380, targetPort: 'peer' },
    { name: 'metrics', port: 9090, targetPort: 'metrics' },
    { port: 4001, targetPort: 'client' },
  ]);
  assert.partialDeepStrictEqual(find('Service', 'shop-etcd-headless').spec.ports, [
    { name: 'grpc', port: 2380 },
  ]);
  assert.equal(find('NetworkPolicy', 'shop-etcd').spec.ingress.at(-1).ports[0].port, 2380);
  assert.match(findRefusals({ containerPorts: { client: 2382 } }).join(), /must differ/);
});

it('exposes the peer port outside the Kubernetes cluster only on request', () => {
  const portsOf = (nodePorts: object) =>
    render({ service: { type: 'NodePort', nodePorts } }).find('Service', 'shop-etcd').spec.ports;
  assert.equal(portsOf({ client: '32379' }).length, 1);
  assert.partialDeepStrictEqual(portsOf({ peer: '32380' }), [
    { name: 'client' },
    { name: 'peer', nodePort: 32_380 },
  ]);
});

it('disables and replaces probes, but never uses one that could not succeed', () => {
  const httpGet = { port: 'client', path: '/health' };
  const { etcd } = render({ livenessProbe: { enabled: false }, customReadinessProbe: { httpGet } });
  assert.deepEqual([etcd.livenessProbe, etcd.readinessProbe], [undefined, { httpGet }]);
  const other = render({
    customLivenessProbe: { exec: { command: ['/check.sh'] }, periodSeconds: 7 },
    customReadinessProbe: { tcpSocket: { port: 8080 } },
  });
  assert.partialDeepStrictEqual(other.etcd, {
    livenessProbe: { httpGet: { path: '/livez' }, periodSeconds: 7 },
    readinessProbe: { httpGet: { path: '/readyz' } },
  });
  assert.match(other.notes, /Only the timing of customLivenessProbe/);
});

it('uses resourcesPreset unless resources is set', () => {
  const resourcesOf = (values: object) => render(values).etcd.resources;
  assert.deepEqual(resourcesOf({ resourcesPreset: 'none' }), {});
  assert.equal(resourcesOf({ resourcesPreset: 'micro', resources: {} }).limits.memory, '384Mi');
  assert.deepEqual(resourcesOf({ resourcesPreset: 'micro', resources: { limits: { cpu: 2 } } }), {
    limits: { cpu: 2 },
  });
});

it('runs without PVCs, or lets Kubernetes delete them, but refuses a scale to 0 that would lose the data', () => {
  const ephemeral = { persistence: { enabled: false } };
  const { set, pod, config, variable } = render(ephemeral);
  assert.deepEqual(
    [set.spec.volumeClaimTemplates, config.isEphemeral, variable('QUORATE_EPHEMERAL')],
    [undefined, true, 'true'],
  );
  assert.deepEqual(pod.volumes.at(-1), { name: 'data', emptyDir: {} });
  const deleting = { persistentVolumeClaimRetentionPolicy: { enabled: true, whenScaled: 'Delete' } };
  assert.deepEqual(render(deleting).set.spec.persistentVolumeClaimRetentionPolicy, {
    whenDeleted: 'Retain',
    whenScaled: 'Delete',
  });
  for (const values of [ephemeral, deleting]) {
    assert.match(findRefusals({ ...values, replicaCount: 0 }).join(), /would delete all data/);
  }
});

it('keeps the immutable PVC template of the first release', () => {
  assert.equal(render({}).config.claimDigest, '7e3a467b1b8cc0a3');
});

it('takes backups to the PVC of disasterRecovery, which outlives the release', () => {
  const { config, find } = render({
    disasterRecovery: {
      enabled: true,
      cronjob: { snapshotHistoryLimit: 4, snapshotsDir: '/snapshots/b' },
      pvc: { subPath: 'a' },
    },
  });
  assert.partialDeepStrictEqual(config.backup, {
    maxBackups: 4,
    store: { local: { path: 'a/b' } },
  });
  const { schedule, jobTemplate } = find('CronJob', 'shop-etcd-backup').spec;
  assert.deepEqual(
    [schedule, jobTemplate.spec.template.spec.volumes.at(-1).persistentVolumeClaim],
    ['*/30 * * * *', { claimName: 'shop-etcd-snapshotter' }],
  );
  const { labels, annotations } = find('PersistentVolumeClaim', 'shop-etcd-snapshotter').metadata;
  assert.deepEqual(
    [labels['etcd.etcd.io/cluster'], annotations['helm.sh/resource-policy']],
    [undefined, 'keep'],
  );
});

it('defragments on a schedule, with permissions only to end its Job', () => {
  const { find } = render({ defrag: { enabled: true, cronjob: { podLabels: { a: 'b' } } } });
  const { rules } = find('Role', 'shop-etcd-defrag');
  assert.deepEqual(
    rules.flatMap(({ resources }: { resources: string[] }) => resources),
    ['jobs', 'pods'],
  );
  const { spec } = find('CronJob', 'shop-etcd-defrag');
  const { metadata, spec: pod } = spec.jobTemplate.spec.template;
  assert.deepEqual(
    [spec.schedule, metadata.labels.a, pod.containers[0].command.at(-1)],
    ['0 0 * * *', 'b', 'chart-defrag'],
  );
});

it('translates the variables of etcd and of Bitnami’s scripts', () => {
  const variables = {
    ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL: '5s',
    ETCD_DISABLE_PRESTOP: 'yes',
    ETCD_ENABLE_V2: 'false',
    ETCD_QUOTA_BACKEND_BYTES: '0',
  };
  const { options, notes } = render({
    autoCompactionMode: 'revision',
    extraEnvVars: Object.entries(variables).map(([name, value]) => ({ name, value })),
  });
  assert.deepEqual(options, { extraArgs: { 'watch-progress-notify-interval': '5s' } });
  assert.match(notes, /ETCD_DISABLE_PRESTOP in extraEnvVars has no effect.*Compaction is disabled/s);
});

it('reads the values for authentication as the Bitnami chart does', () => {
  const configOf = (rbac: object) => render({ auth: { rbac } }).config;
  assert.equal(configOf({ enabled: false }).security, 'password');
  assert.equal(configOf({ create: false, enabled: true }).security, 'password');
  assert.equal(configOf({ create: false, rootPassword: 'plum' }).security, 'none');
  assert.equal(configOf({ rootPassword: 'plum', existingSecret: 'vault' }).desiredPassword?.name, 'vault');
});

it('adds containers and volumes, and refuses those that the Pods could not run', () => {
  const sidecars = [{ name: 'proxy', volumeMounts: [{ name: 'empty-dir' }, { name: 'own' }] }];
  const { pod } = render({ sidecars, initContainers: [{ name: 'first' }], extraVolumes: [{ name: 'own' }] });
  assert.partialDeepStrictEqual(pod, {
    initContainers: [{ name: 'first' }, { name: 'agent' }],
    containers: [{ name: 'etcd' }, { name: 'proxy' }],
    volumes: [{ name: 'own' }, { name: 'empty-dir' }],
  });
  const refusals = findRefusals({
    sidecars: [...sidecars, { name: 'agent' }],
    extraVolumeMounts: [{ name: 'data', mountPath: '/bitnami/etcd/data/' }],
  });
  assert.match(
    refusals.join('\n'),
    /data of etcd on another volume.*mounts the volume own.*repeats one of the names/s,
  );
});

it('runs the members with a named ServiceAccount, but never gives their permissions to the default one', () => {
  for (const [serviceAccount, name, isCreated] of [
    [{ name: 'own' }, 'own', true],
    [{ create: false, name: 'own' }, 'own', false],
    [{ create: false, name: 'default' }, 'shop-etcd-agent', true],
  ] as const) {
    const { pod, find } = render({ serviceAccount });
    assert.deepEqual([pod.serviceAccountName, find('ServiceAccount', name) !== undefined], [name, isCreated]);
    assert.deepEqual(find('RoleBinding', 'shop-etcd-agent').subjects, [
      { kind: 'ServiceAccount', name, namespace: 'team' },
    ]);
  }
});

it('applies the namespace, the labels, the presets and the network rules', () => {
  const { objects, config, set, pod, all } = render({
    namespaceOverride: 'other',
    podLabels: { 'app.kubernetes.io/name': 'store', 'etcd.etcd.io/cluster': 'wrong' },
    nodeAffinityPreset: { type: 'hard', key: 'pool', values: ['fast'] },
    networkPolicy: { allowExternal: false, ingressNSMatchLabels: { team: 'a' }, allowExternalEgress: false },
  });
  assert.deepEqual(
    [...new Set([config.namespace, ...objects.map(({ metadata }) => metadata.namespace)])],
    ['other'],
  );
  assert.partialDeepStrictEqual(set.spec.template.metadata.labels, {
    'app.kubernetes.io/name': 'store',
    'etcd.etcd.io/cluster': 'shop-etcd',
  });
  assert.deepEqual(
    pod.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms,
    [{ matchExpressions: [{ key: 'pool', operator: 'In', values: ['fast'] }] }],
  );
  const { ingress, policyTypes } = all('NetworkPolicy')[0].spec;
  assert.deepEqual(
    [ingress.at(-1).from.at(-1).namespaceSelector, policyTypes],
    [{ matchLabels: { team: 'a' } }, ['Ingress', 'Egress']],
  );
});
