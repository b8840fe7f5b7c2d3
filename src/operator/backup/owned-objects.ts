/** Applies and removes the objects of an EtcdBackup, without touching objects of the same name that have another owner. */

import { failureText, isNamespaceTerminating, valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import type { CronJob } from '../../adapters/kube/kubernetes-models.ts';
import type { ObjectReader, ObjectWriter } from '../../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import type { BackupProblem } from '../../api/backup-reasons.ts';
import type { BackupStore } from '../../api/types/backup-store.ts';
import type { AppliedObject } from '../../resources/applied-object-types.ts';
import { appliedKindOf, CLAIM, DEPLOYMENT, JOB } from '../../resources/kubernetes-resource-kinds.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { isNameTaken } from '../objects/applied-objects.ts';
import { deleteOrRetry, isOwnedBy } from '../objects/ownership.ts';
import type { BackupDeps, Workloads } from './controller-dependencies.ts';
import { isUnstartedAndOutdated, jobProblem, sentenceOf } from './diagnose-stuck-backup-pods.ts';

/** Applies every object that is missing or has changed. Returns the first failure. */
export async function applyBackupObjects(
  { applied, childOf }: BackupDeps,
  { uid, namespace }: CachedBackup,
  objects: readonly AppliedObject[],
  { jobs, deploymentOf }: Workloads,
  signal: AbortSignal,
): Promise<BackupProblem | undefined> {
  let problem: BackupProblem | undefined;
  for (const object of objects) {
    const { kind } = object;
    const { name } = object.metadata;
    // A RoleBinding or a Pod would use the ServiceAccount or the Role of the other owner.
    if (problem?.reason === 'NameTaken') {
      break;
    }
    if (
      kind === JOB.kind &&
      (problem !== undefined || jobs.some((job) => job.name === name && job.ownerUid === uid))
    ) {
      continue;
    }

    const live =
      kind === DEPLOYMENT.kind ? deploymentOf(name) : childOf(appliedKindOf(object), namespace, name);
    const outcome = await applied.apply(object, live, signal);
    // The EtcdBackup is about to be deleted with a terminating namespace.
    if (outcome.kind !== 'done' && !isNamespaceTerminating(outcome)) {
      const reason = isNameTaken(outcome) ? 'NameTaken' : 'ObjectRefused';
      problem ??= {
        reason,
        message: `Failed to apply the ${kind} ${name}: ${sentenceOf(failureText(outcome))}`,
      };
    }
  }

  return problem;
}

/**
 * Deletes the Jobs that wait with earlier Pod settings than those of `objects`, so that they are created again. A
 * CronJob never repeats a run, so its Job is deleted only if it is stuck, and would block the next runs.
 */
export async function removeOutdatedJobs(
  deps: BackupDeps,
  { uid }: CachedBackup,
  objects: readonly AppliedObject[],
  { jobs, pods }: Workloads,
  nowMs: number,
  signal: AbortSignal,
): Promise<void> {
  const context = { pods, warningOf: (of: string) => deps.warnings.of(of), nowMs };
  for (const job of jobs) {
    const own = objects.find(
      ({ kind, metadata }) => kind === JOB.kind && metadata.name === job.name && job.ownerUid === uid,
    );
    const schedule = objects.find(({ kind, metadata }) => job.owner === `${kind}/${metadata.name}`);
    const template = (schedule as CronJob | undefined)?.spec?.jobTemplate;
    const isStuck = jobProblem('Job', job, undefined, context)?.reason === 'PodWaits';
    if (isUnstartedAndOutdated(job, pods, own ?? (isStuck ? template : undefined))) {
      await deleteOrRetry(deps, JOB, job, signal, { propagation: 'Background' });
    }
  }
}

/** Removes an object that this EtcdBackup owns. An object with the same name and another owner is left alone. */
export async function removeOwnedObject(
  deps: { readonly reader: Pick<ObjectReader, 'read'>; readonly writer: Pick<ObjectWriter, 'remove'> },
  type: ResourceType,
  name: string,
  { namespace, uid }: Pick<CachedBackup, 'namespace' | 'uid'>,
  signal: AbortSignal,
): Promise<void> {
  const found = valueOrRetry(
    `${type.kind} ${name}`,
    await deps.reader.read(type, { namespace, name }, signal),
  );
  if (found !== undefined && isOwnedBy(found, uid)) {
    await deleteOrRetry(deps, type, { namespace, name, uid: found.metadata.uid }, signal, {
      propagation: 'Background',
    });
  }
}

/** Returns the PVC of a local store if only one node at a time can mount it. */
export async function findSingleNodeClaim(
  reader: Pick<ObjectReader, 'read'>,
  namespace: string,
  store: BackupStore | undefined,
  signal: AbortSignal,
): Promise<string | undefined> {
  const name = store?.local?.claimName;
  const claim =
    name === undefined
      ? undefined
      : valueOrRetry(`PVC ${name}`, await reader.read(CLAIM, { namespace, name }, signal));
  return claim?.spec?.accessModes?.some((mode) => mode.endsWith('Many')) === false ? name : undefined;
}
