/** The implementation of `quorate down`. */
import { existsSync, readdirSync, rmdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pause, signalWithTimeout } from '../../runtime/abort-signals.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { interruptible } from '../../runtime/terminal/abort-on-interrupt.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { pathsOf } from '../local/cluster-paths-and-addresses.ts';
import { sendCommand } from '../local/control-client.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';
import {
  isAlive,
  killOrphans,
  type ProcessIdentity,
  runningSupervisor,
} from '../local/supervisor-processes.ts';
import { stateFolderOf } from './state-folder.ts';

export type DownArguments = {
  readonly state?: string;
  readonly purge: boolean;
  readonly output: OutputFormat;
};

type StopResult = {
  /** Whether a supervisor was running and shut the cluster down gracefully. */
  readonly stopped: boolean;
  /** The number of orphaned processes of a killed supervisor that were stopped. */
  readonly orphansEnded: number;
};

/**
 * Stops the cluster and returns the exit code.
 * @throws LocalClusterError `CLUSTER_NOT_RUNNING` if there is nothing to do, and the errors of `sendCommand`
 */
export function runDown(options: DownArguments): Promise<number> {
  const folder = stateFolderOf(options.state, process.env);
  return interruptible(async (signal) => {
    const result = await stopLocalCluster(folder, signal);
    const exists = existsSync(pathsOf(folder).clusterFile);
    if (!result.stopped && result.orphansEnded === 0 && !(options.purge && exists)) {
      throw new LocalClusterError(
        'CLUSTER_NOT_RUNNING',
        `no cluster is running in ${folder}; start one with \`quorate up\`, or select another state directory with --state`,
      );
    }
    if (options.purge && exists) {
      await purge(folder);
    }
    printResult(
      options.output,
      { stateFolder: folder, ...result, purged: options.purge },
      textOf(folder, result, options),
    );
    return EXIT.ok;
  });
}

/** Stops all running processes of the cluster in `folder`. */
export async function stopLocalCluster(folder: string, signal: AbortSignal): Promise<StopResult> {
  const { lockFile } = pathsOf(folder);
  const supervisor = runningSupervisor(lockFile);
  if (supervisor === undefined) {
    return { stopped: false, orphansEnded: await killOrphans(folder, signal) };
  }
  await sendCommand(folder, { command: 'down' }, signal);
  await waitForExit(supervisor, signalWithTimeout(signal, EXIT_MS_MAX));
  return { stopped: true, orphansEnded: 0 };
}

/** The supervisor responds after it has stopped everything, and exits immediately afterward. */
const EXIT_MS_MAX = 5_000;
const POLL_MS = 20;

async function waitForExit(supervisor: ProcessIdentity, signal: AbortSignal): Promise<void> {
  while (isAlive(supervisor) && !signal.aborted) {
    await pause(POLL_MS, signal);
  }
}

/** Removes the cluster's files from its state directory, and leaves any other files in place. */
async function purge(folder: string): Promise<void> {
  const paths = pathsOf(folder);
  const own = [
    dirname(paths.runFolderOf(0)),
    dirname(dirname(paths.logOf(0, 'etcd'))),
    paths.volumes,
    paths.controlSocket,
    paths.lockFile,
    paths.apiFile,
    join(folder, 'supervisor.log'),
    // Remove cluster.json last, so that an interrupted purge can be repeated.
    paths.clusterFile,
  ];
  for (const path of own) {
    await rm(path, { recursive: true, force: true });
  }
  if (readdirSync(folder).length === 0) {
    rmdirSync(folder);
  }
}

function textOf(folder: string, { stopped, orphansEnded }: StopResult, { purge }: DownArguments): string {
  const what = stopped
    ? 'Stopped the cluster'
    : orphansEnded > 0
      ? `Stopped ${orphansEnded} process(es) that a killed supervisor had left running`
      : 'The cluster was not running';
  return purge ? `${what}. Deleted its data in ${folder}.\n` : `${what}. Its data remains in ${folder}.\n`;
}
