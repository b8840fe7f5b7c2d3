import type { BackupProblem, BackupReason } from '../../api/backup-reasons.ts';
import { asExternalReason } from '../../api/condition-reasons.ts';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';

/** These reasons name no cause: the Job is still running, or it exited without reporting an error. */
const WITHOUT_CAUSE: ReadonlySet<string> = new Set<BackupReason>(['Running', 'JobFailed']);

/** Returns why the last backup attempt failed, or undefined if no cause was reported. */
export function failedAttemptOf({ conditions = [] }: EtcdBackupStatus): BackupProblem | undefined {
  const failed = conditions.find(
    ({ type, status, reason }) => type === 'Ready' && status === 'False' && !WITHOUT_CAUSE.has(reason),
  );
  return failed && { reason: asExternalReason(failed.reason), message: failed.message };
}
