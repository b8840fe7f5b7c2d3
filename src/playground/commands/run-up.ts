/** The implementation of `quorate up`. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Command } from 'commander';
import { type EtcdVersion, parseEtcdVersion } from '../../model/etcd-version.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { ensureDirectory } from '../../runtime/ensure-directory.ts';
import { abortOnInterrupt } from '../../runtime/terminal/abort-on-interrupt.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { plainView } from '../demo/demo-view.ts';
import { type DisplayLine, formatAgentLine, formatEventLine } from '../demo/event-display-lines.ts';
import type { EtcdBinaries } from '../install/etcd-binaries.ts';
import { pathsOf } from '../local/cluster-paths-and-addresses.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { exitOnSignals } from '../local/exit-on-signals.ts';
import { startLocalCluster } from '../local/local-cluster.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';
import { rollBackAbandonedRestore } from '../local/restore-local-cluster.ts';
import { type LocalClusterSettings, openState, unwritableStateError } from '../local/state-directory.ts';
import { runningSupervisor } from '../local/supervisor-processes.ts';
import { etcdVersionOf } from './etcd-version-arguments.ts';
import { parseNetworkArgument } from './network-argument.ts';
import { agentProgram, thisProgram } from './program-paths.ts';
import { etcdForCommand } from './run-etcd-install.ts';
import { type ClusterArguments, stateFlagOf, stateFolderOf } from './state-folder.ts';
import type { StatusReport } from './status-report.ts';
import { waitForMembers } from './wait-for-members.ts';

export type UpArguments = ClusterArguments & {
  readonly size?: number;
  readonly etcd?: string;
  readonly network?: string;
  readonly foreground: boolean;
};

/**
 * Starts the cluster and returns the exit code. Exits with a usage error if the command line is invalid.
 * @throws LocalClusterError if the state directory cannot be used
 */
export async function runUp(options: UpArguments, command: Command): Promise<number> {
  if (options.etcd !== undefined) {
    etcdVersionOf(options.etcd, command);
  }
  const folder = stateFolderOf(options.state, process.env);
  const settings = settingsOf(options, command);
  const { version, name } = inspectStateDirectory(folder, settings);
  const etcd = await abortOnInterrupt((signal) => etcdForCommand('up', version, signal));
  if (etcd === undefined) {
    return EXIT.failure;
  }
  if (existsSync(pathsOf(folder).clusterFile)) {
    await rollBackAbandonedRestore(folder);
  }
  if (options.foreground) {
    return supervise(folder, name, settings, etcd);
  }
  return abortOnInterrupt((signal) => startInBackground(folder, etcd, options, signal));
}

function settingsOf(options: UpArguments, command: Command): LocalClusterSettings {
  const { size, etcd } = options;
  return {
    ...(size === undefined ? {} : { size }),
    ...(etcd === undefined ? {} : { etcdVersion: etcd }),
    ...parseNetworkArgument(options, command),
  };
}

/** Reads and validates the state directory before anything is started. See `openState`. */
function inspectStateDirectory(
  folder: string,
  settings: LocalClusterSettings,
): { readonly version: EtcdVersion; readonly name: string } {
  const paths = pathsOf(folder);
  const supervisor = runningSupervisor(paths.lockFile);
  if (supervisor !== undefined) {
    throw new LocalClusterError(
      'CLUSTER_RUNNING',
      `a cluster is already running in ${folder} (process ${supervisor.pid}); inspect it with \`quorate status\`, or select another state directory with --state`,
    );
  }
  const { file } = openState(paths, settings, Date.now());
  const version = parseEtcdVersion(file.etcdVersion);
  if (version === undefined) {
    throw new LocalClusterError(
      'STATE_UNREADABLE',
      `${paths.clusterFile} has the invalid etcd version "${file.etcdVersion}"; repair the file, or create a new cluster in another state directory`,
    );
  }
  return { version, name: file.name };
}

async function startInBackground(
  folder: string,
  etcd: EtcdBinaries,
  options: UpArguments,
  signal: AbortSignal,
): Promise<number> {
  const logFile = pathsOf(folder).supervisorLog;
  const stateFlag = stateFlagOf(options.state);
  const child = spawnSupervisor(folder, logFile, options);
  const finished = new AbortController();
  const exited = once(child, 'exit', { signal: finished.signal }).then(() => 'exited' as const);
  exited.catch(() => undefined);

  try {
    await Promise.race([waitForSupervisor(folder, AbortSignal.any([signal, finished.signal])), exited]);
    const waited = await Promise.race([waitForMembers(folder, stateFlag, signal), exited]);
    if (waited === 'exited') {
      process.stderr.write(`quorate up: the supervisor exited: ${readLastError(logFile)}\n`);
      return EXIT.failure;
    }
    if ('timedOut' in waited) {
      process.stderr.write(`quorate up: ${waited.timedOut}\n`);
      return EXIT.failure;
    }
    printResult(options.output, waited, formatWelcome(waited, etcd, stateFlag));
    return EXIT.ok;
  } catch (error) {
    if (!signal.aborted) {
      throw error;
    }
    child.kill('SIGTERM');
    await exited;
    process.stderr.write('quorate up: interrupted; the cluster was stopped and its data was kept\n');
    return EXIT.failure;
  } finally {
    finished.abort();
    child.unref();
  }
}

