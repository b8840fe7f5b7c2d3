import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { errorCode } from '../../runtime/error-text.ts';
import { ETCD_PROGRAMS, type EtcdSource, type EtcdSourceResult, type InstallDeps } from './etcd-binaries.ts';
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
  return existsSync(directory)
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

/** An installer's private directory next to the cached versions. Disposing of it removes it and its contents. */
type StagingFolder = AsyncDisposable & { readonly path: string };

/** For example, `.staging-3.6.16@laptop@4711@x7Qp2a`. The leading dot distinguishes it from a version. */
const STAGING_NAME = /^\.staging-[^@]*@(?<host>[^@]*)@(?<pid>[0-9]+)@/;

/** Far longer than any installation. It catches leftovers from other machines, and from PIDs that were reused. */
const LEFTOVER_AGE_MS = 24 * 60 * 60 * 1000;

/** Creates a staging directory in `cacheDirectory`, after removing those that dead installers left behind. */
export async function makeStagingFolder(cacheDirectory: string, version: string): Promise<StagingFolder> {
  await mkdir(cacheDirectory, { recursive: true });
  await removeLeftovers(cacheDirectory);
  const prefix = `.staging-${version}@${hostname()}@${process.pid}@`;
  const path = await mkdtemp(join(cacheDirectory, prefix));
  return { path, [Symbol.asyncDispose]: () => removeTree(path) };
}

async function removeLeftovers(cacheDirectory: string): Promise<void> {
  for (const name of await readdir(cacheDirectory)) {
    const path = join(cacheDirectory, name);
    const owner = STAGING_NAME.exec(name)?.groups;
    if (owner === undefined) {
      continue;
    }
    const isDead = owner['host'] === hostname() && !isRunning(Number(owner['pid']));
    if (isDead || (await isOld(path))) {
      await removeTree(path);
    }
  }
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return errorCode(error) === 'EPERM';
  }
}

/** Returns whether the directory is stale. Returns false if another installer has already removed it. */
async function isOld(path: string): Promise<boolean> {
  return stat(path).then(
    (entry) => Date.now() - entry.mtimeMs > LEFTOVER_AGE_MS,
    () => false,
  );
}

async function removeTree(path: string): Promise<void> {
  await rm(path, { recursive: true, force: true });
}
