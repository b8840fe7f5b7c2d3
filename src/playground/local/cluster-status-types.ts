/** The state of a local cluster at one point in time, for `quorate status`, the demo's dashboard and tests. */
import * as v from 'valibot';
import { type AgentStatus, parseAgentStatus } from '../../model/agent-status.ts';
import type { PeerContact } from '../../model/member-list-query-result.ts';
import type { AgentStatusResult } from './agent-client.ts';
import type { ContainerView } from './container-process.ts';

export type ClusterSnapshot = {
  readonly name: string;
  readonly namespace: string;
  readonly folder: string;
  readonly etcdVersion: string;
  readonly apiUrl: string;
  /** The desired size. */
  readonly replicas: number;
  /** A sentence that explains why the number of Pods differs from the desired size. */
  readonly held?: string;
  /** Set if the supervisor has died and left its processes running. They are not restarted and have no API server. */
  readonly isUnsupervised?: true;
  /** Sorted by ordinal. */
  readonly members: readonly MemberSnapshot[];
};

export type MemberSnapshot = {
  readonly name: string;
  readonly ordinal: number;
  readonly podUid: string;
  readonly address: string;
  readonly peerUrl: string;
  readonly clientUrl: string;
  readonly agentUrl: string;
  /** Whether the Pod is being deleted. */
  readonly isDeleting: boolean;
  readonly agent: ContainerView;
  readonly etcd: ContainerView;
  readonly volume: string;
  /** etcd's data directory inside the volume. */
  readonly dataFolder: string;
  readonly agentLog: string;
  readonly etcdLog: string;
  /** The agent's status, or the reason why there is none. */
  readonly word: Exclude<AgentStatusResult, { readonly kind: 'unchanged' }>;
  /** The result of connecting to etcd's peer port, which is only tried if the agent does not respond. */
  readonly peerPort?: PeerContact['kind'];
};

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
  isDeleting: v.boolean(),
  agent: containerSchema,
  etcd: containerSchema,
  volume: v.string(),
  dataFolder: v.string(),
  agentLog: v.string(),
  etcdLog: v.string(),
  word: v.variant('kind', [
    v.object({ kind: v.literal('answers'), status: statusSchema }),
    v.object({ kind: v.literal('silent'), why: v.string() }),
  ]),
  peerPort: v.exactOptional(v.picklist(['answers', 'refuses', 'silent', 'unresolved', 'misdirected'])),
});

/** Validates a snapshot that was received as JSON from another process. */
export const clusterSnapshotSchema: v.GenericSchema<unknown, ClusterSnapshot> = v.object({
  name: v.string(),
  namespace: v.string(),
  folder: v.string(),
  etcdVersion: v.string(),
  apiUrl: v.string(),
  replicas: v.number(),
  held: v.exactOptional(v.string()),
  isUnsupervised: v.exactOptional(v.literal(true)),
  members: v.array(memberSchema),
});
