/**
 * The WAL entries after the newest snapshot, which etcd replays at startup. etcd 3.5 stores some internal requests
 * there in the v2 format (`etcdserverpb.Request`). 3.6 converts them, and 3.7 panics on them.
 */
export type LogTail =
  /** The WAL was not read, because no decision depends on it. */
  | { readonly kind: 'unread' }
  /** The WAL could not be read the way etcd reads it. This never means that it has no v2 requests. */
  | { readonly kind: 'unknown'; readonly why: string }
  | {
      readonly kind: 'read';
      /** The number of entries after the snapshot. */
      readonly entries: bigint;
      /** The raft index of the last entry, or of the snapshot if there are no entries. */
      readonly lastIndex: bigint;
      /** The raft index of the last v2 request among the entries, or null if there is none. */
      readonly lastV2Index: bigint | null;
    };

/** The etcd minor version that converts v2 requests in its WAL, and the first version that panics on them. */
export const CONVERTS_MINOR = 6;
export const UNREADABLE_SINCE_MINOR = 7;
