/**
 * Verifies least privilege in a test run: the permissions of the operator and the agents must match the calls that they
 * made.
 */
import { appendFileSync, existsSync, readFileSync, statSync } from 'node:fs';
import { parseAllDocuments } from 'yaml';
import { callsInAuditLog } from '../rbac/audit-log.ts';
import { checkRunPermissions, type OperatorPermissions, type PermissionReport } from '../rbac/check-run.ts';
import { grantedPermissionsIn, permissionsIn } from '../rbac/granted-permissions.ts';
import { TEST_PREFIX } from './clear-namespaces.ts';
import { MANIFEST } from './install-operator.ts';
import type { DeploymentRef } from './operator-manifest.ts';

/** The audit log and its size at the start of the run. Earlier entries are ignored. */
export type PermissionCheck = { readonly auditLog: string; readonly fromByte: number };

export function beginPermissionCheck(auditLog: string): PermissionCheck {
  return { auditLog, fromByte: existsSync(auditLog) ? statSync(auditLog).size : 0 };
}

/**
 * Checks the calls since the start of the run. The operator is skipped if `deployment` is undefined, because it then
 * uses the credentials of the user who runs it.
 * @throws Error if the audit log is missing or invalid
 */
export function endPermissionCheck(
  { auditLog, fromByte }: PermissionCheck,
  deployment: DeploymentRef | undefined,
  isFullRun: boolean,
): PermissionReport {
  if (!existsSync(auditLog)) {
    throw new Error(
      `The audit log in QUORATE_E2E_AUDIT_LOG does not exist: ${auditLog}. Configure the API server to write it.`,
    );
  }
  const log = readFileSync(auditLog).subarray(fromByte).toString('utf8');
  // A test group keeps this part of the log for `scripts/check-unused-permissions.ts`.
  const copy = process.env['QUORATE_E2E_AUDIT_COPY'];
  if (copy !== undefined) {
    appendFileSync(copy, log.slice(0, log.lastIndexOf('\n') + 1));
  }
  return checkAuditLog([log], deployment, isFullRun);
}

/**
 * Compares the calls in `logs` with the granted permissions. Unused permissions are reported only if `isFullRun` is
 * true.
 */
export function checkAuditLog(
  logs: readonly string[],
  deployment: DeploymentRef | undefined,
  isFullRun: boolean,
): PermissionReport {
  return checkRunPermissions({
    calls: logs.flatMap((log) => callsInAuditLog(log)),
    isTestNamespace: (namespace) => namespace.startsWith(TEST_PREFIX),
    operator: deployment === undefined ? undefined : operatorPermissionsOf(deployment),
    isFullRun,
  });
}

/** Returns the operator's permissions. Its ServiceAccount has the same name as the Deployment. */
function operatorPermissionsOf(deployment: DeploymentRef): OperatorPermissions {
  const { namespace, name } = deployment;
  const objects = parseAllDocuments(readFileSync(MANIFEST, 'utf8')).map((each): unknown => each.toJS());
  return {
    account: `system:serviceaccount:${namespace}:${name}`,
    granted: grantedPermissionsIn(objects, deployment),
    optional: permissionsIn(objects, 'ClusterRole', `${name}-secrets`),
  };
}
