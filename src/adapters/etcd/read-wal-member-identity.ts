import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { type EtcdId, etcdIdOfInteger } from '../../model/member.ts';
import type { Wal } from '../../model/member-volume-state.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { decodeProtobufFields } from './protobuf-fields.ts';
import { WalDecoder } from './wal-decoder.ts';
import { FRAME_BYTES, isWalChecksumValid, RECORD_TYPE, readRecord, type WalRecord } from './wal-record.ts';
import { ReplayScan } from './wal-replay-scan.ts';

/** One page of etcd's WAL writer (`walPageBytes`). The crc and metadata records take less than 100 bytes of it. */
const SEGMENT_HEAD_BYTES_MAX = 4096;

/** How many of the newest segments are compared. etcd keeps five by default (`max-wals`). */
const SEGMENTS_READ_MAX = 16;

/** The name of a segment, `%016x-%016x.wal`, matched as leniently as by etcd's `parseWALName`. */
const SEGMENT_NAME = /^[0-9a-f]{1,16}-[0-9a-f]{1,16}\.wal$/i;

/**
 * Reads from the WAL which cluster and member a data directory belongs to. Only `member/wal/*.wal` counts, because etcd
 * uses those names to decide whether it is new (`wal.Exist`). `lost+found`, `0.tmp`, `*.broken` and a database without
 * a WAL therefore all yield `none`. All readable segments must agree. A torn or zero-filled segment is skipped if
 * another segment is readable. Safe while etcd is running.
 * @throws {VolumeUnreadableError} if the directory or a file in it cannot be read at all
 */
export function readWal(dataDirectory: string, signal: AbortSignal): Promise<Wal> {
  return readWalDirectory(join(dataDirectory, 'member', 'wal'), signal);
}

/** Like `readWal`, for the directory that holds the segments. */
export async function readWalDirectory(directory: string, signal: AbortSignal): Promise<Wal> {
  const names = (await listDirectory(directory, signal)).filter((name) => name.endsWith('.wal')).sort();
  const segmentNames = names.filter((name) => SEGMENT_NAME.test(name));
  const [firstName] = names;
  if (segmentNames.length === 0 && firstName !== undefined) {
    return {
      kind: 'unreadable',
      why: `${firstName} is not a valid WAL segment name, but etcd treats the file as a segment`,
    };
  }
  const segments: Segment[] = [];
  for (const name of segmentNames.slice(-SEGMENTS_READ_MAX)) {
    const head = await readHead(join(directory, name), signal);
    if (head !== 'vanished') {
      segments.push({ name, head, metadata: decodeWalMetadata(head) });
    }
  }
  return segmentNames.length === 0 ? { kind: 'none' } : walOf(segments);
}

type Segment = { readonly name: string; readonly head: Uint8Array; readonly metadata: WalMetadata };

/** Returns the identity that all readable `segments` share. */
function walOf(segments: readonly Segment[]): Wal {
  let found: { readonly name: string; readonly identity: WalMetadata & { kind: 'identity' } } | undefined;
  for (const { name, metadata } of segments) {
    if (metadata.kind === 'damaged') {
      continue;
    }
    if (found !== undefined && describeIdentity(found.identity) !== describeIdentity(metadata)) {
      const why = `${found.name} belongs to ${describeIdentity(found.identity)}, but ${name} belongs to ${describeIdentity(metadata)}`;
      return { kind: 'unreadable', why };
    }
    found ??= { name, identity: metadata };
  }
  if (found !== undefined) {
    const { clusterId, memberId } = found.identity;
    return { kind: 'present', clusterId, memberId, ...(isBlank(segments) ? { isBlank: true } : {}) };
  }
  return { kind: 'unreadable', why: describeDamage(segments) };
}

/**
 * Returns whether nothing was ever committed to the WAL. etcd writes its first entry together with the commit, both
 * well within the bytes that are read. A WAL that extends beyond those bytes is not blank.
 */
function isBlank([only, ...others]: readonly Segment[]): boolean {
  if (only === undefined || others.length > 0) {
    return false;
  }
  const found = new ReplayScan();
  const decoder = new WalDecoder((record, previousCrc) => found.addRecord(record, previousCrc));
  decoder.begin({ name: only.name, sizeBytes: Number.POSITIVE_INFINITY, isLast: true });
  return decoder.push(only.head) === 'over' && found.isBlank;
}

function describeIdentity(identity: WalMetadata & { kind: 'identity' }): string {
  return `member ${identity.memberId} of cluster ${identity.clusterId}`;
}

