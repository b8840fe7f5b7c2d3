/**
 * The restore record: the state of the running restore, and the history of finished ones. It is stored under the key
 * `restores` of the ConfigMap that holds the formation record, so one compare-and-swap changes both.
 */
import * as v from 'valibot';
import { etcdIdSchema } from './etcd-id-schema.ts';
import { deliverySchema } from './restore-delivery-record.ts';
import { parseConfigMapEntry } from './stored-format-versioning.ts';

export const RESTORES_KEY = 'restores';

/** Format 1 had no record of its own: it used the keys `restore`, `return` and `hold`, and the EtcdRestore's status. */
const FORMAT = 2;

/** `src/model/restore/restore-state-machine.ts` has the diagram. */
const RESTORE_STATES = [
  'Fencing',
  'Preparing',
  'BackingUp',
  'Blocked',
  'Seeding',
  'Joining',
  'RollingBack',
] as const;

export type RestoreState = (typeof RESTORE_STATES)[number];

const count = v.pipe(v.number(), v.integer(), v.minValue(0));
const timestamp = v.pipe(v.string(), v.isoTimestamp());

/** Name and digest identify a request even if its object is re-created. The UID identifies one object. */
const identity = { name: v.string(), uid: v.string(), specDigest: v.string() };

/** What a restore has selected in a backup store. The snapshot of another tool has no history. */
export const selectionSchema = v.object({
  history: v.exactOptional(v.string()),
  /** Absent if a Job of an earlier release made the selection. */
  snapshot: v.exactOptional(v.string()),
  revision: count,
});

/** The clusters that a cluster has replaced, directly or through others, oldest first. */
export const replacesSchema = v.array(
  v.object({
    id: etcdIdSchema,
    /** When that cluster was replaced. */
    since: timestamp,
    /** Set for a takeover, whose mark has the same time. Otherwise, a restore in place replaced the cluster. */
    isTakeover: v.exactOptional(v.literal(true)),
  }),
);

/** Each of these clusters also names its own predecessors, so the oldest entries are rarely needed. */
export const REPLACES_MAX = 16;

const preparedSchema = v.object({
  /** Absent if a Job of format 1 prepared the data. */
  clusterId: v.exactOptional(etcdIdSchema),
  /** The history in the store that the data was restored from. */
  parent: v.exactOptional(v.string()),
  /** Set if the restore has taken over from other clusters. */
  replaces: v.exactOptional(replacesSchema),
  /** The revision of the source. */
  revision: count,
  /** The first revision that clients see. */
  startRevision: count,
  bytes: count,
});

/** What the restored data, and the old data in a rollback, need from a StatefulSet. `tls` is the Pods' annotation. */
const workloadSchema = v.object({
  version: v.string(),
  image: v.exactOptional(v.string()),
  replicas: count,
  tls: v.string(),
});

const transactionSchema = v.object({
  ...identity,
  kind: v.picklist(['New', 'Replace', 'Survivor']),
  state: v.picklist(RESTORE_STATES),
  startedAt: timestamp,
  /** When the state was entered. Each state has a time limit. */
  since: timestamp,
  isDryRun: v.exactOptional(v.literal(true)),
  /** The restored data must start above this revision. */
  revisionFloor: count,
  /** The cluster that is replaced, and that a rollback returns to. */
  from: v.exactOptional(v.object({ clusterId: etcdIdSchema, generation: count })),
  /** Its StatefulSet, until a stopped member serves again. Earlier releases do not record it, and remove it. */
  workload: v.exactOptional(workloadSchema),
  /** The members that must stop so that their WALs can be compared. */
  fenced: v.exactOptional(v.array(v.string())),
  /** The member whose data a recovery uses. */
  survivor: v.exactOptional(v.object({ name: v.string(), ordinal: count })),
  /** The first selection that a Job reported. No other data is offered to the seed. */
  selection: v.exactOptional(selectionSchema),
  /** The download that must finish before the cutover. */
  delivery: v.exactOptional(deliverySchema),
  /** Set when the data is offered to the seed. */
  cutover: v.exactOptional(
    v.object({
      generation: count,
      hadQuorum: v.boolean(),
      /** The Pods that existed then, and so may run the old data. */
      podUids: v.array(v.string()),
    }),
  ),
  /** Every copy that was offered. A Job that is restarted prepares a new copy with a new cluster ID. */
  offered: v.array(preparedSchema),
  /** The copy that the seed committed. */
  committed: v.exactOptional(preparedSchema),
  /** Why the restore is being rolled back. */
  failure: v.exactOptional(v.object({ reason: v.string(), message: v.string() })),
});

