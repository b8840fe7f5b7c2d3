import * as v from 'valibot';
import type { Container, EnvVar, PodSpec } from '../adapters/kube/kubernetes-models.ts';
import { schemaFor } from '../adapters/kube/object-schema.ts';
import { GATE_DIRECTORY, GATE_PATH, VOLUME_PATH } from './container-paths.ts';
import { etcdResourcesOf } from './container-resources.ts';
import { etcdProbesOf } from './etcd-probes.ts';
import { DATA_VOLUME } from './object-names.ts';
import { CONTAINER_SECURITY } from './pod-security.ts';
import { tlsMountsOf } from './pod-tls-volumes.ts';
import { GATE_VOLUME } from './pod-volumes.ts';
import { PORTS } from './ports.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { signingKeyPartsOf } from './token-signing-key.ts';

/** The name of the etcd container, for `kubectl logs` and for programs that read a Pod's status. */
export const ETCD_CONTAINER = 'etcd';

/** The kubelet supplies the limit that applies after admission, or the node's allocatable amount if there is none. */
export function fromEtcdLimit(name: string, resource: 'cpu' | 'memory', divisor: string): EnvVar {
  return {
    name,
    valueFrom: {
      resourceFieldRef: { containerName: ETCD_CONTAINER, resource: `limits.${resource}`, divisor },
    },
  };
}

const GO_ENVIRONMENT: readonly EnvVar[] = [
  // Go lets its heap double between two collections. One MB for each MiB makes it collect at 95% of the limit instead.
  fromEtcdLimit('QUORATE_MEMORY_MIB', 'memory', '1Mi'),
  { name: 'GOMEMLIMIT', value: '$(QUORATE_MEMORY_MIB)000000' },
  // The stack trace of a panic would push the error out of the termination message. etcd logs its own stack traces.
  { name: 'GOTRACEBACK', value: 'none' },
  // Platforms inject proxy variables, which etcd obeys. A member that gets a 403 from a proxy considers itself removed.
  { name: 'NO_PROXY', value: '*' },
];

/**
 * Extends a user's own `NO_PROXY` in the etcd container, which would otherwise send peer traffic to a proxy. A
 * reference is dropped, because `*` includes any value.
 */
export function withoutPeerProxy(container: Container): Container {
  const extended = (variable: EnvVar): EnvVar =>
    variable.name === 'NO_PROXY' && variable.value !== '*'
      ? { name: variable.name, value: `${variable.value ?? ''},*` }
      : variable;
  return container.name === ETCD_CONTAINER && Array.isArray(container.env)
    ? { ...container, env: container.env.map(extended) }
    : container;
}

const variableSchema = v.object({
  name: v.string(),
  value: v.optional(v.unknown()),
  valueFrom: v.optional(v.unknown()),
});
const podSpecSchema = schemaFor<PodSpec>()(
  v.object({
    containers: v.array(v.object({ name: v.string(), env: v.optional(v.array(variableSchema), []) })),
  }),
);

/** Returns whether the merge with `podTemplate.spec` would give a variable both `value` and `valueFrom`, which is invalid. */
function conflictsWithPatch(variable: EnvVar, podSpec: unknown): boolean {
  const parsed = v.safeParse(podSpecSchema, podSpec);
  const container = parsed.success
    ? parsed.output.containers.find(({ name }) => name === ETCD_CONTAINER)
    : undefined;
  const merged = { ...variable, ...container?.env.find(({ name }) => name === variable.name) };
  return merged.value != null && merged.valueFrom != null;
}

/**
 * Builds the etcd container from the official image, which has no shell. etcd blocks on its configuration file, a named
 * pipe, until the agent has decided how to start it. The preStop hook lets the agent remove the member from the cluster
 * or transfer leadership before etcd is stopped.
 */
export function etcdContainer(resolved: ResolvedSpec): Container {
  const { image, spec, version } = resolved;
  const env = spec.podTemplate?.env ?? [];
  const defaults = GO_ENVIRONMENT.filter(
    (variable) =>
      env.every(({ name }) => name !== variable.name) &&
      !conflictsWithPatch(variable, spec.podTemplate?.spec),
  );

  return {
    name: ETCD_CONTAINER,
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['etcd', `--config-file=${GATE_PATH}`],
    // If etcd started without a configuration, it would create its data here, so this must not be writable (ADR 0002).
    workingDir: '/',
    env: [...defaults, ...env],
    ports: [
      { name: 'client', containerPort: PORTS.client, protocol: 'TCP' },
      { name: 'peer', containerPort: PORTS.peer, protocol: 'TCP' },
      { name: 'metrics', containerPort: PORTS.metrics, protocol: 'TCP' },
    ],
    resources: etcdResourcesOf(spec.resources),
    volumeMounts: [
      { name: DATA_VOLUME, mountPath: VOLUME_PATH },
      { name: GATE_VOLUME, mountPath: GATE_DIRECTORY, readOnly: true },
      ...tlsMountsOf(resolved, 'etcd'),
      ...signingKeyPartsOf(spec).mounts,
    ],
    lifecycle: { preStop: { httpGet: { path: '/leave', port: PORTS.agent } } },
    ...etcdProbesOf(version),
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: CONTAINER_SECURITY,
  };
}
