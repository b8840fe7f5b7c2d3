import { join } from 'node:path';

/** The file in a results directory that holds the API server's audit log of the group's e2e steps. */
export const AUDIT_COPY = 'audit.log';

/** Returns the directory that holds the results of the last run of a test group. */
export function resultsDirectoryOf(group: string): string {
  return join(import.meta.dirname, '..', '..', '.cache', 'test-results', group);
}
