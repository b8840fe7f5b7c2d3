/** Records the result of each test as a line of JSON, for the summary of a test group. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import type { TestEvent } from 'node:test/reporters';
import { failureText, type TestOutcome, verdictOf } from './test-outcome.ts';

/** The reporters append to the file that this variable names. */
export const RECORDS_FILE = 'QUORATE_TEST_RECORDS';

const FAILURE_CHARS_MAX = 300;

export type TestRecord = {
  /** The test file that was run. A shared module may have registered the test. */
  readonly file: string;
  readonly name: string;
  readonly verdict: ReturnType<typeof verdictOf>;
  readonly seconds: number;
  readonly skipReason?: string;
  /** The beginning of the error of a failed test, on one line. */
  readonly failure?: string;
};

export function recordTest(event: TestOutcome): void {
  const { data } = event;
  const path = process.env[RECORDS_FILE];
  // A suite only groups its tests, unless it is skipped and hides them.
  if (path === undefined || (data.details.type === 'suite' && data.skip === undefined)) {
    return;
  }
  const file = 'entryFile' in data && typeof data.entryFile === 'string' ? data.entryFile : data.file;
  const record: TestRecord = {
    file: relative(process.cwd(), file ?? ''),
    name: data.name.replaceAll(/\s+/g, ' '),
    verdict: verdictOf(event),
    seconds: data.details.duration_ms / 1_000,
    ...(typeof data.skip === 'string' ? { skipReason: data.skip } : {}),
    ...(event.type === 'test:fail'
      ? { failure: failureText(event.data.details.error).replaceAll(/\s+/g, ' ').slice(0, FAILURE_CHARS_MAX) }
      : {}),
  };
  appendFileSync(path, `${JSON.stringify(record)}\n`);
}

/** Records that all tests of a file have ended. An interrupted run lacks this record for the files that it has cut short. */
export function recordEndOfFile(event: TestEvent): void {
  const path = process.env[RECORDS_FILE];
  if (path !== undefined && event.type === 'test:summary' && event.data.file !== undefined) {
    const record: FileRecord = {
      file: relative(process.cwd(), event.data.file),
      isPassed: event.data.success,
    };
    appendFileSync(`${path}.files`, `${JSON.stringify(record)}\n`);
  }
}

export type FileRecord = { readonly file: string; readonly isPassed: boolean };

export function readRecords(path: string): {
  readonly records: readonly TestRecord[];
  readonly files: readonly FileRecord[];
} {
  const linesOf = (file: string): readonly string[] =>
    existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
  return {
    records: linesOf(path).map((line): TestRecord => JSON.parse(line)),
    files: linesOf(`${path}.files`).map((line): FileRecord => JSON.parse(line)),
  };
}
