/** Locates the state directory of the cluster that `quorate up` runs. */
import { homedir } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';
import { Option } from 'commander';

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the `--state` option, which all local cluster commands share. */
export function stateOption(): Option {
  return new Option(
    '--state <dir>',
    'state directory of the cluster (default: $QUORATE_STATE, then $XDG_STATE_HOME/quorate/local, then ~/.local/state/quorate/local)',
  );
}

/** Returns the absolute path of the state directory for the value of `--state`. */
export function stateFolderOf(configured: string | undefined, environment: Environment): string {
  return resolve(configured ?? (environment['QUORATE_STATE'] || defaultFolder(environment)));
}

/** Returns the `--state` flag to append to suggested commands, or an empty string if the user did not set it. */
export function stateFlagOf(configured: string | undefined): string {
  return configured === undefined ? '' : ` --state ${configured}`;
}

/** Returns the default state directory. A relative XDG_STATE_HOME is ignored (XDG Base Directory 0.8). */
function defaultFolder(environment: Environment): string {
  const configured = environment['XDG_STATE_HOME'];
  const home = environment['HOME'];
  const base =
    configured !== undefined && isAbsolute(configured)
      ? configured
      : join(home === undefined || home === '' ? homedir() : home, '.local', 'state');
  return join(base, 'quorate', 'local');
}
