/** Finds the releases of the etcd chart, which have no EtcdCluster, and inspects them. */

import * as v from 'valibot';
import type { Job, KubeObject, LiveObject, Pod, StatefulSet } from '../../adapters/kube/kubernetes-models.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { JOB_FAILURE_ANNOTATION, readChartAnnotation } from '../../resources/chart-annotation.ts';
import { shortened } from '../../resources/diagnosis/sentences.ts';
import { CONFIG_MAP, JOB, STATEFUL_SET } from '../../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../../resources/labels.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import { readRecord } from '../../resources/read/parse-kubernetes-objects.ts';
import { findPodProblem } from '../../resources/read/why-pod-is-not-running.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import type { CommandContext } from '../checked-api.ts';
import { checkedApi, tryList, tryReadLog } from '../checked-api.ts';
import { clusterNotFoundError, findClusters } from '../inspect/find-clusters.ts';
import type { InspectedCluster, ReleaseJob } from '../inspect/observed-cluster-state.ts';
import { readPods } from '../inspect/parse-cluster-and-pods.ts';
import { readAgentStatus } from '../inspect/query-agents.ts';
import { PluginError } from '../plugin-error.ts';
import { summarizeRelease } from './summarize-release.ts';

/** An undefined namespace or name matches all. */
type Selection = { readonly namespace: string | undefined; readonly name: string | undefined };

type Found = {
  /** The selected EtcdClusters and releases. */
  readonly clusters: readonly InspectedCluster[];
  /** The names of all EtcdClusters and releases in the selected namespaces. */
  readonly names: readonly string[];
};

/** @throws PluginError if EtcdClusters cannot be listed and there is no release */
export async function findClustersAndReleases(
  context: CommandContext,
  { namespace, name }: Selection,
): Promise<Found> {
  const [listed = [], managed] = await Promise.all([
    tryList(context, STATEFUL_SET, { namespace, labelSelector: CLUSTER_LABEL }),
    findClusters(context, namespace).catch(keepIfCrdMayBeMissing),
  ]);
  const sets = listed.filter((set) => readChartAnnotation(set) !== undefined);
  const all = managed instanceof PluginError ? [] : managed;
  const isSelected = ({ metadata }: { readonly metadata: { readonly name: string } }): boolean =>
    name === undefined || metadata.name === name;
  const clusters = all.filter(({ cluster }) => isSelected(cluster));

  // One release at a time, because each member can need a kubectl process.
  for (const set of sets.filter(isSelected)) {
    const { namespace: own = context.namespace, name: setName } = set.metadata;
    clusters.push(await inspectRelease({ ...context, namespace: own }, setName, set));
  }
  // During the first installation, the hook Job runs before the StatefulSet exists.
  if (
    name !== undefined &&
    clusters.length === 0 &&
    (await readReleaseJobs(context, name, undefined)).length > 0
  ) {
    clusters.push(await inspectRelease(context, name, undefined));
  }
  if (managed instanceof PluginError && sets.length + clusters.length === 0) {
    throw managed;
  }

  return {
    clusters,
    names: [...all.map(({ cluster }) => cluster), ...sets].map(({ metadata }) => metadata.name),
  };
}

/** @throws PluginError if the current namespace has neither an EtcdCluster nor a release with this name */
export async function findClusterOrRelease(context: CommandContext, name: string): Promise<InspectedCluster> {
  const { clusters, names } = await findClustersAndReleases(context, { namespace: context.namespace, name });
  const [found] = clusters;
  if (found === undefined) {
    throw clusterNotFoundError(context, name, names);
  }
  return found;
}

/** Without the CRDs, no role of a namespace includes EtcdClusters, so the API server denies the request. */
function keepIfCrdMayBeMissing(error: unknown): PluginError {
  if (
    error instanceof PluginError &&
    (error.code === 'DEFINITIONS_MISSING' || error.code === 'ACCESS_DENIED')
  ) {
    return error;
  }
  throw error;
}

