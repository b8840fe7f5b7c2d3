/** Builds the image files of an earlier commit from the history of this checkout, for the upgrade test. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { mustRun } from '../run-command.ts';
import { cacheDirectoryOf } from './cache-directory.ts';
import { assertPrepared } from './prepared-tools.ts';

/** This commit defines format 1 of objects, the formation record, the marker, volumes and Secrets. */
export const FORMAT_1_COMMIT = '604ccd6';
/** This commit defines format 1 of backups, change segments and restore records. */
export const RESTORE_FORMAT_1_COMMIT = 'c71bb81';
/** This commit defines the first release of the etcd chart, and format 1 of its entry in the formation ConfigMap. */
export const CHART_FORMAT_1_COMMIT = 'd8f18d8e';
/** The operator, the CRDs and the Jobs of this commit cannot restore single keys. */
export const WITHOUT_KEYS_COMMIT = '1c216ef3';
export const LAST_RELEASE_COMMIT = '1c216ef3';

const root = join(import.meta.dirname, '..', '..');
/** The build includes the installation of the commit's npm packages. */
const BUILD_MS_MAX = 10 * 60_000;

export function releaseToolName(commit: string): string {
  return `quorate@${commit}`;
}

/** Returns the reason why `commit` cannot be built, or undefined if it can. */
export function whyNotBuilt(commit: string): string | undefined {
  const { status } = spawnSync('git', ['-C', root, 'cat-file', '-e', `${commit}^{commit}`]);
  return status === 0 ? undefined : `this checkout does not have commit ${commit}; run git fetch --unshallow`;
}

/** Returns a cached directory with the sources of `commit` and its image files in `image`. */
export async function ensureEarlierRelease(commit: string): Promise<string> {
  assertPrepared(releaseToolName(commit), process.env);
  const releases = join(cacheDirectoryOf(process.env), 'quorate', 'releases');
  const directory = join(releases, commit);
  if (existsSync(directory)) {
    return directory;
  }
  process.stderr.write(`Building quorate at commit ${commit} …\n`);
  await mkdir(releases, { recursive: true });
  const staging = await mkdtemp(join(releases, '.staging-'));
  try {
    const archive = join(staging, 'source.tar');
    mustRun(['git', '-C', root, 'archive', `--output=${archive}`, commit]);
    mustRun(['tar', '-xf', archive, '-C', staging]);
    mustRun(['make', '-C', staging, 'image-rootfs', `DIR=${join(staging, 'image')}`], {
      timeoutMs: BUILD_MS_MAX,
    });
    await rm(join(staging, 'node_modules'), { recursive: true });
    await rename(staging, directory);
  } finally {
    await rm(staging, { recursive: true, force: true });
  }
  return directory;
}
