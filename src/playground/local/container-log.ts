/** The output of a container, stored in a file with a size limit, like the kubelet's container logs. */
import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  openSync,
  readFileSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { dirname } from 'node:path';

export type ContainerLog = {
  /** Never throws, because a log that cannot be written (a full disk) must not stop the container. */
  readonly write: (chunk: Buffer | string) => void;
  /**
   * Opens a file descriptor that a process can write to directly, so that logging continues if the supervisor dies. The
   * caller closes the descriptor. Returns undefined if the file cannot be opened.
   */
  readonly open: () => number | undefined;
  /** Rotates the log if it exceeds the limit. Call this periodically while a process writes to the file directly. */
  readonly trim: () => void;
  /** Returns the current size in bytes. */
  readonly size: () => number;
  /** Returns at most the last `bytesMax` bytes that were written since the log had `size` bytes. */
  readonly tailSince: (size: number, bytesMax: number) => string;
};

/** The kubelet's `containerLogMaxSize`. One rotated file is kept, as `PATH.1`. */
export const LOG_BYTES_MAX = 10 * 1024 * 1024;

/** Opens the log at `path` for appending. The log is rotated when it exceeds `bytesMax` bytes. */
export function openContainerLog(path: string, bytesMax: number = LOG_BYTES_MAX): ContainerLog {
  attempt(() => mkdirSync(dirname(path), { recursive: true }));
  // Copy and truncate instead of renaming, so that a process that has the file open keeps writing to it.
  const trim = (): void =>
    attempt(() => {
      if (sizeOf(path) > bytesMax) {
        copyFileSync(path, `${path}.1`);
        truncateSync(path);
      }
    });
  return {
    write: (chunk) => {
      trim();
      attempt(() => appendFileSync(path, chunk));
    },
    open: () => attempt(() => openSync(path, 'a')),
    trim,
    size: () => attempt(() => sizeOf(path)) ?? 0,
    tailSince: (size, bytesMax) =>
      attempt(() => {
        const log = readFileSync(path);
        // If the log was rotated in the meantime, all of its content is new.
        const isEmptied = log.length < size;
        return log.subarray(Math.max(isEmptied ? 0 : size, log.length - bytesMax)).toString();
      }) ?? '',
  };
}

/** Runs `action` and ignores errors. If the disk is full or the directory was removed, only log lines are lost. */
function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    // The error cannot be reported, because the log itself has failed.
    return undefined;
  }
}

function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}
