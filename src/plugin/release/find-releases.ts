/** Finds the releases of the etcd chart, which have no EtcdCluster, and inspects them. */

import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { readChartAnnotation } from '../../resources/chart-annotation.ts';
import { CONFIG_MAP, STATEFUL_SET } from '../../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../../resources/labels.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import { readRecord } from '../../resources/read/parse-kubernetes-objects.ts';
import { checkedApi } from '../checked-api.ts';
import type { Access } from '../connect-to-kubernetes.ts';
import { clusterNotFoundError, findClusters } from '../inspect/find-clusters.ts';
import { listAll } from '../inspect/list-all.ts';
import type { InspectedCluster } from '../inspect/observed-cluster-state.ts';
import { readPods } from '../inspect/read-pods.ts';
import { CtlError } from '../plugin-error.ts';
import { readAgentStatus } from './read-agent-status.ts';
import { readReleaseJobs } from './read-release-jobs.ts';
import { summarizeRelease } from './summarize-release.ts';

/** An undefined namespace or name matches all. */
type Selection = { readonly namespace: string | undefined; readonly name: string | undefined };

type Found = {
  /** The selected EtcdClusters and releases. */
  readonly clusters: readonly InspectedCluster[];
  /** The names of all EtcdClusters and releases in the selected namespaces. */
  readonly names: readonly string[];
};

/** @throws CtlError if EtcdClusters cannot be listed and there is no release */
export async function findClustersAndReleases(
  access: Access,
  { namespace, name }: Selection,
  signal: AbortSignal,
): Promise<Found> {
  const [listed, managed] = await Promise.all([
    listAll(access.api, STATEFUL_SET, { namespace, labelSelector: CLUSTER_LABEL }, signal),
    findClusters(access, namespace, signal).catch(keepIfCrdMayBeMissing),
  ]);
  const sets =
    listed.kind === 'done' ? listed.value.filter((set) => readChartAnnotation(set) !== undefined) : [];
  const all = managed instanceof CtlError ? [] : managed;
  const isSelected = ({ metadata }: { readonly metadata: { readonly name: string } }): boolean =>
    name === undefined || metadata.name === name;
  const clusters = all.filter(({ cluster }) => isSelected(cluster));
  // One release at a time, because each member can need a kubectl process.
  for (const set of sets.filter(isSelected)) {
    const { namespace: own = access.namespace, name: setName } = set.metadata;
    clusters.push(await inspectRelease({ ...access, namespace: own }, setName, set, signal));
  }
  // During the first installation, the hook Job runs before the StatefulSet exists.
  if (
    name !== undefined &&
    clusters.length === 0 &&
    (await readReleaseJobs(access, name, undefined, signal)).length > 0
  ) {
    clusters.push(await inspectRelease(access, name, undefined, signal));
  }
  if (managed instanceof CtlError && sets.length + clusters.length === 0) {
    throw managed;
  }
  return {
    clusters,
    names: [...all.map(({ cluster }) => cluster), ...sets].map(({ metadata }) => metadata.name),
  };
}

/** @throws CtlError if the current namespace has neither an EtcdCluster nor a release with this name */
export async function findClusterOrRelease(
  access: Access,
  name: string,
  signal: AbortSignal,
): Promise<InspectedCluster> {
  const { clusters, names } = await findClustersAndReleases(
    access,
    { namespace: access.namespace, name },
    signal,
  );
  const [found] = clusters;
  if (found === undefined) {
    throw clusterNotFoundError(access, name, names);
  }
  return found;
}

/** Without the CRDs, no role of a namespace includes EtcdClusters, so the API server denies the request. */
function keepIfCrdMayBeMissing(error: unknown): CtlError {
  if (error instanceof CtlError && (error.code === 'DEFINITIONS_MISSING' || error.code === 'ACCESS_DENIED')) {
    return error;
  }
  throw error;
}

async function inspectRelease(
  access: Access,
  name: string,
  set: LiveObject | undefined,
  signal: AbortSignal,
): Promise<InspectedCluster> {
  const { namespace } = access;
  const api = checkedApi(access, signal);
  const [livePods, liveRecord, jobs] = await Promise.all([
    api.list(POD, { namespace, labelSelector: `${CLUSTER_LABEL}=${name}` }),
    api.find(CONFIG_MAP, { namespace, name: objectNamesOf(name).formation }),
    readReleaseJobs(access, name, readChartAnnotation(set)?.setupJob, signal),
  ]);
  const pods = await Promise.all(
    readPods(name, livePods).map(async (pod) => {
      const isReachable = pod.podIP !== undefined && !pod.isNodeLost;
      return { ...pod, answer: isReachable ? await readAgentStatus(access, pod, signal) : undefined };
    }),
  );
  return summarizeRelease({
    name,
    namespace,
    set,
    pods,
    jobs,
    record: readRecord(liveRecord),
    nowMs: Date.now(),
  });
}
