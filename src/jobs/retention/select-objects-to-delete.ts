/**
 * Decides what a schedule can delete. A schedule never deletes another cluster's objects, or the last restore point of
 * a history.
 */

import type { ClusterIdentity } from '../../backup-catalog/backup-history-lineage.ts';
import { ownLineageOf } from '../../backup-catalog/backup-history-lineage.ts';
import type {
  History,
  StoredSnapshot,
  UsableSnapshot,
} from '../../backup-catalog/backup-revision-history.ts';
import { isUsable } from '../../backup-catalog/backup-revision-history.ts';
import type { Catalog } from '../../backup-catalog/list-stored-backups.ts';
import { rangesOf } from '../../backup-catalog/restorable-ranges.ts';
import type { Segment } from '../../backup-catalog/segment-names.ts';
import type { RetentionPolicy } from './expired-backups.ts';
import { expiredBackups } from './expired-backups.ts';

/** The schedule that applies retention, or an on-demand backup, which only removes leftovers. */
export type RetentionOwner = ClusterIdentity & { readonly schedule: string | null };

/** An upload takes six hours at most. */
export const LEFTOVER_AGE_MS = 24 * 3_600_000;

/** Returns the snapshots that the policy no longer keeps. */
export function expiredSnapshots(
  catalog: Catalog,
  owner: RetentionOwner,
  policy: RetentionPolicy,
  nowMs: number,
): readonly UsableSnapshot[] {
  const isOwn = ({ schedule, manifest }: UsableSnapshot): boolean =>
    schedule === owner.schedule && manifest.cluster.uid === owner.uid;
  const lineage = ownLineageOf(catalog.histories, owner);
  const ownOf = ({ snapshots }: History): readonly UsableSnapshot[] =>
    snapshots.filter(isUsable).filter(isOwn);
  const needed = new Set(
    lineage.flatMap((history) => [ownOf(history).at(-1), rangesOf(history).at(-1)?.base]),
  );
  // A backup with a future timestamp must not displace the backup of a real day or week.
  const newestFirst = lineage
    .flatMap(ownOf)
    .toReversed()
    .map((snapshot) => ({ snapshot, takenAtMs: Math.min(snapshot.takenAtMs, snapshot.storedAtMs) }));
  return expiredBackups(newestFirst, policy, agreedNowMs(catalog, nowMs))
    .map(({ snapshot }) => snapshot)
    .filter((snapshot) => !needed.has(snapshot));
}

/** Returns the segments that end before the oldest remaining snapshot of their history, whichever backup took it. */
export function obsoleteSegments(
  { histories }: Catalog,
  owner: RetentionOwner,
  removed: ReadonlySet<StoredSnapshot>,
): readonly Segment[] {
  return histories
    .filter(({ clusterUids }) => clusterUids.includes(owner.uid))
    .flatMap(({ snapshots, segments }) => {
      const oldest = snapshots.find((snapshot) => !removed.has(snapshot))?.revision ?? 0;
      return segments.filter(({ last }) => last <= oldest);
    });
}

/** Returns the data of this cluster's snapshots that never got a manifest. */
export function leftoversOf(catalog: Catalog, owner: RetentionOwner, nowMs: number): readonly string[] {
  const own = catalog.histories.filter(({ clusterUids }) => clusterUids.includes(owner.uid));
  return catalog.unfinished
    .filter(({ clusterId }) => own.some((history) => history.clusterId === clusterId))
    .filter(({ modifiedAtMs }) => agreedNowMs(catalog, nowMs) - modifiedAtMs > LEFTOVER_AGE_MS)
    .map(({ name }) => name);
}

/**
 * Returns the earlier of the local time and the store's time, so that an object expires only if both clocks agree. The
 * store's time is known because retention runs right after a write.
 */
function agreedNowMs({ lastWriteMs }: Catalog, nowMs: number): number {
  return Math.min(nowMs, lastWriteMs);
}
