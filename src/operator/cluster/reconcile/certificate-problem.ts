import type { ConditionReason } from '../../../api/condition-reasons.ts';
import type { Problem } from '../../../model/problem.ts';
import type { Keeping } from '../../tls/certificate-keeper.ts';
import type { Kept } from '../../tls/certificate-request.ts';
import { nameTaken } from './name-taken.ts';

/** The names for a RoleBinding that lets the operator keep Secrets in a namespace. */
export type SecretsAccess = {
  readonly clusterRole: string;
  /** `NAMESPACE:NAME`. */
  readonly serviceAccount: string;
};

/** What status says if the Secrets with certificates could not be kept. */
export function certificateProblem(
  keeping: Exclude<Keeping, Kept>,
  namespace: string,
  access: SecretsAccess | undefined,
): Problem<ConditionReason> {
  switch (keeping.kind) {
    case 'unusable':
      return keeping.problem;
    case 'forbidden':
      return {
        reason: 'SecretsForbidden',
        message: `The operator has no access to Secrets in namespace ${namespace}. To give it access: ${bindingText(namespace, access)}`,
      };
    case 'name-taken':
      return nameTaken(`Secret ${keeping.secret}`);
    case 'failed':
      return {
        reason: 'CertificatesDelayed',
        message: `The Secrets with the certificates could not be read or written (${keeping.why}). This is tried again.`,
      };
  }
}

/** How to give the operator access, as a command if it knows the names. */
function bindingText(namespace: string, access: SecretsAccess | undefined): string {
  return access === undefined
    ? 'bind its ServiceAccount to a Role there with the verbs get, create and update on secrets.'
    : `kubectl --namespace ${namespace} create rolebinding ${access.clusterRole} --clusterrole=${access.clusterRole} --serviceaccount=${access.serviceAccount}`;
}
