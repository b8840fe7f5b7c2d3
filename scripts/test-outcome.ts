/** Interprets test results for all reporters. */
import type { TestEvent } from 'node:test/reporters';
import { inspect } from 'node:util';

export type TestOutcome = Extract<TestEvent, { type: 'test:pass' | 'test:fail' }>;

/**
 * Returns whether the event is the passing result of a file that registers no tests. A failure of such a file still
 * counts.
 */
export function isFileWithoutTests({ type, data }: TestOutcome): boolean {
  return type === 'test:pass' && data.name.endsWith('.test.ts');
}

export function verdictOf({ type, data }: TestOutcome): 'passed' | 'failed' | 'skipped' {
  if (data.skip !== undefined || (data.todo !== undefined && type === 'test:pass')) {
    return 'skipped';
  }
  return type === 'test:pass' ? 'passed' : 'failed';
}

/**
 * Describes a failure. If a file fails outside its tests, node:test only reports "test failed", so `lastLines` adds the
 * file's last output.
 */
export function failureText(error: Error, lastLines: readonly string[] = []): string {
  if ('exitCode' in error && 'signal' in error) {
    return [
      `the test process exited with ${error.signal ?? `exit code ${error.exitCode}`}`,
      ...lastLines,
    ].join('\n');
  }
  return inspect(error.cause ?? error, { depth: 6 });
}

export type TestCount = { passed: number; failed: number; skipped: number };

/**
 * Returns the totals line, or an empty string if no test ran, so that a skipped run does not look like a run of zero
 * tests.
 */
export function totalLine({ passed, failed, skipped }: TestCount): string {
  return passed + failed + skipped === 0 ? '' : `${passed} passed, ${failed} failed, ${skipped} skipped\n`;
}
