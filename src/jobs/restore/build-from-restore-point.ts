/** Builds the data directory for the backup or point in time that a restore selects. */

import {
  historyIdOf,
  locateSnapshot,
  MANIFEST_EXTENSION,
  manifestNameFor,
  readSnapshotName,
} from '../../backup-catalog/backup-names.ts';
import { isUsable } from '../../backup-catalog/backup-revision-history.ts';
import { NoBackupError } from '../../backup-catalog/catalog-errors.ts';
import { estimateHighestRevision } from '../../backup-catalog/estimate-highest-revision.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { readManifest } from '../../backup-catalog/read-backup-manifest.ts';
import { isSameSelection, type RecordedSelection } from '../../model/restore-progress-record.ts';
import type { BackupPick } from '../../resources/restore/restore-job-config.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { readChanges } from '../continuous-backup/read-stored-changes.ts';
import type { BuildDataDeps, BuildDataOptions, BuiltDatabase } from './build-data-directory.ts';
import { buildData } from './build-data-directory.ts';
import type { SnapshotRules } from './build-from-snapshot-file.ts';
import { buildFromSnapshotFile } from './build-from-snapshot-file.ts';
import { chooseSnapshotAndChanges, resolveBackupPath } from './choose-snapshot-and-changes.ts';
import type { Replay } from './replay-changes.ts';

type BuildSelectedDeps = BuildDataDeps &
  Pick<Replay, 'batchBytes'> & {
    /** If set, a named file without a manifest is restored as the snapshot of another tool. */
    readonly snapshot?: SnapshotRules | undefined;
    /** What an earlier attempt of this restore selected. */
    readonly pinned?: RecordedSelection | undefined;
    readonly selectWith?: string | undefined;
    /** Records the selection. Called before a backup is downloaded. */
    readonly onSelected?: (selection: RecordedSelection) => Promise<void>;
    /** The directory with the backups of earlier clusters that had the name of the restored cluster. */
    readonly targetFolder?: string | undefined;
  };

export type BuiltData = BuiltDatabase & {
  /** The manifest of the snapshot that was used. Undefined for the snapshot of another tool. */
  readonly manifest: BackupManifest | undefined;
  readonly selection?: RecordedSelection;
  /** The revision floor that was applied, if the store has raised it. */
  readonly revisionFloor?: number;
  /** Set if two members had different keys at the last backup that compared them. */
  readonly dispute?: string | undefined;
  /** Sentences about backups that were passed over. */
  readonly remarks: readonly string[];
};

/** Errors that affect only one snapshot. An older snapshot with more replayed changes might still work. */
const SNAPSHOT_ERRORS = ['BACKUP_UNFIT', 'BACKUP_DAMAGED', 'SNAPSHOT_UNUSABLE', 'STORE_OBJECT_MISSING'];

/** Builds the data from a named backup, or from a restore point that the catalog resolves. */
export async function buildFromRestorePoint(
  deps: BuildSelectedDeps,
  requested: BackupPick,
  options: BuildDataOptions,
  workFolder: string,
  signal: AbortSignal,
): Promise<BuiltData> {
  const { store, batchBytes, pinned } = deps;
  const pick = await resolveBackupPath(store, requested, signal);
  if (pick.kind === 'named') {
    return buildNamed(deps, { ...pick, name: pinned?.snapshot ?? pick.name }, options, workFolder, signal);
  }

  const { history, revision, isExact, routes, remark } = await chooseSnapshotAndChanges(
    deps,
    pick,
    Date.now(),
    signal,
  );
  const snapshot = routes[0]?.snapshot.manifest.stored.name ?? '';
  const selection = pinned ?? { history: history.id, snapshot, revision: Number(revision) };
  await deps.onSelected?.(selection);

  const revisionFloor = await revisionFloorOf(deps, snapshot, options, signal);
  const floored = { ...options, revisionFloor };

  const errors: unknown[] = [];
  for (const { snapshot: base, segments } of routes) {
    const { manifest } = base;
    const changesAfter = (from: bigint) => readChanges(deps, history.clusterId, segments, from, signal);
    const replay = isExact || segments.length > 0 ? { revision, changesAfter, batchBytes } : undefined;

    try {
      const built = await buildData(deps, manifest, floored, workFolder, signal, replay);
      const fallback = errors
        .slice(0, 1)
        .map((error) => `A newer snapshot could not be used: ${errorText(error)}.`);
      return {
        ...built,
        manifest,
        selection,
        revisionFloor,
        dispute: disputeOf(
          history.snapshots.filter(isUsable).map((each) => each.manifest),
          revision,
        ),
        remarks: [...(remark ? [remark] : []), ...fallback],
      };
    } catch (error) {
      if (!SNAPSHOT_ERRORS.includes(errorCode(error) ?? '')) {
        throw error;
      }
      errors.push(error);
    }
  }
  throw errors[0];
}

