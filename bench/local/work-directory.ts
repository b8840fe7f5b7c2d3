/** Manages the benchmark's work directory, which holds its clusters and is in the system's temporary directory. */
import { existsSync, mkdtempSync, readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  killOrphans,
  runningSupervisor,
  supervisorMarkOf,
  takeSupervisorLock,
} from '../../src/playground/local/supervisor-processes.ts';
import { STATE_DIRECTORY_PREFIX } from './quorate-cluster.ts';

const PREFIX = 'quorate-bench-';
const LOCK = 'bench.json';

type WorkDirectory = {
  readonly path: string;
  /** Identifies child processes for orphan cleanup. Local quorate clusters set their own mark. */
  readonly supervisorMark: string;
  readonly remove: () => Promise<void>;
};

/**
 * Creates a directory in `parent` and locks it for this process.
 *
 * @throws LocalClusterError from `takeSupervisorLock`, or a system error
 */
export function createWorkDirectory(parent: string): WorkDirectory {
  const path = mkdtempSync(join(parent, PREFIX));
  const supervisor = takeSupervisorLock(join(path, LOCK), path);
  return {
    path,
    supervisorMark: supervisorMarkOf(supervisor, path),
    remove: () => rm(path, { recursive: true, force: true }),
  };
}

/** Kills the processes and deletes the directories that killed benchmarks left behind. */
export async function cleanUpKilledBenchmarks(parent: string, signal: AbortSignal): Promise<void> {
  for (const name of readdirSync(parent).filter((each) => each.startsWith(PREFIX))) {
    const path = join(parent, name);
    const lock = join(path, LOCK);
    if (existsSync(lock) && runningSupervisor(lock) === undefined) {
      const products = readdirSync(path).filter((each) => each.startsWith(STATE_DIRECTORY_PREFIX));
      for (const folder of [path, ...products.map((each) => join(path, each))]) {
        await killOrphans(folder, signal);
      }
      await rm(path, { recursive: true, force: true });
    }
  }
}
