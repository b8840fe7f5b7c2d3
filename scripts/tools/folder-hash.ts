import { createHash } from 'node:crypto';
import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';

/** Returns a 12-digit hexadecimal hash of a directory's file names, modes, contents and link targets. */
export function folderHash(folder: string): string {
  const hash = createHash('sha256');
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).toSorted();
  for (const path of paths) {
    const stat = lstatSync(join(folder, path));
    hash.update(`${path}\0${stat.mode.toString(8)}\0`);
    if (stat.isSymbolicLink()) {
      hash.update(readlinkSync(join(folder, path)));
    } else if (stat.isFile()) {
      hash.update(
        createHash('sha256')
          .update(readFileSync(join(folder, path)))
          .digest(),
      );
    }
  }
  return hash.digest('hex').slice(0, DIGITS);
}

/** Long enough to avoid collisions between the builds of one day, and short enough to compare by eye. */
const DIGITS = 12;
