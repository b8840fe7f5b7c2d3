/** Reads the resource usage of a process from /proc. See proc(5). */
import { readFileSync } from 'node:fs';

export type ProcessUsage = {
  /** User and system CPU time since the process started. */
  readonly cpuMs: number;
  readonly residentBytes: number;
  /** The proportional set size (PSS), which splits shared pages among processes. Null if it cannot be read. */
  readonly proportionalBytes: number | null;
};

/**
 * Returns the current resource usage of a process.
 *
 * @throws the system error if the process has exited
 */
export function readProcessUsage(pid: number): ProcessUsage {
  return {
    cpuMs: parseCpuMs(readFileSync(`/proc/${pid}/stat`, 'utf8')),
    residentBytes: parseKibibytes(readFileSync(`/proc/${pid}/status`, 'utf8'), 'VmRSS') * BYTES_PER_KIB,
    proportionalBytes: readProportionalBytes(pid),
  };
}

/** Linux fixes USER_HZ at 100 on every architecture that Node supports. */
const MS_PER_TICK = 10;

/** Adds fields 14 (utime) and 15 (stime). Field 2 is the command in parentheses and can contain spaces. */
export function parseCpuMs(stat: string): number {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) * MS_PER_TICK;
}

const BYTES_PER_KIB = 1024;

/** Returns the value of `name` from lines such as `VmRSS: 80000 kB`, or NaN if there is no such line. */
export function parseKibibytes(text: string, name: string): number {
  return Number(new RegExp(`^${name}:\\s+([0-9]+) kB$`, 'm').exec(text)?.[1]);
}

function readProportionalBytes(pid: number): number | null {
  try {
    return parseKibibytes(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8'), 'Pss') * BYTES_PER_KIB;
  } catch {
    return null;
  }
}
