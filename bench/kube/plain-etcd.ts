/**
 * The baseline: a hand-written etcd StatefulSet of a fixed size. It uses the official image, a static member list and
 * the probes from the etcd documentation. All other settings match quorate's Pods.
 */
import { type EtcdVersion, formatEtcdVersion } from '../../src/model/etcd-version.ts';
import { AGENT_RESOURCES } from '../../src/resources/container-resources.ts';
import { bareContainer } from '../../test/e2e/support/bare-pod.ts';

export type PlainEtcdOptions = {
  readonly name: string;
  readonly namespace: string;
  readonly size: number;
  readonly version: EtcdVersion;
  readonly volumeSize?: string;
  readonly podLabels?: Readonly<Record<string, string>>;
  /** If set, each Pod also has a sidecar that starts Node.js from this image and does nothing. */
  readonly sidecarImage?: string | undefined;
};

const NON_ROOT_ID = 65_532;
const CLIENT_PORT = 2379;
const PEER_PORT = 2380;
const METRICS_PORT = 2381;

/** Returns two Services and a StatefulSet, in the order in which to create them. */
export function plainEtcd(options: PlainEtcdOptions): readonly Readonly<Record<string, unknown>>[] {
  const { name, namespace } = options;
  const metadata = (suffix: string): unknown => ({ name: `${name}${suffix}`, namespace });
  const selector = { app: name };
  return [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: metadata('-peer'),
      spec: {
        clusterIP: 'None',
        publishNotReadyAddresses: true,
        selector,
        ports: [port('peer', PEER_PORT), port('client', CLIENT_PORT)],
      },
    },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: metadata('-client'),
      spec: { selector, ports: [port('client', CLIENT_PORT)] },
    },
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: metadata(''), spec: setSpec(options) },
  ];
}

function setSpec(options: PlainEtcdOptions): unknown {
  const { name, size, sidecarImage } = options;
  return {
    replicas: size,
    serviceName: `${name}-peer`,
    podManagementPolicy: 'Parallel',
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { ...options.podLabels, app: name } },
      spec: {
        enableServiceLinks: false,
        automountServiceAccountToken: false,
        terminationGracePeriodSeconds: 60,
        securityContext: {
          runAsNonRoot: true,
          runAsUser: NON_ROOT_ID,
          fsGroup: NON_ROOT_ID,
          fsGroupChangePolicy: 'OnRootMismatch',
          seccompProfile: { type: 'RuntimeDefault' },
        },
        initContainers: sidecarImage === undefined ? [] : [idleSidecar(sidecarImage)],
        containers: [etcdContainer(options)],
      },
    },
    volumeClaimTemplates: [
      {
        metadata: { name: 'data' },
        spec: {
          accessModes: ['ReadWriteOnce'],
          resources: { requests: { storage: options.volumeSize ?? '1Gi' } },
        },
      },
    ],
  };
}

function idleSidecar(image: string): unknown {
  const program = "setInterval(() => {}, 1e9); process.on('SIGTERM', () => process.exit())";
  return {
    ...bareContainer('idle', image, ['/usr/local/bin/node', '--eval', program]),
    resources: AGENT_RESOURCES,
    restartPolicy: 'Always',
  };
}

function etcdContainer({ name, namespace, size, version }: PlainEtcdOptions): unknown {
  const host = (pod: string): string => `${pod}.${name}-peer.${namespace}.svc.cluster.local`;
  const members = Array.from(
    { length: size },
    (_, ordinal) => `${name}-${ordinal}=http://${host(`${name}-${ordinal}`)}:${PEER_PORT}`,
  );
  const own = host('$(POD_NAME)');
  return {
    name: 'etcd',
    image: `quay.io/coreos/etcd:v${formatEtcdVersion(version)}`,
    command: [
      'etcd',
      '--name=$(POD_NAME)',
      '--data-dir=/var/lib/etcd/data',
      `--listen-peer-urls=http://0.0.0.0:${PEER_PORT}`,
      `--listen-client-urls=http://0.0.0.0:${CLIENT_PORT}`,
      `--listen-metrics-urls=http://0.0.0.0:${METRICS_PORT}`,
      `--initial-advertise-peer-urls=http://${own}:${PEER_PORT}`,
      `--advertise-client-urls=http://${own}:${CLIENT_PORT}`,
      `--initial-cluster=${members.join(',')}`,
      `--initial-cluster-token=${namespace}-${name}`,
      '--initial-cluster-state=new',
    ],
    env: [{ name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
    resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { cpu: '1', memory: '1Gi' } },
    startupProbe: {
      httpGet: { path: '/livez', port: METRICS_PORT },
      periodSeconds: 1,
      failureThreshold: 600,
    },
    livenessProbe: {
      httpGet: { path: '/livez', port: METRICS_PORT },
      periodSeconds: 10,
      failureThreshold: 8,
    },
    readinessProbe: { httpGet: { path: '/readyz', port: METRICS_PORT }, periodSeconds: 1 },
    volumeMounts: [{ name: 'data', mountPath: '/var/lib/etcd' }],
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    },
  };
}

function port(name: string, number: number): unknown {
  return { name, port: number };
}
