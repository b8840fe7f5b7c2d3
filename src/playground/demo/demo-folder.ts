/** Manages the state directory of a demo cluster, which is created in the system's temporary directory. */
import { existsSync, mkdtempSync, readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pathsOf } from '../local/cluster-paths-and-addresses.ts';
import { killOrphans } from '../local/orphaned-processes.ts';
import { runningSupervisor } from '../local/supervisor-lock.ts';

/** The prefix of directories that are removed when the demo ends. */
const PREFIX = 'quorate-demo-';

/** The prefix of directories that are kept (`--keep`). */
const KEPT_PREFIX = 'quorate-kept-';

/**
 * Creates an empty directory in `parent`.
 * @throws the file system error
 */
export function makeDemoFolder(parent: string, keep: boolean): string {
  return mkdtempSync(join(parent, keep ? KEPT_PREFIX : PREFIX));
}

/**
 * Kills the processes and removes the directories of demos that were killed before they could clean up. Such a
 * directory has a lock file, but no process holds the lock.
 */
export async function cleanUpKilledDemos(parent: string, signal: AbortSignal): Promise<void> {
  for (const name of readdirSync(parent).filter((each) => each.startsWith(PREFIX))) {
    const folder = join(parent, name);
    const { lockFile } = pathsOf(folder);
    if (existsSync(lockFile) && runningSupervisor(lockFile) === undefined) {
      await killOrphans(folder, signal);
      await rm(folder, { recursive: true, force: true });
    }
  }
}
