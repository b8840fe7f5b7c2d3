/** What common add-ons do to every Pod. The test cluster's webhook applies it. */

import type { Container, Pod } from '../../src/adapters/kube/kubernetes-models.ts';
import { CONTAINER_SECURITY } from '../../src/resources/pod-security.ts';

/** `load-image` also tags every image with this prefix. */
export const MIRROR = 'mirror.test/';

/** The prefix of the names of the injected containers. */
export const INJECTED = 'injected-';

export function mutatePod({ metadata, spec = { containers: [] } }: Pod, proxy: string): Pod {
  const mutated = (container: Container): Container => ({
    ...container,
    // A policy engine sends all pulls to a mirror.
    image: `${MIRROR}${container.image?.replace(MIRROR, '')}`,
    env: withProxy(container.env ?? [], proxy),
    // Workload identity and CA bundles arrive as volumes.
    volumeMounts: [{ name: 'injected', mountPath: '/var/run/injected' }, ...(container.volumeMounts ?? [])],
  });

  return {
    metadata: {
      ...metadata,
      labels: { ...metadata.labels, 'quorate.test/injected': 'true' },
      annotations: { ...metadata.annotations, 'quorate.test/injected': 'true' },
    },
    spec: {
      ...spec,
      // A service mesh puts its containers first, and its sidecar does not exit when the task of a Job is done.
      initContainers: [injected('init', ['exit']), ...(spec.initContainers ?? []).map(mutated)],
      containers: [injected('sidecar', []), ...spec.containers.map(mutated)],
      volumes: [{ name: 'injected', emptyDir: {} }, ...(spec.volumes ?? [])],
    },
  };
}

/** As on a managed platform behind a company proxy, `NO_PROXY` has address ranges but not the cluster domain. */
function withProxy(env: NonNullable<Container['env']>, proxy: string): NonNullable<Container['env']> {
  const variables = { HTTP_PROXY: proxy, HTTPS_PROXY: proxy, NO_PROXY: 'localhost,127.0.0.1,10.0.0.0/8' };
  const added = Object.entries(variables)
    .flatMap(([name, value]) => [name, name.toLowerCase()].map((each) => ({ name: each, value })))
    .filter(({ name }) => env.every((own) => own.name !== name));
  return [...env, ...added];
}

function injected(name: string, args: readonly string[]): Container {
  return {
    name: `${INJECTED}${name}`,
    image: 'quorate.test/pause:local',
    imagePullPolicy: 'Never',
    args,
    resources: { requests: { cpu: '1m', memory: '8Mi' }, limits: { cpu: '1', memory: '32Mi' } },
    securityContext: { ...CONTAINER_SECURITY, runAsUser: 1337 },
  };
}
