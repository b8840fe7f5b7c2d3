import { chmod, lutimes, readdir } from 'node:fs/promises';
import { join, sep } from 'node:path';

const PROGRAM_MODE = 0o755;
const FILE_MODE = 0o644;
const FOLDER_MODE = 0o755;
/** The standard mode of /tmp: world-writable, with the sticky bit. */
const TEMPORARY_MODE = 0o1777;

/**
 * Sets fixed modes and the timestamp `epochSeconds` on `folder` and its contents, regardless of the umask and the
 * clock. Files in the `bin` and `lib` directories are executable, and other files are not.
 */
export async function normalizeFileAttributes(folder: string, epochSeconds: number): Promise<void> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  for (const entry of entries) {
    const path = join(entry.parentPath, entry.name);
    const inside = path.slice(folder.length);
    if (entry.isDirectory()) {
      await chmod(path, inside === `${sep}tmp` ? TEMPORARY_MODE : FOLDER_MODE);
    } else if (entry.isFile()) {
      await chmod(path, isProgram(inside) ? PROGRAM_MODE : FILE_MODE);
    }
  }
  await chmod(folder, FOLDER_MODE);
  // Set timestamps last, and children before their directory, so that nothing changes a directory's timestamp again.
  for (const entry of entries.toReversed()) {
    await lutimes(join(entry.parentPath, entry.name), epochSeconds, epochSeconds);
  }
  await lutimes(folder, epochSeconds, epochSeconds);
}

function isProgram(inside: string): boolean {
  return /^\/usr\/(local\/)?(bin|lib|lib64)\//.test(inside) || /\/ld-linux[^/]*$/.test(inside);
}
