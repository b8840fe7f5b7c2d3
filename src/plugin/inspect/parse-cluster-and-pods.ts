/** Parses an EtcdCluster and its Pods. Pure. */

import type { LiveObject, Pod } from '../../adapters/kube/kubernetes-models.ts';
import { ETCD_CONTAINER } from '../../resources/etcd-container.ts';
import { CLUSTER_LABEL } from '../../resources/labels.ts';
import { DATA_VOLUME } from '../../resources/object-names.ts';
import { readCluster } from '../../resources/read/parse-cluster-resource.ts';
import { readPod } from '../../resources/read/parse-kubernetes-objects.ts';
import type { ContainerFailure, InspectedCluster, InspectedPod } from './observed-cluster-state.ts';

/** Parses a cluster, and selects its Pods from `pods`. */
export function readInspectedCluster(
  object: LiveObject,
  pods: readonly LiveObject<Pod>[] | undefined,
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
  const times = (metadata.managedFields ?? [])
    .filter(({ subresource = '', fieldsV1 }) => subresource !== 'status' && hasSpec(fieldsV1))
    .map(({ time = '' }) => Date.parse(time))
    .filter((ms) => !Number.isNaN(ms));
  return times.length === 0 ? undefined : Math.max(...times);
}

function hasSpec(fields: unknown): boolean {
  return typeof fields === 'object' && fields !== null && 'f:spec' in fields;
}

/** Returns the member Pods of `cluster` among `objects`, sorted by ordinal. */
export function readPods(cluster: string, objects: readonly Pod[]): readonly InspectedPod[] {
  return objects
    .flatMap((object) => {
      const pod = readPod(object, partsOf(cluster));
      return pod === undefined ? [] : { ...pod, ...historyOf(object) };
    })
    .toSorted((a, b) => a.ordinal - b.ordinal);
}

function historyOf({
  spec,
  status,
}: Pod): Pick<InspectedPod, 'readySinceMs' | 'restarts' | 'image' | 'ends'> {
  const { conditions, initContainerStatuses, containerStatuses } = status ?? {};
  const containers = [...(initContainerStatuses ?? []), ...(containerStatuses ?? [])];
  const since = conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime;
  return {
    readySinceMs: since == null ? undefined : Date.parse(since),
    restarts: containers.reduce((sum, { restartCount }) => sum + (restartCount ?? 0), 0),
    image: spec?.containers?.find(({ name }) => name === ETCD_CONTAINER)?.image,
    ends: containers.flatMap(({ name, state, lastState }): readonly ContainerFailure[] =>
      [lastState?.terminated, state?.terminated].flatMap((end) =>
        // Init containers exit with code 0, which is not a failure.
        end?.finishedAt == null || end.exitCode === 0
          ? []
          : {
              container: name,
              reason: end.reason ?? 'Error',
              exitCode: end.exitCode ?? 0,
              atMs: Date.parse(end.finishedAt),
            },
      ),
    ),
  };
}

/** Returns the names by which the Pods and PVCs of a cluster are recognized. */
export function partsOf(cluster: string): Parameters<typeof readPod>[1] {
  return { cluster, claims: `${DATA_VOLUME}-${cluster}`, etcdContainer: ETCD_CONTAINER };
}
