/** Runs the steps of a test group one after another, within the group's time limit. */
import { spawn } from 'node:child_process';
import { addAbortListener, once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type FileRecord, RECORDS_FILE, readRecords, type TestRecord } from '../test-records.ts';
import { prepareTools } from '../tools/test-tools.ts';
import { AUDIT_COPY } from './results-directory.ts';
import {
  filesOfStep,
  labelOf,
  missingRequirement,
  type Step,
  selectingVariablesIn,
  type TestGroup,
  timeoutMinutesOf,
} from './test-group.ts';

export type StepResult = {
  readonly step: Step;
  readonly seconds: number;
  readonly records: readonly TestRecord[];
  /** The files whose tests have all ended. */
  readonly files?: readonly FileRecord[];
  readonly isInterrupted?: boolean;
  /** Each problem fails the group. */
  readonly problems: readonly string[];
  /** Set if this machine lacks something that the step needs. */
  readonly notRunBecause?: string;
};

export type GroupRun = {
  readonly environment: NodeJS.ProcessEnv;
  /** The group's results directory, which is emptied first unless the run continues an earlier one. */
  readonly directory: string;
  readonly isResumed?: boolean;
  /** If set, a skipped test is a problem unless its file is in this list. */
  readonly allowedSkips?: readonly string[];
  /** Aborts when the user interrupts the run. */
  readonly signal: AbortSignal;
  readonly onStep: (step: Step) => void;
  readonly onResult?: (result: StepResult) => void;
};

const root = join(import.meta.dirname, '..', '..');
/** After SIGTERM, the e2e runner needs this long to remove its namespaces and the operator. */
const CLEANUP_MS_MAX = 3 * 60_000;

export async function runGroup(group: TestGroup, run: GroupRun): Promise<readonly StepResult[]> {
  if (!run.isResumed) {
    rmSync(run.directory, { recursive: true, force: true });
  }
  mkdirSync(run.directory, { recursive: true });
  const runnable = group.steps.filter((step) => missingRequirement(step, run.environment) === undefined);
  await prepareTools(runnable.flatMap(filesOfStep));
  const minutes = timeoutMinutesOf(group);
  const signal = AbortSignal.any([run.signal, AbortSignal.timeout(Math.ceil(minutes * 60_000))]);
  const results: StepResult[] = [];
  for (const [index, step] of group.steps.entries()) {
    const notRunBecause = missingRequirement(step, run.environment);
    if (notRunBecause !== undefined) {
      results.push({ step, seconds: 0, records: [], problems: [], notRunBecause });
      continue;
    }
    const result = await runStep(step, index, { ...run, signal });
    const cause = run.signal.aborted
      ? 'the run was interrupted'
      : `${group.name} exceeded ${minutes} minutes`;
    const unfinished = { problems: [`did not finish, because ${cause}`], isInterrupted: run.signal.aborted };
    const final = signal.aborted ? { ...result, ...unfinished } : result;
    results.push(final);
    run.onResult?.(final);
  }
  return results;
}

async function runStep(step: Step, index: number, run: GroupRun): Promise<StepResult> {
  if (run.signal.aborted) {
    return { step, seconds: 0, records: [], problems: [] };
  }
  run.onStep(step);
  const recordsFile = join(run.directory, `step-${index + 1}-${Date.now()}.jsonl`);
  const environment = {
    ...run.environment,
    ...('env' in step ? step.env : {}),
    [RECORDS_FILE]: recordsFile,
    QUORATE_E2E_AUDIT_COPY: join(run.directory, AUDIT_COPY),
  };
  const startedMs = performance.now();
  // Tests that fail because they are being stopped have no result.
  let beforeStop: ReturnType<typeof readRecords> | undefined;
  using _ = addAbortListener(run.signal, () => {
    beforeStop = readRecords(recordsFile);
  });
  const code = await runCommand(commandOf(step), environment, run.signal);
  const { records, files } = beforeStop ?? readRecords(recordsFile);
  const unmatched = ('titles' in step ? (step.titles ?? []) : []).filter(
    (title) => !records.some(({ name }) => name.includes(title)),
  );
  const skipped = records.filter(
    ({ verdict, file }) => verdict === 'skipped' && run.allowedSkips?.includes(file) === false,
  );
  const problems = [
    ...skipped.map(
      ({ file, name }) => `${file} has skipped "${name}"; provide what it needs, or list it in ALLOWED_SKIPS`,
    ),
    ...(code === 0 ? [] : [`exited with code ${code}`]),
    ...unmatched.map((title) => `no test has the title "${title}"; update test/test-groups.ts`),
  ];
  return { step, seconds: (performance.now() - startedMs) / 1_000, records, files, problems };
}

function commandOf(step: Step): readonly string[] {
  if ('command' in step) {
    return step.command;
  }
  const patterns = step.titles?.map((title) => title.replaceAll(/[\\^$.*+?()[\]{}|/]/g, '\\$&'));
  const only = patterns === undefined ? [] : [`--only=${patterns.join('|')}`];
  const suite = step.suite === 'unit' && !step.checksCoverage ? 'fast' : step.suite;
  return [process.execPath, 'scripts/run-tests.ts', suite, ...filesOfStep(step), ...only];
}

/** Runs the command in its own process group, so that `signal` also stops the processes that it started. */
async function runCommand(
  [program = '', ...args]: readonly string[],
  env: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<number> {
  const child = spawn(program, args, {
    cwd: root,
    env,
    stdio: ['ignore', 'inherit', 'inherit'],
    detached: true,
  });
  const kill = (name: NodeJS.Signals): void => {
    try {
      if (child.pid !== undefined) {
        process.kill(-child.pid, name);
      }
    } catch {
      // All processes of the group have exited (ESRCH).
    }
  };
  const stop = (): void => {
    kill('SIGTERM');
    setTimeout(() => kill('SIGKILL'), CLEANUP_MS_MAX).unref();
  };
  signal.addEventListener('abort', stop);
  try {
    const [code] = await once(child, 'exit');
    return code ?? 1;
  } finally {
    signal.removeEventListener('abort', stop);
    // A process that a test left behind must not slow down the next step.
    kill('SIGKILL');
  }
}

/** Returns the environment for test groups, and a signal that aborts when the user interrupts this process. */
export function prepareProcess(alsoIgnored?: RegExp): Pick<GroupRun, 'environment' | 'signal' | 'onStep'> {
  const environment = { ...process.env };
  for (const name of selectingVariablesIn(environment, alsoIgnored)) {
    process.stderr.write(
      `Ignoring ${name}: test groups are fixed. Use it with a suite, such as make test-unit.\n`,
    );
    delete environment[name];
  }
  const interrupt = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(name, () => interrupt.abort());
  }
  const onStep = (step: Step): void => void process.stdout.write(`\n== ${labelOf(step)}\n`);
  return { environment, signal: interrupt.signal, onStep };
}
