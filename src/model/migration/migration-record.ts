/**
 * The entry in the formation ConfigMap that holds the state of a live migration from another etcd cluster, the source.
 * The operator changes it by compare-and-swap. Agents read it, and make all membership calls.
 *
 *     Checking ─▶ BackingUp ─▶ Joining ⇄ Paused ─▶ CuttingOver ─▶ Retiring ─▶ Completed
 *        │            │           │        │      ▲
 *        │            │           └───┬────┘      └ the commit point: the user has confirmed
 *        │            │           Aborting
 *        └────────────┴───────────────┴─▶ Aborted
 *
 * After the commit point, only a deletion or a source that has lost its data leads to `Aborting`. Older agents reject
 * unknown states and ignore unknown fields, so everything else is an optional field.
 */
import * as v from 'valibot';
import { SUPPORTED_MINORS } from '../etcd-version.ts';
import { parseConfigMapEntry } from '../stored-format-versioning.ts';

export const MIGRATION_KEY = 'migration';

export const MIGRATION_STATES = [
  'Checking',
  'BackingUp',
  'Joining',
  'Paused',
  'CuttingOver',
  'Retiring',
  'Completed',
  'Aborting',
  'Aborted',
] as const;

export type MigrationState = (typeof MIGRATION_STATES)[number];

export const sourceMemberSchema = v.object({ name: v.string(), peerUrl: v.string(), clientUrl: v.string() });

const migrationSchema = v.object({
  format: v.literal(1),
  state: v.picklist(MIGRATION_STATES),
  /** When the state was entered (RFC 3339). */
  since: v.string(),
  /** The data generation in which the migration began. */
  generation: v.number(),
  /** The client URLs that the user has specified. Only the checks use them. */
  endpoints: v.array(v.string()),
  /** The members of the source at the time of the checks, each with a client URL that is known to lead to it. */
  members: v.array(sourceMemberSchema),
  /**
   * A revision that the source has reached. Source Pods that restart on empty volumes form a cluster
   * with the same cluster ID, which only its lower revision reveals.
   */
  revision: v.number(),
  /** When `revision` was last raised after the checks, in milliseconds since 1970. */
  revisionAtMs: v.exactOptional(v.number()),
  /** The etcd minor version of the source. 0 before the checks have passed. */
  minor: v.number(),
  /** The cluster ID of the source. A restore or recovery creates another cluster, which ends the migration. */
  clusterId: v.exactOptional(v.string()),
  /** The number of new members. It is fixed when the checks have passed. */
  size: v.exactOptional(v.number()),
  /** Set while it is certain that no new member was ever allowed to join. */
  isUntouched: v.exactOptional(v.boolean()),
  /** The peer URLs of the source members that the user has released for removal. */
  released: v.exactOptional(v.array(v.string())),
  /** The report of the agent that found that the source lacks data that it had. Stops the migration permanently. */
  lost: v.exactOptional(v.string()),
  /** The UID of the ConfigMap that owns the cluster's objects in addition to the EtcdCluster. */
  ownerUid: v.exactOptional(v.string()),
});

export type MigrationRecord = v.InferOutput<typeof migrationSchema>;
export type SourceMember = MigrationRecord['members'][number];

/** Returns the entry in `text`, or a clause that says what is wrong with it. */
export function parseMigrationRecord(text: string): MigrationRecord | { readonly invalid: string } {
  return parseConfigMapEntry(migrationSchema, text);
}

export function newMigrationRecord(
  endpoints: readonly string[],
  generation: number,
  since: string,
): MigrationRecord {
  return {
    format: 1,
    state: 'Checking',
    since,
    generation,
    endpoints: [...endpoints],
    members: [],
    revision: 0,
    minor: 0,
  };
}

type Stored = {
  readonly record: { readonly generation: number; readonly clusterId?: string };
  readonly migration?: MigrationRecord;
};

/**
 * Returns the migration that governs the cluster. An aborted migration does so permanently: no member may start. A
 * restore that is rolled back returns to the source's cluster in a later generation.
 */
export function migrationInEffect(stored: Stored | undefined): MigrationRecord | undefined {
  if (stored?.migration === undefined || stored.migration.state === 'Completed') {
    return undefined;
  }
  const { migration, record } = stored;
  const isSameCluster = migration.clusterId !== undefined && migration.clusterId === record.clusterId;
  return isSameCluster || migration.generation === record.generation ? migration : undefined;
}

export function isAborting({ state }: Pick<MigrationRecord, 'state'>): boolean {
  return state === 'Aborting' || state === 'Aborted';
}

/** Returns whether the user has confirmed the cutover, after which the migration cannot be aborted. */
export function isCommitted({ state }: Pick<MigrationRecord, 'state'>): boolean {
  return state === 'CuttingOver' || state === 'Retiring' || state === 'Completed';
}

/**
 * Returns the client URLs of the source that may be asked for the member list. There are none from the moment at which
 * the user is asked to stop the source, because its addresses can lead to another cluster from then on. A source that
 * has lost its data is asked only in order to leave it.
 */
export function trustedSourceUrls(migration: MigrationRecord): readonly string[] {
  const { state, members, lost } = migration;
  const isDistrusted =
    state === 'Retiring' || state === 'Completed' || (lost !== undefined && !isAborting(migration));
  return isDistrusted ? [] : members.map(({ clientUrl }) => clientUrl);
}

/** Returns how many new members vote before the cutover. The source then has a majority without any of them. */
export function votersBeforeCutover({ members }: { readonly members: readonly SourceMember[] }): number {
  return Math.max(0, members.length - 1);
}

/**
 * Returns the etcd minor version that new members must run. A higher version would rule out an abort, and a 3.6 member
 * crashes 3.4 members permanently.
 */
export function joiningMinorOf(sourceMinor: number): number {
  return Math.max(sourceMinor, SUPPORTED_MINORS[0]);
}
