/** A cluster for one scenario, with real agents, etcd processes and DNS, in a directory that is removed afterward. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { createEtcd3Clients, type Etcd3Clients } from '../../../src/adapters/etcd/etcd3-clients.ts';
import { DEFAULT_ETCD_VERSION } from '../../../src/model/etcd-version.ts';
import { clientUrlOf } from '../../../src/model/member-names-and-urls.ts';
import { type ContainerName, pathsOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import {
  type LocalCluster,
  type LocalClusterOptions,
  startLocalCluster,
} from '../../../src/playground/local/local-cluster.ts';
import { LocalClusterError } from '../../../src/playground/local/local-cluster-error.ts';
import { awaitFrozen } from '../../support/freeze-process.ts';
import { installedEtcd } from '../../support/installed-etcd.ts';
import { AGENT_ENTRY } from '../../support/run-program.ts';
import { describeCluster } from './describe-cluster.ts';
import { Journal } from './journal.ts';
import { watchStatuses } from './watch-statuses.ts';

/** The kubelet's restart backoff, shortened from its 10 s to 5 min to keep the tests fast. */
const SHORT_BACKOFF = { firstMs: 200, maxMs: 1_000, resetAfterMs: 600_000 };

/** A preStop hook may use all but 2 s of this time. */
const GRACE_SECONDS = 20;

export type ScenarioOptions = {
  readonly size: number;
  /** The etcd version, such as `3.6.16` (the default). */
  readonly version?: string;
  /** A prepared directory from `makeFolder`. The default is a new directory. */
  readonly folder?: string;
  /** Maps the path of the installed etcd to the program that the Pods run, such as a wrapper script. */
  readonly etcdPath?: (installed: string) => string;
} & Pick<
  Partial<LocalClusterOptions>,
  | 'agentEntry'
  | 'agentEnv'
  | 'etcdOptions'
  | 'graceSeconds'
  | 'apiFault'
  | 'dnsFault'
  | 'backOff'
  | 'seed'
  | 'name'
  | 'block'
>;

type ProcessOfPod = { readonly ordinal: number; readonly container: ContainerName };

/** One cluster under test. The object remains valid across `stop` and `start`. */
export type Scenario = {
  readonly t: TestContext;
  readonly version: string;
  readonly journal: Journal;
  readonly clients: Etcd3Clients;
  readonly folder: string;
  /** Returns the running cluster. The result is invalid after `stop`. */
  readonly local: () => LocalCluster;
  readonly clientUrl: (ordinal: number) => string;
  /** Returns the ordinals of the existing Pods in ascending order. */
  readonly pods: () => readonly number[];
  /** Sends a signal to one process. The resulting exit does not count as unexpected. */
  readonly kill: (ordinal: number, container: ContainerName, signal?: NodeJS.Signals) => void;
  /** The processes that this test killed, by PID. */
  readonly killed: ReadonlyMap<number, ProcessOfPod>;
  /** Stops all processes, as a node shutdown does. */
  readonly stop: () => Promise<void>;
  /** Restarts the cluster after `stop`. */
  readonly start: (change?: Partial<ScenarioOptions>) => Promise<void>;
};

/** Starts a cluster, which is always stopped after the test. */
export async function startCluster(t: TestContext, settings: ScenarioOptions): Promise<Scenario> {
  if (!existsSync(AGENT_ENTRY)) {
    throw new Error(`${AGENT_ENTRY} is missing; run \`make bundle\` first`);
  }
  const folder = settings.folder ?? makeFolder();
  const version = settings.version ?? DEFAULT_ETCD_VERSION;
  const pathOfEtcd = async (requested: string, signal: AbortSignal): Promise<string> => {
    const path = await installedEtcd(requested, signal);
    return settings.etcdPath?.(path) ?? path;
  };
  await installedEtcd(version, t.signal);
  const journal: Journal = new Journal(() => describeCluster(journal, pathsOf(folder)));
  const clients = createEtcd3Clients();
  const killed = new Map<number, ProcessOfPod>();
  const running = new Map<number, ProcessOfPod>();
  const pods = new Set<number>();
  let current: LocalCluster | undefined;
  const local = (): LocalCluster => {
    if (current === undefined) {
      throw new LocalClusterError('CLUSTER_NOT_RUNNING', 'the cluster is stopped');
    }
    return current;
  };
  const recordKill = (pid: number | null, ordinal: number, container: ContainerName): void => {
    if (pid !== null) {
      killed.set(pid, { ordinal, container });
    }
  };
  const start = async (change: Partial<ScenarioOptions> = {}): Promise<void> => {
    if (!existsSync(pathsOf(folder).clusterFile)) {
      pods.clear();
    }
    current = await startLocalCluster(
      {
        backOff: SHORT_BACKOFF,
        graceSeconds: GRACE_SECONDS,
        agentEntry: [AGENT_ENTRY],
        ...optionsOf({ ...settings, ...change }),
        ...(change.size === undefined && pods.size > 0 ? {} : { size: change.size ?? settings.size }),
        folder,
        keep: true,
        ...(existsSync(pathsOf(folder).clusterFile) ? {} : { etcdVersion: version }),
        onAgentLine: (ordinal, line) => journal.recordLine(ordinal, line),
        onEvent: (event) => {
          if (event.kind === 'pod-created') {
            pods.add(event.ordinal);
          } else if (event.kind === 'pod-gone') {
            pods.delete(event.ordinal);
          } else if (event.kind === 'container-started') {
            running.set(event.pid, { ordinal: event.ordinal, container: event.container });
          } else if (event.kind === 'container-exited' && event.pid !== null) {
            running.delete(event.pid);
          }
          journal.recordEvent(event);
        },
      },
      { findEtcd: pathOfEtcd, environment: process.env },
      t.signal,
    );
    watchStatuses(current, journal, () => [...pods]);
  };
  const stop = async (): Promise<void> => {
    const stopping = current;
    current = undefined;
    for (const [pid, { ordinal, container }] of running) {
      recordKill(pid, ordinal, container);
    }
    await stopping?.stop();
    journal.statuses.clear();
  };
  t.after(async () => {
    await stop();
    clients.close();
    removeFolder(folder);
  });
  await start();
  return {
    t,
    version,
    journal,
    clients,
    folder,
    local,
    clientUrl: (ordinal) => clientUrlOf(local().template.names, ordinal),
    pods: () => [...pods].sort((a, b) => a - b),
    kill: (ordinal, container, signal = 'SIGKILL') => {
      const pid = local().killContainer(ordinal, container, signal);
      if (signal === 'SIGSTOP') {
        awaitFrozen(pid);
      } else if (signal !== 'SIGCONT') {
        recordKill(pid, ordinal, container);
      }
    },
    killed,
    stop,
    start,
  };
}

/** Creates a directory for a cluster. The directory is removed together with that cluster. */
export function makeFolder(): string {
  return mkdtempSync(join(tmpdir(), 'quorate-scenario-'));
}

/** Creates a directory that is removed after the test. */
export function temporaryFolder(t: TestContext): string {
  const folder = makeFolder();
  t.after(() => removeFolder(folder));
  return folder;
}

/** Removes a directory, unless QUORATE_SCENARIO_KEEP is set for debugging. */
function removeFolder(folder: string): void {
  if (process.env['QUORATE_SCENARIO_KEEP'] === undefined) {
    rmSync(folder, { recursive: true, force: true });
  }
}

function optionsOf(settings: ScenarioOptions): Partial<LocalClusterOptions> {
  const { size: _size, version: _version, folder: _folder, etcdPath: _etcdPath, ...options } = settings;
  return options;
}
