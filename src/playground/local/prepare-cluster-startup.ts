/** Sets up what a cluster needs before its first process starts: the directory, lock, state and addresses. */

import { randomInt } from 'node:crypto';
import { realpathSync } from 'node:fs';
import type { ClusterNames } from '../../model/member-names-and-urls.ts';
import { ensureDirectory } from '../../runtime/ensure-directory.ts';
import { errorText } from '../../runtime/error-text.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { allocateAddressBlock, checkMemberPorts } from './allocate-address-block.ts';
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
import { type ApiState, type ApiStore, createApiStore, formatApiState } from './fake-api-state.ts';
import { LocalClusterError } from './local-cluster-error.ts';
import { addressInUse } from './server-sockets.ts';
import {
  type ClusterFile,
  formatClusterFile,
  type LocalClusterSettings,
  type OpenedState,
  openState,
  writeStateFileAtomically,
} from './state-directory.ts';
import {
  killOrphans,
  releaseSupervisorLock,
  supervisorMarkOf,
  takeSupervisorLock,
} from './supervisor-processes.ts';

export type OpenOptions = LocalClusterSettings &
  InitialFaults & {
    readonly folder: string;
    /** An unsigned 32-bit integer that makes the address selection for a new cluster reproducible. */
    readonly seed?: number;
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
  /** Saves a new etcd version for the next time the cluster is opened. */
  readonly saveEtcdVersion: (etcdVersion: string) => void;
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
export async function openCluster(options: OpenOptions, signal: AbortSignal): Promise<OpenedCluster> {
  await using opened = new AsyncDisposableStack();
  const paths = pathsOf(realFolder(options.folder));
  const supervisor = takeSupervisorLock(paths.lockFile, paths.folder);
  opened.defer(() => releaseSupervisorLock(paths.lockFile));
  const orphansEnded = await killOrphans(paths.folder, signal);
  const state = openState(paths, options, Date.now());
  const store = createApiStore(state.api, (api) => saveApiState(paths, api));
  const { block, services } = await startServicesInBlock(state, store, options);
  opened.defer(() => services.close());
  const file = { ...state.file, block };
  // Write cluster.json last, because its presence implies that the other files exist.
  saveApiState(paths, store.read());
  save(paths.clusterFile, formatClusterFile(file));
  const running = opened.move();
  return {
    paths,
    file,
    isNew: state.isNew,
    store,
    services,
    supervisorMark: supervisorMarkOf(supervisor, paths.folder),
    saveEtcdVersion: (etcdVersion) => save(paths.clusterFile, formatClusterFile({ ...file, etcdVersion })),
    orphansEnded,
    close: () => running.disposeAsync(),
  };
}

/**
 * Starts the services in the cluster's address block. An existing cluster keeps its block, because the member list
 * contains the addresses. A new cluster uses the block in `options`, or searches for a free one.
 */
async function startServicesInBlock(
  state: OpenedState,
  store: ApiStore,
  options: OpenOptions,
): Promise<{ readonly block: AddressBlock; readonly services: ClusterServices }> {
  const block = state.isNew ? options.block : state.file.block;
  if (block !== undefined) {
    return { block, services: await startClusterServices(store, block, options) };
  }
  const seed = options.seed ?? randomInt(SEED_END);
  const claimed = await allocateAddressBlock(seed, (each) => startClusterServices(store, each, options));
  return { block: claimed.block, services: claimed.occupied };
}

const SEED_END = 2 ** 32;

function realFolder(folder: string): string {
  try {
    ensureDirectory(folder, 0o700);
    return realpathSync(folder);
  } catch (error) {
    throw unwritableStateError(folder, error);
  }
}

function saveApiState(paths: ClusterPaths, state: ApiState): void {
  save(paths.apiFile, formatApiState(state));
}

function save(path: string, text: string): void {
  try {
    writeStateFileAtomically(path, text);
  } catch (error) {
    throw unwritableStateError(path, error);
  }
}

function unwritableStateError(path: string, cause: unknown): LocalClusterError {
  return new LocalClusterError(
    'STATE_UNWRITABLE',
    `${path} cannot be written (${errorText(cause)}); free up disk space, or use a state directory that you can write to`,
    cause,
  );
}

/** The services that Kubernetes provides to Pods, the API and DNS, served at the cluster's own address. */
type ClusterServices = {
  readonly names: ClusterNames;
  readonly api: FakeApiServer;
  readonly dns: DnsServer;
  readonly close: () => Promise<void>;
};

/** Faults that are active from startup. */
type InitialFaults = { readonly apiFault?: ApiFault; readonly dnsFault?: DnsFault };

/**
 * Starts the API server and the DNS server in `block`, and checks that all member ports in the block are free.
 * @throws LocalClusterError `ADDRESS_IN_USE`, in which case both servers are stopped
 */
async function startClusterServices(
  store: ApiStore,
  block: AddressBlock,
  faults: InitialFaults,
): Promise<ClusterServices> {
  await using opened = new AsyncDisposableStack();
  const address = serviceAddressOf(block);
  const { namespace, statefulSet } = store.read();
  const names = namesOf(statefulSet.name, namespace, block);
  const api = await startFakeApiServer({
    store,
    address,
    port: PORTS.api,
    ...(faults.apiFault === undefined ? {} : { fault: faults.apiFault }),
  });
  opened.defer(() => api.close());
  const dns = await startDns(store, names, address);
  opened.defer(() => dns.close());
  if (faults.dnsFault !== undefined) {
    dns.setFault(faults.dnsFault);
  }
  await checkMemberPorts(block);
  const running = opened.move();
  return { names, api, dns, close: () => running.disposeAsync() };
}

/** The named ports of the headless Service, as in the manifests. */
const SERVICE_PORTS = [
  { name: 'peer', port: PORTS.peer },
  { name: 'client', port: PORTS.client },
] as const;

async function startDns(store: ApiStore, names: ClusterNames, address: string): Promise<DnsServer> {
  try {
    return await startDnsServer({
      records: () => podRecords(store, names),
      domain: names.clusterDomain,
      address,
      port: PORTS.dns,
      ports: SERVICE_PORTS,
    });
  } catch (error) {
    throw addressInUse(`${urlHostOf(address)}:${PORTS.dns}`, error);
  }
}

/** Returns a record for each Pod that has an address, because the Service publishes not-ready addresses. */
function podRecords(store: ApiStore, names: ClusterNames): readonly PodRecord[] {
  const { service, namespace } = names;
  return store
    .read()
    .pods.flatMap((pod) =>
      pod.podIp === null ? [] : [{ name: pod.name, address: pod.podIp, service, namespace }],
    );
}
