/**
 * A reporter for tests that take minutes. Prints one line for each test with its duration and measurements, and
 * failures in full.
 */
import { appendFileSync } from 'node:fs';
import type { TestEvent } from 'node:test/reporters';
import { failureText, isFileWithoutTests, type TestOutcome, totalLine, verdictOf } from '../test-outcome.ts';
import { recordEndOfFile, recordTest } from '../test-records.ts';

export default async function* report(source: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const count = { passed: 0, failed: 0, skipped: 0 };
  for await (const event of source) {
    recordEndOfFile(event);
    if ((event.type === 'test:pass' || event.type === 'test:fail') && !isFileWithoutTests(event)) {
      count[verdictOf(event)] += 1;
      const line = lineOf(event);
      saveFailure(event, line);
      recordTest(event);
      yield line;
    } else if (event.type === 'test:diagnostic' && event.data.file !== undefined) {
      yield `    ${event.data.message}\n`;
    } else if (event.type === 'test:stdout' || event.type === 'test:stderr') {
      yield event.data.message;
    }
  }
  yield totalLine(count);
}

/** Saves a failure, which is printed again at the end of the run because users mostly read the end of a long log. */
function saveFailure({ type }: TestOutcome, line: string): void {
  const file = process.env['QUORATE_E2E_FAILURES'];
  if (type === 'test:fail' && file !== undefined) {
    appendFileSync(file, line);
  }
}

function lineOf(event: TestOutcome): string {
  const { data } = event;
  const seconds = (data.details.duration_ms / 1000).toFixed(1);
  if (event.type === 'test:pass') {
    return `${data.skip === undefined ? '✓' : '-'} ${data.name} (${seconds} s)\n`;
  }
  const { error } = event.data.details;
  const text = failureText(error).replaceAll(/^/gm, '    ');
  return `✗ ${data.name} (${seconds} s)\n${text}\n`;
}
