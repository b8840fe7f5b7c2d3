import type { AppliedObject } from '../applied-object-types.ts';
import { backupPod } from './backup-job.ts';
import type { JobSpec } from './job-pod.ts';
import { jobSpecOf } from './job-pod.ts';
import { storeVolumes } from './job-volumes.ts';
import type { ResolvedBackup } from './resolved-backup-spec.ts';
import { backupLabels, backupMetadata } from './resolved-backup-spec.ts';

/** After a failed check, the operator starts another check once Kubernetes has removed the Job. */
const TTL_SECONDS = 60;

export function checkNameOf(backup: { readonly name: string }): string {
  return `${backup.name}-check`;
}

/** On the Job: the generation of the schedule and the UID of the cluster that the Job checks. */
export const CHECKED_ANNOTATION = 'etcd.etcd.io/checks';

/**
 * Builds the Job that lists the store when a schedule is created or changed, so that a configuration error is reported
 * before the first backup is due.
 */
export function checkJob(resolved: ResolvedBackup): AppliedObject & { readonly spec: JobSpec } {
  const { backup, cluster } = resolved;
  const labels = { ...backupLabels(resolved), 'app.kubernetes.io/component': 'check' };
  const annotations = { [CHECKED_ANNOTATION]: `${backup.generation} ${cluster.uid}` };
  const pod = {
    ...backupPod(resolved, 'check'),
    volumes: storeVolumes(backup.spec, backup.spec.encryption),
  };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { ...backupMetadata(resolved), name: checkNameOf(backup), labels, annotations },
    spec: { ...jobSpecOf(pod), backoffLimit: 1, ttlSecondsAfterFinished: TTL_SECONDS },
  };
}
