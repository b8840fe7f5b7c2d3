/** Takes one backup: chooses a member, requests its snapshot, and stores the snapshot. */

import type { MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import type { SnapshotApi } from '../../adapters/etcd/snapshot-api.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import type { EtcdId } from '../../model/member.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import {
  type FindMemberDeps,
  findMember,
  NoMemberError,
  type SnapshotMember,
} from './query-snapshot-candidates.ts';
import { type SnapshotOrigin, type StoreSnapshotDeps, storeSnapshot } from './store-snapshot.ts';

export type TakeBackupDeps = FindMemberDeps &
  StoreSnapshotDeps & {
    readonly maintenance: Pick<MaintenanceApi, 'status' | 'hashKv'>;
    readonly snapshots: SnapshotApi;
    /** Returns the name of the backup; see `snapshotNameOf`. */
    readonly nameOf: (origin: SnapshotOrigin) => string;
    /** Returns the timeline that the backup belongs to. Without it, the timeline is 1. */
    readonly timelineOf?: (source: SnapshotMember) => Promise<number>;
    /** The wall clock. */
    readonly nowMs: () => number;
    /** Called with the chosen member before the snapshot starts. */
    readonly onMember: (source: SnapshotMember) => void;
  };

/** What is known about the cluster before any member is contacted. */
export type BackedUpCluster = Omit<BackupManifest['cluster'], 'id' | 'timeline'> & {
  /** The cluster ID that `generation` and `parent` belong to. */
  readonly id?: string;
  readonly isContinuous?: boolean;
  readonly clientUrls: readonly string[];
  readonly schedule: string | null;
};

/** Takes and stores a backup of `cluster`. Returns the manifest after the backup was read back from the store. */
export async function takeBackup(
  deps: TakeBackupDeps,
  { clientUrls, schedule, isContinuous, ...cluster }: BackedUpCluster,
  signal: AbortSignal,
): Promise<BackupManifest> {
  const source = await findMember(deps, clientUrls, signal);
  deps.onMember(source);
  const { clientUrl, clusterId, status } = source;
  const timeline = (await deps.timelineOf?.(source)) ?? 1;
  const hash = await deps.maintenance.hashKv(clientUrl, 0n, signal);
  const snapshot = await deps.snapshots.snapshot(clientUrl, signal);
  if (snapshot.kind === 'unknown') {
    throw new NoMemberError(`failed to get a snapshot from ${source.member.name}: ${snapshot.why}`);
  }
  const { bytes, revision } = snapshot.value;
  const origin: SnapshotOrigin = {
    takenAt: timestampOf(deps.nowMs()),
    cluster: { ...identityOf(cluster, clusterId), ...(timeline === 1 ? {} : { timeline }) },
    schedule,
    ...(isContinuous === true ? { continuous: true } : {}),
    etcd: {
      version: status.version,
      memberId: status.memberId,
      revision: Number(revision),
      hash:
        hash.kind === 'unknown'
          ? null
          : {
              value: hash.value.hash,
              revision: Number(hash.value.revision),
              compactRevision: Number(hash.value.compactRevision),
            },
    },
  };
  return storeSnapshot(deps, deps.nameOf(origin), bytes, origin, signal);
}

/**
 * Returns the cluster identity for the manifest. A Pod that started before a restore completed finds a new cluster ID.
 * That ID belongs to the next generation, whose parent the Pod does not know.
 */
function identityOf(
  { name, namespace, uid, generation, parent, id: known }: Omit<BackedUpCluster, 'clientUrls' | 'schedule'>,
  id: EtcdId,
): BackupManifest['cluster'] {
  return known === undefined || known === id
    ? { name, namespace, uid, generation, id, ...(parent === undefined ? {} : { parent }) }
    : { name, namespace, uid, generation: generation + 1, id };
}
