import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';

const CHECKSUMS = 'SHA256SUMS';

/** Writes the checksums of all files in `folder`, for `sha256sum --check SHA256SUMS`. */
export async function writeChecksums(folder: string): Promise<void> {
  const names = (await readdir(folder)).toSorted();
  const lines = await Promise.all(
    names.map(async (name) => {
      const hash = createHash('sha256');
      await pipeline(createReadStream(join(folder, name)), hash);
      return `${hash.digest('hex')}  ${name}\n`;
    }),
  );
  await writeFile(join(folder, CHECKSUMS), lines.join(''));
}
