import { accessSync, constants, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { errorText } from '../../runtime/error-text.ts';

/** Returns a clause that explains why `path` cannot be written, or undefined if it is writable. */
export function unwritableReason(path: string): string | undefined {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory() === true) {
      return 'it is a directory';
    }
    accessSync(stats === undefined || stats.isFile() ? dirname(resolve(path)) : path, constants.W_OK);
    return undefined;
  } catch (error) {
    return errorText(error);
  }
}

/**
 * Writes `text` to `path`. A regular file is replaced atomically. A special file, such as `/dev/stdout`, is written
 * directly.
 * @throws the file system error
 */
export function writeReport(path: string, text: string): void {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === false) {
    writeFileSync(path, text);
    return;
  }
  const temporary = `${path}.${process.pid}.new`;
  try {
    writeFileSync(temporary, text);
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}
