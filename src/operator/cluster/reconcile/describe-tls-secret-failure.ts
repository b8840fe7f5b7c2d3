import type { ConditionReason } from '../../../api/condition-reasons.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import type { ReconciledCertificates } from '../../tls/certificate-reconcile-types.ts';
import type { CertificateOutcome } from '../../tls/certificate-reconciler.ts';
import { nameTaken } from './object-name-conflict.ts';

/** The names for a RoleBinding that lets the operator manage Secrets in a namespace. */
export type SecretsAccess = {
  readonly clusterRole: string;
  /** `NAMESPACE:NAME`. */
  readonly serviceAccount: string;
};

/** Returns the problem to report in the status when the certificate Secrets could not be reconciled. */
export function certificateProblem(
  failure: Exclude<CertificateOutcome, ReconciledCertificates>,
  namespace: string,
  access: SecretsAccess | undefined,
): Problem<ConditionReason> {
  switch (failure.kind) {
    case 'unusable':
      return failure.problem;
    case 'forbidden':
      return {
        reason: 'SecretsForbidden',
        message: `The operator is not permitted to access Secrets in namespace ${namespace}, because its RoleBinding is missing. To grant access, ${bindingText(namespace, access)}`,
      };
    case 'name-taken':
      return nameTaken(`Secret ${failure.secret}`);
    case 'failed':
      return {
        reason: 'CertificatesDelayed',
        message: `Failed to read or write the certificate Secrets (${failure.why}). The operator keeps retrying.`,
      };
  }
}

/** Returns how to grant the operator access, as a command if the names are known. */
function bindingText(namespace: string, access: SecretsAccess | undefined): string {
  return access === undefined
    ? 'bind the ServiceAccount of the operator to a Role in that namespace with the verbs get, create and update on secrets.'
    : `run: kubectl --namespace ${namespace} create rolebinding ${access.clusterRole} --clusterrole=${access.clusterRole} --serviceaccount=${access.serviceAccount}`;
}
