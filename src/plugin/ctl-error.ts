/** Why a command cannot do what it was asked; explained in docs/errors.md. */
type CtlCode =
  | 'ACCESS_DENIED'
  | 'API_SERVER_UNREACHABLE'
  | 'BACKUP_PLACE_UNKNOWN'
  | 'CLUSTER_MISSING'
  | 'CLUSTER_NOT_WHOLE'
  | 'CONFIRMATION_MISSING'
  | 'DEFINITIONS_MISSING'
  | 'ETCDCTL_FAILED'
  | 'KUBECONFIG_UNUSABLE'
  | 'KUBECTL_MISSING'
  | 'MEMBER_MISSING'
  | 'OPERATOR_SILENT'
  | 'REQUEST_REFUSED'
  | 'VERSION_UNKNOWN';

/** Its message is one sentence: what was seen, and what to do about it. */
export class CtlError extends Error {
  override readonly name = 'CtlError';
  readonly code: CtlCode;

  constructor(code: CtlCode, message: string) {
    super(message);
    this.code = code;
  }
}
