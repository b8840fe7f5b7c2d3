import { mkdir, mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';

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
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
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
