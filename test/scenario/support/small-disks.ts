import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { pathsOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import { makeFolder } from './cluster-fixture.ts';

/** The reason to skip tests that need small disks, or false if they can run. */
export const NO_SMALL_DISKS = process.getuid?.() === 0 ? false : 'mounting a small file system requires root';

/** Mounts a file system of `size`, such as `700m`, and returns its path. It is unmounted after the test. */
function mountSmallDisk(t: TestContext, size: string): string {
  const folder = makeFolder();
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${size}`, 'tmpfs', folder]);
  t.after(() => {
    execFileSync('umount', ['-l', folder]);
    rmSync(folder, { recursive: true });
  });
  return folder;
}

/** Creates a cluster directory in which each of `ordinals` has a volume of `size`. */
export function makeFolderWithSmallDisks(t: TestContext, size: string, ordinals: readonly number[]): string {
  const folder = makeFolder();
  mkdirSync(pathsOf(folder).volumes, { recursive: true });
  for (const ordinal of ordinals) {
    symlinkSync(mountSmallDisk(t, size), pathsOf(folder).volumeOf(ordinal));
  }
  return folder;
}
