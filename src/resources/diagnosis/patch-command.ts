/** The prefixes of suggested commands, with the flags that select the same namespace. */
export type CommandPrefixes = {
  /** Such as `kubectl etcd -n db`. */
  readonly program: string;
  /** Such as `kubectl -n db`. */
  readonly kubectl: string;
};

/** Returns a command that sets the specified spec fields and leaves all other fields unchanged. */
export function patchCommand(kubectl: string, name: string, spec: object): string {
  return `${kubectl} patch etcd ${name} --type=merge -p '${JSON.stringify({ spec })}'`;
}
