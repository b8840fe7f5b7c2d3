/** etcd clusters that quorate does not manage, laid out as other charts and operators lay them out. */

import assert from 'node:assert/strict';
import { HELPER_LABEL } from '../../../scripts/e2e/strict-namespace.ts';
import { REPOSITORY_DEFAULT } from '../../../src/api/validation/image-rules.ts';
import { until } from '../../support/poll-until.ts';
import { bareContainer } from './bare-pod.ts';
import { applySecret } from './certificate-fixtures.ts';
import {
  applyKamajiCertificates,
  BITNAMI_SECRET_VARIABLES,
  bitnamiSecretsOf,
  secretVolumesOf,
} from './foreign-secrets.ts';
import type { Testbed, TestNamespace } from './testbed.ts';

type Variables = Readonly<Record<string, string>>;

export type Layout = {
  readonly name: string;
  readonly headless: string;
  readonly size: number;
  readonly version: string;
  readonly claim: string;
  /** The data directory, relative to the volume. */
  readonly data: string;
  readonly user: number;
  readonly flavor?: 'bitnami' | 'kamaji';
  /** Creates Pods without a StatefulSet, as some operators do. */
  readonly isBare?: true;
  readonly hasPeerAutoTls?: true;
  readonly variables?: Variables;
};

export const ROOT_PASSWORD = 'old-secret';
export const PLAIN_SET: Layout = {
  name: 'etcd',
  headless: 'etcd-headless',
  size: 3,
  version: 'v3.6.16',
  claim: 'data',
  data: 'default.etcd',
  user: 65_532,
};
export const BITNAMI: Layout = {
  ...PLAIN_SET,
  flavor: 'bitnami',
  version: 'v3.5.35',
  data: 'data',
  user: 1_001,
  variables: { BITNAMI_DEBUG: 'false', ETCD_HEARTBEAT_INTERVAL: '200', ETCD_ELECTION_TIMEOUT: '2000' },
};
export const KAMAJI: Layout = {
  ...PLAIN_SET,
  flavor: 'kamaji',
  name: 'kamaji-etcd',
  headless: 'kamaji-etcd',
  data: '.',
};

export type ForeignEtcd = {
  readonly layout: Layout;
  readonly image: string;
  readonly pods: readonly string[];
  /** The client URL of each member. */
  readonly urls: readonly string[];
  /** The environment and the volumes with which etcdctl has the role root. */
  readonly rootAccess: {
    readonly variables: Variables;
    readonly volumes: readonly unknown[];
    readonly volumeMounts: readonly unknown[];
  };
  /** Runs etcdctl as root in the first Pod. */
  readonly etcdctl: (...args: string[]) => Promise<string>;
};

/** Starts the cluster. Bitnami's and Kamaji's layouts get authentication, and a user `app`. If `isInstalled`, its objects already exist. */
export async function startForeignEtcd(
  { space }: Testbed,
  layout: Layout,
  isInstalled = false,
): Promise<ForeignEtcd> {
  const { name, headless, size, flavor } = layout;
  const pods = Array.from({ length: size }, (_, ordinal) => `${name}-${ordinal}`);
  const hosts = pods.map((pod) => `${pod}.${headless}.${space.namespace}.svc.cluster.local`);
  const urls = hosts.map((host) => `${flavor === 'kamaji' ? 'https' : 'http'}://${host}:2379`);
  if (!isInstalled) {
    await createObjects(space, layout, hosts);
  }
  await space.view.until('the foreign etcd serves', () => pods.every((pod) => space.view.pod(pod)?.ready));
  const files = { CACERT: '/pki/ca.crt', CERT: '/pki/root.pem', KEY: '/pki/root-key.pem' };
  const access: Variables =
    flavor === 'kamaji' ? files : flavor === 'bitnami' ? { USER: `root:${ROOT_PASSWORD}` } : {};
  const accessFlags = Object.entries(access).map(([key, value]) => `--${key.toLowerCase()}=${value}`);

  // The members have looked each other up before all had addresses, and each node caches such an answer for 30 s.
  const check = ['etcdctl', `--endpoints=${urls.join()}`, ...accessFlags, 'endpoint', 'status'];
  for (const pod of pods) {
    await until(async () => (await space.kubectl.run(['exec', pod, '--', ...check])).code === 0);
  }

  // With a password, etcdctl waits for a member only as long as the dial timeout.
  const flags = [`--endpoints=${urls[0]}`, '--command-timeout=30s', '--dial-timeout=30s', ...accessFlags];
  const etcdctl = (...args: string[]) =>
    space.kubectl.must(['exec', pods[0] ?? '', '--', 'etcdctl', ...flags, ...args]);
  await etcdctl('put', 'greeting', 'hello');
  if (flavor !== undefined) {
    await etcdctl(
      'user',
      'add',
      ...(flavor === 'kamaji' ? ['root', '--no-password'] : [`root:${ROOT_PASSWORD}`]),
    );
    await etcdctl('user', 'add', 'app:app-secret');
    assert.match(await etcdctl('auth', 'enable'), /Enabled/);
  }
  const variables = Object.fromEntries(
    Object.entries(access).map(([key, value]) => [`ETCDCTL_${key}`, value]),
  );
  return {
    layout,
    image: imageOf(layout),
    pods,
    urls,
    etcdctl,
    rootAccess: { variables, ...secretVolumesOf(name, flavor === 'kamaji' ? flavor : undefined) },
  };
}

