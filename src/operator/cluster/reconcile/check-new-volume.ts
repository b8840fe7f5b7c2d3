/** Checks that a new volume can be provisioned, mounted and written, and removes the objects of the check afterward. */

import type { Job, KubeMetadata, LiveObject, Pod } from '../../../adapters/kube/kubernetes-models.ts';
import { POD } from '../../../adapters/kube/resource-type.ts';
import { findCause, withRemedy } from '../../../resources/diagnosis/look-up-problem-advice.ts';
import { CLAIM, JOB } from '../../../resources/kubernetes-resource-kinds.ts';
import { isManagedForCluster } from '../../../resources/labels.ts';
import type { ObservedVolumeCheck } from '../../../resources/read/observed-cluster.ts';
import {
  CHECK_PASSED_ANNOTATION,
  CHECK_SUBJECT_ANNOTATION,
  readVolumeCheck,
  volumeCheckClaim,
  volumeCheckJob,
} from '../../../resources/volume-check.ts';
import { failureOf, isComplete, obstacleIn, readJobPod } from '../../backup/parse-jobs-and-deployments.ts';
import { POD_STARTS_MS, readNewestWarning } from '../observe/read-warning-events.ts';
import { currentVolumeCheckOf, volumeCheckSubjectOf } from '../plan/plan-volume-replacement.ts';
import type { ReconcileContext, ReconcileStep, StepContext } from './run-reconcile-steps.ts';
import {
  blockedBy,
  CONTINUE,
  deleteObject,
  failed,
  nameTaken,
  type ReconcileStepResult,
  unlessChanged,
} from './run-reconcile-steps.ts';

/** The Job and its Pod are not watched. */
const POLL: ReconcileStepResult = { kind: 'wait', why: 'checking a new volume', afterMs: 2_000 };
/** A provisioner that is not running causes no Warning, so a PVC that is unbound for this long is reported. */
const PROVISIONING_MS = 60_000;
/** An apply as the operator's own field manager could remove other fields of the PVC. */
const FIELD_MANAGER = 'quorate-volume-check';

export const checkNewVolume: ReconcileStep = async (context, signal) => {
  const { observed } = context;
  const { statefulSet, volumeCheck } = observed;
  // The check stays valid while the StatefulSet is re-created.
  if (statefulSet === undefined || statefulSet.deleting) {
    return CONTINUE;
  }
  const { kind } = context.plan.volumes;
  if (volumeCheck !== undefined && (kind === 'none' || currentVolumeCheckOf(observed) === undefined)) {
    return removeCheck(context, volumeCheck, signal);
  }
  if (kind !== 'check') {
    return CONTINUE;
  }
  return volumeCheck === undefined ? createClaim(context, signal) : runJob(context, volumeCheck, signal);
};

async function createClaim(
  { observed, resolved, records, reader }: ReconcileContext,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const claim = volumeCheckClaim(resolved, volumeCheckSubjectOf(observed));
  const title = `PersistentVolumeClaim ${claim.metadata.name}`;
  // The PVC may exist without being in the cache, and a quota would be reported before the name conflict.
  const found = await reader.read(CLAIM, claim.metadata, signal);
  if (found.kind === 'done') {
    return readVolumeCheck(observed.name, found.value) === undefined ? blockedBy(nameTaken(title)) : POLL;
  }
  const created = found.kind === 'not-found' ? await records.create(CLAIM, claim, signal) : found;
  return created.kind === 'done' ? POLL : asCheckFailure(failed(title, created));
}

