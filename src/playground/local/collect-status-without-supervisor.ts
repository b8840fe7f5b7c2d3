/**
 * Inspects a cluster whose supervisor was killed. Its agent and etcd processes keep running, and may still serve
 * clients.
 */
import { createHttpClient } from '../../runtime/http-client.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import {
  type ContainerName,
  namesOf,
  PORTS,
  pathsOf,
  serviceAddressOf,
} from './cluster-paths-and-addresses.ts';
import type { ClusterSnapshot } from './cluster-status-types.ts';
import { takeSnapshot } from './collect-cluster-status.ts';
import { POD_UID_VARIABLE } from './container-command-lines.ts';
import type { ContainerView } from './container-process.ts';
import type { Pod } from './fake-api-state.ts';
import { openState } from './load-or-initialize-cluster-state.ts';
import { findOrphans, realPathOf } from './orphaned-processes.ts';
import { argumentsOf, processesWithVariable } from './process-identity.ts';

/**
 * Takes a snapshot of the cluster in `folder`, an absolute path, from its files and processes. Returns undefined if
 * there is no cluster.
 * @throws LocalClusterError `STATE_UNREADABLE`
 */
export async function snapshotUnsupervised(
  folder: string,
  signal: AbortSignal,
): Promise<ClusterSnapshot | undefined> {
  const paths = pathsOf(realPathOf(folder));
  const state = openState(paths, {}, Date.now());
  if (state.isNew) {
    return undefined;
  }
  const { name, namespace, block, etcdVersion } = state.file;
  const orphans = orphansOf(folder);
  const containerOf = (pod: Pod, container: ContainerName): ContainerView =>
    viewOf(
      container === 'agent'
        ? orphans.agents.get(pod.uid)
        : orphans.etcds.get(`--config-file=${paths.gateOf(pod.ordinal)}`),
    );
  const apiUrl = `http://${urlHostOf(serviceAddressOf(block))}:${PORTS.api}`;
  const http = createHttpClient();
  try {
    const names = namesOf(name, namespace, block);
    const source = { names, paths, block, etcdVersion, apiUrl, containerOf };
    return { ...(await takeSnapshot(state.api, source, http, signal)), isUnsupervised: true };
  } finally {
    await http.close();
  }
}

type Orphans = {
  /** The PIDs of the agents, by Pod UID. */
  readonly agents: ReadonlyMap<string, number>;
  /** The PIDs of the etcd processes, by their `--config-file` argument. */
  readonly etcds: ReadonlyMap<string, number>;
};

function orphansOf(folder: string): Orphans {
  const pids = new Set(findOrphans(folder).map(({ pid }) => pid));
  const agents = processesWithVariable(POD_UID_VARIABLE).filter(
    ({ identity }) => pids.has(identity.pid) && argumentsOf(identity.pid).at(-1) === 'agent',
  );
  return {
    agents: new Map(agents.map(({ identity, value }) => [value, identity.pid])),
    etcds: new Map([...pids].flatMap((pid) => argumentsOf(pid).map((argument) => [argument, pid] as const))),
  };
}

/** Returns the state of a container. Its start time and restart count were lost with the supervisor. */
function viewOf(pid: number | undefined): ContainerView {
  const unknown = { startedAtMs: null, restarts: 0, lastExit: null };
  return pid === undefined
    ? { state: 'ended', pid: null, ...unknown }
    : { state: 'running', pid, ...unknown };
}
