/** Takes one backup: chooses a member, requests its snapshot, and stores the snapshot. */

import type { MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import { type SnapshotApi, SnapshotInterruptedError } from '../../adapters/etcd/snapshot-api.ts';
import type { ChangesApi } from '../../adapters/etcd/watch-changes-api.ts';
import { folderOf, snapshotNameOf } from '../../backup-catalog/backup-names.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import type { EtcdId } from '../../model/member.ts';
import { signalWithTimeout, withAbortScope } from '../../runtime/abort-signals.ts';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { continuityOf, readContinuedHistory } from '../continuous-backup/detect-cluster-divergence.ts';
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
    /** Returns the timeline that the backup belongs to. Without it, the timeline is 1. */
    readonly timelineOf?: (source: SnapshotMember) => Promise<number>;
    /** The wall clock. */
    readonly nowMs: () => number;
    /** Called with the chosen member before the snapshot starts. */
    readonly onMember?: (source: SnapshotMember) => void;
  };

/** What is known about the cluster before any member is contacted. */
export type BackedUpCluster = Omit<BackupManifest['cluster'], 'id' | 'timeline'> &
  Pick<BackupManifest, 'purpose' | 'takenBy'> & {
    /** The cluster ID that `generation` and `parent` belong to. */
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
  { clientUrls: _urls, schedule, isContinuous, purpose = 'OnDemand', takenBy, ...cluster }: BackedUpCluster,
  source: SnapshotMember,
  signal: AbortSignal,
): Promise<BackupManifest> {
  deps.onMember?.(source);
  const { clientUrl, clusterId, status } = source;
  const timeline = (await deps.timelineOf?.(source)) ?? 1;

  const snapshot = await deps.snapshots.snapshot(clientUrl, signal);
  if (snapshot.kind === 'unknown') {
    throw new SnapshotInterruptedError(snapshot.why);
  }
  // The content of a snapshot is fixed once its first bytes arrive.
  const bytes = await afterFirstChunk(snapshot.value.bytes);

  const origin: SnapshotOrigin = {
    takenAt: new Date(deps.nowMs()).toISOString(),
    cluster: { ...identityOf(cluster, clusterId), ...(timeline === 1 ? {} : { timeline }) },
    schedule,
    ...(isContinuous === true ? { continuous: true } : {}),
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

type CatalogedBackupDeps = Omit<TakeBackupDeps, 'nameOf' | 'timelineOf'> & { readonly changes: ChangesApi };

/** Stores a backup in the history that the cluster continues, or starts a new history if the cluster was rolled back. */
export function takeCatalogedBackup(
  deps: CatalogedBackupDeps,
  cluster: BackedUpCluster,
  signal: AbortSignal,
): Promise<BackupManifest> {
  const timelineOf = async (source: SnapshotMember): Promise<number> => {
    const history = await readContinuedHistory(deps, folderOf(cluster), source, signal);
    return (await continuityOf({ ...deps, toleratesFailure: true }, history, source, signal)).timeline;
  };
  const take = (): Promise<BackupManifest> =>
    takeBackup({ ...deps, nameOf: snapshotNameOf, timelineOf }, cluster, signal);
  return take().catch(async (error: unknown) => {
    if (
      errorCode(error) === 'STORE_FULL' &&
      (await releaseInterimSnapshots(deps.store, folderOf(cluster), signal))
    ) {
      return take();
    }
    throw error;
  });
}