async function runJob(
  context: ReconcileContext,
  check: ObservedVolumeCheck,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { observed, resolved, reader, records, writer } = context;
  const place = { namespace: observed.namespace, name: check.name };
  const title = `Job ${check.name}`;
  const found = await reader.read(JOB, place, signal);
  if (found.kind !== 'done') {
    const job = volumeCheckJob(resolved, check.uid);
    const created = found.kind === 'not-found' ? await records.create(JOB, job, signal) : found;
    return created.kind === 'done' ? POLL : asCheckFailure(failed(title, created));
  }

  if (!isManagedForCluster(found.value, observed.name)) {
    return blockedBy(nameTaken(title));
  }
  if (found.value.metadata.annotations?.[CHECK_SUBJECT_ANNOTATION] !== check.uid) {
    const end = await removeJob(context, found.value, signal);
    return end.kind === 'continue' ? POLL : end;
  }

  const listed = await reader.list(
    POD,
    { namespace: observed.namespace, labelSelector: `job-name=${check.name}`, limit: 2 },
    signal,
  );
  const pods = listed.kind === 'done' ? listed.value.items : [];
  // A Job with an injected sidecar never completes.
  const hasWritten = pods
    .map(readJobPod)
    .some(({ job, exit }) => job?.uid === found.value.metadata.uid && exit?.code === 0);
  if (isComplete(found.value) || hasWritten) {
    const metadata: KubeMetadata = {
      ...place,
      uid: check.uid,
      annotations: { [CHECK_PASSED_ANNOTATION]: 'true' },
    };
    const marked = await writer.apply(CLAIM, { metadata }, signal, FIELD_MANAGER);
    return unlessChanged(`PersistentVolumeClaim ${check.name}`, marked);
  }

  const isYoung = observed.nowMs - check.createdAtMs <= POD_STARTS_MS;
  const obstacle = isYoung
    ? undefined
    : await findObstacle(context, check, { job: found.value, pods }, signal);
  return obstacle === undefined ? POLL : checkFailure(obstacle);
}

/** Returns why the Job does not complete, as sentences. The PVC explains more than the Pod that waits for it. */
async function findObstacle(
  { observed: { namespace, nowMs }, reader }: ReconcileContext,
  { name, uid, hasVolume, createdAtMs, storageClassName }: ObservedVolumeCheck,
  { job, pods }: { readonly job: LiveObject<Job>; readonly pods: readonly LiveObject<Pod>[] },
  signal: AbortSignal,
): Promise<string | undefined> {
  const warningOf = async (object: string): Promise<string | undefined> =>
    (await readNewestWarning(reader, namespace, object, Number.NEGATIVE_INFINITY, signal))?.message;
  const ofClaim = hasVolume ? undefined : await warningOf(uid);
  if (ofClaim !== undefined) {
    return withRemedy(`PVC ${name} is not bound: ${ofClaim}`);
  }
  const failure = failureOf(job);
  if (failure !== undefined && hasVolume) {
    return `Job ${name} failed: ${failure}. To see why, run \`kubectl --namespace ${namespace} describe job/${name}\` and \`kubectl --namespace ${namespace} logs job/${name}\`.`;
  }
  const ofPod = obstacleIn(pods) ?? (await warningOf((pods[0] ?? job).metadata.uid));
  if (failure === undefined && ofPod !== undefined && findCause({ message: ofPod }) !== 'VolumeUnbound') {
    return withRemedy(`Job ${name} cannot start: ${ofPod}`);
  }
  return !hasVolume && nowMs - createdAtMs > PROVISIONING_MS
    ? `PVC ${name} is still not bound. Check that the provisioner of StorageClass "${storageClassName ?? ''}" is running, and see \`kubectl --namespace ${namespace} describe pvc ${name}\`.`
    : undefined;
}

function checkFailure(why: string): ReconcileStepResult {
  return blockedBy({
    reason: 'VolumeReplacementUnsafe',
    message: `No volume is deleted, because a new volume failed its check: ${why} To cancel the replacement, revert spec.storage.`,
  });
}

function asCheckFailure(end: ReconcileStepResult): ReconcileStepResult {
  return end.kind === 'failed' && end.problem !== undefined ? checkFailure(end.problem.message) : end;
}

/** Deletes the Job first, because only the PVC is cached, and the Job's Pod keeps the PVC in use. */
async function removeCheck(
  context: ReconcileContext,
  { name, uid }: ObservedVolumeCheck,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { observed, reader } = context;
  const job = await reader.read(JOB, { namespace: observed.namespace, name }, signal);
  const end =
    job.kind === 'done' && isManagedForCluster(job.value, observed.name)
      ? await removeJob(context, job.value, signal)
      : unlessChanged(`Job ${name}`, job);
  return end.kind === 'continue' ? deleteObject(context, CLAIM, { name, uid }, signal) : end;
}

function removeJob(
  context: StepContext,
  job: LiveObject<Job>,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { name, uid } = job.metadata;
  return deleteObject(context, JOB, { name, uid, propagation: 'Background' }, signal);
}
