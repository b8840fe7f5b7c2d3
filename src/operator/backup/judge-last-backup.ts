/** Backups that are made before something which cannot be taken back. Pure. */

import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';

export type LastBackup =
  | { readonly kind: 'complete' }
  | { readonly kind: 'under-way' }
  /** Whatever waits for it goes on without it. `why`: a clause. */
  | { readonly kind: 'given-up'; readonly why: string };

/** Nobody waits for longer: a store that is gone must not keep a cluster for ever. */
export const LAST_BACKUP_MS_MAX = 15 * 60_000;

export function judgeLastBackup(
  { phase, conditions = [] }: EtcdBackupStatus,
  createdAtMs: number,
  nowMs: number,
): LastBackup {
  if (phase === 'Completed') {
    return { kind: 'complete' };
  }
  const said = conditions[0]?.message ?? 'nothing was said of it';
  if (phase === 'Failed') {
    return { kind: 'given-up', why: said };
  }
  return nowMs - createdAtMs < LAST_BACKUP_MS_MAX
    ? { kind: 'under-way' }
    : { kind: 'given-up', why: `it was not complete after ${LAST_BACKUP_MS_MAX / 60_000} minutes: ${said}` };
}

/** Enough of a UID to tell an object from an earlier one of its name. */
const UID_CHARS = 8;

/** Something that happens to the object with this UID once, such as `end-1a2b3c4d`. */
export function occasionOf(what: string, uid: string): string {
  return `${what}-${uid.slice(0, UID_CHARS)}`;
}
