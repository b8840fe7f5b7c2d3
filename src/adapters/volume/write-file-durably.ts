import { open, rename, unlink } from 'node:fs/promises';
import { dirname } from 'node:path';

/**
 * Replaces the contents of `path` with `text` atomically, so that a crash leaves either the old or the new text. Writes
 * a temporary file, syncs it, renames it, and syncs the directory.
 */
export async function writeFileDurably(path: string, text: string): Promise<void> {
  const temporaryPath = `${path}.tmp`;
  try {
    const file = await open(temporaryPath, 'w', 0o600);
    try {
      await file.writeFile(text);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporaryPath, path);
  } catch (error) {
    await unlink(temporaryPath).catch(() => undefined);
    throw error;
  }
  await flushDirectory(dirname(path));
}

/** Syncs `directory`, so that renames in it survive a crash. */
export async function flushDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
