/** One backup: the member to take it from, its snapshot, and the store it goes to. */

import type { MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import type { SnapshotApi } from '../../adapters/etcd/snapshot-api.ts';
import type { BackupManifest } from '../../catalog/manifest.ts';
import type { EtcdId } from '../../model/member.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import { type FindMemberDeps, findMember, NoMemberError, type Source } from './find-member.ts';
import { type SnapshotOrigin, type StoreSnapshotDeps, storeSnapshot } from './store-snapshot.ts';

export type TakeBackupDeps = FindMemberDeps &
  StoreSnapshotDeps & {
    readonly maintenance: Pick<MaintenanceApi, 'status' | 'hashKv'>;
    readonly snapshots: SnapshotApi;
    /** How the backup is to be called; see `snapshotNameOf`. */
    readonly nameOf: (origin: SnapshotOrigin) => string;
    /** Returns the timeline that the backup belongs to. Without it, the timeline is 1. */
    readonly timelineOf?: (source: Source) => Promise<number>;
    /** The wall clock. */
    readonly nowMs: () => number;
    /** Hears which member it is, before the first byte. */
    readonly onMember: (source: Source) => void;
  };

/** What is known of the cluster before anybody was asked. */
export type BackedUpCluster = Omit<BackupManifest['cluster'], 'id' | 'timeline'> & {
  /** The cluster ID that `generation` and `parent` belong to. */
  readonly id?: string;
  readonly isContinuous?: boolean;
  readonly clientUrls: readonly string[];
  readonly schedule: string | null;
};

/** Takes and stores a backup of `cluster`. What it returns was read back from the store. */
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
    throw new NoMemberError(`${source.member.name} gives no snapshot: ${snapshot.why}`);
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

/** A Pod that was started before a restore completed meets the next generation, and does not know its parent. */
function identityOf(
  { name, namespace, uid, generation, parent, id: known }: Omit<BackedUpCluster, 'clientUrls' | 'schedule'>,
  id: EtcdId,
): BackupManifest['cluster'] {
  return known === undefined || known === id
    ? { name, namespace, uid, generation, id, ...(parent === undefined ? {} : { parent }) }
    : { name, namespace, uid, generation: generation + 1, id };
}
