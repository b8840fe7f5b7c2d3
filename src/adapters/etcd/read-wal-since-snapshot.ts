import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { LogTail } from '../../model/wal-v2-entry-scan-result.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { WalDecoder } from './wal-decoder.ts';
import { SEGMENT_NAME } from './wal-record.ts';
import { ReplayScan, type SnapshotRecord } from './wal-replay-scan.ts';

/** The most that is held in memory at once, unless a single entry is larger. */
const CHUNK_BYTES = 256 * 1024;

/**
 * 100,000 entries, the number that etcd 3.5 keeps, of 80 KB each. A larger WAL has never been seen, and is not read.
 */
const LOG_BYTES_MAX = 8 * 1024 ** 3;

/** The name of a snapshot file: term and index (`snapshotter.go`). */
const SNAPSHOT_NAME = /^([0-9a-f]{16})-([0-9a-f]{16})\.snap$/;

/**
 * Returns what etcd 3.`minor` would replay from the WAL in `dataDirectory`. Up to 3.6, replay starts at the newest
 * snapshot that has both a WAL record and a file; since 3.7, at the newest record (`recoverSnapshot`). Reads only the
 * segments that it needs. Returns `unknown` instead of throwing if the WAL is unreadable. Safe while etcd is running.
 */
export async function readWalSinceSnapshot(
  dataDirectory: string,
  minor: number,
  signal: AbortSignal,
): Promise<LogTail> {
  try {
    const segments = await listSegments(join(dataDirectory, 'member', 'wal'));
    const files = await listSnapshots(join(dataDirectory, 'member', 'snap'));
    const isUsable = (snapshot: SnapshotRecord): boolean =>
      minor >= 7 || snapshot.index === 0n || files.some((file) => isSame(file, snapshot));
    const start = Math.max(0, lastAtOrBefore(segments, files.at(-1)?.index ?? 0n));
    const tail = await scanSegments(segments.slice(start), isUsable, signal);
    return tail.kind === 'unknown' && start > 0 ? await scanSegments(segments, isUsable, signal) : tail;
  } catch (error) {
    signal.throwIfAborted();
    return { kind: 'unknown', why: errorText(error) };
  }
}

type SegmentFile = {
  readonly name: string;
  readonly path: string;
  readonly sequence: bigint;
  /** The index of the segment's first entry. */
  readonly index: bigint;
  readonly sizeBytes: number;
};

async function listSegments(directory: string): Promise<readonly SegmentFile[]> {
  const segments: SegmentFile[] = [];
  for (const name of (await readdir(directory)).toSorted()) {
    const [, sequence, index] = SEGMENT_NAME.exec(name) ?? [];
    if (sequence !== undefined) {
      const path = join(directory, name);
      const { size: sizeBytes } = await stat(path);
      segments.push({ name, path, sequence: hex(sequence), index: hex(index), sizeBytes });
    }
  }
  return segments;
}

/** Lists the snapshot files, oldest first. */
async function listSnapshots(directory: string): Promise<readonly SnapshotRecord[]> {
  const names = await readdir(directory).catch((error: unknown) => {
    if (errorCode(error) === 'ENOENT') {
      return [];
    }
    throw error;
  });
  return names.toSorted().flatMap((name) => {
    const [, term, index] = SNAPSHOT_NAME.exec(name) ?? [];
    return term === undefined ? [] : [{ term: hex(term), index: hex(index) }];
  });
}

function hex(digits = '0'): bigint {
  return BigInt(`0x${digits}`);
}

function isSame(a: SnapshotRecord, b: SnapshotRecord): boolean {
  return a.term === b.term && a.index === b.index;
}

/**
 * Returns the position of the segment with the entry that follows a snapshot at `index` (`searchIndex` in `wal.go`).
 */
function lastAtOrBefore(segments: readonly SegmentFile[], index: bigint): number {
  return segments.findLastIndex((segment) => segment.index <= index);
}

async function scanSegments(
  segments: readonly SegmentFile[],
  isUsable: (snapshot: SnapshotRecord) => boolean,
  signal: AbortSignal,
): Promise<LogTail> {
  const bytes = segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const gap = segments.find(({ sequence }, position) => sequence !== sequenceAt(segments, position));
  if (segments.length === 0 || gap !== undefined || bytes > LOG_BYTES_MAX) {
    const why =
      gap === undefined
        ? `the WAL has an unexpected size of ${bytes} bytes`
        : `the WAL segment before ${gap.name} is missing`;
    return { kind: 'unknown', why };
  }
  const replay = new ReplayScan();
  const decoder = new WalDecoder((record, previousCrc) => replay.addRecord(record, previousCrc));
  for (const [position, { name, path, sizeBytes }] of segments.entries()) {
    decoder.begin({ name, sizeBytes, isLast: position === segments.length - 1 });
    const damage = await decoder.decodeAll(createReadStream(path, { highWaterMark: CHUNK_BYTES, signal }));
    if (damage !== undefined) {
      return { kind: 'unknown', why: damage };
    }
  }
  const first = segments[0]?.index ?? 0n;
  // The entries after a snapshot that is older than the first segment start in an earlier segment.
  const tail = replay.tail((snapshot) => snapshot.index >= first && isUsable(snapshot));
  return tail ?? { kind: 'unknown', why: 'the WAL has no usable snapshot record' };
}

function sequenceAt(segments: readonly SegmentFile[], position: number): bigint {
  return (segments[0]?.sequence ?? 0n) + BigInt(position);
}
