/**
 * The status that an agent serves at `GET /status`. Other agents read it to coordinate joins, and the operator and
 * users read it for reporting. IDs are hexadecimal strings, raft indexes are decimal strings because they have 64 bits,
 * and timestamps are in RFC 3339 format.
 */

import * as v from 'valibot';
import { STAGES } from './agent-decision.ts';
import { etcdIdSchema, raftIndexSchema } from './etcd-id-schema.ts';
import { sourceReportSchema } from './migration/source-report.ts';
import { SIDES } from './mounted-certificate-state.ts';

const memberSchema = v.object({
  id: v.string(),
  name: v.string(),
  peerUrl: v.string(),
  clientUrl: v.string(),
  role: v.picklist(['Leader', 'Voter', 'Learner', 'Unstarted']),
  /** Whether the member's peer port responds to this agent. Reported only during a migration. */
  responds: v.exactOptional(v.boolean()),
});

const etcdSchema = v.object({
  /** The state of the etcd process. */
  state: v.picklist(['absent', 'at-gate', 'starting', 'running', 'unresponsive', 'gate-unusable']),
  memberId: v.nullable(v.string()),
  clusterId: v.nullable(v.string()),
  leaderId: v.nullable(v.string()),
  isLearner: v.boolean(),
  version: v.string(),
  raftTerm: v.string(),
  raftIndex: v.string(),
  raftAppliedIndex: v.string(),
  /** The key-value revision. Absent in older agents. */
  revision: v.exactOptional(v.string()),
  dbSizeBytes: v.number(),
  /** The part of the database that holds data, and the size at which etcd rejects writes. Absent in older agents. */
  dbSizeInUseBytes: v.exactOptional(v.number()),
  quotaBytes: v.exactOptional(v.number()),
  errors: v.array(v.string()),
});

const dataSchema = v.object({
  clusterId: etcdIdSchema,
  memberId: etcdIdSchema,
  generation: v.nullable(v.number()),
  maxLearners: v.nullable(v.number()),
  /** Set if the data has authentication enabled, and comes from an unmanaged etcd or from the etcd chart. */
  hasUnmanagedAuth: v.exactOptional(v.boolean()),
  /** The number of members that the data lists. Set only if their peer URLs do not lead to this cluster's Pods. */
  foreignPeers: v.exactOptional(v.number()),
  /** The members that the data lists. Reported only while the data awaits an adoption. Absent in older agents. */
  members: v.exactOptional(v.array(etcdIdSchema)),
});

const certificateSchema = v.object({
  side: v.picklist(SIDES),
  certificate: v.string(),
  /** The digest of the current CA file. */
  authorities: v.string(),
  /** The digest of the CA file when etcd was started, which is what etcd trusts. Null if unknown. */
  loadedAuthorities: v.nullable(v.string()),
  notAfter: v.string(),
});

