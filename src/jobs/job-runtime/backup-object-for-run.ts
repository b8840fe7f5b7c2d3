import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import type { RecordClient } from '../../adapters/kube/object-client-interface.ts';
import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import {
  type BackupJobConfig,
  JOB_ANNOTATION,
  SCHEDULE_LABEL,
} from '../../resources/backup/backup-job-config.ts';
import { runNameOf } from '../../resources/backup/run-name.ts';

/** The EtcdBackup whose status reports the progress of this run. */
type BackupRunRef = BackupJobConfig['backup'];

/**
 * Returns the EtcdBackup for this run. An on-demand backup uses the object that the user created. A schedule gets a new
 * EtcdBackup that is named after the Job, so that the replacement of a killed Pod continues with the same object.
 */
export async function beginRun(
  api: Pick<RecordClient, 'create' | 'read'>,
  { backup, schedule }: BackupJobConfig,
  job: string,
  signal: AbortSignal,
): Promise<BackupRunRef> {
  if (schedule === null) {
    return backup;
  }
  const { namespace } = backup;
  const name = runNameOf(job);
  const object = {
    apiVersion: ETCD_BACKUP.apiVersion,
    kind: ETCD_BACKUP.kind,
    metadata: {
      name,
      namespace,
      labels: { [SCHEDULE_LABEL]: backup.name },
      annotations: { [JOB_ANNOTATION]: job },
      ownerReferences: [
        { apiVersion: ETCD_BACKUP.apiVersion, kind: ETCD_BACKUP.kind, name: backup.name, uid: backup.uid },
      ],
    },
    spec: schedule.runSpec,
  };
  const created = await api.create(ETCD_BACKUP, object, signal);
  if (created.kind === 'done') {
    return referenceOf(created.value, namespace);
  }
  const found = await api.read(ETCD_BACKUP, { namespace, name }, signal);
  if (found.kind === 'done') {
    return referenceOf(found.value, namespace);
  }
  throw new Error(`failed to create the EtcdBackup for this run: ${failureText(created)}`);
}

function referenceOf({ metadata }: LiveObject, namespace: string): BackupRunRef {
  return { name: metadata.name, namespace, uid: metadata.uid, generation: metadata.generation ?? 1 };
}
