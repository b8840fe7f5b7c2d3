import { createPeerHttp } from '../../adapters/etcd/peer-http.ts';
import { clientUrlOf, peerUrlOf } from '../../model/naming.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { askAgentStatus } from './agent-client.ts';
import { type ApiState, type Pod, wantedSizeOf } from './api-state.ts';
import { type ContainerName, PORTS, podAddressOf } from './cluster-layout.ts';
import type { ClusterSnapshot, MemberSnapshot } from './cluster-snapshot.ts';
import type { ContainerView } from './container.ts';
import type { PodTemplate } from './pod-commands.ts';

/** What a snapshot needs to know of the cluster beside its state. */
type SnapshotSource = Pick<PodTemplate, 'names' | 'paths' | 'block' | 'etcdVersion' | 'apiUrl'> & {
  /** See `ClusterSnapshot`. */
  readonly held?: string | undefined;
  /** The process of one container of a Pod; undefined before there is one. */
  readonly containerOf: (pod: Pod, name: ContainerName) => ContainerView | undefined;
};

/** Asks all agents at once, so a silent one delays the picture once and not the others. */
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
      ...(await askMember(pod.ordinal, source, http, signal)),
    })),
  );
  return {
    name: state.statefulSet.name,
    namespace: state.namespace,
    folder: source.paths.folder,
    etcdVersion: source.etcdVersion,
    apiUrl: source.apiUrl,
    replicas: wantedSizeOf(state),
    ...(source.held === undefined ? {} : { held: source.held }),
    members,
  };
}

/** An etcd whose agent is silent may serve or wait at the gate, which its own port tells apart. */
async function askMember(
  ordinal: number,
  { names, block }: SnapshotSource,
  http: HttpClient,
  signal: AbortSignal,
): Promise<Pick<MemberSnapshot, 'word' | 'peerPort'>> {
  const word = await askAgentStatus(http, podAddressOf(block, ordinal), signal);
  if (word.kind === 'answers') {
    return { word };
  }
  const { kind: peerPort } = await createPeerHttp(http).contact(peerUrlOf(names, ordinal), signal);
  const why = word.kind === 'silent' ? word.why : 'it answered only that nothing changed';
  return { word: { kind: 'silent', why }, peerPort };
}

const NOT_YET: ContainerView = {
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
    agent: containerOf(pod, 'agent') ?? NOT_YET,
    etcd: containerOf(pod, 'etcd') ?? NOT_YET,
    volume: paths.volumeOf(ordinal),
    dataFolder: paths.dataOf(ordinal),
    agentLog: paths.logOf(ordinal, 'agent'),
    etcdLog: paths.logOf(ordinal, 'etcd'),
  };
}
