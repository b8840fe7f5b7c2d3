/** Builds the data directory for the backup or point in time that a restore selects. */

import { BACKUP_EXTENSIONS, historyIdOf, MANIFEST_EXTENSION } from '../../backup-catalog/backup-names.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { NoBackupError, readManifest } from '../../backup-catalog/read-backup-manifest.ts';
import type { BackupPick } from '../../resources/restore/restore-job-config.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { readChanges } from '../continuous-backup/read-stored-changes.ts';
import type { BuildDataDeps, BuildDataOptions } from './build-data-directory.ts';
import { buildData } from './build-data-directory.ts';
import { planSource } from './choose-snapshot-and-changes.ts';
import type { Replay } from './replay-changes.ts';
import { resolveBackupPath } from './resolve-backup-path.ts';

type BuildSelectedDeps = BuildDataDeps & Pick<Replay, 'etcd' | 'batchBytes'>;

export type BuiltData = {
  /** The manifest of the snapshot that was used. */
  readonly manifest: BackupManifest;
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
    const manifest = await readManifest(
      store,
      `${pick.name.replace(BACKUP_EXTENSIONS, '')}${MANIFEST_EXTENSION}`,
      signal,
    );
    const history = historyIdOf(manifest.cluster);
    if (pick.history !== undefined && pick.history.toLowerCase() !== history) {
      throw new NoBackupError(
        `${manifest.stored.name} belongs to backup history ${history}, not to ${pick.history}`,
      );
    }
    await buildData(deps, manifest, options, workFolder, signal);
    return { manifest, revision: BigInt(manifest.etcd.revision) };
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
