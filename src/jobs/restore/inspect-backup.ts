/** Finds out, without downloading the data, what a restore into a new cluster would get. The plugin uses this too. */

import { locateSnapshot, manifestNameFor } from '../../backup-catalog/backup-names.ts';
import type { RevisionHistory } from '../../backup-catalog/backup-revision-history.ts';
import { HistoryAmbiguousError, ignoring } from '../../backup-catalog/catalog-errors.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { readManifest } from '../../backup-catalog/read-backup-manifest.ts';
import { rangesOf } from '../../backup-catalog/restorable-ranges.ts';
import { selectHistory } from '../../backup-catalog/select-history-to-restore.ts';
import type { RecordedSelection } from '../../model/restore-progress-record.ts';
import type { BackupPick } from '../../resources/restore/restore-job-config.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { readDocument } from '../backup-format/cluster-documents.ts';
import type { KeyedStore } from '../backup-format/encryption.ts';
import { chooseSnapshotAndChanges, resolveBackupPath } from './choose-snapshot-and-changes.ts';

type InspectDeps = KeyedStore & {
  /** Whether to use the newest complete state if later objects are missing, as in a replicated bucket that lags. */
  readonly toleratesGaps: boolean;
};

type Found = {
  readonly manifest: BackupManifest;
  /** Undefined for a snapshot that was selected by name. */
  readonly selection?: RecordedSelection;
  /** The time of the newest write that the backup history can restore. */
  readonly newestMs: number;
  /** Set if `selection` is before the newest objects. */
  readonly hasGap?: true;
  readonly remarks: readonly string[];
};

/** Returns undefined for a file without a manifest. Throws like `chooseSnapshotAndChanges` and `readDocument`. */
export async function inspectBackup(deps: InspectDeps, requested: BackupPick, signal: AbortSignal) {
  const pick = await resolveBackupPath(deps.store, requested, signal);
  const found = await (pick.kind === 'named'
    ? findNamed(deps, pick.name, signal)
    : findNewest(deps, pick, signal));
  if (found === undefined) {
    return undefined;
  }
  const { stored, cluster } = found.manifest;
  const folder = locateSnapshot(stored.name)?.folder;
  const place =
    folder === undefined || cluster.uid === null ? undefined : { ...deps, folder, clusterUid: cluster.uid };
  return {
    ...found,
    folder,
    readSpec: async () => place && (await readDocument(place, 'spec', signal))?.content,
    readSecrets: async () => (place?.key === undefined ? undefined : readDocument(place, 'secrets', signal)),
  };
}

async function findNamed(
  { store }: InspectDeps,
  name: string,
  signal: AbortSignal,
): Promise<Found | undefined> {
  // The restore itself tells the snapshot of another tool from a wrong path.
  const manifest = await readManifest(store, manifestNameFor(name), signal).catch(
    ignoring('STORE_OBJECT_MISSING', 'BACKUP_MISSING'),
  );
  return manifest && { manifest, newestMs: Date.parse(manifest.takenAt), remarks: [] };
}

async function findNewest(
  deps: InspectDeps,
  pick: Extract<BackupPick, { readonly kind: 'newest' }>,
  signal: AbortSignal,
): Promise<Found | undefined> {
  const isLatest = (pick.untilMs ?? pick.untilRevision) === undefined;
  try {
    const { history, revision, routes, remark } = await chooseSnapshotAndChanges(
      deps,
      pick,
      Date.now(),
      signal,
    );
    const { manifest } = routes[0]?.snapshot ?? {};
    if (isLatest) {
      refuseSuperseded(history, pick);
    }
    return (
      manifest && {
        manifest,
        selection: { history: history.id, snapshot: manifest.stored.name, revision: Number(revision) },
        newestMs: rangesOf(history).at(-1)?.last.timeMs ?? 0,
        remarks: remark === undefined ? [] : [remark],
      }
    );
  } catch (error) {
    if (
      !deps.toleratesGaps ||
      !isLatest ||
      !['POINT_MISSING', 'BACKUP_DAMAGED'].includes(errorCode(error) ?? '')
    ) {
      throw error;
    }

    const { histories } = await readCatalog(deps.store, pick.folder, signal);
    const history = selectHistory(histories, {
      ...pick,
      place: deps.store.place,
      target: { kind: 'latest' },
    });
    refuseSuperseded(history, pick);
    const untilRevision = Number(rangesOf(history).at(-1)?.last.revision ?? 0);
    if (untilRevision === 0) {
      throw error;
    }

    const found = await findNewest(deps, { ...pick, history: history.id, untilRevision }, signal);
    const gap = `Objects after revision ${untilRevision} are missing or damaged, so later writes cannot be restored. If the bucket is a replica, they may still arrive.`;
    return found && { ...found, hasGap: true, remarks: [...found.remarks, gap] };
  }
}

/** The successor has newer data, but its backups can be in another directory or store. */
function refuseSuperseded({ id, takeover }: RevisionHistory, { history }: BackupPick): void {
  if (takeover !== undefined && history === undefined) {
    throw new HistoryAmbiguousError(
      `a restore took over from the backup history ${id} at ${takeover.time}, and this directory has no backups of the cluster that it created. Restore from the directory or bucket of that cluster, or accept the loss of its writes by selecting the history ${id}`,
    );
  }
}
