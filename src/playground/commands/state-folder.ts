/** Locates the state directory of the cluster that `quorate up` runs. */

import { join, resolve } from 'node:path';
import { Option } from 'commander';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { xdgDirectory } from '../install/etcd-binaries.ts';

/** The options that all local cluster commands share. */
export type ClusterArguments = { readonly state?: string; readonly output: OutputFormat };

/** Returns the `--state` option, which all local cluster commands share. */
export function stateOption(): Option {
  return new Option(
    '--state <dir>',
    'state directory of the cluster (default: $QUORATE_STATE, then $XDG_STATE_HOME/quorate/local, then ~/.local/state/quorate/local)',
  );
}

/** Returns the absolute path of the state directory for the value of `--state`. */
export function stateFolderOf(configured: string | undefined, environment: NodeJS.ProcessEnv): string {
  const standard = join(xdgDirectory(environment, 'XDG_STATE_HOME', '.local/state'), 'quorate', 'local');
  return resolve(configured ?? (environment['QUORATE_STATE'] || standard));
}

/** Returns the `--state` flag to append to suggested commands, or an empty string if the user did not set it. */
export function stateFlagOf(configured: string | undefined): string {
  return configured === undefined ? '' : ` --state ${configured}`;
}
