/** Applies and removes the objects of an EtcdBackup, without touching objects of the same name that have another owner. */

import { failureText, isNamespaceTerminating, valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import type { ObjectReader, ObjectWriter } from '../../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import type { BackupProblem } from '../../api/backup-reasons.ts';
import type { AppliedObject } from '../../resources/applied-object-types.ts';
import { appliedKindOf, CRON_JOB, DEPLOYMENT, JOB } from '../../resources/kubernetes-resource-kinds.ts';
import { MANAGED_BY } from '../../resources/labels.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { deleteOrRetry, isOwnedBy } from '../objects/ownership.ts';
import type { BackupDeps, Workloads } from './controller-dependencies.ts';
import { sentenceOf } from './diagnose-stuck-backup-pods.ts';

const WORKLOADS = [JOB, CRON_JOB, DEPLOYMENT];

/** Returns a writer that refuses to take over a Job, a CronJob or a Deployment of another owner. */
export function ownerCheckingWriter(
  reader: Pick<ObjectReader, 'read'>,
  writer: Pick<ObjectWriter, 'apply'>,
): Pick<ObjectWriter, 'apply'> {
  return {
    apply: async (type, object, signal) => {
      const { name, namespace, ownerReferences: [owner] = [] } = object.metadata;
      const found = WORKLOADS.includes(type)
        ? await reader.read(type, { name, namespace }, signal)
        : undefined;
      if (found === undefined || found.kind === 'not-found') {
        return writer.apply(type, object, signal);
      }
      if (found.kind !== 'done') {
        return found;
      }

      const { labels = {}, ownerReferences = [] } = found.value.metadata;
      // A backup tool or an orphaning deletion removes the owner reference, but not the labels.
      const isOwn =
        labels['app.kubernetes.io/managed-by'] === MANAGED_BY &&
        ownerReferences.every((each) => each.kind === owner?.kind && each.name === owner.name);
      return isOwn
        ? writer.apply(type, object, signal)
        : {
            kind: 'conflict',
            reason: 'NameTaken',
            message:
              'an object with this name belongs to another owner; rename that object or this EtcdBackup',
          };
    },
  };
}

/** Applies every object that is missing or has changed. Returns the first failure. */
export async function applyOwned(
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
    if (
      kind === JOB.kind &&
      (problem !== undefined || jobs.some((job) => job.name === name && job.ownerUid === uid))
    ) {
      continue;
    }

    const live =
      kind === DEPLOYMENT.kind ? deploymentOf(name) : childOf(appliedKindOf(object), namespace, name);
    const outcome = await applied.apply(uid, object, live, signal);
    // The EtcdBackup is about to be deleted with a terminating namespace.
    if (outcome.kind !== 'done' && !isNamespaceTerminating(outcome)) {
      const reason =
        outcome.kind === 'conflict' && outcome.reason === 'NameTaken' ? 'NameTaken' : 'ObjectRefused';
      problem ??= {
        reason,
        message: `Failed to apply the ${kind} ${name}: ${sentenceOf(failureText(outcome))}`,
      };
    }
  }

  return problem;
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
