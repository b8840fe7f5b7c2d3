import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { Condition } from '../../api/types/kubernetes.ts';

/** Said of a Job that works, or that has ended without a word. */
const WITHOUT_CAUSE: ReadonlySet<string> = new Set(['Running', 'JobFailed']);

/** Why the last attempt at a backup has failed; undefined where nobody has said so. */
export function failedAttemptOf({ conditions = [] }: EtcdBackupStatus): Condition | undefined {
  return conditions.find(
    ({ type, status, reason }) => type === 'Ready' && status === 'False' && !WITHOUT_CAUSE.has(reason),
  );
}
