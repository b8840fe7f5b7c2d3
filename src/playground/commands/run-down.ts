/** The implementation of `quorate down`. */

import { existsSync } from 'node:fs';
import { pause, signalWithTimeout } from '../../runtime/abort-signals.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { abortOnInterrupt } from '../../runtime/terminal/abort-on-interrupt.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { pathsOf } from '../local/cluster-paths-and-addresses.ts';
import { notRunningError, sendCommand } from '../local/control-client.ts';
import { removeState } from '../local/state-directory.ts';
import { isAlive, killOrphans, runningSupervisor } from '../local/supervisor-processes.ts';
import { type ClusterArguments, stateFolderOf } from './state-folder.ts';

export type DownArguments = ClusterArguments & { readonly purge: boolean };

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
  return abortOnInterrupt(async (signal) => {
    const result = await stopLocalCluster(folder, signal);
    const exists = existsSync(pathsOf(folder).clusterFile);
    if (!result.stopped && result.orphansEnded === 0 && !(options.purge && exists)) {
      throw notRunningError(folder);
    }
    if (options.purge && exists) {
      await removeState(pathsOf(folder));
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
  const limited = signalWithTimeout(signal, EXIT_MS_MAX);
  while (isAlive(supervisor) && !limited.aborted) {
    await pause(POLL_MS, limited);
  }
  return { stopped: true, orphansEnded: 0 };
}

/** The supervisor responds after it has stopped everything, and exits immediately afterward. */
const EXIT_MS_MAX = 5_000;
const POLL_MS = 20;

function textOf(folder: string, { stopped, orphansEnded }: StopResult, { purge }: DownArguments): string {
  const what = stopped
    ? 'Stopped the cluster'
    : orphansEnded > 0
      ? `Stopped ${orphansEnded} process(es) that a killed supervisor had left running`
      : 'The cluster was not running';
  return purge ? `${what}. Deleted its data in ${folder}.\n` : `${what}. Its data remains in ${folder}.\n`;
}
