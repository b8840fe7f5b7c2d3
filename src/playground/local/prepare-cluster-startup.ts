/** Sets up what a cluster needs before its first process starts: the directory, lock, state and addresses. */

import { realpathSync, rmSync } from 'node:fs';
import type { ClusterNames } from '../../model/member-names-and-urls.ts';
import { ensureDirectory } from '../../runtime/ensure-directory.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { allocateAddressBlock, checkMemberPorts, randomSeed } from './allocate-address-block.ts';
import {
  type AddressBlock,
  type ClusterPaths,
  namesOf,
  PORTS,
  pathsOf,
  serviceAddressOf,
} from './cluster-paths-and-addresses.ts';
import type { DnsFault } from './dns-answer.ts';
import { type DnsServer, startDnsServer } from './dns-server.ts';
import type { PodRecord } from './dns-zone.ts';
import { type ApiFault, type FakeApiServer, startFakeApiServer } from './fake-api-server.ts';
import { type ApiStore, createApiStore } from './fake-api-state.ts';
import { addressInUse } from './server-sockets.ts';
import {
  type ClusterFile,
  type LocalClusterSettings,
  openState,
  saveApiState,
  saveClusterFile,
  unwritableStateError,
} from './state-directory.ts';
import { killOrphans, supervisorMarkOf, takeSupervisorLock } from './supervisor-processes.ts';

export type OpenOptions = LocalClusterSettings & {
  readonly folder: string;
  /** An unsigned 32-bit integer that makes the address selection for a new cluster reproducible. */
  readonly seed?: number;
  /** Faults that are active from startup. */
  readonly apiFault?: ApiFault;
  readonly dnsFault?: DnsFault;
};

export type OpenedCluster = {
  readonly paths: ClusterPaths;
  readonly file: ClusterFile;
  /** Whether the directory contained no cluster before. */
  readonly isNew: boolean;
  readonly store: ApiStore;
  readonly services: ClusterServices;
  /** The value of `SUPERVISOR_MARK` for the environment of every child process. */
  readonly supervisorMark: string;
  /** The number of orphaned processes of a previous supervisor that were killed. */
  readonly orphansEnded: number;
  /** Releases the addresses and the lock. */
  readonly close: () => Promise<void>;
};

/**
 * Opens the state directory as its only supervisor, and creates the directory if necessary.
 * @throws LocalClusterError `CLUSTER_RUNNING`, `ADDRESS_IN_USE`, `STATE_UNWRITABLE` and the errors of `openState`. All
 * resources are released after an error.
 */
export async function prepareClusterStartup(
  options: OpenOptions,
  signal: AbortSignal,
): Promise<OpenedCluster> {
  await using opened = new AsyncDisposableStack();
  const paths = pathsOf(realFolder(options.folder));
  const supervisor = takeSupervisorLock(paths.lockFile, paths.folder);
  opened.defer(() => rmSync(paths.lockFile, { force: true }));
  const orphansEnded = await killOrphans(paths.folder, signal);

  const state = openState(paths, options, Date.now());
  const store = createApiStore(state.api, (api) => saveApiState(paths, api));

  // An existing cluster keeps its block, because the member list contains the addresses.
  const fixed = state.isNew ? options.block : state.file.block;
  const start = (block: AddressBlock): Promise<ClusterServices> =>
    startClusterServices(store, block, options);
  const { block, occupied: services } =
    fixed === undefined
      ? await allocateAddressBlock(options.seed ?? randomSeed(), start)
      : { block: fixed, occupied: await start(fixed) };
  opened.defer(() => services.close());

  const file = { ...state.file, block };
  // Write cluster.json last, because its presence implies that the other files exist.
  saveApiState(paths, store.read());
  saveClusterFile(paths, file);

  const running = opened.move();
  return {
    paths,
    file,
    isNew: state.isNew,
    store,
    services,
    supervisorMark: supervisorMarkOf(supervisor, paths.folder),
    orphansEnded,
    close: () => running.disposeAsync(),
  };
}

function realFolder(folder: string): string {
  try {
    ensureDirectory(folder, 0o700);
    return realpathSync(folder);
  } catch (error) {
    throw unwritableStateError(folder, error);
  }
}

/** The services that Kubernetes provides to Pods, the API and DNS, served at the cluster's own address. */
type ClusterServices = {
  readonly names: ClusterNames;
  readonly api: FakeApiServer;
  readonly dns: DnsServer;
  readonly close: () => Promise<void>;
};

/**
 * Starts the API server and the DNS server in `block`, and checks that all member ports in the block are free.
 * @throws LocalClusterError `ADDRESS_IN_USE`, in which case both servers are stopped
 */
async function startClusterServices(
  store: ApiStore,
  block: AddressBlock,
  faults: OpenOptions,
): Promise<ClusterServices> {
  await using opened = new AsyncDisposableStack();
  const address = serviceAddressOf(block);
  const { namespace, statefulSet } = store.read();
  const names = namesOf(statefulSet.name, namespace, block);
  const api = await startFakeApiServer({ store, address, port: PORTS.api, fault: faults.apiFault });
  opened.defer(() => api.close());
  const dns = await startDnsServer({
    records: () => podRecords(store, names),
    domain: names.clusterDomain,
    address,
    port: PORTS.dns,
    ports: SERVICE_PORTS,
  }).catch((error: unknown) => {
    throw addressInUse(`${urlHostOf(address)}:${PORTS.dns}`, error);
  });
  opened.defer(() => dns.close());
  dns.setFault(faults.dnsFault ?? { kind: 'none' });
  await checkMemberPorts(block);
  const running = opened.move();
  return { names, api, dns, close: () => running.disposeAsync() };
}

/** The named ports of the headless Service, as in the manifests. */
const SERVICE_PORTS = [
  { name: 'peer', port: PORTS.peer },
  { name: 'client', port: PORTS.client },
] as const;

/** Returns a record for each Pod that has an address, because the Service publishes not-ready addresses. */
function podRecords(store: ApiStore, names: ClusterNames): readonly PodRecord[] {
  const { service, namespace } = names;
  return store
    .read()
    .pods.flatMap((pod) =>
      pod.podIp === null ? [] : [{ name: pod.name, address: pod.podIp, service, namespace }],
    );
}
