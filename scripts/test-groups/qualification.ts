/** The record of which tests have passed on which commit. Pure, except for reading and writing its file. */

import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { StepResult } from './run-group.ts';
import { filesOfStep, labelOf, type Step, type TestGroup } from './test-group.ts';

export const QUALIFICATION_FILE = join(import.meta.dirname, '..', '..', '.cache', 'qualification.json');

/** The result of one test file, or of a step that cannot be divided. */
type Part = {
  readonly commit: string;
  readonly tests: number;
  /** The titles of skipped tests, each with its reason. */
  readonly skipped?: readonly string[];
  readonly failure?: string;
};

type GroupRecord = { readonly minutes: number; readonly parts: Readonly<Record<string, Part>> };

export type Qualification = {
  readonly commit: string;
  /** The steps that draw new inputs keep this seed, so that a fix is tested with the inputs that failed. */
  readonly seed: number;
  readonly groups: Readonly<Record<string, GroupRecord>>;
  /** Every failure since the qualification began, including those that a later commit has fixed. */
  readonly failures: readonly string[];
  readonly isPassed: boolean;
};

export function readQualification(file = QUALIFICATION_FILE): Qualification | undefined {
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}

export function writeQualification(record: Qualification): void {
  mkdirSync(dirname(QUALIFICATION_FILE), { recursive: true });
  writeFileSync(`${QUALIFICATION_FILE}.new`, `${JSON.stringify(record, undefined, 2)}\n`);
  renameSync(`${QUALIFICATION_FILE}.new`, QUALIFICATION_FILE);
}

/**
 * Returns the record for `commit`. Of other commits, it keeps what has passed, except in the groups that are `repeated`
 * and in test files that have changed. The group `rbac` only evaluates the logs of the others, so it is always repeated.
 */
export function continueQualification(
  commit: string,
  earlier: Pick<Qualification, 'seed'> & Partial<Qualification>,
  repeated: readonly string[] = [],
  filesChangedSince: (commit: string) => readonly string[] = () => [],
): Qualification {
  const { seed, groups = {}, failures = [] } = earlier;
  const kept = Object.entries(groups).flatMap(([name, { minutes, parts }]) => {
    const valid = Object.entries(parts).filter(
      ([key, part]) =>
        part.commit === commit ||
        (part.failure === undefined &&
          !repeated.includes(name) &&
          !filesChangedSince(part.commit).some((file) => key.endsWith(`: ${file}`))),
    );
    return valid.length === 0 || name === 'rbac'
      ? []
      : [[name, { minutes, parts: Object.fromEntries(valid) }]];
  });
  return { commit, seed, groups: Object.fromEntries(kept), failures, isPassed: false };
}

/** Returns the files of a step, or one empty name if only the whole step has a result. */
function partsOf(step: Step): readonly string[] {
  return 'command' in step || step.suite === 'unit' || step.titles !== undefined ? [''] : filesOfStep(step);
}

function keyOf(step: Step, file: string): string {
  return file === '' ? labelOf(step) : `${labelOf(step)}: ${file}`;
}

/** Returns the steps and files that have no result yet. A failure is a result, so no test is retried on one commit. */
export function remainingOf(group: TestGroup, { groups }: Qualification): TestGroup {
  const steps = group.steps.flatMap((step): readonly Step[] => {
    const open = partsOf(step).filter((file) => groups[group.name]?.parts[keyOf(step, file)] === undefined);
    if (open.length === 0 || 'command' in step || open[0] === '') {
      return open.map(() => step);
    }
    return [
      { ...step, files: open.map((file) => file.slice(`test/${step.suite}/`.length, -'.test.ts'.length)) },
    ];
  });
  return { ...group, steps };
}

