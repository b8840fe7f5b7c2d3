/** Takes one backup: chooses a member, requests its snapshot, and stores the snapshot. */

import type { MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import { type SnapshotApi, SnapshotInterruptedError } from '../../adapters/etcd/snapshot-api.ts';
import type { ChangesApi } from '../../adapters/etcd/watch-changes-api.ts';
import { folderOf, historyIdOf, snapshotNameOf } from '../../backup-catalog/backup-names.ts';
import { sinceMsOf } from '../../backup-catalog/backup-revision-history.ts';
import { readEndOfHistory } from '../../backup-catalog/list-stored-backups.ts';
import type { BackupManifest, SnapshotDocuments } from '../../backup-catalog/manifest.ts';
import { selectRestorePoint } from '../../backup-catalog/select-restore-point.ts';
import type { EtcdId } from '../../model/member.ts';
import { signalWithTimeout, withAbortScope } from '../../runtime/abort-signals.ts';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { type Clock, systemClock } from '../../runtime/clock.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { type KeyedStore, keyIdsOf } from '../backup-format/encryption.ts';
import {
  type Continuity,
  continuityOf,
  readContinuedHistory,
} from '../continuous-backup/detect-cluster-divergence.ts';
import { releaseInterimSnapshots } from '../retention/prune-backups.ts';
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
    /** Returns the history that the backup continues. Without it, the backup starts timeline 1. */
    readonly continuityOf?: (source: SnapshotMember) => Promise<Pick<Continuity, 'history' | 'timeline'>>;
    /** Returns the spec and the Secrets to store with the snapshot of a member that runs `version`. */
    readonly documents?: ((version: string) => Promise<SnapshotDocuments | undefined>) | undefined;
    /** The wall clock. */
    readonly nowMs: () => number;
    /** Called with the chosen member before the snapshot starts. */
    readonly onMember?: (source: SnapshotMember) => void;
  };

/** What is known about the cluster before any member is contacted. */
export type BackedUpCluster = Omit<BackupManifest['cluster'], 'id' | 'timeline' | 'since'> &
  Pick<BackupManifest, 'purpose' | 'takenBy' | 'isBase'> & {
    /** The only cluster ID that is backed up. */
    readonly id?: string;
    readonly isContinuous?: boolean;
    readonly clientUrls: readonly string[];
    readonly schedule: string | null;
  };

const MEMBERS_TRIED_MAX = 3;
/** Enough to hash 8 GiB. A member that has stopped responding must not delay a backup for longer. */
const HASH_MS_MAX = 120_000;

/** Takes and stores a backup of `cluster`. Returns the manifest after the backup was read back from the store. */
export async function takeBackup(
  deps: TakeBackupDeps,
  cluster: BackedUpCluster,
  signal: AbortSignal,
): Promise<BackupManifest> {
  const failures = new Map<EtcdId, string>();
  while (failures.size < MEMBERS_TRIED_MAX) {
    const source = await findMember(deps, cluster.clientUrls, signal, [...failures.keys()]).catch(
      (error: unknown) => {
        if (failures.size === 0) {
          throw error;
        }
      },
    );
    if (source === undefined) {
      break;
    }

    try {
      return await withAbortScope(signal, (scope, stop) =>
        backUpMember(deps, cluster, source, scope).finally(stop),
      );
    } catch (error) {
      if (!(error instanceof SnapshotInterruptedError)) {
        throw error;
      }
      failures.set(source.member.id, `from ${source.member.name}: ${errorText(error)}`);
    }
  }

  throw new NoMemberError(`failed to get a snapshot ${[...failures.values()].join('; and ')}`);
}

async function backUpMember(
  deps: TakeBackupDeps,
  cluster: BackedUpCluster,
  source: SnapshotMember,
  signal: AbortSignal,
): Promise<BackupManifest> {
  const { name, namespace, uid, generation, parent, replaces, createdAt, usedRestores } = cluster;
  const { schedule, isContinuous, isBase, purpose = 'OnDemand', takenBy } = cluster;
  const { clientUrl, clusterId: id, status } = source;
  requireCluster(cluster, id);
  deps.onMember?.(source);
  const { history, timeline = 1 } = (await deps.continuityOf?.(source)) ?? {};
  const documents = await deps.documents?.(status.version);

  const snapshot = await deps.snapshots.snapshot(clientUrl, signal);
  if (snapshot.kind === 'unknown') {
    throw new SnapshotInterruptedError(snapshot.why);
  }
  // The content of a snapshot is fixed once its first bytes arrive.
  const bytes = await afterFirstChunk(snapshot.value.bytes);

  const takenAtMs = deps.nowMs();
  const origin: SnapshotOrigin = {
    takenAt: new Date(takenAtMs).toISOString(),
    cluster: {
      name,
      namespace,
      uid,
      generation,
      id,
      ...(timeline === 1 ? {} : { timeline }),
      ...(parent === undefined ? {} : { parent }),
      ...(replaces && { replaces }),
      ...(createdAt && { createdAt }),
      ...(usedRestores && { usedRestores }),
      since: new Date(Math.min(takenAtMs, history ? sinceMsOf(history) : Infinity)).toISOString(),
    },
    schedule,
    ...(isContinuous === true ? { continuous: true } : {}),
    ...(isBase && { isBase }),
    ...(history?.takeover && {
      takeover: { time: history.takeover.time, revision: history.takeover.revision },
    }),
    ...(documents && { documents }),
    ...(schedule === null ? { purpose, ...(takenBy && { takenBy }) } : {}),
    etcd: {
      version: status.version,
      memberId: status.memberId,
      revision: Number(snapshot.value.revision),
      hash: null,
    },
  };
  return storeSnapshot(
    deps,
    deps.nameOf(origin),
    bytes,
    origin,
    signal,
    readHash(deps, source, origin, signal),
  );
}

