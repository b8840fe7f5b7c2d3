/** Detects key history that grows because neither etcd nor any client compacts it. */

/** What the agent has measured about etcd's key history. */
export type KeyHistory = {
  /** 0 if etcd has never compacted. */
  readonly compactRevision: number;
  readonly keys: number;
  /** How long the agent has observed this `compactRevision`. */
  readonly unchangedForMs: number;
};

type Database = { readonly revision: number; readonly inUseBytes: number; readonly quotaBytes: number };

/** Early enough to leave three times as long as the database took to reach this size. */
const QUOTA_SHARE = 0.25;
/** Clients that compact do so more often. kube-apiserver compacts every five minutes. */
const COMPACTION_INTERVAL_MS_MAX = 2 * 3_600_000;
/** With fewer revisions for each key, the database consists mostly of current data, which compaction does not free. */
const REVISIONS_PER_KEY_MIN = 2;

export function isHistoryUncompacted(
  history: KeyHistory,
  { revision, inUseBytes, quotaBytes }: Database,
): boolean {
  const { compactRevision, keys, unchangedForMs } = history;
  return (
    (compactRevision === 0 || unchangedForMs > COMPACTION_INTERVAL_MS_MAX) &&
    inUseBytes >= QUOTA_SHARE * quotaBytes &&
    revision - compactRevision > REVISIONS_PER_KEY_MIN * keys
  );
}
