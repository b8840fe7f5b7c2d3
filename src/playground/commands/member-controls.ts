import type { Command } from 'commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';
import type { RestoreDataDeps } from '../local/restore-data.ts';
import { endCluster } from './run-down.ts';
import { runUp, type UpArguments } from './run-up.ts';

/** A restore from the command line stops and starts the members as `quorate down` and `quorate up` do. */
export function memberControls(
  folder: string,
  options: Pick<UpArguments, 'state' | 'output'>,
  command: Command,
  signal: AbortSignal,
): Pick<RestoreDataDeps, 'stop' | 'start'> {
  return {
    stop: async () => void (await endCluster(folder, signal)),
    start: async () => {
      if ((await runUp({ ...options, foreground: false }, command)) !== EXIT.ok) {
        throw new LocalClusterError('RESTORE_FAILED', 'the members did not start; see `quorate status`');
      }
    },
  };
}
