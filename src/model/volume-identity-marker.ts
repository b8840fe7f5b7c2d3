/**
 * The marker is the file `quorate.json` next to the data directory. It distinguishes a known volume that is still empty
 * from a new, empty volume, and thus a resumed start from a lost disk.
 */
import * as v from 'valibot';
import { etcdIdSchema, raftIndexSchema } from './etcd-id-schema.ts';
import type { EtcdId } from './member.ts';
import { newerFormat, withUnknownFields } from './stored-format-versioning.ts';

/** The marker's file name, in the root directory of the volume. */
export const MARKER_FILE = 'quorate.json';

/** What the agent intends to do with this volume. */
export type MarkerIntent =
  | { readonly kind: 'none' }
  /** Start a new single-member cluster with this token. */
  | { readonly kind: 'seed'; readonly token: string }
  /** Join the cluster. `memberId` is set after the registration appears in the member list. */
  | { readonly kind: 'join'; readonly memberId: EtcdId | null };

export type Marker = {
  /** A random ID, generated when the volume was first found empty. */
  readonly volumeId: string;
  /** Null until the formation record has been read. */
  readonly clusterUid: string | null;
  readonly generation: number;
  /**
   * A copy of the record's learner limit for starts without the API. It must be equal on all members. Null until the
   * record has been read.
   */
  readonly maxLearners: number | null;
  /** The cluster that the data belongs to. Null until that cluster is formed. */
  readonly clusterId: EtcdId | null;
  readonly intent: MarkerIntent;
  /**
   * Set just before etcd first starts on this volume. From then on the member may have voted, so an empty data
   * directory means that data was lost.
   */
  readonly released: boolean;
  /**
   * The etcd minor version for which the WAL is permanently free of v2 requests, so that it is not scanned at every
   * start. Absent if unknown. See `LogTail`.
   */
  readonly logCleanFor?: number;
  /**
   * The member whose removal a quorum has confirmed. If its data is still on the volume, it is not started after only a
   * brief query. This says nothing about the data of another member.
   */
  readonly removedMember?: EtcdId;
  /** The quota that etcd was last started with, in bytes. Set if the desired quota does not fit on the volume. */
  readonly quotaBytes?: number;
  /** The member whose damaged data was quarantined. Set until its replacement serves, which is not replaced again. */
  readonly damagedMember?: EtcdId;
  /** The member whose data differs from a majority that may be wrong. A start could overwrite the last correct copy. */
  readonly disputedMember?: EtcdId;
  /** When the member last received the database of a leader, including any corruption in it. */
  readonly copied?: MemberAtIndex;
  /** When this agent last found that all voters have the same data. */
  readonly verified?: MemberAtIndex;
};

/** A raft index, which applies only while the volume has the data of this member. */
type MemberAtIndex = v.InferOutput<typeof memberAtIndexSchema>;

const memberAtIndexSchema = v.object({ memberId: etcdIdSchema, index: raftIndexSchema });

const markerSchema = v.object({
  volumeId: v.pipe(v.string(), v.minLength(1)),
  clusterUid: v.nullable(v.string()),
  generation: v.pipe(v.number(), v.integer(), v.minValue(1)),
  maxLearners: v.nullable(v.pipe(v.number(), v.integer(), v.minValue(1))),
  clusterId: v.nullable(etcdIdSchema),
  intent: v.variant('kind', [
    v.object({ kind: v.literal('none') }),
    v.object({ kind: v.literal('seed'), token: v.string() }),
    v.object({ kind: v.literal('join'), memberId: v.nullable(etcdIdSchema) }),
  ]),
  released: v.boolean(),
  logCleanFor: v.exactOptional(v.pipe(v.number(), v.integer())),
  removedMember: v.exactOptional(etcdIdSchema),
  quotaBytes: v.exactOptional(v.number()),
  damagedMember: v.exactOptional(etcdIdSchema),
  disputedMember: v.exactOptional(etcdIdSchema),
  copied: v.exactOptional(memberAtIndexSchema),
  verified: v.exactOptional(memberAtIndexSchema),
});

/** `isNewer` means that the marker is not damaged, but has a format that is too new for this release. */
type InvalidMarker = { readonly invalid: string; readonly isNewer?: true };

/** Returns the marker in `text`, or a clause that says what is wrong with it. */
export function parseMarker(text: string): Marker | InvalidMarker {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return { invalid: 'it is not JSON' };
  }
  const newer = newerFormat(json);
  if (newer !== undefined) {
    return { invalid: newer, isNewer: true };
  }
  const parsed = v.safeParse(markerSchema, json);
  return parsed.success
    ? parsed.output
    : { invalid: v.flatten(parsed.issues).root?.[0] ?? v.summarize(parsed.issues) };
}

/** Serializes the marker, and preserves unknown fields of the previous text `before`. */
export function formatMarker(marker: Marker, before?: string): string {
  return `${JSON.stringify(withUnknownFields(marker, before, Object.keys(markerSchema.entries)), null, 2)}\n`;
}
