import type { Marker } from './marker.ts';
import type { EtcdId } from './member.ts';

/** What the first records of the write-ahead log say about whose data this is. */
export type Wal =
  | { readonly kind: 'none' }
  | ({
      readonly kind: 'present';
      readonly clusterId: EtcdId;
      readonly memberId: EtcdId;
      /** Nothing in it was ever committed, as in the first moments of a member. */
      readonly isBlank?: true;
    } & Placed)
  /** There are WAL files, but no metadata can be read from them. */
  | ({ readonly kind: 'unreadable'; readonly why: string } & Placed);

type Placed = {
  /**
   * Where the data lies, relative to the volume: only for data of a plain etcd that lies elsewhere than in
   * `data/`. `.` is the volume itself.
   */
  readonly place?: string;
};

/** The marker as found: a marker that does not parse is not the same as none. */
export type MarkerFinding =
  | { readonly kind: 'none' }
  | { readonly kind: 'present'; readonly marker: Marker }
  | { readonly kind: 'invalid'; readonly why: string };

/** Data that a restore has set aside: it counts again if that restore is given up. */
export type DiscardedCopy = {
  /** Its folder, relative to the volume. */
  readonly place: string;
  readonly clusterId: EtcdId;
  readonly memberId: EtcdId;
  /** The generation that it had to make way for. */
  readonly generation: number;
  /** The marker as it was beside the data; absent where there was none, or none that could be read. */
  readonly marker?: Marker;
};

/** How large a volume is, and how full. */
export type VolumeSpace = {
  /** What it was asked to be; where nobody said, what the file system is. */
  readonly sizeBytes: number;
  /** What the file system has left. */
  readonly freeBytes: number;
  /** What etcd may still take: no more than is free, nor than `sizeBytes` has left. */
  readonly leftBytes: number;
  /** Of etcd's database; 0 where there is none. */
  readonly databaseBytes: number;
};

/** One member's volume, as its agent last read it. */
export type Volume =
  | {
      readonly kind: 'readable';
      readonly marker: MarkerFinding;
      readonly wal: Wal;
      /** The peer URL of each member that the database lists. Absent if there is no readable database. */
      readonly peers?: ReadonlyMap<EtcdId, string>;
      /**
       * How many spare copies of the data of the marker's cluster lie in quarantine. Foreign data is not counted: it
       * may be the last copy of somebody else's cluster, or of an earlier one on this volume, so it is never pruned.
       */
      readonly prunable: number;
      /** Oldest first; absent where there is none. */
      readonly discarded?: readonly DiscardedCopy[];
      /** Undefined where the file system does not say. */
      readonly space?: VolumeSpace;
    }
  /** EACCES, EROFS, EIO and the like: never read as "empty" (F21). */
  | {
      readonly kind: 'unreadable';
      readonly why: string;
      /** It can be read, and holds data in several places: nobody can tell which of them counts. */
      readonly holdsData?: true;
      readonly denial?: Denial;
    };

/** The files on a volume belong to another user than this process runs as, who may not use them. */
export type Denial = { readonly owner: number; readonly user: number };
