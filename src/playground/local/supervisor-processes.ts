/** Identifies the supervisor of a state directory, and the processes that a killed supervisor left behind. */

import { linkSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import * as v from 'valibot';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { LocalClusterError } from './local-cluster-error.ts';

/** PIDs are reused, so the identity of a process also includes its start time (field 22 of /proc/PID/stat, proc(5)). */
type ProcessIdentity = {
  readonly pid: number;
  /** Clock ticks between boot and the start of the process. */
  readonly startTicks: number;
};

/** Returns the identity of the live process `pid`, or undefined if it does not exist or is a zombie. */
export function identityOf(pid: number): ProcessIdentity | undefined {
  const stat = readOrEmpty(`/proc/${pid}/stat`);
  // The second field is the command in parentheses, and can itself contain spaces and parentheses.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const fieldAt = (field: number): string => fields[field - FIELDS_BEFORE] ?? '';
  const state = fieldAt(STATE_FIELD);
  const startTicks = Number(fieldAt(START_TIME_FIELD));
  // The main thread of a killed process becomes a zombie immediately, but its ports stay open until the last thread
  // exits.
  const isZombie = state === 'Z' && Number(fieldAt(THREADS_FIELD)) <= 1;
  const isGone = stat === '' || isZombie || state === 'X' || !Number.isSafeInteger(startTicks);
  return isGone ? undefined : { pid, startTicks };
}

/** Returns whether this exact process is still running. */
export function isAlive(identity: ProcessIdentity): boolean {
  return identityOf(identity.pid)?.startTicks === identity.startTicks;
}

/**
 * Returns all live processes that were started with the environment variable `name`, and its value in each. Processes
 * of other users are omitted, because their environment cannot be read.
 */
export function processesWithVariable(
  name: string,
): readonly { readonly identity: ProcessIdentity; readonly value: string }[] {
  const prefix = `${name}=`;
  return allPids().flatMap((pid) => {
    const entry = readOrEmpty(`/proc/${pid}/environ`)
      .split('\0')
      .find((each) => each.startsWith(prefix));
    const identity = entry === undefined ? undefined : identityOf(pid);
    return entry === undefined || identity === undefined
      ? []
      : [{ identity, value: entry.slice(prefix.length) }];
  });
}

/** Returns the command line of process `pid`, starting with the program. It is empty if there is no such process. */
export function argumentsOf(pid: number): readonly string[] {
  return readOrEmpty(`/proc/${pid}/cmdline`).split('\0').slice(0, -1);
}

const STATE_FIELD = 3;
const THREADS_FIELD = 20;
const START_TIME_FIELD = 22;
/** The number of the first parsed field. Fields are numbered from 1, and the first two are skipped. */
const FIELDS_BEFORE = 3;

function allPids(): readonly number[] {
  return readdirSync('/proc')
    .filter((name) => /^[0-9]+$/.test(name))
    .map(Number);
}

// Ensures that a state directory has only one supervisor. The file `supervisor.json` identifies its process.

const lockSchema = v.object({ pid: v.number(), startTicks: v.number() });

/** Returns the supervisor that `lockFile` identifies, or undefined if no supervisor is running. */
export function runningSupervisor(lockFile: string): ProcessIdentity | undefined {
  const text = readOrEmpty(lockFile);
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), lockSchema), text);
  return parsed.success && isAlive(parsed.output) ? parsed.output : undefined;
}

/**
 * Makes this process the supervisor of `folder`, and returns its identity. It takes over a lock that is unreadable or
 * whose process has exited.
 * @throws LocalClusterError `CLUSTER_RUNNING`
 */
export function takeSupervisorLock(lockFile: string, folder: string): ProcessIdentity {
  const self = identityOf(process.pid);
  if (self === undefined) {
    throw new LocalClusterError(
      'STATE_UNREADABLE',
      'cannot find this process in /proc; a local cluster requires Linux with /proc mounted',
    );
  }
  const text = `${JSON.stringify(self)}\n`;
  if (createAtomically(lockFile, text)) {
    return self;
  }
  const other = runningSupervisor(lockFile);
  if (other === undefined) {
    rmSync(lockFile, { force: true });
    if (createAtomically(lockFile, text)) {
      return self;
    }
  }
  const pid = (other ?? runningSupervisor(lockFile))?.pid ?? 'unknown';
  throw new LocalClusterError(
    'CLUSTER_RUNNING',
    `a cluster is already running in ${folder} (process ${pid}); run \`quorate down\` first, or use another state directory`,
  );
}

/** Creates the file and its content atomically. Returns false if the file already exists. */
function createAtomically(path: string, text: string): boolean {
  const temporary = `${path}.${process.pid}`;
  try {
    writeFileSync(temporary, text, { mode: 0o600 });
    linkSync(temporary, path);
    return true;
  } catch (error) {
    if (errorCode(error) === 'EEXIST') {
      return false;
    }
    throw new LocalClusterError('STATE_UNWRITABLE', `cannot write ${path} (${errorText(error)})`, error);
  } finally {
    rmSync(temporary, { force: true });
  }
}

/** A file in /proc is unreadable if its process has exited, or belongs to another user. */
function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

// Finds the processes that a killed supervisor left behind. Every child process has a mark in its environment that
// identifies its supervisor, and is an orphan if that supervisor is no longer running. Unlike a list of PIDs, the mark
// leaves no window in which a child is running but not yet recorded.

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
