/** Builds a data directory from a snapshot that has no manifest, because another tool has written it. */

import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { revisionIn } from '../../adapters/etcd/etcdutl.ts';
import {
  readDatabaseFacts,
  readDatabaseProgress,
} from '../../adapters/etcd/read-offline-cluster-metadata.ts';
import { BackupDamagedError, BackupTooNewError } from '../../backup-catalog/catalog-errors.ts';
import { type EtcdVersion, parseEtcdVersion } from '../../model/etcd-version.ts';
import type { RestoreJobConfig } from '../../resources/restore/restore-job-config.ts';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import {
  type BuildDataDeps,
  type BuildDataOptions,
  buildFromDatabase,
  inWorkFolder,
} from './build-data-directory.ts';
import { SnapshotFileError, unpackSnapshot } from './unpack-snapshot.ts';

/** What the target cluster allows for such a snapshot. */
export type SnapshotRules = NonNullable<RestoreJobConfig['snapshot']>;

type SnapshotFile = {
  readonly title: string;
  readonly bytes: ByteStream;
  readonly rules: SnapshotRules;
};

/** A database consists of whole pages, and `etcdctl snapshot save` appends a SHA-256. etcdutl applies the same test. */
const SECTOR_BYTES = 512;
const HASH_BYTES = 32;

/** Returns the revision of the snapshot. See `buildData` for `workFolder`. */
export function buildFromSnapshotFile(
  programs: Pick<BuildDataDeps, 'etcdutl' | 'etcd'>,
  snapshot: SnapshotFile,
  options: BuildDataOptions,
  workFolder: string,
  signal: AbortSignal,
): Promise<bigint> {
  const { title, bytes, rules } = snapshot;
  return inWorkFolder(workFolder, async (folder) => {
    const file = join(folder, 'snapshot.db');
    await unpackSnapshot(bytes, { title, file, bytesMax: rules.bytesMax }, signal);
    try {
      await checkDatabase(file, snapshot, options.version);
      const { compactRevision } = await readDatabaseProgress(file);
      const last = await revisionIn(programs.etcdutl, file, signal);
      const revision = last > compactRevision ? last : compactRevision;
      const source = { title, file, revision, hash: undefined, skipsHashCheck: rules.skipsHashCheck };
      await buildFromDatabase({ ...programs, hasher: undefined }, source, options, folder, signal);
      return revision;
    } catch (error) {
      const isDamage =
        !signal.aborted && [undefined, 'SNAPSHOT_UNUSABLE', 'ERR_OUT_OF_RANGE'].includes(errorCode(error));
      throw isDamage ? new BackupDamagedError(`${title} cannot be restored: ${errorText(error)}`) : error;
    }
  });
}

async function checkDatabase(
  file: string,
  { title, rules }: SnapshotFile,
  version: EtcdVersion,
): Promise<void> {
  const { size } = await stat(file);
  if (size % SECTOR_BYTES !== HASH_BYTES && !rules.skipsHashCheck) {
    throw new SnapshotFileError(
      'SNAPSHOT_WITHOUT_HASH',
      `${title} does not end with the integrity hash that \`etcdctl snapshot save\` appends, so it is either a copied database file or truncated; a copied file needs skipHashCheck (--skip-hash-check on the command line)`,
    );
  }
  const { clusterVersion, isAuthEnabled } = await readDatabaseFacts(file);
  const minor = parseEtcdVersion(clusterVersion)?.minor ?? 0;
  if (minor > version.minor) {
    throw new BackupTooNewError(
      `${title} comes from etcd 3.${minor}, whose data etcd 3.${version.minor} cannot use; restore it into a cluster that runs 3.${minor} or newer`,
    );
  }
  if (isAuthEnabled && rules.missingAuth !== undefined) {
    throw new SnapshotFileError(
      'SNAPSHOT_HAS_USERS',
      `${title} has authentication enabled, and the cluster is not set up to keep its users, roles and passwords; ${rules.missingAuth}`,
    );
  }
}
