/** Finds out, without downloading the data, what a restore into a new cluster would get. The plugin uses this too. */

import { locateSnapshot, manifestNameFor } from '../../backup-catalog/backup-names.ts';
import { isUsable, type RevisionHistory } from '../../backup-catalog/backup-revision-history.ts';
import { ignoring } from '../../backup-catalog/catalog-errors.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { readManifest } from '../../backup-catalog/read-backup-manifest.ts';
import { pointOfSegment, pointOfSnapshot, rangesOf } from '../../backup-catalog/restorable-ranges.ts';
import { selectHistory } from '../../backup-catalog/select-history-to-restore.ts';
import type { RecordedSelection } from '../../model/restore-progress-record.ts';
import { withVersionOfBackup } from '../../resources/restore/cluster-template.ts';
import type { BackupPick } from '../../resources/restore/restore-job-config.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { readDocumentsSince } from '../backup-format/cluster-documents.ts';
import type { KeyedStore } from '../backup-format/encryption.ts';
import { chooseSnapshotAndChanges, resolveBackupPath } from './choose-snapshot-and-changes.ts';

type InspectDeps = KeyedStore & {
  /** Whether to use the newest complete state if later objects are missing, as in a replicated bucket that lags. */
  readonly toleratesGaps: boolean;
  readonly selectWith?: string | undefined;
};

type Found = {
  readonly manifest: BackupManifest;
  /** Undefined for a snapshot that was selected by name. */
  readonly selection?: RecordedSelection;
  /** The time of the newest write that the backup history can restore. */
  readonly newestMs: number;
  /** Changes of the spec up to this time belong to the restored point. Infinity for the latest state. */
  readonly untilMs: number;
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
  const { manifest, untilMs } = found;
  const { stored, cluster, etcd } = manifest;
  const folder = locateSnapshot(stored.name)?.folder;
  const place =
    folder === undefined || cluster.uid === null ? undefined : { ...deps, folder, clusterUid: cluster.uid };

  const readSpec = async () => {
    const { own, later } = (place && (await readDocumentsSince(place, 'spec', found, signal))) ?? {};
    const spec = later ?? own;
    // An earlier release stores the next version before the upgrade, and has no documents in its manifests.
    return spec && withVersionOfBackup(spec, etcd.version, own !== undefined || untilMs === Infinity);
  };
  // Clients have the newest credentials, whichever point is restored.
  const readSecrets = async () => {
    const period = { manifest, untilMs: Infinity };
    const { own, later } = (place?.key && (await readDocumentsSince(place, 'secrets', period, signal))) ?? {};
    return (own ?? later) && { ...own, ...later };
  };
  return { ...found, folder, readSpec, readSecrets };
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
  return (
    manifest && {
      manifest,
      newestMs: Date.parse(manifest.takenAt),
      untilMs: Date.parse(manifest.takenAt),
      remarks: [],
    }
  );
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
    const [{ snapshot, segments } = { snapshot: undefined, segments: [] }] = routes;
    const { manifest } = snapshot ?? {};
    const revisionMs = segments.at(-1)?.lastSeenAtMs ?? snapshot?.takenAtMs ?? 0;
    return (
      manifest && {
        manifest,
        selection: { history: history.id, snapshot: manifest.stored.name, revision: Number(revision) },
        newestMs: newestMsOf(history),
        untilMs: isLatest ? Infinity : (pick.untilMs ?? revisionMs),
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
    const untilRevision = Number(rangesOf(history).at(-1)?.last.revision ?? 0);
    if (untilRevision === 0) {
      throw error;
    }

    const found = await findNewest(deps, { ...pick, history: history.id, untilRevision }, signal);
    const gap = `Objects after revision ${untilRevision} are missing or damaged, so later writes cannot be restored. If the bucket is a replica, they may still arrive.`;
    return found && { ...found, hasGap: true, untilMs: Infinity, remarks: [...found.remarks, gap] };
  }
}

/** Returns a time up to which all writes can be restored. A late segment only says when its changes arrived. */
function newestMsOf(history: RevisionHistory): number {
  const { revision = 0n } = rangesOf(history).at(-1)?.last ?? {};
  return (
    [
      ...history.snapshots.filter(isUsable).map(pointOfSnapshot),
      ...history.segments.filter(({ isLate }) => !isLate).map(pointOfSegment),
    ]
      .filter((point) => point.revision <= revision)
      .toSorted((a, b) => Number(a.revision - b.revision) || a.timeMs - b.timeMs)
      .at(-1)?.timeMs ?? 0
  );
}
