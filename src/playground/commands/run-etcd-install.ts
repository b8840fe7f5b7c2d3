/** Installs etcd and shows the progress, for `quorate etcd install` and for the commands that start a cluster. */

import { dirname } from 'node:path';
import type { EtcdVersion } from '../../model/etcd-version.ts';
import type { ProgressStream } from '../../runtime/terminal/progress-line.ts';
import type { InstallDeps } from '../install/etcd-binaries.ts';
import {
  type EtcdBinaries,
  type EtcdSource,
  type InstallEvent,
  type InstallProblem,
  installDeps,
  isInstallProblem,
} from '../install/etcd-binaries.ts';
import { installEtcd } from '../install/find-etcd.ts';

/**
 * Finds `version`, or installs it and shows the progress on `stream`. The caller must report a returned problem.
 * @throws the signal's reason if it is aborted
 */
export async function ensureEtcd(
  version: EtcdVersion,
  stream: ProgressStream,
  signal: AbortSignal,
): Promise<EtcdBinaries | InstallProblem> {
  const progress = installProgress(stream, process.env);
  try {
    return await installEtcd(version, installDeps(process.env, progress.report), signal);
  } finally {
    progress.stop();
  }
}

/** Shows the progress of an installation. `stop` ends the live updates on the terminal. */
type InstallProgress = { readonly report: (event: InstallEvent) => void; readonly stop: () => void };

/** The elapsed time is shown in whole seconds. */
const REDRAW_INTERVAL_MS = 1000;

/** For terminals that report no width, or a width of 0. */
const COLUMNS_DEFAULT = 80;

const CLEAR_LINE = '\r\u001b[2K';

const COLORS = { good: '\u001b[32m', bad: '\u001b[33m' } as const;

/**
 * Prints one line per step. On a terminal, the current step shows its elapsed seconds, and lines are colored unless
 * NO_COLOR is set (no-color.org). Versions that are already installed are omitted, because the result lists them.
 */
export function installProgress(
  stream: ProgressStream,
  environment: Readonly<Record<string, string | undefined>>,
): InstallProgress {
  const isTerminal = stream.isTTY === true && environment['TERM'] !== 'dumb';
  const isColored = isTerminal && (environment['NO_COLOR'] ?? '') === '';
  const steps = isTerminal ? liveSteps(stream) : plainSteps(stream);
  const finish = (text: string, color: keyof typeof COLORS): void => {
    steps.end();
    stream.write(isColored ? `${COLORS[color]}${text}\u001b[0m\n` : `${text}\n`);
  };
  const report = (event: InstallEvent): void => {
    const subject = `etcd ${event.version}:`;
    if (event.kind === 'step') {
      steps.begin(`${subject} ${event.text}`);
    } else if (event.kind === 'refused') {
      finish(`${subject} ${event.why}; ${describeNextSource(event.next)}`, 'bad');
    } else if (event.source === 'go-build' || event.source === 'release') {
      finish(`${subject} installed in ${event.directory}`, 'good');
    }
  };
  return { report, stop: steps.end };
}

function describeNextSource(next: EtcdSource | null): string {
  switch (next) {
    case null:
      return 'no other source is available';
    case 'ETCD_BIN':
      return 'checking ETCD_BIN';
    case 'cache':
      return 'checking the cache';
    case 'go-build':
      return 'trying to build from Go modules';
    case 'release':
      return 'trying to download the official release';
  }
}

/** Prints a step when it begins, and its duration when it ends. */
type Steps = { readonly begin: (text: string) => void; readonly end: () => void };

function plainSteps(stream: ProgressStream): Steps {
  return { begin: (text) => stream.write(`${text} …\n`), end: () => {} };
}

function liveSteps(stream: ProgressStream): Steps {
  let current: { readonly timer: NodeJS.Timeout; readonly draw: () => void } | undefined;
  const end = (): void => {
    if (current !== undefined) {
      clearInterval(current.timer);
      current.draw();
      stream.write('\n');
      current = undefined;
    }
  };
  const begin = (text: string): void => {
    end();
    const startedMs = performance.now();
    const draw = (): void => {
      const seconds = ` … ${Math.floor((performance.now() - startedMs) / 1000)} s`;
      // A line that wraps cannot be redrawn in place.
      const width = (stream.columns || COLUMNS_DEFAULT) - seconds.length - 1;
      stream.write(`${CLEAR_LINE}${text.slice(0, Math.max(width, 0))}${seconds}`);
    };
    draw();
    current = { timer: setInterval(draw, REDRAW_INTERVAL_MS).unref(), draw };
  };
  return { begin, end };
}

/** Installs all versions and returns the exit code. A signal stops the installation and leaves no partial files. */
export async function installUntilInterrupted(
  versions: readonly EtcdVersion[],
  format: string,
): Promise<number> {
  const interruption = new AbortController();
  const interrupt = (): void => interruption.abort();
  for (const name of INTERRUPTIONS) {
    process.once(name, interrupt);
  }
  const progress = installProgress(process.stderr, process.env);
  const printError = (text: string): void => {
    progress.stop();
    process.stderr.write(`${text}\n`);
  };
  try {
    const deps = installDeps(process.env, progress.report);
    const found = await installEach(versions, deps, printError, interruption.signal);
    process.stdout.write(format === 'json' ? formatJson(found) : formatText(found));
    return found.length === versions.length ? 0 : EXIT_FAILURE;
  } catch (error) {
    if (!interruption.signal.aborted) {
      throw error;
    }
    printError('Interrupted. Partially installed files were removed.');
    return EXIT_FAILURE;
  } finally {
    progress.stop();
    for (const name of INTERRUPTIONS) {
      process.off(name, interrupt);
    }
  }
}

/** Installs the versions one at a time, because a single build already uses all cores. */
async function installEach(
  versions: readonly EtcdVersion[],
  deps: InstallDeps,
  printError: (text: string) => void,
  signal: AbortSignal,
): Promise<readonly EtcdBinaries[]> {
  const found: EtcdBinaries[] = [];
  for (const version of versions) {
    const result = await installEtcd(version, deps, signal);
    if (isInstallProblem(result)) {
      printError(result.message);
    } else {
      found.push(result);
    }
  }
  return found;
}

function formatJson(found: readonly EtcdBinaries[]): string {
  return `${JSON.stringify(found, null, 2)}\n`;
}

function formatText(found: readonly EtcdBinaries[]): string {
  return found.map(({ version, source, etcd }) => `etcd ${version} (${source}): ${dirname(etcd)}\n`).join('');
}

/** Sent by Ctrl-C, by `kill`, and when the terminal is closed. */
const INTERRUPTIONS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

const EXIT_FAILURE = 1;
