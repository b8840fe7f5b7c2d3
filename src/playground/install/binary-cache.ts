import { mkdir, open, rename, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ETCD_PROGRAMS, type EtcdSource, type EtcdSourceResult } from './etcd-binaries.ts';
import type { InstallDeps } from './install-deps.ts';
import { verifyBinaries } from './verify-binaries.ts';

/** Returns the cache directory for the binaries of `version`. */
export function cachedDirectoryOf(version: string, deps: InstallDeps): string {
  return join(deps.cacheDirectory, version);
}

/** Returns the cached binaries of `version`, after verifying each by running it. */
export async function binariesFromCache(
  version: string,
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<EtcdSourceResult> {
  const directory = cachedDirectoryOf(version, deps);
  const exists = await stat(directory).then(
    () => true,
    () => false,
  );
  return exists
    ? verifyBinaries(directory, version, 'cache', deps, signal)
    : { refused: `not cached in ${directory}` };
}

/**
 * Verifies the binaries in `stagedDirectory` and moves them into the cache, which must be on the same file system. Each
 * binary is synced to disk and then renamed into place. A cached file is therefore always either absent or complete,
 * and concurrent installers of one version only overwrite it with an equivalent file.
 */
export async function publishToCache(
  stagedDirectory: string,
  version: string,
  source: EtcdSource,
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<EtcdSourceResult> {
  const staged = await verifyBinaries(stagedDirectory, version, source, deps, signal);
  if ('refused' in staged) {
    return staged;
  }
  const directory = cachedDirectoryOf(version, deps);
  await mkdir(directory, { recursive: true });
  for (const program of ETCD_PROGRAMS) {
    signal.throwIfAborted();
    await syncToDisk(staged[program]);
    await rename(staged[program], join(directory, program));
  }
  await syncToDisk(directory);
  return verifyBinaries(directory, version, source, deps, signal);
}

async function syncToDisk(path: string): Promise<void> {
  await using handle = await open(path, 'r');
  await handle.sync();
}
