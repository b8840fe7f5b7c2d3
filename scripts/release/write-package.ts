import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runTool } from '../run-command.ts';
import type { Release } from './release.ts';
import { unpackArchive, writeArchive } from './write-archive.ts';

/** Writes the npm package with the programs that run on the user's machine. */
export async function writePackage({ root, folder, scratch, version, epochSeconds }: Release): Promise<void> {
  runTool('npm', ['pack', '--ignore-scripts', '--pack-destination', scratch], root);
  const name = `quorate-${version}.tgz`;
  // Repack the package, because npm uses this machine's file modes and zlib.
  const unpacked = await unpackArchive(join(scratch, name), join(scratch, 'npm-package'));
  await allowPublishing(join(unpacked, 'package', 'package.json'));
  await writeArchive({ folder: unpacked, file: join(folder, name), epochSeconds, isCompressed: true });
}

/**
 * Removes `private` from package.json. The flag prevents publishing the checkout by mistake, but a release must be
 * publishable.
 */
async function allowPublishing(path: string): Promise<void> {
  const { private: _private, ...manifest } = JSON.parse(await readFile(path, 'utf8'));
  await writeFile(path, `${JSON.stringify(manifest, undefined, 2)}\n`);
}
