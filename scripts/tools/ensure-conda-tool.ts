/** Installs statically linked programs from conda-forge. */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempDisposableSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectoryOf } from './cache-directory.ts';
import { assertPrepared } from './prepared-tools.ts';

const DOWNLOAD_MS_MAX = 10 * 60_000;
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
    renameSync(join(prefix, 'bin', name), join(directory, name));
  }
  return undefined;
}

/** Returns the paths of MinIO's server and client. */
export function ensureMinio(): { readonly minio: string; readonly mc: string } {
  assertPrepared('minio', process.env);
  const directory = join(cacheDirectoryOf(process.env), 'quorate', 'tools', `minio@${MINIO_SERVER}`);
  const programs = { minio: join(directory, 'minio'), mc: join(directory, 'mc') };
  const packages = [`minio-server=${MINIO_SERVER}`, `minio-client=${MINIO_CLIENT}`];
  const problem = existsSync(programs.mc)
    ? undefined
    : installFromConda(packages, ['minio', 'mc'], directory);
  if (problem !== undefined) {
    throw new Error(
      `Failed to install MinIO with micromamba: ${problem}. Install micromamba, and run the tests again.`,
    );
  }
  return programs;
}
