/** Connects the archive to a real cluster and the system clock. */

import type { ChangesApi } from '../../adapters/etcd/watch-changes-api.ts';
import { snapshotNameOf } from '../../backup-catalog/backup-names.ts';
import { systemClock } from '../../runtime/clock.ts';
import type { SnapshotMember } from '../backup/query-snapshot-candidates.ts';
import { findMember } from '../backup/query-snapshot-candidates.ts';
import type { BackedUpCluster, TakeBackupDeps } from '../backup/take-backup.ts';
import { takeBackup } from '../backup/take-backup.ts';
import type { ArchiveNotification, RecordDeps } from './continuous-backup-loop.ts';
import { recordChanges } from './continuous-backup-loop.ts';

type RecordClusterDeps = Pick<
  TakeBackupDeps,
  'members' | 'maintenance' | 'snapshots' | 'store' | 'key' | 'compression'
> & {
  readonly changes: ChangesApi;
  readonly maxLagMs: number;
  /** Returns the client URLs at which members might currently be reachable. */
  readonly clientUrls: (signal: AbortSignal) => Promise<readonly string[]>;
  readonly onNotification: (news: ArchiveNotification) => void;
};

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
  const noCallbacks = { onMember: () => {}, onProgress: () => {} };
  return recordChanges(
    {
      ...deps,
      ...time,
      findMember: async (scope) => findMember(deps, await clientUrls(scope), scope),
      takeSnapshot: async ({ clusterId }, timeline, scope) => {
        const timelineOf = async (source: SnapshotMember): Promise<number> =>
          source.clusterId === clusterId ? timeline : 1;
        const options = { ...deps, ...noCallbacks, timelineOf, nameOf: snapshotNameOf, nowMs: time.wallMs };
        return takeBackup(
          options,
          { ...cluster, isContinuous: true, clientUrls: await clientUrls(scope) },
          scope,
        );
      },
    },
    cluster,
    signal,
  );
}
