/** Formats the closing lines of a run of test groups. */
import { createHash } from 'node:crypto';
import { totalLine } from '../test-outcome.ts';
import type { TestRecord } from '../test-records.ts';
import type { StepResult } from './run-group.ts';
import { labelOf, type TestGroup } from './test-group.ts';

export type GroupResult = { readonly group: TestGroup; readonly steps: readonly StepResult[] };

const SLOWEST_FILES = 5;
const DIGEST_CHARS = 16;

/** Returns one sorted line for each test. Two runs that ran the same tests give the same text. */
export function testListOf(steps: readonly StepResult[]): string {
  const lines = steps.flatMap(({ step, records }) =>
    records.map(({ file, name }) => `${labelOf(step)}\t${file}\t${name}\n`),
  );
  return lines.toSorted().join('');
}

export function summaryOf(results: readonly GroupResult[]): string {
  const records = results.flatMap(({ steps }) => steps.flatMap((step) => step.records));
  const count = (verdict: TestRecord['verdict']): number =>
    records.filter((record) => record.verdict === verdict).length;
  const lines = [...results.flatMap(timeLines), '', ...results.flatMap(findingLines)];
  const total = totalLine({ passed: count('passed'), failed: count('failed'), skipped: count('skipped') });
  return `${lines.join('\n')}\n${total}`;
}

function timeLines({ group, steps }: GroupResult): readonly string[] {
  const digest = createHash('sha256').update(testListOf(steps)).digest('hex').slice(0, DIGEST_CHARS);
  const records = steps.flatMap((step) => step.records);
  const slowest = [...Map.groupBy(records, ({ file }) => file)]
    .map(([file, tests]) => ({ file, seconds: secondsOf(tests) }))
    .toSorted((a, b) => b.seconds - a.seconds)
    .slice(0, SLOWEST_FILES);
  return [
    '',
    `== ${group.name}: ${minutesOf(secondsOf(steps))} minutes (budget ${group.budgetMinutes})`,
    `list of tests: ${records.length} tests, SHA-256 ${digest}`,
    ...steps
      .filter(({ notRunBecause }) => notRunBecause === undefined)
      .map(({ step, seconds }) => `${minutesOf(seconds).padStart(6)}  ${labelOf(step)}`),
    ...(slowest.length === 0 ? [] : ['slowest files:']),
    ...slowest.map(({ file, seconds }) => `${minutesOf(seconds).padStart(6)}  ${file}`),
  ];
}

function findingLines({ group, steps }: GroupResult): readonly string[] {
  return steps.flatMap(({ step, records, problems, notRunBecause }) => {
    const label = `${group.name}: ${labelOf(step)}`;
    const withVerdict = (verdict: TestRecord['verdict']): readonly TestRecord[] =>
      records.filter((record) => record.verdict === verdict);
    return [
      ...withVerdict('skipped').map(
        ({ file, name, skipReason }) => `SKIPPED ${file}: ${name}: ${skipReason ?? 'no reason given'}`,
      ),
      ...(notRunBecause === undefined ? [] : [`NOT RUN ${label}: ${notRunBecause}`]),
      ...withVerdict('failed').map(({ file, name, failure }) => `FAILED ${file}: ${name}: ${failure}`),
      ...problems.map((problem) => `FAILED ${label}: ${problem}`),
    ];
  });
}

function secondsOf(items: readonly { readonly seconds: number }[]): number {
  return items.reduce((sum, { seconds }) => sum + seconds, 0);
}

function minutesOf(seconds: number): string {
  return (seconds / 60).toFixed(1);
}
