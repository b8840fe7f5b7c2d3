/** Evaluates a safety backup (before an upgrade or restore) or a final backup (before deletion). Pure. */

import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import { failedAttemptOf } from './diagnose-stuck-backup-pods.ts';

export type SafetyBackupStatus =
  | { readonly kind: 'complete' }
  /** `problem` says why the backup cannot start, or why its last attempt failed. */
  | { readonly kind: 'under-way'; readonly problem?: string }
  /** The waiting operation proceeds without the backup. `why` is a clause. */
  | { readonly kind: 'given-up'; readonly why: string };

/** The wait is limited, so that an unavailable store cannot block a cluster indefinitely. */
export const SAFETY_BACKUP_MS_MAX = 15 * 60_000;

export function safetyBackupStatusOf(
  { phase, conditions = [] }: EtcdBackupStatus,
  createdAtMs: number,
  nowMs: number,
): SafetyBackupStatus {
  if (phase === 'Completed') {
    return { kind: 'complete' };
  }
  const message = conditions[0]?.message ?? 'the backup has reported no status';
  if (phase === 'Failed') {
    return { kind: 'given-up', why: message };
  }
  const failed = failedAttemptOf({ conditions });
  return nowMs - createdAtMs < SAFETY_BACKUP_MS_MAX
    ? { kind: 'under-way', ...(failed && { problem: failed.message }) }
    : {
        kind: 'given-up',
        why: `the backup did not complete within ${SAFETY_BACKUP_MS_MAX / 60_000} minutes: ${message}`,
      };
}

/** Enough of a UID to distinguish an object from an earlier object with the same name. */
const UID_CHARS = 8;

/** Returns an ID for a one-time operation on the object with this UID, such as `end-1a2b3c4d`. */
export function operationIdOf(what: string, uid: string): string {
  return `${what}-${uid.slice(0, UID_CHARS)}`;
}
