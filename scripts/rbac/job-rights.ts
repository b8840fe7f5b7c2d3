/** What the Jobs of backups and restores may do, and did. Each has an account of its own. Pure. */
import { backupRules } from '../../src/resources/backup/backup-rbac.ts';
import { restoreRules } from '../../src/resources/restore/restore-job.ts';
import type { AuditedCall } from './audit-log.ts';
import { type Permission, permissionsOf } from './permission.ts';

/** One object that stands for all: their names are taken for its name. */
const OBJECT = 'one';

/** The account that the Jobs of both kinds share in the test of workload identity. */
const SHARED_ACCOUNT = 'cloud';

type JobKind = 'backup' | 'restore';

export const JOB_KINDS: readonly JobKind[] = ['backup', 'restore'];

/** A schedule's Jobs may do what those of a single backup do, and more. */
export function jobRights(kind: JobKind): readonly Permission[] {
  return permissionsOf(kind === 'backup' ? backupRules(OBJECT, true) : restoreRules(OBJECT));
}

/** The call of such a Job, as that of the object `one` would have made it; undefined for everybody else's. */
export function ofJob(
  call: AuditedCall,
  isTests: (namespace: string) => boolean,
): { readonly kind: JobKind; readonly call: AuditedCall } | undefined {
  if (
    call.account === `system:serviceaccount:${call.namespace}:${SHARED_ACCOUNT}` &&
    isTests(call.namespace ?? '')
  ) {
    const kind = call.resource.startsWith('etcdrestores') ? 'restore' : 'backup';
    return { kind, call: { ...call, name: OBJECT } };
  }
  const [, namespace = '', object = '', word] =
    /^system:serviceaccount:([^:]+):(.+)-(backup|restore)$/.exec(call.account) ?? [];
  const kind = JOB_KINDS.find((each) => each === word);
  return kind === undefined || !isTests(namespace)
    ? undefined
    : { kind, call: { ...call, name: call.name === object ? OBJECT : call.name } };
}