/** `allowedSkips` are the files that may skip tests. */
export function withResult(
  record: Qualification,
  group: string,
  result: StepResult,
  allowedSkips: readonly string[],
): Qualification {
  const { commit, groups, failures } = record;
  const { step, records, files = [], problems, isInterrupted, seconds } = result;

  const ownFailureOf = (file: string): string | undefined => {
    const isWrong = ({ verdict, file: own }: (typeof records)[number]): boolean =>
      verdict === 'failed' || (verdict === 'skipped' && !allowedSkips.includes(own));
    const wrong = records.find((each) => [each.file, ''].includes(file) && isWrong(each));
    const end = files.find((each) => each.file === file);
    if (wrong !== undefined) {
      return `${wrong.name}: ${wrong.failure ?? `skipped, because ${wrong.skipReason}`}`;
    }
    if (end?.isPassed && !records.some((each) => each.file === file)) {
      return 'the file has run no test';
    }
    if (file === '') {
      const unitFiles = 'suite' in step && step.suite === 'unit' && !isInterrupted ? filesOfStep(step) : [];
      const failed = unitFiles.find((each) => ownFailureOf(each) !== undefined);
      return failed && `${failed}: ${ownFailureOf(failed)}`;
    }
    return end?.isPassed ? undefined : (problems[0] ?? 'the file has not ended');
  };
  // A problem that no file explains, such as a denied API call, fails them all.
  const isExplained = isInterrupted || partsOf(step).some((file) => ownFailureOf(file) !== undefined);

  const parts = partsOf(step).flatMap((file): readonly (readonly [string, Part])[] => {
    const own = records.filter((each) => [each.file, ''].includes(file));
    const failure = ownFailureOf(file) ?? (isExplained ? undefined : problems[0]);
    const skipped = own.flatMap(({ verdict, name, skipReason }) =>
      verdict === 'skipped' ? `${name}: ${skipReason}` : [],
    );
    const part = {
      commit,
      tests: own.length,
      ...(skipped.length > 0 && { skipped }),
      ...(failure && { failure }),
    };
    const hasResult =
      !isInterrupted ||
      files.some((each) => each.file === file) ||
      own.some(({ verdict }) => verdict === 'failed');
    return hasResult ? [[keyOf(step, file), part]] : [];
  });

  const before = groups[group] ?? { minutes: 0, parts: {} };
  const minutes = Math.round((before.minutes + seconds / 60) * 10) / 10;
  return {
    ...record,
    groups: { ...groups, [group]: { minutes, parts: { ...before.parts, ...Object.fromEntries(parts) } } },
    failures: [
      ...failures,
      ...parts.flatMap(([key, { failure }]) => (failure ? `${commit} ${group}: ${key}: ${failure}` : [])),
    ],
  };
}

export function verdictOf(group: TestGroup, record: Qualification): 'passed' | 'FAILED' | 'NOT RUN' {
  if (Object.values(record.groups[group.name]?.parts ?? {}).some(({ failure }) => failure !== undefined)) {
    return 'FAILED';
  }
  return remainingOf(group, record).steps.length === 0 ? 'passed' : 'NOT RUN';
}

const COMMIT_CHARS = 8;

/** Returns one line for each group, and one for each failure on the commit. */
export function formatQualification(groups: readonly TestGroup[], record: Qualification): string {
  const lines = groups.map((group) => {
    const { minutes = 0, parts = {} } = record.groups[group.name] ?? {};
    const tests = Object.values(parts).reduce((sum, part) => sum + part.tests, 0);
    const commits = new Set(Object.values(parts).map(({ commit }) => commit.slice(0, COMMIT_CHARS)));
    return `${group.name.padEnd(20)} ${verdictOf(group, record).padEnd(8)} ${minutes.toFixed(0).padStart(4)} min ${String(tests).padStart(6)} tests  ${[...commits].join(' ')}`;
  });
  const failures = record.failures.filter((each) => each.startsWith(record.commit));
  return `${[...lines, ...failures.map((each) => `FAILED${each.slice(record.commit.length)}`)].join('\n')}\n`;
}
