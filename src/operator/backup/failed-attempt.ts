import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { Condition } from '../../api/types/kubernetes.ts';

/** These reasons name no cause: the Job is still running, or it exited without reporting an error. */
const WITHOUT_CAUSE: ReadonlySet<string> = new Set(['Running', 'JobFailed']);

/** Returns the condition that says why the last backup attempt failed, or undefined if no cause was reported. */
export function failedAttemptOf({ conditions = [] }: EtcdBackupStatus): Condition | undefined {
  return conditions.find(
    ({ type, status, reason }) => type === 'Ready' && status === 'False' && !WITHOUT_CAUSE.has(reason),
  );
}
