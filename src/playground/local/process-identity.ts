/**
 * Identifies a process. PIDs are reused, so the identity also includes the start time of the process (field 22 of
 * /proc/PID/stat, proc(5)).
 */
import { readdirSync, readFileSync } from 'node:fs';

export type ProcessIdentity = {
  readonly pid: number;
  /** Clock ticks between boot and the start of the process. */
  readonly startTicks: number;
};

/** Returns the identity of the live process `pid`, or undefined if it does not exist or is a zombie. */
export function identityOf(pid: number): ProcessIdentity | undefined {
  const stat = readProc(pid, 'stat');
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
    const entry = readProc(pid, 'environ')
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
  return readProc(pid, 'cmdline').split('\0').slice(0, -1);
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

function readProc(pid: number, file: 'stat' | 'environ' | 'cmdline'): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    // The process has exited, or belongs to another user.
    return '';
  }
}
