import * as v from 'valibot';
import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import { CLUSTER_LABEL } from '../../resources/labels.ts';
import { readCluster } from '../../resources/read/parse-cluster-resource.ts';
import type { InspectedCluster } from './observed-cluster-state.ts';
import { readPods } from './read-pods.ts';

const fieldsSchema = v.array(
  v.object({
    time: v.optional(v.string()),
    subresource: v.optional(v.string()),
    fieldsV1: v.optional(v.unknown()),
  }),
);

/** Parses a cluster, and selects its Pods from `pods`. */
export function readInspectedCluster(
  object: LiveObject,
  pods: readonly LiveObject[] | undefined,
): InspectedCluster {
  const cluster = readCluster(object);
  const { name, namespace } = cluster.metadata;
  const own = pods?.filter(
    ({ metadata }) => metadata.namespace === namespace && metadata.labels?.[CLUSTER_LABEL] === name,
  );
  return {
    cluster,
    specChangedAtMs: specChangedAtMs(object),
    pods: own === undefined ? undefined : readPods(name, own),
  };
}

/**
 * Returns the latest `managedFields` time of a manager that owns spec fields. Status and annotation writes do not
 * count.
 */
function specChangedAtMs({ metadata }: LiveObject): number | undefined {
  const parsed = v.safeParse(fieldsSchema, 'managedFields' in metadata ? metadata.managedFields : []);
  const times = (parsed.success ? parsed.output : [])
    .filter(({ subresource = '', fieldsV1 }) => subresource !== 'status' && hasSpec(fieldsV1))
    .map(({ time = '' }) => Date.parse(time))
    .filter((ms) => !Number.isNaN(ms));
  return times.length === 0 ? undefined : Math.max(...times);
}

function hasSpec(fields: unknown): boolean {
  return typeof fields === 'object' && fields !== null && 'f:spec' in fields;
}
