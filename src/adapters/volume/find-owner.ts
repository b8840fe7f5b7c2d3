import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Denial } from '../../model/volume.ts';
import { errorCode } from '../../runtime/error-text.ts';

const DENIED: ReadonlySet<string | undefined> = new Set(['EACCES', 'EPERM']);

/** Returns the owner of the files if `error` is a permission error on the volume at `root`. */
export async function findOwner(root: string, error: unknown): Promise<Denial | undefined> {
  const user = process.getuid?.();
  if (user === undefined || !DENIED.has(errorCode(error))) {
    return undefined;
  }
  // Files in an inaccessible directory cannot be inspected, but usually have the same owner as the directory.
  for (let path = pathIn(error) ?? root; path.startsWith(root); path = dirname(path)) {
    const found = await stat(path).catch(() => undefined);
    if (found !== undefined) {
      return found.uid === user ? undefined : { owner: found.uid, user };
    }
  }
  return undefined;
}

/** Returns the path of the failed system call. */
function pathIn(error: unknown): string | undefined {
  if (!(error instanceof Error)) {
    return undefined;
  }
  return 'path' in error && typeof error.path === 'string' ? error.path : pathIn(error.cause);
}
