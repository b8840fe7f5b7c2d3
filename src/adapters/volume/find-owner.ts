import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Denial } from '../../model/volume.ts';
import { errorCode } from '../../runtime/error-text.ts';

const DENIED: ReadonlySet<string | undefined> = new Set(['EACCES', 'EPERM']);

/** Whose files these are, where `error` says that this process may not use something on the volume at `root`. */
export async function findOwner(root: string, error: unknown): Promise<Denial | undefined> {
  const user = process.getuid?.();
  if (user === undefined || !DENIED.has(errorCode(error))) {
    return undefined;
  }
  // What is in a directory that may not be entered cannot be asked for its owner, and has the same one as a rule.
  for (let path = pathIn(error) ?? root; path.startsWith(root); path = dirname(path)) {
    const found = await stat(path).catch(() => undefined);
    if (found !== undefined) {
      return found.uid === user ? undefined : { owner: found.uid, user };
    }
  }
  return undefined;
}

/** What the system was asked for in vain. */
function pathIn(error: unknown): string | undefined {
  if (!(error instanceof Error)) {
    return undefined;
  }
  return 'path' in error && typeof error.path === 'string' ? error.path : pathIn(error.cause);
}
