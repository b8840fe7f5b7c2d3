import { createPeerHttp } from '../../adapters/etcd/peer-http.ts';
import { clientUrlOf, peerUrlOf } from '../../model/member-names-and-urls.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { fetchLocalAgentStatus } from './agent-client.ts';
import { type ContainerName, PORTS, podAddressOf } from './cluster-paths-and-addresses.ts';
import type { ClusterSnapshot, MemberSnapshot } from './cluster-status-types.ts';
import type { PodTemplate } from './container-command-lines.ts';
import type { ContainerView } from './container-process.ts';
import { type ApiState, desiredSizeOf, type Pod } from './fake-api-state.ts';

/** The information that a snapshot needs in addition to the API state. */
type SnapshotSource = Pick<PodTemplate, 'names' | 'paths' | 'block' | 'etcdVersion' | 'apiUrl'> & {
  /** See `ClusterSnapshot`. */
  readonly held?: string | undefined;
  /** Returns the state of a Pod's container, or undefined if the container has not been created yet. */
  readonly containerOf: (pod: Pod, name: ContainerName) => ContainerView | undefined;
};

/** Takes a snapshot. It queries all agents in parallel, so that the timeouts of unresponsive agents do not add up. */
export async function takeSnapshot(
  state: ApiState,
  source: SnapshotSource,
  http: HttpClient,
  signal: AbortSignal,
): Promise<ClusterSnapshot> {
  const pods = [...state.pods].sort((a, b) => a.ordinal - b.ordinal);
  const members = await Promise.all(
    pods.map(async (pod) => ({
      ...memberSnapshot(pod, source),
      ...(await queryMember(pod.ordinal, source, http, signal)),
    })),
  );
  return {
    name: state.statefulSet.name,
    namespace: state.namespace,
    folder: source.paths.folder,
    etcdVersion: source.etcdVersion,
    apiUrl: source.apiUrl,
    replicas: desiredSizeOf(state),
    ...(source.held === undefined ? {} : { held: source.held }),
    members,
  };
}

/**
 * Fetches the agent's status. If the agent does not respond, probes etcd's peer port to find out whether etcd is
 * serving or waiting at the gate.
 */
async function queryMember(
  ordinal: number,
  { names, block }: SnapshotSource,
  http: HttpClient,
  signal: AbortSignal,
): Promise<Pick<MemberSnapshot, 'word' | 'peerPort'>> {
  const word = await fetchLocalAgentStatus(http, podAddressOf(block, ordinal), signal);
  if (word.kind === 'answers') {
    return { word };
  }
  const { kind: peerPort } = await createPeerHttp(http).contact(peerUrlOf(names, ordinal), signal);
  const why = word.kind === 'silent' ? word.why : 'the response was 304 Not Modified';
  return { word: { kind: 'silent', why }, peerPort };
}

const NOT_STARTED: ContainerView = {
  state: 'created',
  pid: null,
  startedAtMs: null,
  restarts: 0,
  lastExit: null,
};

function memberSnapshot(pod: Pod, source: SnapshotSource): Omit<MemberSnapshot, 'word'> {
  const { names, paths, block, containerOf } = source;
  const { ordinal } = pod;
  const address = podAddressOf(block, ordinal);
  return {
    name: pod.name,
    ordinal,
    podUid: pod.uid,
    address,
    peerUrl: peerUrlOf(names, ordinal),
    clientUrl: clientUrlOf(names, ordinal),
    agentUrl: `http://${urlHostOf(address)}:${PORTS.agent}`,
    isDeleting: pod.deletion !== null,
    agent: containerOf(pod, 'agent') ?? NOT_STARTED,
    etcd: containerOf(pod, 'etcd') ?? NOT_STARTED,
    volume: paths.volumeOf(ordinal),
    dataFolder: paths.dataOf(ordinal),
    agentLog: paths.logOf(ordinal, 'agent'),
    etcdLog: paths.logOf(ordinal, 'etcd'),
  };
}
