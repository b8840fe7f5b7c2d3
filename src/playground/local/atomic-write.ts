import { renameSync, rmSync, writeFileSync } from 'node:fs';

/**
 * Replaces the file at `path` with `text` atomically. The write is synchronous, so it is complete before the caller
 * acknowledges the change.
 * @throws the file system error, such as ENOSPC or EACCES
 */
export function writeStateFileAtomically(path: string, text: string): void {
  const temporary = `${path}.new`;
  try {
    writeFileSync(temporary, text, { mode: 0o600 });
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}
