/** Reads how etcd exited. Its output never proves that the data is damaged; it can only show another cause. */

import type { ContainerTermination } from './peer-pod-state.ts';

/** A test start ends when etcd tries to listen on this invalid port, which is the last step before it serves clients. */
export const TEST_START_PORT = 99_999;

/**
 * - `interrupted`: etcd was stopped, or its member was removed.
 * - `memory`, `system`, `too-old`: causes that can spare a test start, although the data is intact.
 * - `peers-differ`: the initial corruption check found a difference, but cannot show which member is wrong.
 * - `failed`: any other error.
 */
export type ExitCause =
  | 'test-passed'
  | 'interrupted'
  | 'memory'
  | 'system'
  | 'too-old'
  | 'peers-differ'
  | 'failed';

/** The errors of the operating system, as Go prints them. */
const SYSTEM_ERROR =
  /permission denied|operation not permitted|read-only file system|no space left|disk quota exceeded|file too large|too many open files|input\/output error|address already in use|cannot assign requested address|file already locked/;

/**
 * An error of the client server, such as an unusable cipher suite. A test start ends before that server runs. The panic
 * replaces the error of a listener if etcd has become ready on its data in the meantime.
 */
const SERVING_ERROR = /listener failed|send on closed channel/;

/** A newer etcd wrote this data or leads this cluster. The wording differs between 3.5 and 3.6/3.7. */
const NEWER_DATA = /version \\?"3\.\d+\.\d+\\?" is not supported|lower than determined cluster version/;

const LINE_CHARS_MAX = 300;

export function causeOfExit({ exitCode, reason, words }: ContainerTermination): ExitCause {
  if (reason === 'OOMKilled' || /cannot allocate memory|out of memory/.test(words)) {
    return 'memory';
  }
  if (words.includes(`address ${TEST_START_PORT}: invalid port`)) {
    return 'test-passed';
  }
  // etcd exits with 1 after an error, and with 2 after a panic.
  if (exitCode !== 1 && exitCode !== 2) {
    return 'interrupted';
  }

  if (NEWER_DATA.test(words)) {
    return 'too-old';
  }
  if (words.includes('data inconsistency with peers')) {
    return 'peers-differ';
  }

  const error = fatalErrorIn(words) ?? '';
  return SYSTEM_ERROR.test(error) || SERVING_ERROR.test(error) ? 'system' : 'failed';
}

/** Returns etcd's final error in a termination message, unless a stack trace has displaced the error. */
export function fatalErrorIn(words: string): string | undefined {
  const lines = words.split('\n').filter((line) => line.trim() !== '');
  const fatal = lines.findLast((line) => /"level":"(fatal|panic)"/.test(line)) ?? '';
  const fields = [/"msg":"((?:[^"\\]|\\.)*)"/, /"error":"((?:[^"\\]|\\.)*)"/].flatMap(
    (field) => field.exec(fatal)?.[1] ?? [],
  );

  const plain = lines.find((line) => /^(panic|fatal error): |\t(fatal|panic)\t/.test(line));
  const last = /^\t\S+\.(go|s):\d+/m.test(words) ? undefined : lines.at(-1);
  return (fields.join(': ') || (plain ?? last))?.replaceAll('\\"', '"').slice(0, LINE_CHARS_MAX);
}
