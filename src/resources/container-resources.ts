import type { ContainerResources } from '../adapters/kube/kubernetes-models.ts';
import type { Quantity, ResourceRequirements } from '../api/types/kubernetes.ts';

const ETCD_DEFAULT: ContainerResources = {
  requests: { cpu: '100m', memory: '128Mi' },
  limits: { cpu: '1000m', memory: '1Gi' },
};

/**
 * In steady state, an agent uses less than 80 MB, of which 52 MB are pages of the Node.js binary that the
 * agents on a node share. At startup, or if garbage collection is late, the agent uses up to twice that amount.
 */
export const AGENT_RESOURCES: ContainerResources = {
  requests: { cpu: '20m', memory: '96Mi' },
  limits: { memory: '192Mi' },
};

/** Streaming a snapshot of any size to a store uses about the requested amount. */
export const BACKUP_RESOURCES: ContainerResources = {
  requests: { cpu: '50m', memory: '128Mi' },
  limits: { memory: '256Mi' },
};

/** etcdutl memory-maps the entire database. Those pages count toward the limit, but can be reclaimed. */
export const RESTORE_RESOURCES: ContainerResources = {
  requests: { cpu: '100m', memory: '256Mi' },
  limits: { memory: '1Gi' },
};

/** For the etcd container that only provides binaries. Its etcd blocks on reading the configuration file. */
export const ETCD_BINARIES_RESOURCES: ContainerResources = {
  requests: { cpu: '10m', memory: '32Mi' },
  limits: { memory: '128Mi' },
};

/** For a shell that creates one pipe and exits. */
export const PIPE_RESOURCES: ContainerResources = {
  requests: { cpu: '10m', memory: '16Mi' },
  limits: { memory: '32Mi' },
};

/** etcd waits for its agent to start. A limit of half a core about doubles that wait. */
const CPU_LIMIT = '500m';

/** The resource settings in the spec that affect a container other than etcd. */
export type ConfiguredResources = {
  /** The resources set for the container. */
  readonly own: ResourceRequirements | undefined;
  /** The resources set for the etcd container. */
  readonly etcd: ResourceRequirements | undefined;
};

/**
 * Returns the resources of the etcd container: exactly the configured values, or the defaults if none are configured.
 * The two are not merged, because users could then not remove a default limit, and a throttled etcd misses heartbeats.
 *
 * GOMAXPROCS is not set. The current patch releases of 3.5, 3.6 and 3.7 are built with Go 1.26, which respects CPU
 * limits automatically.
 */
export function etcdResourcesOf(configured: ResourceRequirements | undefined): ContainerResources {
  return resourcesIn(configured) ?? ETCD_DEFAULT;
}

/**
 * Returns the resources of a container other than etcd: exactly the configured values, or else `defaults`. The defaults
 * include a CPU limit, which only slows the container down, only if etcd has one. The user might have set that limit
 * because of a ResourceQuota on limits, which makes Kubernetes reject a Pod if any container has no limit.
 */
export function auxiliaryResources(
  defaults: ContainerResources,
  { own, etcd }: ConfiguredResources,
): ContainerResources {
  const limited: ContainerResources = { ...defaults, limits: { cpu: CPU_LIMIT, ...defaults.limits } };
  return resourcesIn(own) ?? (etcd?.limits?.['cpu'] === undefined ? defaults : limited);
}

/** Returns the configured resources, or undefined if there are none. Helm charts render an unset value as `{}`. */
function resourcesIn(configured: ResourceRequirements | undefined): ContainerResources | undefined {
  const { requests, limits } = configured ?? {};
  return requests === undefined && limits === undefined
    ? undefined
    : {
        ...(requests === undefined
          ? {}
          : ({ requests: stringifyQuantities(requests) } satisfies ContainerResources)),
        ...(limits === undefined
          ? {}
          : ({ limits: stringifyQuantities(limits) } satisfies ContainerResources)),
      };
}

type Quantities = Readonly<Record<string, Quantity>>;

/** Converts quantities to strings. Users can write numbers, but the schemas of built-in objects accept only strings. */
export function stringifyQuantities(quantities: Quantities): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(quantities).map(([name, value]) => [name, String(value)]));
}