async function inspectRelease(
  context: CommandContext,
  name: string,
  set: LiveObject<StatefulSet> | undefined,
): Promise<InspectedCluster> {
  const { namespace } = context;
  const api = checkedApi(context);
  const [livePods, liveRecord, jobs] = await Promise.all([
    api.list(POD, { namespace, labelSelector: `${CLUSTER_LABEL}=${name}` }),
    api.find(CONFIG_MAP, { namespace, name: objectNamesOf(name).formation }),
    readReleaseJobs(context, name, readChartAnnotation(set)?.setupJob),
  ]);
  const pods = await Promise.all(
    readPods(name, livePods).map(async (pod) => {
      const isReachable = pod.podIP !== undefined && !pod.isNodeLost;
      return { ...pod, answer: isReachable ? await readAgentStatus(context, pod) : undefined };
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

/** The labels of a Job's Pods that name the release and the task. */
const RELEASE_LABEL = 'etcd.etcd.io/chart-job';
const TASK_LABEL = 'app.kubernetes.io/name';
const SETUP_TASK = 'etcd-setup';
const KEYS_TASK = 'etcd-restore-keys';
const BACKUP_TASK = 'etcd-backup';

/**
 * Returns the newest Job of each task, unless it has succeeded. Returns no Jobs if the user cannot list them. If
 * `setupJob` is known, other setup Jobs are left over from other revisions, and are ignored.
 */
async function readReleaseJobs(
  context: CommandContext,
  name: string,
  setupJob: string | undefined,
): Promise<readonly ReleaseJob[]> {
  const { namespace } = context;
  const [jobs = [], pods = []] = await Promise.all([
    tryList(context, JOB, { namespace }),
    tryList(context, POD, { namespace, labelSelector: `${RELEASE_LABEL}=${name}` }),
  ]);

  const own = oldestFirst(jobs).filter(
    (job) =>
      labelOf(job, RELEASE_LABEL) === name &&
      // The command that has created such a Job reports its result.
      labelOf(job, TASK_LABEL) !== KEYS_TASK &&
      (!setupJob || labelOf(job, TASK_LABEL) !== SETUP_TASK || job.metadata.name === setupJob),
  );
  const newest = [...new Map(own.map((job) => [labelOf(job, TASK_LABEL), job])).values()];
  const allPods = oldestFirst(pods);

  return Promise.all(
    newest
      .filter((job) => !hasSucceeded(job))
      .map(async (job) => {
        const pod = allPods.findLast(({ metadata }) => metadata.labels?.['job-name'] === job.metadata.name);
        const detail =
          job.metadata.annotations?.[JOB_FAILURE_ANNOTATION] ?? (pod && (await describePod(context, pod)));
        const fallback =
          conditionOf(job, 'Failed')?.message ?? (pod ? 'Its Pod has logged nothing' : 'It has no Pod');
        return {
          name: job.metadata.name,
          state: stateOf(job, pod),
          detail: shortened(detail ?? fallback).replace(/[^.]$/, '$&.'),
        };
      }),
  );
}

function oldestFirst<T extends KubeObject>(objects: readonly T[]): readonly T[] {
  const timeOf = ({ metadata }: T): number => Date.parse(metadata.creationTimestamp ?? '');
  return objects.toSorted((a, b) => timeOf(a) - timeOf(b));
}

function labelOf({ spec }: Job, label: string): string | undefined {
  return spec?.template.metadata?.labels?.[label];
}

function conditionOf({ status }: Job, type: string) {
  return status?.conditions?.find((each) => each.type === type && each.status === 'True');
}

/** Helm 3 returns when a Job needs no more completions. The condition follows only after its Pod has terminated. */
function hasSucceeded(job: Job): boolean {
  return conditionOf(job, 'Complete') !== undefined || job.spec?.completions === 0;
}

function stateOf(job: Job, pod: Pod | undefined): ReleaseJob['state'] {
  if (conditionOf(job, 'Failed') !== undefined) {
    return 'failed';
  }
  const isProgressing =
    pod !== undefined && findPodProblem(pod.status ?? {}) === undefined && !job.status?.failed;
  return isProgressing && labelOf(job, TASK_LABEL) === BACKUP_TASK ? 'backing-up' : 'unfinished';
}

/** Returns why the Pod cannot start, or else the last line of the last container that has logged anything. */
async function describePod(
  context: CommandContext,
  { metadata, spec, status = {} }: Pod,
): Promise<string | undefined> {
  const problem = findPodProblem(status);
  if (problem !== undefined && status.phase === 'Pending') {
    return `Its Pod cannot start: ${problem.message}`;
  }
  const { containers = [], initContainers = [] } = spec ?? {};
  for (const { name: container } of [
    ...containers.filter(({ name }) => name === 'job'),
    ...initContainers.toReversed(),
  ]) {
    const line = (await tryReadLog(context, metadata.name, container, 1)).trim();
    if (line !== '') {
      const entry = parseJson(line);
      return `Last log line: ${v.is(v.object({ msg: v.string() }), entry) ? entry.msg : line}`;
    }
  }
  return problem?.message;
}