function disputeOf(manifests: readonly BackupManifest[], revision: bigint): string | undefined {
  const { etcd, stored } =
    manifests.findLast(({ etcd }) => etcd.hash?.witness !== undefined && etcd.revision <= revision) ?? {};
  return etcd?.hash?.witness?.agrees === false
    ? `${stored?.name} was taken from member ${etcd.memberId}, whose keys at revision ${etcd.hash.revision} differed from those of member ${etcd.hash.witness.memberId}; one of the two has corrupted data, so compare the members with \`etcdctl endpoint hashkv --cluster\`, and take a new backup after the repair`
    : undefined;
}

/** The record of a cluster's revisions is lost with the cluster, so the store is asked as well. */
async function revisionFloorOf(
  { store, targetFolder }: BuildSelectedDeps,
  snapshot: string,
  { bumpsRevision, revisionFloor = 0 }: BuildDataOptions,
  signal: AbortSignal,
): Promise<number> {
  const folders = [locateSnapshot(snapshot)?.folder, targetFolder].filter((each) => each !== undefined);
  return bumpsRevision
    ? Math.max(revisionFloor, await estimateHighestRevision(store, folders, Date.now(), signal))
    : revisionFloor;
}

async function buildNamed(
  deps: BuildSelectedDeps,
  pick: Extract<BackupPick, { kind: 'named' }>,
  options: BuildDataOptions,
  workFolder: string,
  signal: AbortSignal,
): Promise<BuiltData> {
  const { store, snapshot: rules } = deps;
  // A backup of a schedule is verified only after its manifest is written, so it never counts without one.
  const mayBeForeign =
    rules !== undefined &&
    pick.history === undefined &&
    readSnapshotName(pick.name) === undefined &&
    !pick.name.endsWith(MANIFEST_EXTENSION);
  const manifest = await readManifest(store, manifestNameFor(pick.name), signal).catch((error: unknown) => {
    if (!mayBeForeign || !['STORE_OBJECT_MISSING', 'BACKUP_MISSING'].includes(errorCode(error) ?? '')) {
      throw error;
    }
    return { rules, error };
  });

  const revisionFloor = await revisionFloorOf(deps, pick.name, options, signal);
  const floored = { ...options, revisionFloor };
  const common = { revisionFloor, remarks: [] };

  if ('rules' in manifest) {
    const bytes = await store.read(pick.name, signal).catch((error: unknown) => {
      throw errorCode(manifest.error) === 'BACKUP_MISSING' ? manifest.error : error;
    });
    const file = { title: `${store.place}${pick.name}`, bytes, rules: manifest.rules };
    const revision = await buildFromSnapshotFile(deps, file, floored, workFolder, signal);
    const selection = await confirmSelection(deps, { snapshot: pick.name, revision: Number(revision) });
    return { ...common, manifest: undefined, revision, comparedRevision: undefined, selection };
  }

  const history = historyIdOf(manifest.cluster);
  if (pick.history !== undefined && pick.history.toLowerCase() !== history) {
    throw new NoBackupError(
      `${manifest.stored.name} belongs to backup history ${history}, not to ${pick.history}`,
    );
  }
  const selection = await confirmSelection(deps, {
    history,
    snapshot: manifest.stored.name,
    revision: manifest.etcd.revision,
  });
  const built = await buildData(deps, manifest, floored, workFolder, signal);
  return { ...common, ...built, manifest, selection, dispute: disputeOf([manifest], built.revision) };
}

/** Other tools overwrite their files, so a name can mean other data in a later attempt. */
async function confirmSelection(
  { pinned, onSelected }: BuildSelectedDeps,
  found: RecordedSelection,
): Promise<RecordedSelection> {
  if (pinned !== undefined && !isSameSelection(pinned, found)) {
    throw new NoBackupError(
      `${found.snapshot} was replaced while the restore ran: it had revision ${pinned.revision}, and now has revision ${found.revision}`,
    );
  }
  await onSelected?.(pinned ?? found);
  return pinned ?? found;
}

/** Returns a sentence that says what was compared with the cluster's own data, and what was not. */
export function describeComparison({ manifest, revision, comparedRevision }: BuiltData): string {
  if (manifest === undefined) {
    return '';
  }
  if (comparedRevision === undefined) {
    return 'The checksums are correct, but the keys were not compared with a hash from the cluster.';
  }
  const rest =
    comparedRevision < revision
      ? ` Revisions ${comparedRevision + 1n} to ${revision} were verified by checksums only.`
      : '';
  return `The hash of all keys and values at revision ${comparedRevision} matches the hash that the cluster reported.${rest}`;
}