const agentStatusSchema = v.object({
  /** Changes when any field other than `observedAt` and the raft counters changes. Used with `?since=`. */
  etag: v.string(),
  observedAt: v.string(),
  name: v.string(),
  ordinal: v.number(),
  podUid: v.string(),
  peerUrl: v.string(),
  clientUrl: v.string(),
  decision: v.object({
    kind: v.string(),
    reason: v.string(),
    message: v.string(),
    stage: v.picklist(STAGES),
    since: v.string(),
  }),
  etcd: etcdSchema,
  /** The last known phase of the formation record. Null if the record was never read. */
  formation: v.nullable(v.string()),
  /** The last known desired size of the StatefulSet. Null if it was never read. */
  replicas: v.nullable(v.number()),
  volumeId: v.nullable(v.string()),
  /** Whether the volume holds data that appears to belong to this cluster. */
  hasData: v.boolean(),
  /** Whether the agent has checked the volume and found no data. Absent before the check, and in older agents. */
  isEmpty: v.exactOptional(v.boolean()),
  /**
   * The IDs in the WAL, with the generation and learner limit from the marker (null without a marker). Null if there is
   * no data or it cannot be read.
   */
  data: v.optional(v.nullable(dataSchema), null),
  generation: v.nullable(v.number()),
  /**
   * Whether the WAL contains v2 requests, which etcd 3.7 cannot read. `old` means that it does. `clean` means that the
   * marker records that there are none and that none can arrive. Absent if unknown.
   */
  log: v.exactOptional(v.picklist(['clean', 'old'])),
  /**
   * The free space available to etcd and the space that it needs to keep running, in bytes. `quotaBytes` is set if the
   * desired quota does not fit on the volume. Absent if unknown.
   */
  room: v.exactOptional(
    v.object({ leftBytes: v.number(), neededBytes: v.number(), quotaBytes: v.exactOptional(v.number()) }),
  ),
  /** The etcd flags that the agent lowers to fit the volume. Absent if there are none, and in older agents. */
  loweredSettings: v.exactOptional(
    v.array(v.object({ name: v.string(), requested: v.number(), effective: v.number() })),
  ),
  /** The recent latency of writes to the disk, in ms. Absent if there are few writes, and in older agents. */
  diskPace: v.exactOptional(v.object({ quickerMs: v.number(), slowerMs: v.number() })),
  /**
   * The last WAL entry, or why it cannot be read. Reported while there is no quorum, and while etcd is stopped.
   * Absent at other times, and in older agents.
   */
  lastEntry: v.exactOptional(
    v.union([v.object({ term: v.string(), index: v.string() }), v.object({ unreadable: v.string() })]),
  ),
  /** Why etcd cannot start on the data. Absent unless that is established, and in older agents. */
  damage: v.exactOptional(v.string()),
  /** The index that the database has applied. Reported only if the WAL ends before it. */
  rolledBackFrom: v.exactOptional(raftIndexSchema),
  /** The raft term of that index. */
  databaseTerm: v.exactOptional(raftIndexSchema),
  /** Set if etcd is not started, because the data differs from the data of the other voters. */
  isDisputed: v.exactOptional(v.boolean()),
  /** The raft indexes of `Marker.copied` and `Marker.verified`. Absent in older agents. */
  copiedAtIndex: v.exactOptional(raftIndexSchema),
  verifiedAtIndex: v.exactOptional(raftIndexSchema),
  /** Set if the key history is large and nothing compacts it. */
  isUncompacted: v.exactOptional(v.boolean()),
  /** Whether this agent supports restores. Absent in agents that do not. */
  canRestore: v.exactOptional(v.boolean()),
  /** The restored data that is on the volume before its cutover, or why its download fails. Absent in older agents. */
  download: v.exactOptional(
    v.object({ listSha256: v.exactOptional(v.string()), error: v.exactOptional(v.string()) }),
  ),
  /** Whether this agent can stop etcd without a deletion of the Pod. */
  canStopEtcd: v.exactOptional(v.boolean()),
  /** Whether etcd cannot start on the data, because it is a copy or was adopted for a rebuild. */
  isCopy: v.exactOptional(v.boolean()),
  /** Whether the marker or the adoption records that the member that owns the data was removed. Absent in older agents. */
  isRemoved: v.exactOptional(v.boolean()),
  /** The state of a migration's source, and the endpoints that were contacted. Present only during the checks. */
  source: v.exactOptional(v.object({ endpoints: v.array(v.string()), report: sourceReportSchema })),
  /** The certificates in the Pod. Empty without TLS. Digests are the SHA-256 of the files, in hexadecimal. */
  certificates: v.optional(v.array(certificateSchema), []),
  /** The last known member list, which can be stale. Empty if no list was ever read. */
  members: v.array(memberSchema),
  /** Whether a quorum has just confirmed `members`. Reported only during a migration, and absent in older agents. */
  areMembersConfirmed: v.exactOptional(v.boolean()),
});

export type AgentStatus = v.InferOutput<typeof agentStatusSchema>;
export type AgentStatusMember = v.InferOutput<typeof memberSchema>;

/** Returns the status in `json`, or a clause that says why it is invalid. */
export function parseAgentStatus(json: unknown): AgentStatus | { readonly invalid: string } {
  const parsed = v.safeParse(agentStatusSchema, json);
  return parsed.success ? parsed.output : { invalid: v.summarize(parsed.issues) };
}

/** Returns whether etcd trusts other CAs than those that are mounted now. etcd reads its CAs only when it starts. */
export function hasOutdatedCa(certificates: Readonly<AgentStatus['certificates']> = []): boolean {
  return certificates.some(
    ({ authorities, loadedAuthorities }) => (loadedAuthorities ?? authorities) !== authorities,
  );
}
