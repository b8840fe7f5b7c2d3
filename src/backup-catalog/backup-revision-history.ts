/** A history is a sequence of revisions in which each revision has exactly one content. */

import type { Takeover } from '../api/types/backup-catalog.ts';
import type { EtcdId } from '../model/member.ts';
import type { Replacement } from '../model/restore-progress-record.ts';
import type { NamedBackup } from './backup-names.ts';
import type { BackupManifest, BackupPurpose } from './manifest.ts';
import type { Segment, SegmentDirectory } from './segment-names.ts';
import { UNKNOWN_KEY } from './segment-names.ts';

export type StoredSnapshot = NamedBackup & {
  /** The names of the manifest object and the data object. */
  readonly objects: readonly string[];
  /** When the manifest was stored, according to the store's clock. */
  readonly storedAtMs: number;
  /** The manifest, or the reason why this snapshot cannot be restored. */
  readonly manifest: BackupManifest | Error;
};

export type UsableSnapshot = StoredSnapshot & { readonly manifest: BackupManifest };

/** See `history-index.ts`. */
export type HistoryIndex = {
  /** In each directory, the segments whose names sort after this name are not in the index. */
  readonly after: Readonly<Record<SegmentDirectory, string>>;
  readonly runs: readonly Segment[];
  readonly manifests: readonly BackupManifest[];
};

export type RevisionHistory = {
  /** The cluster ID. After the volumes of a cluster were rolled back, it has the suffix `.2`, `.3` and so on. */
  readonly id: string;
  /** `NAMESPACE/NAME/`, which all clusters of that name share. */
  readonly folder: string;
  readonly clusterId: EtcdId;
  /** 1, or the suffix of `id`. */
  readonly timeline: number;
  /**
   * The UIDs of the EtcdClusters that stored snapshots here, oldest first. There are several if a cluster adopted the
   * volumes of another cluster.
   */
  readonly clusterUids: readonly (string | null)[];
  readonly generation: number;
  /** The ID of the history that this one was restored or rolled back from. */
  readonly parent: string | undefined;
  /** Undefined if no manifest records the lineage. */
  readonly replaces: readonly Replacement[] | undefined;
  /** Set if a restore has replaced the cluster with this cluster ID. */
  readonly takeover?: Takeover | undefined;
  /** The takeovers of this cluster ID up to this time were revoked. */
  readonly revokedUntil?: string;
  /** Whether an archive was expected to store the changes between the snapshots. */
  readonly isContinuous: boolean;
  /** Ordered by revision. */
  readonly snapshots: readonly StoredSnapshot[];
  /** Ordered by first revision. All but the newest are folded into runs. */
  readonly segments: readonly Segment[];
  /** Set if older segments were skipped; see `readEndOfHistory`. */
  readonly isPartial?: true;
  /** When the newest snapshot or segment was stored, according to the store's clock. */
  readonly storedAtMs: number;
  readonly index: HistoryIndex | undefined;
  /** The names of the stored indexes, newest first. */
  readonly indexNames: readonly string[];
};

export function isUsable(snapshot: StoredSnapshot): snapshot is UsableSnapshot {
  return !(snapshot.manifest instanceof Error);
}

export function purposeOf(snapshot: StoredSnapshot): BackupPurpose | undefined {
  return isUsable(snapshot) ? snapshot.manifest.purpose : undefined;
}

export function keyIdOf({ manifest }: UsableSnapshot): string | null {
  return manifest.encryption?.keyId ?? null;
}

/**
 * Returns whether one of `keyIds` might decrypt an object. A segment of layout 1 has no key ID, so only reading it
 * gives a definite answer.
 */
export function mayDecrypt(keyIds: readonly string[], keyId: string | null): boolean {
  return keyId === null || keyIds.includes(keyId) || (keyId === UNKNOWN_KEY && keyIds.length > 0);
}

/** Returns the highest revision that these objects hold, or 0 if there are none. */
export function newestRevisionOf({
  snapshots,
  segments,
}: Pick<RevisionHistory, 'snapshots' | 'segments'>): bigint {
  return segments.reduce(
    (highest, { last }) => (last > highest ? last : highest),
    BigInt(snapshots.at(-1)?.revision ?? 0),
  );
}

/** Returns the time of the oldest snapshot or change. */
function startMsOf({ snapshots, segments }: RevisionHistory): number {
  return Math.min(snapshots[0]?.takenAtMs ?? Infinity, segments[0]?.lastSeenAtMs ?? Infinity);
}

/** Returns the time of the first snapshot, even if that snapshot has expired. */
export function sinceMsOf(history: RevisionHistory): number {
  const since = history.snapshots.find(isUsable)?.manifest.cluster.since;
  return Math.min(startMsOf(history), since === undefined ? Infinity : Date.parse(since));
}

/** Returns the time of the newest snapshot or change. */
export function endMsOf({ snapshots, segments }: RevisionHistory): number {
  return Math.max(snapshots.at(-1)?.takenAtMs ?? 0, segments.at(-1)?.lastSeenAtMs ?? 0);
}

/** Returns a one-line description that distinguishes this history from others. */
export function describeHistory(history: RevisionHistory): string {
  const { id, folder, snapshots, clusterUids, parent } = history;
  const uid = clusterUids.at(-1) ?? undefined;
  const revisions = `revisions ${snapshots[0]?.revision ?? '?'} to ${newestRevisionOf(history)}`;
  const times = [startMsOf, endMsOf].map((msOf) => new Date(msOf(history)).toISOString()).join(' to ');
  return `${id} (in ${folder}, ${revisions}, ${times}${parent === undefined ? '' : `, restored from ${parent}`}${uid === undefined ? '' : `, cluster UID ${uid}`})`;
}
