/** The error codes of the plugin, documented in docs/reference/errors.md. */
type PluginCode =
  | 'ACCESS_DENIED'
  | 'API_SERVER_UNREACHABLE'
  | 'BACKUP_PLACE_UNKNOWN'
  | 'CLUSTER_MISSING'
  | 'CLUSTER_NOT_WHOLE'
  | 'CONFIRMATION_MISSING'
  | 'DEFINITIONS_MISSING'
  | 'ETCDCTL_FAILED'
  | 'FILE_UNUSABLE'
  | 'KUBECONFIG_UNUSABLE'
  | 'KUBECTL_MISSING'
  | 'MEMBER_MISSING'
  | 'MIGRATION_MISSING'
  | 'OPERATOR_SILENT'
  | 'REQUEST_REFUSED'
  | 'SOURCE_UNCHECKED'
  | 'UPLOAD_FAILED'
  | 'VERSION_UNKNOWN';

/** An error whose message says in one line what failed and what to do. */
export class PluginError extends Error {
  override readonly name = 'PluginError';
  readonly code: PluginCode;

  constructor(code: PluginCode, message: string) {
    super(message);
    this.code = code;
  }
}
