import type { EtcdId } from './member.ts';
import type { Marker } from './volume-identity-marker.ts';

/** The owner of the data, according to the first records of the write-ahead log (WAL). */
export type Wal =
  | { readonly kind: 'none' }
  | ({
      readonly kind: 'present';
      readonly clusterId: EtcdId;
      readonly memberId: EtcdId;
      /** Set if nothing in the WAL was ever committed, as is the case just after a member's first start. */
      readonly isBlank?: true;
    } & Placed)
  /** There are WAL files, but no metadata can be read from them. */
  | ({ readonly kind: 'unreadable'; readonly why: string } & Placed);

type Placed = {
  /**
   * The data directory, relative to the volume. Set only for data of an unmanaged etcd that is not completely in `data/`. `.` is
   * the root of the volume.
   */
  readonly place?: string;
};

/** The result of reading the marker. An invalid marker is different from a missing one. */
export type MarkerFinding =
  | { readonly kind: 'none' }
  | { readonly kind: 'present'; readonly marker: Marker }
  | { readonly kind: 'invalid'; readonly why: string };

/** Data that a restore has quarantined. It becomes valid again if the restore is rolled back. */
export type DiscardedCopy = {
  /** The directory of the copy, relative to the volume. */
  readonly place: string;
  readonly clusterId: EtcdId;
  readonly memberId: EtcdId;
  /** The generation that replaced this data. */
  readonly generation: number;
  /** The marker that belonged to the data. Absent if there was no readable marker. */
  readonly marker?: Marker;
};

/** The size and usage of a volume. */
export type VolumeSpace = {
  /** The requested size or, if none was specified, the size of the file system. */
  readonly sizeBytes: number;
  /** The free space in the file system. */
  readonly freeBytes: number;
  /** The space that etcd may still use: the lower of `freeBytes` and the unused part of `sizeBytes`. */
  readonly leftBytes: number;
  /** The size of etcd's database, or 0 if there is none. */
  readonly databaseBytes: number;
  /** The part of the WAL that etcd cannot purge yet. Absent if no segment was started after the last snapshot. */
  readonly walBacklog?: WalBacklog;
};

/** The raft index of the last snapshot (0 if there is none), and the number of WAL segments started after it. */
export type WalBacklog = { readonly snapshotIndex: bigint; readonly segments: number };

/** One member's volume, as its agent last read it. */
export type Volume =
  | {
      readonly kind: 'readable';
      readonly marker: MarkerFinding;
      readonly wal: Wal;
      /** The peer URL of each member that the database lists. Absent if there is no readable database. */
      readonly peers?: ReadonlyMap<EtcdId, string>;
      /** The raft index that the database has applied, and the minor of its cluster version. Absent if unknown. */
      readonly databaseIndex?: bigint;
      readonly databaseTerm?: bigint;
      readonly databaseMinor?: number;
      /** Why the agent cannot read the database. etcd may still be able to start. */
      readonly databaseError?: string;
      /** The file of a received snapshot that etcd would skip, although it may not have replaced the database (F88). */
      readonly pendingSnapshot?: string | undefined;
      /** The size of a snapshot that etcd is receiving, or was receiving when it stopped. */
      readonly receivedBytes?: number;
      /** Set if the directory of a test start exists. */
      readonly hasTestData?: true;
      /** Set if the volume has downloaded data of a restore. `listSha256` is set if that download is complete. */
      readonly download?: { readonly listSha256?: string };
      /** Set if the data has authentication enabled, and comes from an unmanaged etcd or from the etcd chart. */
      readonly hasUnmanagedAuth?: true;
      /**
       * The number of quarantined copies of the data of the marker's cluster. Foreign data is not counted and is never
       * pruned, because it may be the last copy of another cluster or of an earlier cluster on this volume.
       */
      readonly prunable: number;
      /** Oldest first. Absent if there are none. */
      readonly discarded?: readonly DiscardedCopy[];
      /** Undefined if the file system does not report it. */
      readonly space?: VolumeSpace | undefined;
    }
  /** An error such as EACCES, EROFS or EIO. The volume is never treated as empty (F21). */
  | {
      readonly kind: 'unreadable';
      readonly why: string;
      /**
       * Set if the volume is readable but holds data in several places, so that the valid data cannot be identified.
       */
      readonly holdsData?: true;
      readonly denial?: Denial | undefined;
    };

/** The files on the volume belong to `owner`, and this process, which runs as `user`, cannot access them. */
export type Denial = { readonly owner: number; readonly user: number };
