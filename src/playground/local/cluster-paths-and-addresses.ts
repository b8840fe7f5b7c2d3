/**
 * The files, addresses and ports of a local cluster. All functions are pure.
 *
 *     FOLDER/cluster.json           the identity of the cluster (see state-directory.ts)
 *            api.json               the state of the fake Kubernetes API server
 *            supervisor.json        the lock file, which identifies the running supervisor
 *            control.sock           the socket on which the supervisor receives commands
 *            volumes/ORDINAL/       a member's volume, kept when its Pod is deleted (Retain)
 *            run/ORDINAL/etcd.yaml  the gate; the directory is emptied for each new Pod, like an emptyDir
 *            log/ORDINAL/           agent.log and etcd.log
 */

import { join } from 'node:path';
import type { ClusterNames } from '../../model/member-names-and-urls.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';

/** The two containers of a Pod. */
export const CONTAINERS = ['agent', 'etcd'] as const;

export type ContainerName = (typeof CONTAINERS)[number];

/**
 * Every cluster uses the same ports, because each cluster has its own addresses. All ports are below 32768, where the
 * ephemeral port range of Linux begins.
 */
export const PORTS = {
  client: 2379,
  peer: 2380,
  metrics: 2381,
  agent: 2382,
  restore: 2384,
  api: 16443,
  dns: 15353,
} as const;

/** The ports that every member listens on at its own address. */
export const MEMBER_PORTS = [PORTS.client, PORTS.peer, PORTS.metrics, PORTS.agent] as const;

export type ClusterPaths = {
  readonly folder: string;
  readonly clusterFile: string;
  readonly apiFile: string;
  readonly lockFile: string;
  readonly controlSocket: string;
  readonly supervisorLog: string;
  readonly volumes: string;
  readonly runs: string;
  readonly logs: string;
  readonly volumeOf: (ordinal: number) => string;
  /** etcd's data directory inside the volume. */
  readonly dataOf: (ordinal: number) => string;
  readonly runFolderOf: (ordinal: number) => string;
  readonly gateOf: (ordinal: number) => string;
  readonly logOf: (ordinal: number, container: ContainerName) => string;
};

/** Returns the paths of the cluster in `folder`, which must be absolute. */
export function pathsOf(folder: string): ClusterPaths {
  const volumes = join(folder, 'volumes');
  const runs = join(folder, 'run');
  const logs = join(folder, 'log');
  const runFolderOf = (ordinal: number): string => join(runs, String(ordinal));
  return {
    folder,
    clusterFile: join(folder, 'cluster.json'),
    apiFile: join(folder, 'api.json'),
    lockFile: join(folder, 'supervisor.json'),
    controlSocket: join(folder, 'control.sock'),
    supervisorLog: join(folder, 'supervisor.log'),
    volumes,
    runs,
    logs,
    volumeOf: (ordinal) => join(volumes, String(ordinal)),
    dataOf: (ordinal) => join(volumes, String(ordinal), 'data'),
    runFolderOf,
    gateOf: (ordinal) => join(runFolderOf(ordinal), 'etcd.yaml'),
    logOf: (ordinal, container) => join(logs, String(ordinal), `${container}.log`),
  };
}

/** The prefix of a cluster's addresses: three IPv4 bytes (`127.80.7`) or four IPv6 groups (`fd71:7:0:1`). */
export type AddressBlock = string & { readonly brand: 'AddressBlock' };

const BLOCK = /^127\.(6[4-9]|[7-9][0-9]|1[0-8][0-9]|19[01])\.(0|[1-9][0-9]?|1[0-9]{2}|2[0-4][0-9]|25[0-5])$/;

/** The first 64 bits of an IPv6 unique local address (RFC 4193). */
const IPV6_BLOCK = /^fd[0-9a-f]{2}(:[0-9a-f]{1,4}){3}$/;

/** Parses an IPv6 block, or an IPv4 block in the range that quorate allocates. Returns undefined for other text. */
export function addressBlockOf(text: string): AddressBlock | undefined {
  return BLOCK.test(text) || IPV6_BLOCK.test(text) ? (text as AddressBlock) : undefined;
}

const SECOND_BYTE_FIRST = 64;
const BLOCKS_TOTAL = 128 * 256;
/** The stride is odd and therefore coprime to the number of blocks, so the sequence visits every block once. */
const BLOCK_STRIDE = 12_289;

/**
 * Returns the block to try in attempt 0, 1, … for `seed`, an unsigned 32-bit integer. The same seed always gives the
 * same sequence. The sequence never includes 127.0.x.y, which other programs use.
 */
export function blockToTry(seed: number, attempt: number): AddressBlock {
  // Knuth's multiplicative hash, so that adjacent seeds start far apart.
  const start = Math.imul(seed, 2_654_435_761) >>> 17;
  const index = (start + attempt * BLOCK_STRIDE) % BLOCKS_TOTAL;
  return `127.${SECOND_BYTE_FIRST + Math.floor(index / 256)}.${index % 256}` as AddressBlock;
}

/** Returns the address of the fake Kubernetes API server and the DNS server. */
export function serviceAddressOf(block: AddressBlock): string {
  return addressIn(block, '2');
}

/** Returns the URL of the fake Kubernetes API server. */
export function apiUrlOf(block: AddressBlock): string {
  return `http://${urlHostOf(serviceAddressOf(block))}:${PORTS.api}`;
}

/** Returns the Pod address of `ordinal`: `127.A.B.10` for 0, `127.A.B.11` for 1, and so on. */
export function podAddressOf(block: AddressBlock, ordinal: number): string {
  return addressIn(block, `1${ordinal}`);
}

function addressIn(block: AddressBlock, host: string): string {
  return block.includes(':') ? `${block}::${host}` : `${block}.${host}`;
}

/** Returns the names of a local cluster. They are the same as on Kubernetes, but the hosts are loopback addresses. */
export function namesOf(cluster: string, namespace: string, block: AddressBlock): ClusterNames {
  const members = addressIn(block, '1{ordinal}');
  return {
    cluster,
    namespace,
    service: `${cluster}-peer`,
    clusterDomain: 'cluster.local',
    hostTemplate: block.includes(':') ? `[${members}]` : members,
    peerScheme: 'http',
    clientScheme: 'http',
    peerPort: PORTS.peer,
    clientPort: PORTS.client,
  };
}

/** Returns the name of the formation ConfigMap. */
export function formationNameOf(cluster: string): string {
  return `${cluster}-formation`;
}
