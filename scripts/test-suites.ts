/** Maps each suite to its test files. */
import { globSync } from 'node:fs';
import { join } from 'node:path';

export const SUITES = ['unit', 'contract', 'simulation', 'integration', 'scenario', 'e2e'] as const;

export type Suite = (typeof SUITES)[number];

/** Returns every test file, as a sorted list of paths from the repository root. */
export function allTestFiles(): readonly string[] {
  return globSync('test/**/*.test.ts', { cwd: join(import.meta.dirname, '..') }).toSorted();
}

/** A directory named after a suite holds that suite. All other files are unit tests. */
export function suiteOf(file: string): Suite {
  const suite = SUITES.find((name) => file.startsWith(`test/${name}/`));
  return suite === undefined || file.startsWith('test/e2e/unit/') ? 'unit' : suite;
}

export function filesOfSuite(suite: string): readonly string[] {
  return allTestFiles().filter((file) => suiteOf(file) === suite);
}
