/**
 * A compact reporter for node:test. Prints one line for each file, each failure in full when it occurs and again at the
 * end, and a final line with the totals. The built-in spec reporter would print every case of every table-driven test.
 * Failures are repeated because often only the end of a long log is kept.
 */
import { relative, resolve } from 'node:path';
import type { TestEvent } from 'node:test/reporters';
import {
  failureText,
  isFileWithoutTests,
  type TestCount,
  type TestOutcome,
  totalLine,
  verdictOf,
} from './test-outcome.ts';
import { recordEndOfFile, recordTest } from './test-records.ts';

type Tally = {
  readonly total: TestCount;
  readonly files: Map<string, TestCount>;
  readonly failures: string[];
  /**
   * The last lines of each file's stderr and diagnostics, which are the only explanation if a file fails outside its
   * tests.
   */
  readonly lastLines: Map<string, readonly string[]>;
};

/** How many failures are repeated at the end. If there are more, the first ones are sufficient. */
const REPEATED_FAILURES_MAX = 20;
/**
 * How many lines of each failure are repeated: its location, its message and the differing values. The full text is
 * printed earlier.
 */
const REPEATED_LINES_MAX = 12;
/** Enough for an uncaught error with its stack trace. */
const LAST_LINES_MAX = 30;

export default async function* report(source: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const tally: Tally = { total: emptyCount(), files: new Map(), failures: [], lastLines: new Map() };
  for await (const event of source) {
    recordEndOfFile(event);
    const line = lineFor(event, tally);
    if (line !== '') {
      yield line;
    }
  }
  yield summarizeFailures(tally.failures);
  yield totalLine(tally.total);
}

function lineFor(event: TestEvent, tally: Tally): string {
  switch (event.type) {
    case 'test:pass':
    case 'test:fail':
      return countOutcome(event, tally);
    case 'test:stdout':
      return event.data.message;
    case 'test:stderr':
    case 'test:diagnostic':
      recordLastLines(tally, resolve(event.data.file ?? ''), event.data.message);
      return '';
    case 'test:summary':
      return event.data.file === undefined
        ? ''
        : fileLine(event.data.file, countOf(tally, event.data.file), event.data);
    case 'test:coverage':
      return coverageLine(event.data.summary.totals);
    default:
      return '';
  }
}

/** Counts a test result, and returns the text to print. Suites are not counted, but their own failures are shown. */
function countOutcome(event: TestOutcome, tally: Tally): string {
  const { data } = event;
  if (isFileWithoutTests(event)) {
    return '';
  }
  recordTest(event);
  if (data.details.type !== 'suite') {
    const verdict = verdictOf(event);
    countOf(tally, data.file ?? '')[verdict] += 1;
    tally.total[verdict] += 1;
  }
  if (event.type === 'test:pass') {
    return '';
  }
  const { error } = event.data.details;
  const text = failureText(error, tally.lastLines.get(data.file ?? ''));
  const failure = `✗ ${locationOf(data.file, data.line)} ${data.name}\n${indent(text)}\n`;
  // Do not repeat a suite that failed only because its tests failed.
  if (!('failureType' in error && error.failureType === 'subtestsFailed')) {
    tally.failures.push(failure);
  }
  return failure;
}

function recordLastLines({ lastLines }: Tally, file: string, message: string): void {
  lastLines.set(file, [...(lastLines.get(file) ?? []), message.trimEnd()].slice(-LAST_LINES_MAX));
}

function summarizeFailures(failures: readonly string[]): string {
  const shown = failures.slice(0, REPEATED_FAILURES_MAX).map((failure) => {
    const lines = failure.trimEnd().split('\n');
    return lines.length <= REPEATED_LINES_MAX
      ? failure
      : `${lines.slice(0, REPEATED_LINES_MAX).join('\n')}\n    …\n`;
  });
  return shown.length === 0 ? '' : `\nSummary of failures:\n${shown.join('')}`;
}

function countOf(tally: Tally, file: string): TestCount {
  const count = tally.files.get(file) ?? emptyCount();
  tally.files.set(file, count);
  return count;
}

function emptyCount(): TestCount {
  return { passed: 0, failed: 0, skipped: 0 };
}

function fileLine(
  file: string,
  count: TestCount,
  summary: { success: boolean; duration_ms: number },
): string {
  const mark = summary.success ? '✓' : '✗';
  const skipped = count.skipped > 0 ? `, ${count.skipped} skipped` : '';
  // Tests from an imported table are counted under the file of the table, which has no line of its own.
  const counted = count.passed > 0 ? `: ${count.passed} passed${skipped}` : '';
  return `${mark} ${locationOf(file)}${counted} (${(summary.duration_ms / 1000).toFixed(1)} s)\n`;
}

function coverageLine(totals: { coveredLinePercent: number; coveredFunctionPercent: number }): string {
  return `coverage of src: ${totals.coveredLinePercent.toFixed(1)} % of lines, ${totals.coveredFunctionPercent.toFixed(1)} % of functions\n`;
}

function locationOf(file: string | undefined, line?: number): string {
  const path = file === undefined ? '' : relative(process.cwd(), file);
  return line === undefined ? path : `${path}:${line}`;
}

function indent(text: string): string {
  return text.replaceAll(/^/gm, '    ');
}
