/**
 * Classifies etcd's termination message. Each pattern was observed on etcd 3.5, 3.6 and 3.7, or is taken from their
 * source code.
 */

/** Messages that etcd prints only if its data is damaged. */
const DAMAGED_DATA_PATTERNS: readonly RegExp[] = [
  // A damaged WAL record or snapshot.
  /crc mismatch/,
  /wal: (slice bounds out of range|max entry size limit exceeded|snapshot (not found|mismatch))/,
  // A damaged bbolt database. The stack trace can push the panic message, and even the frame of the page check, out of
  // the termination message, but it still shows where the database was opened. After a failed read, which is a disk
  // fault, the frame has more text after the offset.
  /invalid database/,
  /self identifies as|bbolt@v[\d.]+\/(internal\/common\/)?page\.go:\d+ \+0x[\da-f]+$/m,
  /\(\*DB\)\.loadFreelist\(.*\n\s.*\/db\.go:\d+ \+0x[\da-f]+$/m,
  /failed to get all reachable pages/,
  // The leader expects entries that this WAL does not have.
  /tocommit\(\d+\) is out of range|\(\*raftLog\)\.commitTo/,
  // The initial corruption check: the voters have different data at this revision.
  /data inconsistency with peers/,
];

/** A newer etcd wrote this data or leads this cluster. The wording differs between 3.5 and 3.6/3.7. */
const NEWER_DATA_PATTERN =
  /version \\?"3\.\d+\.\d+\\?" is not supported|lower than determined cluster version/;

const LINE_CHARS_MAX = 300;

export function indicatesDamagedData(output: string): boolean {
  return DAMAGED_DATA_PATTERNS.some((pattern) => pattern.test(output));
}

export function indicatesEtcdTooOld(output: string): boolean {
  return NEWER_DATA_PATTERN.test(output);
}

/** Returns etcd's final error in a termination message, or an empty string if the message is empty. */
export function extractFatalError(output: string): string {
  const lines = output.split('\n').filter((line) => line.trim() !== '');
  const fatal = lines.findLast((line) => /"level":"(fatal|panic)"/.test(line));
  const panic = lines.find((line) => /^(panic|fatal error): /.test(line));
  const parts = [/"msg":"((?:[^"\\]|\\.)*)"/, /"error":"((?:[^"\\]|\\.)*)"/].flatMap(
    (field) => field.exec(fatal ?? '')?.[1] ?? [],
  );
  const sentence = parts.length > 0 ? parts.join(': ') : (panic ?? lines.at(-1) ?? '');
  return sentence.replaceAll('\\"', '"').slice(0, LINE_CHARS_MAX);
}
