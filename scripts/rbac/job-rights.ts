/** The permissions of backup and restore Jobs, and the API calls that those Jobs made. */
import { backupRules, clusterRules } from '../../src/resources/backup/backup-rbac.ts';
import { restoreRules } from '../../src/resources/restore/restore-job.ts';
import type { AuditedCall } from './audit-log.ts';
import { type Permission, permissionsOf } from './permission.ts';

/** Calls are normalized to this object name before they are compared. */
const OBJECT = 'one';

/** The account that the Jobs of both kinds share in the test of workload identity. */
const SHARED_ACCOUNT = 'cloud';

type JobKind = 'backup' | 'restore';

export const JOB_KINDS: readonly JobKind[] = ['backup', 'restore'];

/** The permissions of a schedule's Jobs include those of a single backup. */
export function jobRights(kind: JobKind): readonly Permission[] {
  return permissionsOf(
    kind === 'backup'
      ? [...backupRules(OBJECT, true), ...clusterRules(OBJECT, [OBJECT])]
      : restoreRules(OBJECT),
  );
}

/** Returns the call with a normalized object name, or undefined if no Job made the call. */
export function ofJob(
  call: AuditedCall,
  isTests: (namespace: string) => boolean,
): { readonly kind: JobKind; readonly call: AuditedCall } | undefined {
  if (
    call.account === `system:serviceaccount:${call.namespace}:${SHARED_ACCOUNT}` &&
    isTests(call.namespace ?? '')
  ) {
    const kind = call.resource.startsWith('etcdrestores') ? 'restore' : 'backup';
    return { kind, call: { ...call, name: normalizedNameOf(call) } };
  }
  const [, namespace = '', object = '', word] =
    /^system:serviceaccount:([^:]+):(.+)-(backup|restore)$/.exec(call.account) ?? [];
  const kind = JOB_KINDS.find((each) => each === word);
  return kind === undefined || !isTests(namespace)
    ? undefined
    : {
        kind,
        call: {
          ...call,
          name:
            call.name === object || (kind === 'backup' && !call.resource.startsWith('etcdbackups'))
              ? normalizedNameOf(call)
              : call.name,
        },
      };
}

function normalizedNameOf({ name }: AuditedCall): string {
  return `${OBJECT}${name?.endsWith('-formation') ? '-formation' : ''}`;
}
