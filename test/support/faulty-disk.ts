/** An ext4 file system on a loop device that can lose power, hang, or become read-only. */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { TestContext } from 'node:test';

/** The reason to skip tests that need such a disk, or false if they can run. */
export const NO_FAULTY_DISKS =
  process.getuid?.() === 0 && existsSync('/dev/loop-control')
    ? false
    : 'mounting a loop device requires root';

export type FaultyDisk = {
  readonly path: string;
  /** Discards everything that was not synced. Kill the processes that use the disk first. */
  readonly cutPower: () => void;
  /** Blocks all writes until `thaw`. */
  readonly freeze: () => void;
  readonly thaw: () => void;
  /** Reports an error to ext4, which then rejects all writes until the next `cutPower`. */
  readonly failWrites: () => void;
};

/** `EXT4_IOC_SHUTDOWN` with `EXT4_GOING_FLAGS_NOLOGFLUSH`. Node has no ioctl(2). */
const SHUT_DOWN =
  'open(F, "<", $ARGV[0]) or die $!; $how = pack("L", 2); ioctl(F, 0x8004587d, $how) or die $!';

/** A killed process takes a few milliseconds to close its files. */
const UNMOUNT = 'for i in $(seq 1000); do umount "$1" && exit; sleep 0.02; done; exit 1';

/** Mounts a new disk until the test ends. ext4 commits its journal every `commitSeconds`, even without a sync. */
export function mountFaultyDisk(t: TestContext, commitSeconds = 5): FaultyDisk {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-disk-'));
  const [image, path] = [join(folder, 'image'), join(folder, 'mount')];
  const mount = () => run('mount', '-o', `loop,errors=remount-ro,commit=${commitSeconds}`, image, path);
  mkdirSync(path);
  run('truncate', '-s', '4G', image);
  run('mkfs.ext4', '-q', image);
  mount();

  // Without this check, a fault would hit the file system of the machine.
  const mounted = (): string => {
    assert.notEqual(statSync(path).dev, statSync(folder).dev, `${path} is not a mount point`);
    return path;
  };
  const thaw = () => void spawnSync('fsfreeze', ['-u', mounted()]);
  t.after(() => {
    thaw();
    run('umount', '-l', path);
    rmSync(folder, { recursive: true });
  });

  return {
    path,
    thaw,
    freeze: () => void spawnSync('fsfreeze', ['-f', mounted()]),
    cutPower: () => {
      thaw();
      run('perl', '-e', SHUT_DOWN, mounted());
      run('sh', '-c', UNMOUNT, 'sh', path);
      mount();
    },
    failWrites: () => {
      const device = basename(run('findmnt', '-n', '-o', 'SOURCE', mounted()).trim());
      writeFileSync(`/sys/fs/ext4/${device}/trigger_fs_error`, 'test');
    },
  };
}

function run(program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe' });
}
