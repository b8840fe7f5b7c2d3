import type { Command } from 'commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';
import type { RestoreDataDeps } from '../local/restore-local-cluster.ts';
import { stopLocalCluster } from './run-down.ts';
import { runUp, type UpArguments } from './run-up.ts';

/** Returns the functions with which a restore stops and starts the members, like `quorate down` and `quorate up`. */
export function memberControls(
  folder: string,
  options: Pick<UpArguments, 'state' | 'output'>,
  command: Command,
  signal: AbortSignal,
): Pick<RestoreDataDeps, 'stop' | 'start'> {
  return {
    stop: async () => void (await stopLocalCluster(folder, signal)),
    start: async () => {
      if ((await runUp({ ...options, foreground: false }, command)) !== EXIT.ok) {
        throw new LocalClusterError(
          'RESTORE_FAILED',
          'the members did not start; run `quorate status` for details',
        );
      }
    },
  };
}
