/**
 * Finds the processes that a killed supervisor left behind. Every child process has a mark in its environment that
 * identifies its supervisor, and is an orphan if that supervisor is no longer running. Unlike a list of PIDs, the mark
 * leaves no window in which a child is running but not yet recorded.
 */
import { realpathSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { isAlive, type ProcessIdentity, processesWithVariable } from './process-identity.ts';

/** The environment variable that marks the child processes of a supervisor. */
export const SUPERVISOR_MARK = 'QUORATE_SUPERVISOR';

/** Returns the path of the directory as it appears in marks, with symbolic links resolved. */
export function realPathOf(folder: string): string {
  try {
    return realpathSync(folder);
  } catch {
    return folder;
  }
}

/** Returns the mark for the child processes that `supervisor` starts for the cluster in `folder`. */
export function supervisorMarkOf(supervisor: ProcessIdentity, folder: string): string {
  return `${supervisor.pid}:${supervisor.startTicks}:${folder}`;
}

/**
 * Returns the orphans of the cluster in `folder`, or of all clusters if `folder` is null. The calling process is never
 * included.
 */
export function findOrphans(folder: string | null): readonly ProcessIdentity[] {
  const target = folder === null ? null : realPathOf(folder);
  return processesWithVariable(SUPERVISOR_MARK).flatMap(({ identity, value }) => {
    const match = /^([0-9]+):([0-9]+):(.*)$/s.exec(value);
    if (match === null || identity.pid === process.pid) {
      return [];
    }
    const supervisor = { pid: Number(match[1]), startTicks: Number(match[2]) };
    const isOurs = target === null || match[3] === target;
    return isOurs && !isAlive(supervisor) ? [identity] : [];
  });
}

/**
 * Kills the orphans of `folder` (of all clusters if null), waits until they have exited, and returns their number. It
 * uses SIGKILL, because no process is left to read their logs and etcd loses no data.
 */
export async function killOrphans(folder: string | null, signal: AbortSignal): Promise<number> {
  const orphans = findOrphans(folder);
  for (const orphan of orphans) {
    killIfAlive(orphan);
  }
  for (const orphan of orphans) {
    // The kernel notifies only the parent when a process exits, so poll.
    while (isAlive(orphan)) {
      await delay(ORPHAN_POLL_MS, undefined, { signal });
    }
  }
  return orphans.length;
}

/** A killed etcd needs a few milliseconds to release its memory and locks. */
const ORPHAN_POLL_MS = 10;

function killIfAlive(identity: ProcessIdentity): void {
  if (!isAlive(identity)) {
    return;
  }
  try {
    process.kill(identity.pid, 'SIGKILL');
  } catch {
    // ESRCH: the process exited between the check and the signal.
  }
}
