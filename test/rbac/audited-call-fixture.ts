import type { AuditedCall } from '../../scripts/rbac/audit-log.ts';

export const OPERATOR = 'system:serviceaccount:quorate-system:quorate-operator';

/** Returns an audited call. By default, it is an allowed call by the operator. */
export function anAuditedCall(fields: Partial<AuditedCall> = {}): AuditedCall {
  return {
    account: OPERATOR,
    group: '',
    resource: 'pods',
    verb: 'list',
    namespace: undefined,
    name: undefined,
    isAllowed: true,
    ...fields,
  };
}
