/** Formats a time as RFC 3339 in whole seconds, which is the precision of Kubernetes timestamps and of certificates. */
export function timestampOf(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z');
}
