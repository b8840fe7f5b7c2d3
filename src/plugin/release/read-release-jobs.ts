/** Finds the Jobs of a release that have not succeeded, and what they last logged. */

import * as v from 'valibot';
import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import { readPodLog } from '../../adapters/kube/pod-log.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { shortened } from '../../resources/diagnosis/sentences.ts';
import { JOB } from '../../resources/kubernetes-resource-kinds.ts';
import { findPodProblem, maybe, podStatusSchema } from '../../resources/read/why-pod-is-not-running.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import type { Access } from '../connect-to-kubernetes.ts';
import { listAll } from '../inspect/list-all.ts';
import type { ReleaseJob } from '../inspect/observed-cluster-state.ts';

/** The labels of a Job's Pods that name the release and the task. */
const RELEASE_LABEL = 'etcd.etcd.io/chart-job';
const TASK_LABEL = 'app.kubernetes.io/name';
const SETUP_TASK = 'etcd-setup';
const BACKUP_TASK = 'etcd-backup';

const labels = v.record(v.string(), v.string());
const conditionSchema = v.object({ type: v.string(), status: v.string(), message: maybe(v.string()) });
const jobSchema = v.object({
  metadata: v.object({ name: v.string() }),
  spec: v.object({ template: v.object({ metadata: v.object({ labels }) }) }),
  status: maybe(v.object({ failed: maybe(v.number()), conditions: maybe(v.array(conditionSchema)) })),
});
const containers = v.array(v.object({ name: v.string() }));
const podSchema = v.object({
  metadata: v.object({ name: v.string(), labels }),
  spec: v.object({ containers, initContainers: v.optional(containers, []) }),
  status: v.optional(podStatusSchema, {}),
});

type Job = v.InferOutput<typeof jobSchema>;
type Pod = v.InferOutput<typeof podSchema>;

/**
 * Returns the newest Job of each task, unless it has succeeded. Returns no Jobs if the user cannot list them. If
 * `setupJob` is known, other setup Jobs are left over from other revisions, and are ignored.
 */
export async function readReleaseJobs(
  access: Access,
  name: string,
  setupJob: string | undefined,
  signal: AbortSignal,
): Promise<readonly ReleaseJob[]> {
  const { api, namespace } = access;
  const [jobs, pods] = await Promise.all([
    listAll(api, JOB, { namespace }, signal),
    listAll(api, POD, { namespace, labelSelector: `${RELEASE_LABEL}=${name}` }, signal),
  ]);
  const own = oldestFirst(jobSchema, jobs.kind === 'done' ? jobs.value : []).filter(
    (job) =>
      labelOf(job, RELEASE_LABEL) === name &&
      (!setupJob || labelOf(job, TASK_LABEL) !== SETUP_TASK || job.metadata.name === setupJob),
  );
  const newest = [...new Map(own.map((job) => [labelOf(job, TASK_LABEL), job])).values()];
  const allPods = oldestFirst(podSchema, pods.kind === 'done' ? pods.value : []);
  return Promise.all(
    newest
      .filter((job) => conditionOf(job, 'Complete') === undefined)
      .map(async (job) => {
        const pod = allPods.findLast(({ metadata }) => metadata.labels['job-name'] === job.metadata.name);
        const detail = pod && (await describePod(access, pod, signal));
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

function oldestFirst<S extends v.GenericSchema>(
  schema: S,
  objects: readonly LiveObject[],
): readonly v.InferOutput<S>[] {
  const timeOf = ({ metadata }: LiveObject): number => Date.parse(metadata.creationTimestamp ?? '');
  return objects
    .toSorted((a, b) => timeOf(a) - timeOf(b))
    .map((object) => v.safeParse(schema, object))
    .flatMap((parsed) => (parsed.success ? [parsed.output] : []));
}

function labelOf({ spec }: Job, label: string): string | undefined {
  return spec.template.metadata.labels[label];
}

function conditionOf({ status }: Job, type: string): v.InferOutput<typeof conditionSchema> | undefined {
  return status?.conditions?.find((each) => each.type === type && each.status === 'True');
}

function stateOf(job: Job, pod: Pod | undefined): ReleaseJob['state'] {
  if (conditionOf(job, 'Failed') !== undefined) {
    return 'failed';
  }
  const isProgressing = pod !== undefined && findPodProblem(pod.status) === undefined && !job.status?.failed;
  return isProgressing && labelOf(job, TASK_LABEL) === BACKUP_TASK ? 'backing-up' : 'unfinished';
}

/** Returns why the Pod cannot start, or else the last line of the last container that has logged anything. */
async function describePod(
  { transport, namespace }: Access,
  { metadata, spec, status }: Pod,
  signal: AbortSignal,
): Promise<string | undefined> {
  const problem = findPodProblem(status);
  if (problem !== undefined && status.phase === 'Pending') {
    return `Its Pod cannot start: ${problem.message}`;
  }
  for (const { name: container } of [...spec.containers, ...spec.initContainers.toReversed()]) {
    const log = await readPodLog(transport, { namespace, pod: metadata.name, container, lines: 1 }, signal);
    const line = log.kind === 'done' ? log.value.trim() : '';
    if (line !== '') {
      const entry = parseJson(line);
      return `Last log line: ${v.is(v.object({ msg: v.string() }), entry) ? entry.msg : line}`;
    }
  }
  return problem?.message;
}
