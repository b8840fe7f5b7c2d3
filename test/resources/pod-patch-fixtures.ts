/** Pod spec patches as users write them. Most come from the values of other etcd Helm charts. */
import type { PassThrough } from '../../src/api/types/kubernetes.ts';

export const POD_PATCHES: Readonly<Record<string, PassThrough>> = {
  'a sidecar with its volume': {
    containers: [
      {
        name: 'metrics-proxy',
        image: 'registry.example/proxy:1',
        resources: { limits: { cpu: '100m', memory: '32Mi' } },
        volumeMounts: [{ name: 'proxy', mountPath: '/etc/proxy' }],
      },
    ],
    volumes: [{ name: 'proxy', configMap: { name: 'proxy' } }],
  },
  'an init container': {
    initContainers: [{ name: 'wait', image: 'registry.example/busybox:1', command: ['true'] }],
  },
  'variables, mounts and ports of etcd': {
    containers: [
      {
        name: 'etcd',
        env: [
          { name: 'GOGC', value: '50' },
          { name: 'GOMEMLIMIT', value: '900MiB' },
        ],
        volumeMounts: [{ name: 'zone', mountPath: '/etc/localtime', readOnly: true }],
        ports: [{ containerPort: 2379, name: 'etcd-client' }],
      },
    ],
    volumes: [{ name: 'zone', hostPath: { path: '/etc/localtime' } }],
  },
  'DNS settings and host aliases': {
    dnsPolicy: 'None',
    dnsConfig: {
      nameservers: ['192.0.2.53'],
      searches: ['example.com'],
      options: [{ name: 'ndots', value: '2' }],
    },
    hostAliases: [{ ip: '192.0.2.7', hostnames: ['registry.example'] }],
  },
  'a runtime and a scheduler': {
    runtimeClassName: 'kata',
    schedulerName: 'packer',
    priorityClassName: 'important',
  },
  'placement that is merged by keys, and tolerations that are not': {
    tolerations: [{ key: 'etcd', operator: 'Exists' }],
    topologySpreadConstraints: [
      {
        topologyKey: 'topology.kubernetes.io/zone',
        whenUnsatisfiable: 'DoNotSchedule',
      },
      {
        topologyKey: 'example.com/rack',
        maxSkew: 1,
        whenUnsatisfiable: 'ScheduleAnyway',
        labelSelector: { matchLabels: { 'app.kubernetes.io/name': 'etcd' } },
      },
    ],
  },
  'no fixed user, because OpenShift assigns one': {
    securityContext: { runAsUser: null, runAsGroup: null, fsGroup: null },
  },
  'no Pod security context': { securityContext: { $patch: 'delete' } },
  'another security context': { securityContext: { $patch: 'replace', runAsNonRoot: true, runAsUser: 1001 } },
  'removed and replaced lists': {
    affinity: null,
    topologySpreadConstraints: [{ $patch: 'delete', topologyKey: 'topology.kubernetes.io/zone' }],
    containers: [{ name: 'etcd', ports: [{ $patch: 'replace' }, { containerPort: 2379 }] }],
  },
  'settings of the etcd and agent containers': {
    initContainers: [
      {
        name: 'agent',
        livenessProbe: { periodSeconds: 30 },
        env: [{ name: 'HTTPS_PROXY', value: 'http://proxy:3128' }],
      },
    ],
    containers: [
      {
        name: 'etcd',
        livenessProbe: { failureThreshold: 100 },
        imagePullPolicy: 'Always',
        securityContext: { runAsUser: 7 },
      },
    ],
  },
};

/** Patches that are rejected, each with a pattern that the message must match. */
export const REJECTED_POD_PATCHES: readonly (readonly [PassThrough, RegExp])[] = [
  [{ restartPolicy: 'Never' }, /spec\.restartPolicy cannot be changed/],
  [{ hostname: 'etcd' }, /hostname/],
  [{ subdomain: 'etcd' }, /subdomain/],
  [
    { terminationGracePeriodSeconds: 5 },
    /spec\.terminationGracePeriodSeconds .*podTemplate\.terminationGracePeriodSeconds/,
  ],
  [{ activeDeadlineSeconds: 5 }, /activeDeadlineSeconds/],
  [{ serviceAccount: 'mine' }, /spec\.serviceAccount .*serviceAccountName/],
  [{ serviceAccountName: null }, /serviceAccountName cannot be removed/],
  [{ containers: null }, /containers\[etcd\] cannot be removed/],
  [{ containers: [{ $patch: 'delete', name: 'etcd' }] }, /containers\[etcd\] cannot be removed/],
  [{ containers: [{ $patch: 'replace' }, { name: 'etcd', image: 'etcd' }] }, /containers\[etcd\]\.command/],
  [{ initContainers: [{ $patch: 'delete', name: 'agent' }] }, /initContainers\[agent\] cannot be removed/],
  [{ $patch: 'replace', containers: [] }, /cannot be/],
  [{ volumes: null }, /volumes\[gate\] cannot be changed/],
  [{ volumes: [{ name: 'gate', emptyDir: { sizeLimit: '2Mi' } }] }, /volumes\[gate\]/],
  [{ volumes: [{ name: 'data', emptyDir: {} }] }, /volumes\[data\]/],
  [{ volumes: [{ name: 'tls-peer', emptyDir: {} }] }, /volumes\[tls-peer\]/],
  ...[
    { command: ['sh'] },
    { args: ['--force-new-cluster'] },
    { workingDir: '/tmp' },
    { image: 'etcd:3.7' },
    { lifecycle: null },
    { lifecycle: { preStop: { httpGet: { path: '/' } } } },
    { readinessProbe: null },
    { startupProbe: { failureThreshold: 3 } },
    { securityContext: { readOnlyRootFilesystem: false } },
    { securityContext: { $patch: 'delete' } },
    { resources: { limits: { 'ephemeral-storage': '1Mi' } } },
    { env: [{ name: 'ETCD_FORCE_NEW_CLUSTER', value: 'true' }] },
    { volumeMounts: null },
    { volumeMounts: [{ mountPath: '/var/lib/etcd', name: 'other' }] },
    { volumeMounts: [{ mountPath: '/var//lib/etcd/data/', name: 'other' }] },
  ].map((patch) => [{ containers: [{ name: 'etcd', ...patch }] }, /containers\[etcd\]\./] as const),
  ...[
    { env: [{ name: 'QUORATE_GRACE_SECONDS', value: '1' }] },
    { env: null },
    { restartPolicy: null },
    { image: 'other' },
    { volumeMounts: [{ $patch: 'delete', mountPath: '/run/quorate' }] },
  ].map((patch) => [{ initContainers: [{ name: 'agent', ...patch }] }, /initContainers\[agent\]\./] as const),
  [
    { containers: [{ name: 'spy', image: 'spy', volumeMounts: [{ name: 'gate', mountPath: '/gate' }] }] },
    /containers\[spy\] cannot mount the volume gate/,
  ],
  [{ containers: [{ image: 'nameless' }] }, /cannot be merged: containers\[0\] has no name/],
  [{ containers: ['etcd'] }, /containers\[0\] has no name/],
  [{ containers: [{ name: 'etcd', $patch: 'merge' }] }, /containers\[0\]\.\$patch .*delete.*replace/],
  [{ '$setElementOrder/containers': [{ name: 'etcd' }] }, /\$setElementOrder\/containers .*\$patch/],
  [JSON.parse(`{"affinity":${'{"a":'.repeat(500)}1${'}'.repeat(500)}}`), /nested too deeply/],
];
