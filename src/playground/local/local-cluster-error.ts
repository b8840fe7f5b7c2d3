/** The error codes of a local cluster, apart from etcd's own errors. docs/reference/errors.md explains each code. */
export const LOCAL_CLUSTER_CODES = [
  'ADDRESS_IN_USE',
  'CLUSTER_RUNNING',
  'CLUSTER_NOT_RUNNING',
  'CONTAINER_NOT_RUNNING',
  'CONTROL_FAILED',
  'ETCD_UNSUPPORTED',
  'ORDINAL_INVALID',
  'QUORUM_LEFT',
  'RESTORE_FAILED',
  'SIZE_INVALID',
  'STATE_MISMATCH',
  'STATE_PATH_TOO_LONG',
  'STATE_UNREADABLE',
  'STATE_UNWRITABLE',
  'SUPERVISOR_GONE',
  'SURVIVOR_MISSING',
] as const;

type LocalClusterCode = (typeof LOCAL_CLUSTER_CODES)[number];

/** An error whose message is one sentence for the user: what failed, with the offending value, and what to do. */
export class LocalClusterError extends Error {
  override readonly name = 'LocalClusterError';
  readonly code: LocalClusterCode;

  constructor(code: LocalClusterCode, message: string, cause?: unknown) {
    super(message, { cause });
    this.code = code;
  }
}

/** Returns the error for a member that is not one of the `existing` members. Members are ordinals or names. */
export function unknownMemberError(
  member: number | string,
  existing: readonly (number | string)[],
): LocalClusterError {
  const hint =
    existing.length === 0
      ? 'the cluster currently has no members'
      : `existing members: ${existing.join(', ')}`;
  return new LocalClusterError('ORDINAL_INVALID', `member ${member} does not exist; ${hint}`);
}
