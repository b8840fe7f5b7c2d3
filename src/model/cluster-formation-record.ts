/**
 * The formation record is the only durable record outside the volumes of whether this cluster was ever formed. It is
 * stored under the key `record` of the ConfigMap `NAME-formation`, and changes only by compare-and-swap on the
 * ConfigMap's resourceVersion.
 *
 *     Unformed ──claim-seed──▶ Forming ──seal──▶ Formed
 *        │                        ▲ │
 *        │                        └─┘ the seed lost its volume: next attempt, new token
 *        └──foreign data found──▶ Blocked ──user adopts or discards it──▶ Formed or Unformed
 *
 * A restore starts the next generation at Unformed. If the restore is rolled back, the generation after that is the
 * previous cluster, in the phase Formed. A release of the etcd chart that has lost its ephemeral data starts the next
 * generation at Forming.
 *
 * A missing record means unknown, never Unformed. The creator of the record must write `Unformed` explicitly.
 */

import * as v from 'valibot';
import type { AdoptionRecord } from './adoption-record.ts';
import type { AppliedIndexRecord } from './applied-index-record.ts';
import { etcdIdSchema } from './etcd-id-schema.ts';
import type { EtcdId } from './member.ts';
import type { MigrationRecord } from './migration/migration-record.ts';
import type { FenceRecord } from './recovery-fencing-record.ts';
import type { Delivery } from './restore-delivery-record.ts';
import type { RollbackRecord } from './restore-rollback-record.ts';
import type { RestoredDataLocation } from './restored-data-location.ts';
import { newerFormat, withUnknownFields } from './stored-format-versioning.ts';

/** The fields that the record has in every phase. */
type RecordBase = {
  /** The metadata.uid of the EtcdCluster, or of the StatefulSet if there is no EtcdCluster. */
  readonly clusterUid: string;
  /** Starts at 1, and increases with each restore or recovery. */
  readonly generation: number;
  /** etcd's `max-learners`, which is equal on all members for the lifetime of the cluster. */
  readonly maxLearners: number;
};

/** The member that may start with `initial-cluster-state: new`, and the attempt that determines its token. */
type Seed = {
  readonly ordinal: number;
  readonly podUid: string;
  readonly volumeId: string;
  /** Starts at 1, and increases if the seed's volume is lost before the record is sealed. */
  readonly attempt: number;
};

/** No etcd has been started under this record. */
export type UnformedRecord = RecordBase & {
  readonly phase: 'Unformed';
  /**
   * The user or a restore allows existing data on the volumes to be quarantined. Claiming the seed clears this flag.
   */
  readonly discarding?: true;
};
/** One member may start with `new`. No write has been acknowledged yet. */
export type FormingRecord = RecordBase & { readonly phase: 'Forming'; readonly seed: Seed };
/** The cluster exists permanently. */
export type FormedRecord = RecordBase & { readonly phase: 'Formed'; readonly clusterId: EtcdId };
/** A volume holds unexpected data. The user must adopt or discard it. */
export type BlockedRecord = RecordBase & {
  readonly phase: 'Blocked';
  readonly reason: 'ForeignData';
  readonly message: string;
};

export type FormationRecord = UnformedRecord | FormingRecord | FormedRecord | BlockedRecord;

/**
 * A record as read from the API, with the resourceVersion for a compare-and-swap and the other entries of its
 * ConfigMap.
 */
export type VersionedRecord = {
  readonly record: FormationRecord;
  readonly resourceVersion: string;
  /** The members that the user has excused from reporting before the cluster is formed. */
  readonly formWithout?: readonly string[];
  /** The data that the seed of this generation starts with, instead of an empty store. */
  readonly restore?: RestoredDataLocation;
  /** Present while a member must download the data of a restore that has not replaced anything yet. */
  readonly delivery?: Delivery;
  /** The earlier generation whose data is valid again after a restore was rolled back. */
  readonly dataReturn?: RollbackRecord;
  /** Present if some adopted volumes must not start. */
  readonly adoption?: AdoptionRecord;
  /** Present during a recovery from quorum loss. */
  readonly hold?: FenceRecord;
  /** Present if the cluster was created to take over another etcd cluster. */
  readonly migration?: MigrationRecord;
  /** The applied index of each voter. */
  readonly applied?: AppliedIndexRecord;
};

/** The ConfigMap key of `formWithout`. */
export const FORM_WITHOUT_KEY = 'form-without';

/** Returns the member names in `text`, such as `etcd-0 etcd-2`. */
export function parseFormWithout(text: string): readonly string[] {
  return text.split(/[\s,]+/).filter((name) => name !== '');
}

/**
 * Returns etcd's `initial-cluster-token`. It contains the UID, generation and attempt, because the same member names
 * and token produce the same cluster ID. An old cluster could otherwise mix with a new one (F18, F73).
 */
export function tokenOf(record: FormationRecord, attempt: number): string {
  return `${record.clusterUid}-g${record.generation}-a${attempt}`;
}

const baseEntries = {
  clusterUid: v.pipe(v.string(), v.minLength(1)),
  generation: v.pipe(v.number(), v.integer(), v.minValue(1)),
  maxLearners: v.pipe(v.number(), v.integer(), v.minValue(1)),
};

const recordSchema = v.variant('phase', [
  v.object({
    ...baseEntries,
    phase: v.literal('Unformed'),
    discarding: v.exactOptional(v.literal(true)),
  }),
  v.object({
    ...baseEntries,
    phase: v.literal('Forming'),
    seed: v.object({
      ordinal: v.pipe(v.number(), v.integer(), v.minValue(0)),
      podUid: v.string(),
      volumeId: v.string(),
      attempt: v.pipe(v.number(), v.integer(), v.minValue(1)),
    }),
  }),
  v.object({ ...baseEntries, phase: v.literal('Formed'), clusterId: etcdIdSchema }),
  v.object({
    ...baseEntries,
    phase: v.literal('Blocked'),
    reason: v.literal('ForeignData'),
    message: v.string(),
  }),
]);

/** Returns the record in `text`, or a clause that says what is wrong with it. */
export function parseFormationRecord(text: string): FormationRecord | { readonly invalid: string } {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return { invalid: 'it is not JSON' };
  }
  const newer = newerFormat(json);
  if (newer !== undefined) {
    return { invalid: newer };
  }
  const parsed = v.safeParse(recordSchema, json);
  return parsed.success ? parsed.output : { invalid: describeIssue(parsed.issues[0]) };
}

const KNOWN_FIELDS = recordSchema.options.flatMap(({ entries }) => Object.keys(entries));

/** Serializes the record, and preserves unknown fields of the previous text `before`. */
export function formatFormationRecord(record: FormationRecord, before?: string): string {
  return JSON.stringify(withUnknownFields(record, before, KNOWN_FIELDS));
}

function describeIssue(issue: v.BaseIssue<unknown>): string {
  return `${v.getDotPath(issue) ?? 'record'}: ${issue.message}`;
}
