/** How the commands begin, with the flags that lead to the same namespace. */
export type Programs = {
  /** Such as `kubectl etcd -n db`. */
  readonly program: string;
  /** Such as `kubectl -n db`. */
  readonly kubectl: string;
};

/** Sets fields of the spec, and leaves all others. */
export function patchCommand(kubectl: string, name: string, spec: object): string {
  return `${kubectl} patch etcd ${name} --type=merge -p '${JSON.stringify({ spec })}'`;
}
