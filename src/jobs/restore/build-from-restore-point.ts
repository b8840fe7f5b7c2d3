/** Builds the data directory for the backup or point in time that a restore selects. */

import {
  BACKUP_EXTENSIONS,
  historyIdOf,
  MANIFEST_EXTENSION,
  readSnapshotName,
} from '../../backup-catalog/backup-names.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { NoBackupError, readManifest } from '../../backup-catalog/read-backup-manifest.ts';
import type { BackupPick } from '../../resources/restore/restore-job-config.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { readChanges } from '../continuous-backup/read-stored-changes.ts';
import type { BuildDataDeps, BuildDataOptions } from './build-data-directory.ts';
import { buildData } from './build-data-directory.ts';
import type { SnapshotRules } from './build-from-snapshot-file.ts';
import { buildFromSnapshotFile } from './build-from-snapshot-file.ts';
import { planSource } from './choose-snapshot-and-changes.ts';
import type { Replay } from './replay-changes.ts';
import { resolveBackupPath } from './resolve-backup-path.ts';

type BuildSelectedDeps = BuildDataDeps &
  Pick<Replay, 'etcd' | 'batchBytes'> & {
    /** If set, a named file without a manifest is restored as the snapshot of another tool. */
    readonly snapshot?: SnapshotRules | undefined;
  };

export type BuiltData = {
  /** The manifest of the snapshot that was used. Undefined for the snapshot of another tool. */
  readonly manifest: BackupManifest | undefined;
  /** The revision of the data before the revision bump. */
  readonly revision: bigint;
};

/** Errors that affect only one snapshot. An older snapshot with more replayed changes might still work. */
const SNAPSHOT_ERRORS = ['BACKUP_UNFIT', 'BACKUP_DAMAGED', 'SNAPSHOT_UNUSABLE', 'STORE_OBJECT_MISSING'];

/** Builds the data from a named backup, or from a restore point that the catalog resolves. */
export async function buildSelectedData(
  deps: BuildSelectedDeps,
  requested: BackupPick,
  options: BuildDataOptions,
  workFolder: string,
  signal: AbortSignal,
): Promise<BuiltData> {
  const { store, etcd, batchBytes } = deps;
  const pick = await resolveBackupPath(store, requested, signal);
  if (pick.kind === 'named') {
    return buildNamed(deps, pick, options, workFolder, signal);
  }
  const { history, revision, isExact, routes } = await planSource(deps, pick, Date.now(), signal);
  let firstError: unknown;
  for (const { snapshot, segments } of routes) {
    const changesAfter = (from: bigint) => readChanges(deps, history.clusterId, segments, from, signal);
    const replay = isExact || segments.length > 0 ? { etcd, revision, changesAfter, batchBytes } : undefined;
    try {
      await buildData(deps, snapshot.manifest, options, workFolder, signal, replay);
      return { manifest: snapshot.manifest, revision };
    } catch (error) {
      if (!SNAPSHOT_ERRORS.includes(errorCode(error) ?? '')) {
        throw error;
      }
      firstError ??= error;
    }
  }
  throw firstError;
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
  const manifestName = `${pick.name.replace(BACKUP_EXTENSIONS, '')}${MANIFEST_EXTENSION}`;
  const manifest = await readManifest(store, manifestName, signal).catch((error: unknown) => {
    if (!mayBeForeign || !['STORE_OBJECT_MISSING', 'BACKUP_MISSING'].includes(errorCode(error) ?? '')) {
      throw error;
    }
    return { rules, error };
  });
  if ('rules' in manifest) {
    const bytes = await store.read(pick.name, signal).catch((error: unknown) => {
      throw errorCode(manifest.error) === 'BACKUP_MISSING' ? manifest.error : error;
    });
    const file = { title: `${store.place}${pick.name}`, bytes, rules: manifest.rules };
    return {
      manifest: undefined,
      revision: await buildFromSnapshotFile(deps.etcdutl, file, options, workFolder, signal),
    };
  }
  const history = historyIdOf(manifest.cluster);
  if (pick.history !== undefined && pick.history.toLowerCase() !== history) {
    throw new NoBackupError(
      `${manifest.stored.name} belongs to backup history ${history}, not to ${pick.history}`,
    );
  }
  await buildData(deps, manifest, options, workFolder, signal);
  return { manifest, revision: BigInt(manifest.etcd.revision) };
}
