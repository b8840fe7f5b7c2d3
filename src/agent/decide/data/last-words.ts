/** What etcd's last words say about why it ended; each was read off etcd 3.5, 3.6 and 3.7, or stands in their sources. */

/** Only damaged data makes etcd say one of these. */
const OF_DAMAGE: readonly RegExp[] = [
  // A record of the write-ahead log, or a snapshot.
  /crc mismatch/,
  /wal: (slice bounds out of range|max entry size limit exceeded|snapshot (not found|mismatch))/,
  // bbolt, of the database. The stack may leave no room for its sentence, nor even for the check of a page it begins
  // with, but shows where the database was opened; that of a read that failed, which the disk is to blame for, goes on
  // after the offset.
  /invalid database/,
  /self identifies as|bbolt@v[\d.]+\/(internal\/common\/)?page\.go:\d+ \+0x[\da-f]+$/m,
  /\(\*DB\)\.loadFreelist\(.*\n\s.*\/db\.go:\d+ \+0x[\da-f]+$/m,
  /failed to get all reachable pages/,
  // The leader counts on entries that this log lacks.
  /tocommit\(\d+\) is out of range|\(\*raftLog\)\.commitTo/,
  // The check at the start: the voters hold something else at this revision.
  /data inconsistency with peers/,
];

/** A newer etcd wrote this data, or leads this cluster; 3.5 says it in other words than 3.6 and 3.7. */
const OF_NEWER_DATA = /version \\?"3\.\d+\.\d+\\?" is not supported|lower than determined cluster version/;

const LINE_CHARS_MAX = 300;

export function saysDamaged(words: string): boolean {
  return OF_DAMAGE.some((sign) => sign.test(words));
}

export function saysTooOld(words: string): boolean {
  return OF_NEWER_DATA.test(words);
}

/** The sentence etcd ended with, as far as it can be told; empty where it said nothing. */
export function lastSentence(words: string): string {
  const lines = words.split('\n').filter((line) => line.trim() !== '');
  const fatal = lines.findLast((line) => /"level":"(fatal|panic)"/.test(line));
  const panic = lines.find((line) => /^(panic|fatal error): /.test(line));
  const parts = [/"msg":"((?:[^"\\]|\\.)*)"/, /"error":"((?:[^"\\]|\\.)*)"/].flatMap(
    (field) => field.exec(fatal ?? '')?.[1] ?? [],
  );
  const sentence = parts.length > 0 ? parts.join(': ') : (panic ?? lines.at(-1) ?? '');
  return sentence.replaceAll('\\"', '"').slice(0, LINE_CHARS_MAX);
}
