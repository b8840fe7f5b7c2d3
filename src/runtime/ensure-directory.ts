import { mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { errorCode } from './error-text.ts';

/**
 * Creates the directory at `path` and its parents, leaving existing directories unchanged. Node's recursive mkdir never
 * returns if the kernel reports ENOENT below an existing directory, as it does everywhere in /proc (seen on Node 20 and
 * 24).
 *
 * @throws the system error, such as EACCES, ENOSPC, or EEXIST if a file has that name
 */
export function ensureDirectory(path: string, mode: number): void {
  const parent = dirname(path);
  if (isExistingDirectory(path)) {
    return;
  }
  if (parent !== path && !isExistingDirectory(parent)) {
    ensureDirectory(parent, mode);
  }
  try {
    mkdirSync(path, { mode });
  } catch (error) {
    // Another process may have created the directory first.
    if (errorCode(error) !== 'EEXIST' || !isExistingDirectory(path)) {
      throw error;
    }
  }
}

function isExistingDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}