async function createObjects(space: TestNamespace, layout: Layout, hosts: readonly string[]): Promise<void> {
  const { name, flavor } = layout;
  if (flavor === 'kamaji') {
    await applyKamajiCertificates(space, name, hosts);
  } else if (flavor === 'bitnami') {
    for (const [secret, entries] of Object.entries(bitnamiSecretsOf(name, ROOT_PASSWORD))) {
      await applySecret(space, secret, entries);
    }
  }
  const items = objectsOf(
    layout,
    space.namespace,
    hosts.map((_, ordinal) => `${name}-${ordinal}`),
  );
  await space.kubectl.must(['create', '-f', '-'], {
    input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  });
}

function imageOf({ version }: Layout): string {
  return `${REPOSITORY_DEFAULT}:${version}`;
}

export function objectsOf(layout: Layout, namespace: string, pods: readonly string[]): readonly unknown[] {
  const { name, headless, size, claim, isBare } = layout;
  const labels = { app: name, [HELPER_LABEL]: name };
  const ports = [
    { name: 'client', port: 2379, targetPort: 'client' },
    { name: 'peer', port: 2380 },
  ];
  const service = (serviceName: string, spec: object) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: serviceName },
    spec: { selector: labels, ports, ...spec },
  });
  const services = [
    service(headless, { clusterIP: 'None', publishNotReadyAddresses: true }),
    ...(headless === name ? [] : [service(name, {})]),
  ];
  const spec = foreignPodSpec(layout, namespace, pods);
  if (isBare) {
    const volumes = [{ name: claim, emptyDir: {} }];
    return [
      ...services,
      ...pods.map((pod) => ({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name: pod, labels },
        spec: { ...spec, hostname: pod, subdomain: headless, volumes },
      })),
    ];
  }
  const volumeClaimTemplates = [
    {
      metadata: { name: claim },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '8Gi' } } },
    },
  ];
  const set = {
    serviceName: headless,
    replicas: size,
    podManagementPolicy: 'Parallel',
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec },
    volumeClaimTemplates,
  };
  return [...services, { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name }, spec: set }];
}

/** Returns the spec of a Pod whose etcd is one of the initial members `pods`. */
export function foreignPodSpec(layout: Layout, namespace: string, pods: readonly string[]) {
  const { name, headless, claim, data, user, flavor, hasPeerAutoTls } = layout;
  const client = flavor === 'kamaji' ? 'https' : 'http';
  const peer = hasPeerAutoTls ? 'https' : client;
  const hostOf = (pod: string): string => `${pod}.${headless}.${namespace}.svc.cluster.local`;
  const tls = (prefix: string) => ({
    [`${prefix}CERT_FILE`]: '/pki/peer.pem',
    [`${prefix}KEY_FILE`]: '/pki/peer-key.pem',
    [`${prefix}TRUSTED_CA_FILE`]: '/pki/ca.crt',
    [`${prefix}CLIENT_CERT_AUTH`]: 'true',
  });
  const variables = {
    ETCD_NAME: '$(POD)',
    ETCD_DATA_DIR: `/volume/${data}`,
    ETCD_LISTEN_CLIENT_URLS: `${client}://0.0.0.0:2379`,
    ETCD_LISTEN_PEER_URLS: `${peer}://0.0.0.0:2380`,
    ETCD_LISTEN_METRICS_URLS: 'http://0.0.0.0:2381',
    ETCD_ADVERTISE_CLIENT_URLS: `${client}://${hostOf('$(POD)')}:2379${flavor === 'bitnami' ? `,http://${name}.${namespace}.svc.cluster.local:2379` : ''}`,
    ETCD_INITIAL_ADVERTISE_PEER_URLS: `${peer}://${hostOf('$(POD)')}:2380`,
    ETCD_INITIAL_CLUSTER: pods.map((pod) => `${pod}=${peer}://${hostOf(pod)}:2380`).join(),
    ETCD_INITIAL_CLUSTER_TOKEN: flavor ?? 'plain',
    ...(flavor === 'kamaji' ? { ...tls('ETCD_'), ...tls('ETCD_PEER_') } : {}),
    ...(flavor === 'bitnami' ? BITNAMI_SECRET_VARIABLES : {}),
    ...(hasPeerAutoTls ? { ETCD_PEER_AUTO_TLS: 'true' } : {}),
    ...layout.variables,
  };
  const { volumes, volumeMounts } = secretVolumesOf(name, flavor);
  const etcd = {
    ...bareContainer('etcd', imageOf(layout), ['etcd']),
    env: [
      { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      ...Object.entries(variables).map(([key, value]) => ({ name: key, value })),
    ],
    ports: [{ name: 'client', containerPort: 2379 }],
    readinessProbe: { httpGet: { path: '/health', port: 2381 }, periodSeconds: 1, timeoutSeconds: 3 },
    volumeMounts: [{ name: claim, mountPath: '/volume' }, ...volumeMounts],
  };
  const securityContext = {
    runAsNonRoot: true,
    runAsUser: user,
    runAsGroup: user,
    fsGroup: user,
    seccompProfile: { type: 'RuntimeDefault' },
  };
  return { enableServiceLinks: false, securityContext, containers: [etcd], volumes };
}