const finishedSchema = v.object({
  ...identity,
  outcome: v.picklist(['Completed', 'DryRun', 'Failed']),
  reason: v.string(),
  /** Only the newest entries and the last completed restore keep their message and data. */
  message: v.exactOptional(v.string()),
  at: timestamp,
  data: v.exactOptional(preparedSchema),
});

const recordSchema = v.object({
  format: v.literal(FORMAT, 'a newer release wrote it; run that release of quorate'),
  active: v.exactOptional(transactionSchema),
  /** Oldest first. */
  history: v.array(finishedSchema),
  /** Set if restores may have run that `history` does not list. */
  isHistoryIncomplete: v.exactOptional(v.literal(true)),
  /** The origin of the data of the last committed restore. Earlier releases do not record it, and remove it. */
  lineage: v.exactOptional(
    v.object({ clusterId: etcdIdSchema, parent: v.exactOptional(v.string()), replaces: replacesSchema }),
  ),
  /** The highest revision at which a generation of this cluster started. */
  revisionFloor: count,
});

export type RecordedSelection = Readonly<v.InferOutput<typeof selectionSchema>>;
export type Replacement = v.InferOutput<typeof replacesSchema>[number];
export type PreparedData = Readonly<v.InferOutput<typeof preparedSchema>>;
export type RecordedWorkload = Readonly<v.InferOutput<typeof workloadSchema>>;
export type Transaction = Readonly<v.InferOutput<typeof transactionSchema>>;
export type FinishedRestore = Readonly<v.InferOutput<typeof finishedSchema>>;
export type RestoreRecord = Readonly<Omit<v.InferOutput<typeof recordSchema>, 'format'>>;

/** Returns the record in `text`, or a clause that says what is wrong with it. */
export function parseRestoreRecord(text: string): RestoreRecord | { readonly invalid: string } {
  return parseConfigMapEntry(recordSchema, text);
}

export function formatRestoreRecord(record: RestoreRecord): string {
  return JSON.stringify({ format: FORMAT, ...record });
}

/** Returns whether a restore has stopped the members of an existing cluster, and has not ended that outage yet. */
export function isOutagePlanned(active: Transaction | undefined): boolean {
  return (
    active?.from !== undefined &&
    active.state !== 'Joining' &&
    (active.cutover ?? active.fenced) !== undefined
  );
}

/** Returns whether two selections mean the same keys. Several snapshots can lead to one revision of a history. */
export function isSameSelection(a: RecordedSelection, b: RecordedSelection): boolean {
  return a.history === b.history && a.revision === b.revision;
}

/** The reason of a completed restore of keys, in this record and in the last report of its Job. */
export const KEYS_FINISHED = 'KeysFinished';

/** What each backup records about the origin of its cluster. */
export type Lineage = {
  /** The history that the data was restored from. */
  readonly parent?: string;
  /** Absent if an earlier release ran the restore. */
  readonly replaces?: Replacement[];
};

export function lineageOf(restores: RestoreRecord | undefined, clusterId: string): Lineage {
  const { active, history = [], lineage } = restores ?? {};
  if (lineage?.clusterId === clusterId) {
    const { clusterId: _, ...recorded } = lineage;
    return recorded;
  }
  // The seed commits a restore before this record says so.
  const offered = active?.offered.find((data) => data.clusterId === clusterId);
  if (restores !== undefined && active !== undefined && offered !== undefined) {
    return lineageAfter(restores, active, offered);
  }

  const committed = history.filter(
    ({ outcome, reason }) => (outcome === 'Completed' && reason !== KEYS_FINISHED) || reason === 'NotServing',
  );
  if (lineage !== undefined || committed.length === 0) {
    return { replaces: [] };
  }
  const { parent } = committed.find(({ data }) => data?.clusterId === clusterId)?.data ?? {};
  return parent === undefined ? {} : { parent };
}

/** Returns the lineage of the cluster that starts on `data`. A new cluster replaces only what it has taken over. */
export function lineageAfter(
  { lineage }: RestoreRecord,
  { kind, from, since }: Transaction,
  data: PreparedData,
): Lineage & Required<Pick<Lineage, 'replaces'>> {
  const before = lineage?.clusterId === from?.clusterId ? lineage : undefined;
  // The data of a surviving member has the origin of its cluster, which may have stored no backup.
  const parent = kind === 'Survivor' ? before?.parent : data.parent;
  const replaces = [
    ...(data.replaces ?? []),
    ...(from === undefined ? [] : [...(before?.replaces ?? []), { id: from.clusterId, since }]),
  ];
  return { ...(parent !== undefined && { parent }), replaces: replaces.slice(-REPLACES_MAX) };
}
