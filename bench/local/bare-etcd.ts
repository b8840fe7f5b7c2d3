/** Starts a single etcd process directly, without an agent. */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type ClusterNames,
  clientUrlOf,
  memberNameOf,
  peerUrlOf,
} from '../../src/model/member-names-and-urls.ts';
import { SUPERVISOR_MARK } from '../../src/playground/local/supervisor-processes.ts';
import type { LocalBenchConfig } from './bench-config.ts';

export type BareClusterConfig = LocalBenchConfig & {
  readonly names: ClusterNames;
  /** The cluster's directory, inside the benchmark's work directory. */
  readonly clusterFolder: string;
};

export type BareStart = {
  readonly ordinal: number;
  readonly state: 'new' | 'existing';
  /** The ordinals for `--initial-cluster`, including this member. */
  readonly listed: readonly number[];
};

export type BareEtcd = {
  /** Sends `signal` and waits until the process has exited. */
  readonly end: (signal: NodeJS.Signals) => Promise<void>;
  /** Sends SIGKILL without waiting, for use in an exit handler. */
  readonly kill: () => void;
};

/** Starts etcd. If the process cannot be started, `end` resolves immediately. */
export function startBareEtcd(config: BareClusterConfig, start: BareStart): BareEtcd {
  const log = openSync(join(config.clusterFolder, `${start.ordinal}.log`), 'a');
  const child = spawn(config.etcdPath, [...bareFlagsOf(config, start)], {
    env: environmentOf(config),
    stdio: ['ignore', log, log],
    // Only the benchmark should receive Ctrl-C, so that it can stop the processes in order.
    detached: true,
  });
  closeSync(log);
  const exited = exitOf(child);
  return {
    end: async (signal) => {
      child.kill(signal);
      await exited;
    },
    kill: () => void child.kill('SIGKILL'),
  };
}

/** Returns etcd's flags. Only names, addresses and, from etcd 3.6, the learner limit differ from the defaults. */
export function bareFlagsOf(
  config: Pick<BareClusterConfig, 'names' | 'clusterFolder' | 'maxLearners'>,
  { ordinal, state, listed }: BareStart,
): readonly string[] {
  const { names, maxLearners } = config;
  const peerUrl = peerUrlOf(names, ordinal);
  const clientUrl = clientUrlOf(names, ordinal);
  return [
    `--name=${memberNameOf(names, ordinal)}`,
    `--data-dir=${dataFolderOf(config, ordinal)}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
    `--initial-cluster-token=${names.cluster}`,
    `--initial-cluster-state=${state}`,
    `--initial-cluster=${listed.map((each) => `${memberNameOf(names, each)}=${peerUrlOf(names, each)}`).join()}`,
    // etcd 3.5 allows only one learner and does not have this flag.
    ...(maxLearners > 1 ? [`--max-learners=${maxLearners}`] : []),
  ];
}

/** Deletes the data directory of a member whose process has exited. */
export async function wipeBareEtcd(config: BareClusterConfig, ordinal: number): Promise<void> {
  await rm(dataFolderOf(config, ordinal), { recursive: true, force: true });
}

function dataFolderOf({ clusterFolder }: Pick<BareClusterConfig, 'clusterFolder'>, ordinal: number): string {
  return join(clusterFolder, String(ordinal));
}

/** Returns the environment without ETCD_* variables, which etcd would read as flags. */
function environmentOf({ environment, supervisorMark }: BareClusterConfig): NodeJS.ProcessEnv {
  const inherited = Object.entries(environment).filter(([name]) => !name.startsWith('ETCD_'));
  return { ...Object.fromEntries(inherited), [SUPERVISOR_MARK]: supervisorMark };
}

function exitOf(child: ChildProcess): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  child.once('exit', () => resolve());
  // The process failed to start. The caller notices because the ports never open.
  child.once('error', () => resolve());
  return promise;
}