function describeDamage(segments: readonly Segment[]): string {
  const newest = segments.at(-1);
  if (newest === undefined || newest.metadata.kind !== 'damaged') {
    return 'all WAL segments disappeared while they were being read';
  }
  const others =
    segments.length === 1 ? '' : `; older segments that are also unreadable: ${segments.length - 1}`;
  return `${newest.name} cannot be read: ${newest.metadata.why}${others}`;
}

async function listDirectory(directory: string, signal: AbortSignal): Promise<readonly string[]> {
  signal.throwIfAborted();
  try {
    return await readdir(directory);
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return [];
    }
    throw unreadable(directory, error);
  }
}

/** Returns the first bytes of a segment, or `vanished` if a running etcd purged it after it was listed. */
async function readHead(path: string, signal: AbortSignal): Promise<Uint8Array | 'vanished'> {
  signal.throwIfAborted();
  try {
    return await buffer(createReadStream(path, { end: SEGMENT_HEAD_BYTES_MAX - 1, signal }));
  } catch (error) {
    signal.throwIfAborted();
    if (errorCode(error) === 'ENOENT') {
      return 'vanished';
    }
    throw unreadable(path, error);
  }
}

function unreadable(path: string, cause: unknown): VolumeUnreadableError {
  return new VolumeUnreadableError(`${path} cannot be read: ${errorCode(cause) ?? String(cause)}`, { cause });
}

/** The cluster and member that a WAL segment belongs to, or a clause that explains why they cannot be read. */
type WalMetadata =
  | { readonly kind: 'identity'; readonly clusterId: EtcdId; readonly memberId: EtcdId }
  | { readonly kind: 'damaged'; readonly why: string };

/**
 * Reads the identity from the first bytes of a segment. etcd starts every segment with a crc record that holds the
 * running checksum, followed by a metadata record whose checksum continues it (`Create` and `cut` in `wal.go`). Accepts
 * only this order and a matching checksum. Never throws, whatever `head` contains.
 */
export function decodeWalMetadata(head: Uint8Array): WalMetadata {
  const first = recordAt(head, 0, 'crc');
  if ('why' in first) {
    return { kind: 'damaged', why: first.why };
  }
  if (first.record.type !== RECORD_TYPE.crc) {
    const why = `its first record is of type ${first.record.type}, not crc (${RECORD_TYPE.crc})`;
    return { kind: 'damaged', why };
  }
  const second = recordAt(head, first.end, 'metadata');
  if ('why' in second) {
    return { kind: 'damaged', why: second.why };
  }
  if (second.record.type !== RECORD_TYPE.metadata) {
    const why = `its second record is of type ${second.record.type}, not metadata (${RECORD_TYPE.metadata})`;
    return { kind: 'damaged', why };
  }
  if (!isWalChecksumValid(first.record.crc, second.record)) {
    return { kind: 'damaged', why: 'the checksum of its metadata record is wrong' };
  }
  return decodeIdentity(second.record.data);
}

/** `etcdserverpb.Metadata`: NodeID is field 1, ClusterID is field 2, both uint64. */
function decodeIdentity(data: Uint8Array): WalMetadata {
  const fields = decodeProtobufFields(data);
  const memberId = idIn(fields?.get(1));
  const clusterId = idIn(fields?.get(2));
  if (memberId === undefined || clusterId === undefined) {
    return { kind: 'damaged', why: 'its metadata record has no member ID or no cluster ID' };
  }
  return { kind: 'identity', clusterId, memberId };
}

function idIn(value: bigint | Uint8Array | undefined): EtcdId | undefined {
  return typeof value === 'bigint' ? etcdIdOfInteger(value) : undefined;
}

/** Returns the record at `offset`, and the offset of the next record. */
function recordAt(
  head: Uint8Array,
  offset: number,
  name: string,
): { readonly record: WalRecord; readonly end: number } | { readonly why: string } {
  const reading = readRecord(head, offset);
  switch (reading.kind) {
    case 'record':
      return { record: reading.record, end: offset + reading.size };
    case 'end':
      return { why: `the file is zero-filled where its ${name} record should be` };
    case 'garbled':
      return { why: `its ${name} record is corrupt` };
    case 'short': {
      const available = head.length - offset - FRAME_BYTES;
      return reading.bodySize === undefined
        ? { why: `the file ends before its ${name} record` }
        : {
            why: `its ${name} record declares ${reading.bodySize} bytes, but only ${available} could be read`,
          };
    }
  }
}

/**
 * The volume could not be read: permission denied, an I/O error, a stale mount, or a file in place of a directory. This
 * says nothing about the volume's contents, and never means that it is empty (F21). The caller reports the volume as
 * unreadable and retries.
 */
export class VolumeUnreadableError extends Error {
  override readonly name = 'VolumeUnreadableError';
  readonly code = 'VOLUME_UNREADABLE';
}
