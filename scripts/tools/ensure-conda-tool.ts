/** Installs statically linked programs from conda-forge. */

import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, mkdtempDisposableSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectoryOf } from './cache-directory.ts';
import { assertPrepared } from './prepared-tools.ts';

const DOWNLOAD_MS_MAX = 10 * 60_000;
/** quorate does not run etcd 3.4, but migrates from it. */
export const ETCD_3_4 = '3.4.16';
const SEAWEEDFS = '4.18';
const MINIO_SERVER = '2025.01.20.14.49.07';
const MINIO_CLIENT = '2025.08.13.08.35.41';

/** Moves `programs` of `packages` into `directory`. Returns the reason if micromamba is missing or fails. */
export function installFromConda(
  packages: readonly string[],
  programs: readonly string[],
  directory: string,
): string | undefined {
  mkdirSync(directory, { recursive: true });
  using staging = mkdtempDisposableSync(join(directory, '.staging-'));
  const prefix = join(staging.path, 'conda');
  const args = ['create', '--quiet', '--yes', '--prefix', prefix, '--channel', 'conda-forge', ...packages];
  const { status, stderr, error } = spawnSync('micromamba', args, {
    encoding: 'utf8',
    timeout: DOWNLOAD_MS_MAX,
  });
  if (status !== 0) {
    return error?.message ?? stderr.trim().slice(-500);
  }
  for (const name of programs) {
    // The installed file is a hard link into the package cache of micromamba, which other installations also use.
    copyFileSync(join(prefix, 'bin', name), join(prefix, name));
    renameSync(join(prefix, name), join(directory, name));
  }
  return undefined;
}

/** Returns the paths of MinIO's server and client. */
export function ensureMinio(): { readonly minio: string; readonly mc: string } {
  const packages = [`minio-server=${MINIO_SERVER}`, `minio-client=${MINIO_CLIENT}`];
  const directory = ensureCondaTool('minio', MINIO_SERVER, packages, ['minio', 'mc']);
  return { minio: join(directory, 'minio'), mc: join(directory, 'mc') };
}

/** Returns the path of the program `weed`. */
export function ensureSeaweedFs(): string {
  return join(ensureCondaTool('seaweedfs', SEAWEEDFS, [`seaweedfs=${SEAWEEDFS}`], ['weed']), 'weed');
}

/** Returns the directory that contains `etcd` and `etcdctl`. */
export function ensureEtcd34(): string {
  return ensureCondaTool('etcd-3.4', ETCD_3_4, [`etcd=${ETCD_3_4}`], ['etcd', 'etcdctl']);
}

function ensureCondaTool(
  name: string,
  version: string,
  packages: readonly string[],
  programs: readonly string[],
): string {
  assertPrepared(name, process.env);
  const directory = join(cacheDirectoryOf(process.env), 'quorate', 'tools', `${name}@${version}`);
  const problem = programs.every((program) => existsSync(join(directory, program)))
    ? undefined
    : installFromConda(packages, programs, directory);
  if (problem !== undefined) {
    throw new Error(
      `Failed to install ${name} with micromamba: ${problem}. Install micromamba, and run the tests again.`,
    );
  }
  return directory;
}
