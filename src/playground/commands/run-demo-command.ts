/** The implementation of `quorate demo`. */
import { randomInt } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import type { Command } from 'commander';
import { type EtcdVersion, formatEtcdVersion, maxLearnersOf } from '../../model/etcd-version.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { paintFor } from '../../runtime/terminal/text-colors.ts';
import { cleanUpKilledDemos, makeDemoFolder } from '../demo/demo-folder.ts';
import type { DemoReport } from '../demo/demo-report.ts';
import type { Step } from '../demo/demo-step-types.ts';
import { type DemoView, liveView, plainView } from '../demo/demo-view.ts';
import { parseSteps } from '../demo/parse-steps.ts';
import { defaultSteps, planDemoSteps } from '../demo/plan-steps.ts';
import { renderDemoReport } from '../demo/render-report.ts';
import { runDemo } from '../demo/run-demo.ts';
import { isInstallProblem } from '../install/etcd-binaries.ts';
import { exitOnSignals } from '../local/exit-on-signals.ts';
import { buildLocalDataFromSurvivor } from './build-restored-data-directory.ts';
import { ensureEtcd } from './ensure-etcd.ts';
import { parseEtcdVersionArgument } from './etcd-version-arguments.ts';
import { networkOf } from './network-argument.ts';
import { agentProgram } from './program-paths.ts';
import { startDemoBackup } from './start-demo-backup.ts';
import { unwritableReason, writeReport } from './write-demo-report-file.ts';

export type DemoArguments = {
  readonly size: number;
  readonly etcd: string;
  readonly steps?: string;
  readonly json?: string;
  readonly seed?: number;
  readonly network?: string;
  readonly keep: boolean;
  readonly plain: boolean;
  readonly settle: boolean;
};

/** Runs the demo and returns the exit code. Exits with a usage error if the command line is invalid. */
export async function runDemoCommand(options: DemoArguments, command: Command): Promise<number> {
  const version = versionOf(options, command);
  const steps = stepsOf(options, command);
  checkReport(options, command);
  const network = networkOf(options, command);
  const stopping = new AbortController();
  const running = runUntilStopped({ ...options, ...network }, version, steps, stopping.signal);
  const undo = exitOnSignals(async () => {
    stopping.abort();
    await running.catch(() => undefined);
  });
  try {
    return await running;
  } finally {
    undo();
  }
}

function versionOf({ etcd }: DemoArguments, command: Command): EtcdVersion {
  const version = parseEtcdVersionArgument(etcd);
  return 'invalid' in version
    ? command.error(`--etcd ${version.invalid}`, { exitCode: EXIT.usage })
    : version;
}

function stepsOf({ steps, size }: DemoArguments, command: Command): readonly Step[] {
  const parsed = steps === undefined ? defaultSteps(size) : parseSteps(steps);
  const planned = 'invalid' in parsed ? parsed : planDemoSteps(parsed, size);
  return 'invalid' in planned
    ? command.error(`--steps ${planned.invalid}`, { exitCode: EXIT.usage })
    : planned;
}

function checkReport({ json }: DemoArguments, command: Command): void {
  const why = json === undefined || json === STDOUT ? undefined : unwritableReason(json);
  if (why !== undefined) {
    command.error(
      `--json "${json}" cannot be written: ${why}; specify a file in a directory that you can write to.`,
      {
        exitCode: EXIT.usage,
      },
    );
  }
}

/** The value of `--json` that selects standard output instead of a file. */
const STDOUT = '-';

const SEED_END = 2 ** 32;

async function runUntilStopped(
  options: DemoArguments & ReturnType<typeof networkOf>,
  version: EtcdVersion,
  steps: readonly Step[],
  signal: AbortSignal,
): Promise<number> {
  const etcd = await ensureEtcd(version, process.stderr, signal);
  if (isInstallProblem(etcd)) {
    process.stderr.write(`quorate demo: ${etcd.code}: ${etcd.message}\n`);
    return EXIT.failure;
  }
  await cleanUpKilledDemos(tmpdir(), signal);
  const folder = makeDemoFolder(tmpdir(), options.keep);
  let mayRemove = !options.keep;
  try {
    const report = await runDemo(
      {
        folder,
        size: options.size,
        etcdVersion: formatEtcdVersion(version),
        steps,
        seed: options.seed ?? randomInt(SEED_END),
        settle: options.settle,
        keep: options.keep,
        ...(options.block === undefined ? {} : { block: options.block }),
      },
      {
        etcdPath: etcd.etcd,
        agentEntry: [agentProgram()],
        environment: process.env,
        startBackup: () => startDemoBackup(folder, version, etcd),
        recover: (dataDirectory, target, callSignal) =>
          buildLocalDataFromSurvivor(
            etcd,
            version,
            { dataDirectory, maxLearners: maxLearnersOf(version) },
            target,
            callSignal,
          ),
        view: viewFor(options),
      },
      signal,
    );
    mayRemove &&= report.ok;
    printReport(options, report, mayRemove ? null : folder);
    return report.ok ? EXIT.ok : EXIT.failure;
  } finally {
    if (mayRemove) {
      await rm(folder, { recursive: true, force: true });
    }
  }
}

/** Returns the stream for human-readable output, which is stderr if the JSON report goes to stdout. */
function textStream({ json }: DemoArguments): NodeJS.WriteStream {
  return json === STDOUT ? process.stderr : process.stdout;
}

function viewFor(options: DemoArguments): DemoView {
  const stream = textStream(options);
  return stream.isTTY && !options.plain && process.env['TERM'] !== 'dumb'
    ? liveView(stream, paintFor(stream, process.env))
    : plainView((line) => stream.write(line), Date.now());
}

function printReport(options: DemoArguments, report: DemoReport, keptFolder: string | null): void {
  const stream = textStream(options);
  stream.write(renderDemoReport(report, paintFor(stream, process.env)));
  if (keptFolder !== null) {
    stream.write(`The cluster's data and logs were kept in ${keptFolder}\n`);
  }
  const json = `${JSON.stringify(report, null, 2)}\n`;
  if (options.json === STDOUT) {
    process.stdout.write(json);
  } else if (options.json !== undefined) {
    writeReport(options.json, json);
  }
}