/** Starts `quorate up --foreground` in a separate session, so that Ctrl-C in this terminal does not reach it. */
function spawnSupervisor(folder: string, logFile: string, options: UpArguments): ChildProcess {
  let log: number;
  try {
    ensureDirectory(folder, 0o700);
    log = openSync(logFile, 'w', 0o600);
  } catch (error) {
    throw unwritableStateError(folder, error);
  }
  const { size, etcd, network } = options;
  const settings = Object.entries({ size, etcd, network }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, String(value)],
  );
  const args = [...process.execArgv, thisProgram(), 'up', '--foreground', '--state', folder, ...settings];
  const child = spawn(process.execPath, args, { cwd: folder, detached: true, stdio: ['ignore', log, log] });
  closeSync(log);
  return child;
}

/** The supervisor opens its socket a few tenths of a second after it starts. */
const POLL_MS = 50;

/** SUPERVISOR_GONE is expected while the new supervisor is killing the orphans of a previous one. */
const STARTUP_ERROR_CODES: ReadonlySet<string> = new Set(['CLUSTER_NOT_RUNNING', 'SUPERVISOR_GONE']);

async function waitForSupervisor(folder: string, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    try {
      await fetchSnapshot(folder, signal);
      return;
    } catch (error) {
      if (!(error instanceof LocalClusterError && STARTUP_ERROR_CODES.has(error.code))) {
        throw error;
      }
    }
    await pause(POLL_MS, signal);
  }
}

/** Returns the supervisor's last error message from its log. */
function readLastError(logFile: string): string {
  const lines = readFileSync(logFile, 'utf8').trim().split('\n');
  const message = lines.findLast((line) => line.startsWith('quorate')) ?? lines.at(-1) ?? '';
  return `${message.replace(/^quorate[a-z ]*: /, '')} (full log: ${logFile})`;
}

function formatWelcome(report: StatusReport, etcd: EtcdBinaries, flag: string): string {
  const { name, replicas, endpoints, stateFolder, etcdVersion } = report;
  if (replicas === 0) {
    return `Cluster ${name} is hibernated. To resume it, run: quorate scale 3${flag}\n`;
  }
  return `Cluster ${name} is running with ${replicas} ${replicas === 1 ? 'member' : 'members'} (etcd ${etcdVersion}).

  endpoints        ${endpoints.join(',')}
  state directory  ${stateFolder}

Connect with etcdctl:
  export ETCDCTL_ENDPOINTS=${endpoints.join(',')}
  ${join(dirname(etcd.etcdctl), 'etcdctl')} member list -w table

Try these commands:
  quorate scale ${Math.min(replicas + 2, 9)}${flag}
  quorate kill leader${flag}
  quorate wipe follower${flag}
  quorate status --watch${flag}
  quorate down${flag}
`;
}

/**
 * Runs the cluster of a state directory in this process, and prints its events until `quorate down`, Ctrl-C or SIGTERM.
 * Returns the exit code.
 * @throws LocalClusterError the same errors as `startLocalCluster`
 */
async function supervise(
  folder: string,
  name: string,
  settings: LocalClusterSettings,
  etcd: EtcdBinaries,
): Promise<number> {
  const view = plainView((line) => process.stdout.write(line), Date.now());
  const print = (entry: DisplayLine | undefined): void => {
    if (entry !== undefined) {
      view.addEntry(entry);
    }
  };

  const stopping = new AbortController();
  const starting = startLocalCluster(
    {
      ...settings,
      folder,
      keep: true,
      agentEntry: [agentProgram()],
      onEvent: (event) => print(formatEventLine(event, name)),
      onAgentLine: (ordinal, line) => print(formatAgentLine(`${name}-${ordinal}`, line, Date.now())),
    },
    { findEtcd: () => Promise.resolve(etcd.etcd), environment: process.env },
    stopping.signal,
  );
  const undo = exitOnSignals(async () => {
    stopping.abort();
    const cluster = await starting.catch(() => undefined);
    await cluster?.stop();
  });

  try {
    const cluster = await starting;
    await cluster.stopped;
    return EXIT.ok;
  } finally {
    undo();
  }
}
