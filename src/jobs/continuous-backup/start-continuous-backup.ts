/** Connects the archive to a real cluster and the system clock. */

import type { ChangesApi } from '../../adapters/etcd/watch-changes-api.ts';
import { folderOf, snapshotNameOf } from '../../backup-catalog/backup-names.ts';
import { QUOTA_BYTES_DEFAULT } from '../../model/disk-space-budget.ts';
import { withAbortScope } from '../../runtime/abort-signals.ts';
import { systemClock } from '../../runtime/clock.ts';
import type { SnapshotMember } from '../backup/query-snapshot-candidates.ts';
import { findMember } from '../backup/query-snapshot-candidates.ts';
import type { BackedUpCluster, TakeBackupDeps } from '../backup/take-backup.ts';
import { takeBackup } from '../backup/take-backup.ts';
import { pruneBackups, releaseInterimSnapshots } from '../retention/prune-backups.ts';
import type { ArchiveNotification, RecordDeps } from './continuous-backup-loop.ts';
import { recordChanges } from './continuous-backup-loop.ts';

type RecordClusterDeps = Pick<
  TakeBackupDeps,
  'members' | 'maintenance' | 'snapshots' | 'store' | 'key' | 'compression'
> &
  Pick<RecordDeps, 'recordsHashes' | 'volumeBytesMin'> & {
    readonly changes: ChangesApi;
    readonly maxLagMs: number;
    /** The quota of the cluster. */
    readonly quotaBytes?: number | undefined;
    /** Returns the client URLs at which members might currently be reachable. */
    readonly clientUrls: (signal: AbortSignal) => Promise<readonly string[]>;
    readonly onNotification: (news: ArchiveNotification) => void;
  };

/** A store that was full gets no interim snapshots for this long. */
const FULL_STORE_PAUSE_MS = 24 * 3_600_000;

/** Archives the cluster until `signal` fires. @throws StoreError if the error is permanent */
export function archiveCluster(
  deps: RecordClusterDeps,
  cluster: Omit<BackedUpCluster, 'clientUrls'>,
  signal: AbortSignal,
  time: Pick<RecordDeps, 'clock' | 'random' | 'wallMs'> = {
    clock: systemClock,
    random: Math.random,
    wallMs: Date.now,
  },
): Promise<void> {
  const { clientUrls } = deps;
  const schedule = cluster.schedule ?? '';
  let pausedUntilMs = -Infinity;
  const noCallbacks = { onMember: () => {}, onProgress: () => {} };
  return recordChanges(
    {
      ...deps,
      ...time,
      findMember: async (scope) => findMember(deps, await clientUrls(scope), scope),
      areInterimSnapshotsPaused: () => time.clock.nowMs() < pausedUntilMs,
      makeSpace: async (scope) => {
        const wasPaused = time.clock.nowMs() < pausedUntilMs;
        pausedUntilMs = time.clock.nowMs() + FULL_STORE_PAUSE_MS;
        return (await releaseInterimSnapshots(deps.store, folderOf(cluster), scope)) || !wasPaused;
      },
      prune: async ({ clusterId }, scope) => {
        const owner = { uid: cluster.uid, clusterId, schedule };
        const policy = { maxBackups: undefined, maxAgeMs: undefined, keep: undefined };
        return (await pruneBackups(deps.store, folderOf(cluster), owner, policy, time.wallMs(), scope))
          .refused;
      },
      takeSnapshot: async ({ clusterId }, timeline, kind, scope) => {
        const timelineOf = async (source: SnapshotMember): Promise<number> =>
          source.clusterId === clusterId ? timeline : 1;
        const options = { ...deps, ...noCallbacks, timelineOf, nameOf: snapshotNameOf, nowMs: time.wallMs };
        const origin = { ...cluster, isContinuous: true, clientUrls: await clientUrls(scope) };
        if (kind === 'base') {
          return takeBackup(options, origin, scope);
        }
        // Without a schedule in its name, an interim snapshot never displaces a backup under the retention policy.
        const interim = {
          ...origin,
          schedule: null,
          purpose: 'Interim',
          takenBy: { name: schedule },
        } as const;
        return withAbortScope(scope, (guarded, stop) => {
          const onMember = (source: SnapshotMember): void =>
            void guardQuota({ ...deps, ...time }, source, guarded).catch(stop);
          return takeBackup({ ...options, onMember }, interim, guarded)
            .catch((error: unknown) => Promise.reject(guarded.aborted ? guarded.reason : error))
            .finally(stop);
        });
      },
    },
    cluster,
    signal,
  );
}

const QUOTA_POLL_MS = 500;
const QUOTA_SHARE_MAX = 0.85;

/**
 * Rejects if the member's database grows toward its quota. etcd cannot reuse pages while a snapshot reads them, and
 * interim snapshots are taken exactly when much is written.
 */
async function guardQuota(
  { maintenance, clock, quotaBytes = QUOTA_BYTES_DEFAULT }: RecordClusterDeps & Pick<RecordDeps, 'clock'>,
  { clientUrl, member, status }: SnapshotMember,
  signal: AbortSignal,
): Promise<void> {
  const bytesMax = Math.max(status.dbSizeBytes, quotaBytes * QUOTA_SHARE_MAX);
  while (!signal.aborted) {
    await clock.pause(QUOTA_POLL_MS, signal);
    const answer = await maintenance.status(clientUrl, signal);
    if (answer.kind === 'answered' && answer.value.dbSizeBytes > bytesMax) {
      throw new Error(
        `an interim snapshot was abandoned, because the database of ${member.name} grew toward its quota while the snapshot was read; raise the quota, or restores will replay more changes`,
      );
    }
  }
}
