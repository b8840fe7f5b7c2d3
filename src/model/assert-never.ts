/** Ends an exhaustive switch, so that the compiler reports a missing case. */
export function assertNever(value: never): never {
  throw new Error(`unreachable case: ${JSON.stringify(value)}`);
}
