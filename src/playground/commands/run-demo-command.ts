/** The implementation of `quorate demo`. */

import { existsSync, mkdtempSync, readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { openStore } from '../../adapters/backup-store/open-store.ts';
import { folderOf } from '../../backup-catalog/backup-names.ts';
import type { ArchiveNotification } from '../../jobs/continuous-backup/continuous-backup-loop.ts';
import {
  applyArchiveNotification,
  NO_ARCHIVE,
} from '../../jobs/continuous-backup/continuous-backup-state.ts';
import { type EtcdVersion, formatEtcdVersion, maxLearnersOf } from '../../model/etcd-version.ts';
import { unlessAborted } from '../../runtime/abort-signals.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { paintFor } from '../../runtime/terminal/text-colors.ts';
import type { DemoBackup } from '../demo/backup-steps.ts';
import { type DemoReport, renderDemoReport } from '../demo/demo-report.ts';
import { type DemoStep, defaultSteps, parseSteps, planDemoSteps } from '../demo/demo-steps.ts';
import { briefView, type DemoView, liveView, plainView } from '../demo/demo-view.ts';
import { runDemo } from '../demo/run-demo.ts';
import type { EtcdBinaries } from '../install/etcd-binaries.ts';
import { randomSeed } from '../local/allocate-address-block.ts';
import { pathsOf } from '../local/cluster-paths-and-addresses.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { exitOnSignals } from '../local/exit-on-signals.ts';
import { killOrphans, runningSupervisor } from '../local/supervisor-processes.ts';
import { backUpClusterContinuously } from './back-up-cluster-continuously.ts';
import { buildLocalData, buildLocalDataFromSurvivor } from './build-restored-data-directory.ts';
import { etcdVersionOf } from './etcd-version-arguments.ts';
import { parseNetworkArgument } from './network-argument.ts';
import { agentProgram } from './program-paths.ts';
import { etcdForCommand } from './run-etcd-install.ts';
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
  const version = etcdVersionOf(options.etcd, command);
  const steps = stepsOf(options, command);
  checkReport(options, command);
  const network = parseNetworkArgument(options, command);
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

function stepsOf({ steps, size }: DemoArguments, command: Command): readonly DemoStep[] {
  const parsed = steps === undefined ? defaultSteps(size) : parseSteps(steps);
  const planned = 'invalid' in parsed ? parsed : planDemoSteps(parsed, size);
  return 'invalid' in planned ? command.error(`--steps ${planned.invalid}`) : planned;
}

function checkReport({ json }: DemoArguments, command: Command): void {
  const why = json === undefined || json === STDOUT ? undefined : unwritableReason(json);
  if (why !== undefined) {
    command.error(
      `--json "${json}" cannot be written: ${why}; specify a file in a directory that you can write to.`,
    );
  }
}

/** The value of `--json` that selects standard output instead of a file. */
const STDOUT = '-';

async function runUntilStopped(
  options: DemoArguments & ReturnType<typeof parseNetworkArgument>,
  version: EtcdVersion,
  steps: readonly DemoStep[],
  signal: AbortSignal,
): Promise<number> {
  const etcd = await etcdForCommand('demo', version, signal);
  if (etcd === undefined) {
    return EXIT.failure;
  }

  await cleanUpKilledDemos(tmpdir(), signal);
  const folder = makeDemoFolder(tmpdir(), options.keep);
  const maxLearners = maxLearnersOf(version);
  let mayRemove = !options.keep;

  try {
    const report = await runDemo(
      {
        ...options,
        folder,
        etcdVersion: formatEtcdVersion(version),
        steps,
        seed: options.seed ?? randomSeed(),
      },
      {
        etcdPath: etcd.etcd,
        agentEntry: [agentProgram()],
        environment: process.env,
        startBackup: () => startDemoBackup(folder, version, etcd),
        recover: (dataDirectory, target, callSignal) =>
          buildLocalDataFromSurvivor(etcd, version, { dataDirectory, maxLearners }, target, callSignal),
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
  const lines = plainView((line) => stream.write(line), Date.now());
  if (options.plain) {
    return lines;
  }
  return stream.isTTY && process.env['TERM'] !== 'dumb'
    ? liveView(stream, paintFor(stream, process.env))
    : briefView(lines);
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

/** Short, so that the demo does not pause while the last changes are archived. */
const MAX_LAG_MS = 1_000;

/** The subdirectory of the cluster's state directory that contains the backup. */
const BACKUPS = 'backups';

/** Immediately starts a continuous backup of the cluster in `folder`, like `quorate backup --continuous`. */
export function startDemoBackup(folder: string, version: EtcdVersion, etcd: EtcdBinaries): DemoBackup {
  const stopping = new AbortController();
  const { signal } = stopping;
  const begun = Promise.withResolvers<bigint>();
  let state = NO_ARCHIVE;
  let nextNotification = Promise.withResolvers<void>();

  const onNotification = (each: ArchiveNotification): void => {
    state = applyArchiveNotification(state, each);
    if (each.kind === 'follows') {
      begun.resolve(state.newestRevision ?? 0n);
    }
    nextNotification.resolve();
    nextNotification = Promise.withResolvers();
  };

  const opened = openStore({ kind: 'folder', folder: join(folder, BACKUPS) });
  const named = fetchSnapshot(folder, signal).then(({ name }) => name);
  const running = Promise.all([opened, named]).then(([store, name]) =>
    backUpClusterContinuously({ folder, name, store, maxLagMs: MAX_LAG_MS, onNotification }, signal),
  );
  running.catch(begun.reject);

  return {
    begun: begun.promise,
    dataAt: async (revision, target, callSignal) => {
      while ((state.newestRevision ?? 0n) < revision) {
        signal.throwIfAborted();
        await unlessAborted(Promise.race([nextNotification.promise, running]), callSignal);
      }
      const pick = {
        kind: 'newest',
        folder: folderOf({ namespace: null, name: await named }),
        untilRevision: Number(revision),
      } as const;
      return buildLocalData({ store: await opened, version, etcd }, pick, target, callSignal);
    },
    stop: async () => {
      stopping.abort();
      await running.catch(() => undefined);
      await (await opened).close();
    },
  };
}

/** The prefix of directories that are removed when the demo ends. */
const PREFIX = 'quorate-demo-';

/** The prefix of directories that are kept (`--keep`). */
const KEPT_PREFIX = 'quorate-kept-';

/**
 * Creates an empty directory in `parent`.
 * @throws the file system error
 */
export function makeDemoFolder(parent: string, keep: boolean): string {
  return mkdtempSync(join(parent, keep ? KEPT_PREFIX : PREFIX));
}

/**
 * Kills the processes and removes the directories of demos that were killed before they could clean up. Such a
 * directory has a lock file, but no process holds the lock.
 */
export async function cleanUpKilledDemos(parent: string, signal: AbortSignal): Promise<void> {
  for (const name of readdirSync(parent).filter((each) => each.startsWith(PREFIX))) {
    const folder = join(parent, name);
    const { lockFile } = pathsOf(folder);
    if (existsSync(lockFile) && runningSupervisor(lockFile) === undefined) {
      await killOrphans(folder, signal);
      await rm(folder, { recursive: true, force: true });
    }
  }
}
