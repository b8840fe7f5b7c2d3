/** An error that prevents the operator from starting. */
export class OperatorError extends Error {
  override readonly name = 'OperatorError';
  /** A stable code that users can search for. */
  readonly code: 'KUBECONFIG_UNUSABLE' | 'API_SERVER_UNREACHABLE';

  /** `detail` is a clause that says what failed and what to do. */
  constructor(code: OperatorError['code'], detail: string) {
    super(`${code}: ${detail}`);
    this.code = code;
  }
}
