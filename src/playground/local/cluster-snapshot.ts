/** The state of a local cluster at one point in time, for `quorate status`, the demo's dashboard and tests. */

import * as v from 'valibot';
import { createPeerHttp } from '../../adapters/etcd/peer-http.ts';
import { type AgentStatus, parseAgentStatus } from '../../model/agent-status.ts';
import { clientUrlOf, peerUrlOf } from '../../model/member-names-and-urls.ts';
import { createHttpClient, type HttpClient } from '../../runtime/http-client.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { fetchLocalAgentStatus } from './agent-client.ts';
import {
  apiUrlOf,
  type ContainerName,
  namesOf,
  PORTS,
  pathsOf,
  podAddressOf,
} from './cluster-paths-and-addresses.ts';
import { type LocalPodTemplate, POD_UID_VARIABLE } from './container-command-lines.ts';
import type { ContainerView } from './container-process.ts';
import { type ApiState, desiredSizeOf, type LocalPod, sortedPods } from './fake-api-state.ts';
import { openState } from './state-directory.ts';
import { argumentsOf, findOrphans, processesWithVariable, realPathOf } from './supervisor-processes.ts';

const containerSchema: v.GenericSchema<unknown, ContainerView> = v.object({
  state: v.picklist(['created', 'running', 'waiting', 'ended']),
  pid: v.nullable(v.number()),
  startedAtMs: v.nullable(v.number()),
  restarts: v.number(),
  lastExit: v.nullable(
    v.object({
      code: v.nullable(v.number()),
      signal: v.nullable(v.custom<NodeJS.Signals>((signal) => typeof signal === 'string')),
    }),
  ),
});

const statusSchema = v.pipe(
  v.unknown(),
  v.transform(parseAgentStatus),
  v.custom<AgentStatus>((status) => typeof status === 'object' && status !== null && !('invalid' in status)),
);

const memberSchema = v.object({
  name: v.string(),
  ordinal: v.number(),
  podUid: v.string(),
  address: v.string(),
  peerUrl: v.string(),
  clientUrl: v.string(),
  agentUrl: v.string(),
  /** Whether the Pod is being deleted. */
  isDeleting: v.boolean(),
  agent: containerSchema,
  etcd: containerSchema,
  volume: v.string(),
  /** etcd's data directory inside the volume. */
  dataFolder: v.string(),
  agentLog: v.string(),
  etcdLog: v.string(),
  /** The agent's status, or the reason why there is none. */
  word: v.variant('kind', [
    v.object({ kind: v.literal('answers'), status: statusSchema }),
    v.object({ kind: v.literal('silent'), why: v.string() }),
  ]),
  /** The result of connecting to etcd's peer port, which is only tried if the agent does not respond. */
  peerPort: v.exactOptional(v.picklist(['answers', 'refuses', 'silent', 'unresolved', 'misdirected'])),
});

/** Validates a snapshot that was received as JSON from another process. */
export const clusterSnapshotSchema = v.object({
  name: v.string(),
  namespace: v.string(),
  folder: v.string(),
  etcdVersion: v.string(),
  apiUrl: v.string(),
  /** The desired size. */
  replicas: v.number(),
  /** A sentence that explains why the number of Pods differs from the desired size. */
  held: v.exactOptional(v.string()),
  /** Set if the supervisor has died and left its processes running. They are not restarted and have no API server. */
  isUnsupervised: v.exactOptional(v.literal(true)),
  /** Sorted by ordinal. */
  members: v.pipe(v.array(memberSchema), v.readonly()),
});

export type ClusterSnapshot = Readonly<v.InferOutput<typeof clusterSnapshotSchema>>;
export type MemberSnapshot = Readonly<v.InferOutput<typeof memberSchema>>;

/** The information that a snapshot needs in addition to the API state. */
type SnapshotSource = Pick<LocalPodTemplate, 'names' | 'paths' | 'block' | 'etcdVersion'> & {
  /** See `ClusterSnapshot`. */
  readonly held?: string | undefined;
  /** Returns the state of a Pod's container, or undefined if the container has not been created yet. */
  readonly containerOf: (pod: LocalPod, name: ContainerName) => ContainerView | undefined;
};

/** Takes a snapshot. It queries all agents in parallel, so that the timeouts of unresponsive agents do not add up. */
export async function takeSnapshot(
  state: ApiState,
  source: SnapshotSource,
  http: HttpClient,
  signal: AbortSignal,
): Promise<ClusterSnapshot> {
  const members = await Promise.all(
    sortedPods(state).map(async (pod) => ({
      ...memberSnapshot(pod, source),
      ...(await queryMember(pod.ordinal, source, http, signal)),
    })),
  );
  return {
    name: state.statefulSet.name,
    namespace: state.namespace,
    folder: source.paths.folder,
    etcdVersion: source.etcdVersion,
    apiUrl: apiUrlOf(source.block),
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

function memberSnapshot(pod: LocalPod, source: SnapshotSource): Omit<MemberSnapshot, 'word'> {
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

/**
 * Takes a snapshot of the cluster in `folder`, an absolute path, after its supervisor was killed. Its agent and etcd
 * processes keep running, and may still serve clients. Returns undefined if there is no cluster.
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
  const orphans = findOrphans(folder).map(({ pid }) => pid);
  const agents = processesWithVariable(POD_UID_VARIABLE)
    .map(({ identity: { pid }, value: podUid }) => ({ pid, podUid }))
    .filter(({ pid }) => orphans.includes(pid) && argumentsOf(pid).at(-1) === 'agent');
  const containerOf = (pod: LocalPod, container: ContainerName): ContainerView => {
    const pid =
      container === 'agent'
        ? agents.findLast(({ podUid }) => podUid === pod.uid)?.pid
        : orphans.findLast((each) =>
            argumentsOf(each).includes(`--config-file=${paths.gateOf(pod.ordinal)}`),
          );
    // The start time and the restart count were lost with the supervisor.
    return { ...NOT_STARTED, state: pid === undefined ? 'ended' : 'running', pid: pid ?? null };
  };

  const http = createHttpClient();
  try {
    const names = namesOf(name, namespace, block);
    const source = { names, paths, block, etcdVersion, containerOf };
    return { ...(await takeSnapshot(state.api, source, http, signal)), isUnsupervised: true };
  } finally {
    await http.close();
  }
}
