import { existsSync } from 'node:fs';
import { copyFile, mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { layOutFolders } from '../image/base-files.ts';
import { runTool } from '../run-command.ts';
import { readLockFile } from '../supply/lock-file.ts';
import { type Architecture, filesOfPackages, readPins } from './base-packages.ts';
import { downloadPackages } from './debian-archive.ts';
import { cachePinnedFile, isPinnedFileCached, pathOfPinned } from './pinned-file.ts';

export type BaseLayout = {
  /** The checkout, whose lock file determines the Node version. */
  readonly root: string;
  readonly architecture: Architecture;
  /** Must not exist. */
  readonly folder: string;
  /** An empty directory for unpacked packages. */
  readonly scratch: string;
};

/** Writes the base files from pinned packages. `make image-rootfs` copies the same files from this machine instead. */
export async function layOutPinnedBase({ root, architecture, folder, scratch }: BaseLayout): Promise<void> {
  layOutFolders(folder);
  const node = await nodePackage(root, architecture, scratch);
  runTool('tar', ['--extract', '--no-same-owner', `--file=${node}`], scratch);
  await copyTo(join(scratch, 'package', 'bin', 'node'), join(folder, 'usr/local/bin/node'));
  await copyTo(join(scratch, 'package', 'LICENSE'), join(folder, 'usr/share/doc/node/copyright'));

  const packages = await debianPackages(root, architecture, scratch);
  for (const [name, files] of Object.entries(filesOfPackages(architecture))) {
    const unpacked = join(scratch, name);
    runTool('dpkg-deb', ['--extract', packages.get(name) ?? '', unpacked], scratch);
    for (const [from, to] of Object.entries(files)) {
      await copyTo(join(unpacked, from), join(folder, to));
    }
    const license = join('usr/share/doc', name, 'copyright');
    // Some packages only link to the license of another package.
    if (existsSync(join(unpacked, license))) {
      await copyTo(join(unpacked, license), join(folder, license));
    }
  }
}

/** Copies a file, following symbolic links. */
async function copyTo(from: string, to: string): Promise<void> {
  await mkdir(dirname(to), { recursive: true });
  await copyFile(from, to);
}

async function nodePackage(root: string, { node }: Architecture, scratch: string): Promise<string> {
  const locked = readLockFile(root).find(({ name }) => name === node);
  if (locked === undefined) {
    throw new Error(`the lock file has no ${node}`);
  }
  const file = { name: `${node}-${locked.version}.tgz`, integrity: locked.integrity };
  if (!(await isPinnedFileCached(file))) {
    runTool('npm', ['pack', '--prefer-offline', `${node}@${locked.version}`], scratch);
    await cachePinnedFile(file, join(scratch, file.name));
  }
  return pathOfPinned(file);
}

/** Returns the path of each Debian package, by name. Downloads the packages that are not cached. */
async function debianPackages(
  root: string,
  { name: architecture }: Architecture,
  scratch: string,
): Promise<ReadonlyMap<string, string>> {
  const pinned = Object.entries(readPins(root)[architecture]).map(([name, { version, sha256 }]) => ({
    name,
    version,
    file: {
      name: `${name}_${version.replace(':', '%3a')}_${architecture}.deb`,
      integrity: `sha256-${Buffer.from(sha256, 'hex').toString('base64')}`,
    },
  }));
  const isCached = await Promise.all(pinned.map(({ file }) => isPinnedFileCached(file)));
  const missing = pinned.filter((_, index) => !isCached[index]);
  if (missing.length > 0) {
    const names = missing.map(({ name, version }) => `${name}=${version}`);
    await downloadPackages(architecture, names, scratch).catch((cause) => {
      const remedy =
        'If Debian no longer provides these versions, run `make release-base` to pin the current versions, and commit the result.';
      throw new Error(`failed to download ${names.join(', ')} from Debian 12: ${cause.message}\n${remedy}`, {
        cause,
      });
    });
  }
  await Promise.all(missing.map(({ file }) => cachePinnedFile(file, join(scratch, file.name))));
  return new Map(pinned.map(({ name, file }) => [name, pathOfPinned(file)]));
}
