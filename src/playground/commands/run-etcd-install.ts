/** Installs etcd and shows the progress, for `quorate etcd install` and for the commands that start a cluster. */

import { dirname } from 'node:path';
import type { Command } from 'commander';
import type { EtcdVersion } from '../../model/etcd-version.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { abortOnInterrupt } from '../../runtime/terminal/abort-on-interrupt.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import type { ProgressStream } from '../../runtime/terminal/progress-line.ts';
import { paintFor, type Style } from '../../runtime/terminal/text-colors.ts';
import {
  type EtcdBinaries,
  type EtcdSource,
  type InstallEvent,
  type InstallProblem,
  installDeps,
  isInstallProblem,
} from '../install/etcd-binaries.ts';
import { installEtcd } from '../install/find-etcd.ts';
import { etcdVersionsOf } from './etcd-version-arguments.ts';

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

/** Works like `ensureEtcd`, but prints a problem as an error of `command`, and then returns undefined. */
export async function etcdForCommand(
  command: string,
  version: EtcdVersion,
  signal: AbortSignal,
): Promise<EtcdBinaries | undefined> {
  const etcd = await ensureEtcd(version, process.stderr, signal);
  if (isInstallProblem(etcd)) {
    process.stderr.write(`quorate ${command}: ${etcd.code}: ${etcd.message}\n`);
    return undefined;
  }
  return etcd;
}

/** Shows the progress of an installation. `stop` ends the live updates on the terminal. */
type InstallProgress = { readonly report: (event: InstallEvent) => void; readonly stop: () => void };

/** The elapsed time is shown in whole seconds. */
const REDRAW_INTERVAL_MS = 1000;

/** For terminals that report no width, or a width of 0. */
const COLUMNS_DEFAULT = 80;

const CLEAR_LINE = '\r\u001b[2K';

const NEXT_SOURCE_TEXTS: Readonly<Record<EtcdSource | 'none', string>> = {
  none: 'no other source is available',
  ETCD_BIN: 'checking ETCD_BIN',
  cache: 'checking the cache',
  'go-build': 'trying to build from Go modules',
  release: 'trying to download the official release',
};

/**
 * Prints one line per step. On a terminal, the current step shows its elapsed seconds, and lines are colored unless
 * NO_COLOR is set (no-color.org). Versions that are already installed are omitted, because the result lists them.
 */
export function installProgress(
  stream: ProgressStream,
  environment: Readonly<Record<string, string | undefined>>,
): InstallProgress {
  const isTerminal = stream.isTTY === true && environment['TERM'] !== 'dumb';
  const paint = paintFor(stream, environment);
  const steps = isTerminal ? liveSteps(stream) : plainSteps(stream);
  const finish = (text: string, style: Style): void => {
    steps.end();
    stream.write(`${paint(style, text)}\n`);
  };
  const report = (event: InstallEvent): void => {
    const subject = `etcd ${event.version}:`;
    if (event.kind === 'step') {
      steps.begin(`${subject} ${event.text}`);
    } else if (event.kind === 'refused') {
      finish(`${subject} ${event.why}; ${NEXT_SOURCE_TEXTS[event.next ?? 'none']}`, 'busy');
    } else if (event.source === 'go-build' || event.source === 'release') {
      finish(`${subject} installed in ${event.directory}`, 'good');
    }
  };
  return { report, stop: steps.end };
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
export function runEtcdInstall(
  args: readonly string[],
  format: OutputFormat,
  command: Command,
): Promise<number> {
  const versions = etcdVersionsOf(args);
  if ('invalid' in versions) {
    command.error(versions.invalid);
  }

  return abortOnInterrupt(async (signal) => {
    const found: EtcdBinaries[] = [];
    try {
      // Install one version at a time, because a single build already uses all cores.
      for (const version of versions) {
        const result = await ensureEtcd(version, process.stderr, signal);
        if (isInstallProblem(result)) {
          process.stderr.write(`${result.message}\n`);
        } else {
          found.push(result);
        }
      }
    } catch (error) {
      if (!signal.aborted) {
        throw error;
      }
      process.stderr.write('Interrupted. Partially installed files were removed.\n');
      return EXIT.failure;
    }

    printResult(format, found, formatText(found));
    return found.length === versions.length ? EXIT.ok : EXIT.failure;
  });
}

function formatText(found: readonly EtcdBinaries[]): string {
  return found.map(({ version, source, etcd }) => `etcd ${version} (${source}): ${dirname(etcd)}\n`).join('');
}