/** The cluster that a Pod was created for no longer exists. */
export class ClusterGoneError extends Error {
  readonly code = 'BACKUP_CLUSTER_GONE';
}

/** A cluster that is re-created or restored has the same addresses. @throws ClusterGoneError */
export function requireCluster({ name, id }: Pick<BackedUpCluster, 'name' | 'id'>, found: EtcdId): void {
  if (id !== undefined && id !== found) {
    throw new ClusterGoneError(
      `${name} now has the cluster ID ${found} instead of ${id}, because it was re-created or restored; nothing was stored, so start another backup`,
    );
  }
}

async function afterFirstChunk(bytes: ByteStream): Promise<ByteStream> {
  const chunks = bytes[Symbol.asyncIterator]();
  const first = await chunks.next();
  return (async function* () {
    yield* first.done === true ? [] : [first.value];
    yield* { [Symbol.asyncIterator]: () => chunks };
  })();
}

/**
 * Reads the hash right after the snapshot has started, so that both almost always have the same compaction revision.
 * A second member is asked too, because the source alone cannot show that it differs from the others. A hash blocks its
 * member, so interim snapshots, which can be frequent, have no witness.
 */
async function readHash(
  { maintenance }: TakeBackupDeps,
  { clientUrl, witness }: SnapshotMember,
  { purpose, etcd: { revision } }: SnapshotOrigin,
  signal: AbortSignal,
): Promise<BackupManifest['etcd']['hash']> {
  const hashOf = async (url: string) => {
    const scope = signalWithTimeout(signal, HASH_MS_MAX);
    // etcd hashes its compaction revision correctly only if it is asked for the latest revision.
    const status = await maintenance.status(url, scope);
    const isIdle = status.kind === 'answered' && status.value.revision === BigInt(revision);
    const latest = isIdle ? await maintenance.hashKv(url, 0n, scope) : undefined;
    const answer =
      latest?.kind === 'answered' && latest.value.revision === BigInt(revision)
        ? latest
        : await maintenance.hashKv(url, BigInt(revision), scope);
    return answer.kind === 'answered'
      ? { value: answer.value.hash, revision, compactRevision: Number(answer.value.compactRevision) }
      : null;
  };
  const hash = await hashOf(clientUrl);
  if (hash === null || witness === undefined || purpose === 'Interim') {
    return hash;
  }
  const second = await hashOf(witness.clientUrl);
  return second?.compactRevision === hash.compactRevision
    ? { ...hash, witness: { memberId: witness.memberId, agrees: second.value === hash.value } }
    : hash;
}

type CatalogedBackupDeps = Omit<TakeBackupDeps, 'nameOf' | 'continuityOf'> & { readonly changes: ChangesApi };

/** Stores a backup in the history that the cluster continues, or starts a new history if the cluster was rolled back. */
export async function takeCatalogedBackup(
  deps: CatalogedBackupDeps,
  cluster: BackedUpCluster,
  signal: AbortSignal,
): Promise<BackupManifest> {
  const compare = async (source: SnapshotMember): Promise<Continuity> => {
    const history = await readContinuedHistory(deps, folderOf(cluster), source, signal);
    return continuityOf({ ...deps, toleratesFailure: true }, history, source, signal);
  };
  const take = (): Promise<BackupManifest> =>
    takeBackup({ ...deps, nameOf: snapshotNameOf, continuityOf: compare }, cluster, signal);

  const manifest = await take().catch(async (error: unknown) => {
    if (
      errorCode(error) === 'STORE_FULL' &&
      (await releaseInterimSnapshots(deps.store, folderOf(cluster), signal))
    ) {
      return take();
    }
    throw error;
  });
  await findAsRestoreDoes(deps, manifest, signal);
  return manifest;
}

/** The store has accepted a backup that a restore would not find. */
class BackupNotFoundError extends Error {
  readonly code = 'BACKUP_NOT_LISTED';
}

/** The listing of some stores lags behind their writes. */
const LISTING_DELAYS_MS = [500, 2_000, 5_000];

/** Waits until a restore of the backup's revision would use the backup. @throws BackupNotFoundError */
export async function findAsRestoreDoes(
  { store, key, clock = systemClock }: KeyedStore & { readonly clock?: Pick<Clock, 'pause'> },
  { cluster, etcd, stored }: BackupManifest,
  signal: AbortSignal,
): Promise<void> {
  const revision = BigInt(etcd.revision);
  const request = {
    place: `${store.place}${folderOf(cluster)}`,
    history: historyIdOf(cluster),
    target: { kind: 'revision', revision },
    keyIds: keyIdsOf(key),
  } as const;

  for (let attempt = 0; ; attempt++) {
    const end = await readEndOfHistory(store, folderOf(cluster), { clusterId: cluster.id }, signal);
    const why = await selectRestorePoint(end ? [end] : [], request, async () => revision).then(
      ({ routes }) =>
        routes.some(({ snapshot }) => snapshot.objects.includes(stored.name))
          ? undefined
          : 'the listing lacks it',
      errorText,
    );
    if (why === undefined) {
      return;
    }
    const delayMs = LISTING_DELAYS_MS[attempt];
    if (delayMs === undefined) {
      throw new BackupNotFoundError(
        `${store.place}${stored.name} was stored, but a restore would not find it: ${why}; use a backup store that lists new objects by prefix and delimiter`,
      );
    }
    await clock.pause(delayMs, signal);
  }
}
