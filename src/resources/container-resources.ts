import type { ResourceRequirements } from '../api/types/kubernetes.ts';
import type { Resources } from './container.ts';
import { quantityTexts } from './quantity-texts.ts';

const ETCD_DEFAULT: Resources = {
  requests: { cpu: '100m', memory: '128Mi' },
  limits: { cpu: '1000m', memory: '1Gi' },
};

/**
 * A settled agent holds 71 MB, of which 52 MB are pages of the Node binary that agents of one node share, and
 * uses 0.2 % of a core. While it starts, or has its garbage collected late, it takes up to twice that.
 */
export const AGENT_RESOURCES: Resources = {
  requests: { cpu: '20m', memory: '96Mi' },
  limits: { memory: '192Mi' },
};

/** A snapshot of any size takes about what is requested here on its way to a store. */
export const BACKUP_RESOURCES: Resources = {
  requests: { cpu: '50m', memory: '128Mi' },
  limits: { memory: '256Mi' },
};

/** etcdutl maps the whole database, whose pages count and can be had back. */
export const RESTORE_RESOURCES: Resources = {
  requests: { cpu: '100m', memory: '256Mi' },
  limits: { memory: '1Gi' },
};

/** For an etcd that never gets past its first file. */
export const LENT_RESOURCES: Resources = {
  requests: { cpu: '10m', memory: '32Mi' },
  limits: { memory: '128Mi' },
};

/** For a shell that creates one pipe and ends. */
export const PIPE_RESOURCES: Resources = {
  requests: { cpu: '10m', memory: '16Mi' },
  limits: { memory: '32Mi' },
};

/** An agent needs 0.2 s of a core to start, during which its etcd may not: half a core makes that 0.4 s. */
const CPU_LIMIT = '500m';

/** What an owner says of the containers beside etcd's. */
export type StatedResources = {
  /** For the very container. */
  readonly own: ResourceRequirements | undefined;
  /** For etcd's. */
  readonly ofEtcd: ResourceRequirements | undefined;
};

/**
 * The resources of etcd's container: just what is stated, or the defaults where nothing is. A default beside what is
 * stated could not be taken away, and an etcd that is throttled misses heartbeats.
 *
 * Neither GOMAXPROCS nor GOMEMLIMIT is set. Today's patches of 3.5, 3.6 and 3.7 are built with Go 1.26, which
 * heeds CPU limits by itself; and much of etcd's memory is its mapped database, which Go's limit does not see,
 * so that no share of the container's limit is the right one. `podTemplate.env` can set either.
 */
export function etcdResourcesOf(stated: ResourceRequirements | undefined): Resources {
  return resourcesIn(stated) ?? ETCD_DEFAULT;
}

/**
 * The resources of a container beside etcd's: just what is stated for it, else `needed`. It has no limit of the CPU,
 * which would only slow it, unless etcd is given one: whoever limits that may have to, since where a quota counts limits
 * Kubernetes takes no Pod with a container that has none.
 */
export function resourcesBesideEtcd(needed: Resources, { own, ofEtcd }: StatedResources): Resources {
  const limited = { ...needed, limits: { cpu: CPU_LIMIT, ...needed.limits } };
  return resourcesIn(own) ?? (ofEtcd?.limits?.['cpu'] === undefined ? needed : limited);
}

/** Undefined where nothing is stated, which is also what charts make of no value: `{}`. */
function resourcesIn(stated: ResourceRequirements | undefined): Resources | undefined {
  const { requests, limits } = stated ?? {};
  return requests === undefined && limits === undefined
    ? undefined
    : {
        ...(requests === undefined ? {} : { requests: quantityTexts(requests) }),
        ...(limits === undefined ? {} : { limits: quantityTexts(limits) }),
      };
}
