import { crc32c } from './crc32c.ts';
import { decodeProtobufFields } from './protobuf-fields.ts';

/** The name of a WAL segment: its sequence number and the index of its first entry, in hexadecimal (`walName`). */
export const SEGMENT_NAME = /^([0-9a-f]{16})-([0-9a-f]{16})\.wal$/;

/** Returns the index of the first entry in the segment called `name`. */
export function firstIndexOf(name: string): bigint {
  return BigInt(`0x${SEGMENT_NAME.exec(name)?.[2] ?? '0'}`);
}

/** `walpb.Record.type` (etcd 3.5 to 3.7, `wal.go`). */
export const RECORD_TYPE = { metadata: 1, entry: 2, state: 3, crc: 4, snapshot: 5 } as const;

export type WalRecord = {
  readonly type: number;
  /** The running checksum: the previous record's checksum, continued over `data`. */
  readonly crc: number;
  readonly data: Uint8Array;
};

/** What was found at an offset of a segment. Sizes are in bytes, and include the length field and the padding. */
type WalReading =
  | { readonly kind: 'record'; readonly record: WalRecord; readonly size: number }
  /** The input is too short. `bodySize` is the value of the length field, or undefined if that field is truncated. */
  | { readonly kind: 'short'; readonly size: number; readonly bodySize?: number }
  /** Zeros, which etcd preallocates its segments with. There are no more records. */
  | { readonly kind: 'end' }
  | { readonly kind: 'garbled'; readonly size: number };

/** Each record is preceded by its length field (etcd `decoder.go`, frameSizeBytes). */
export const FRAME_BYTES = 8;

/** A disk writes complete sectors, so a sector of zeros inside a record was never written (`decoder.go`). */
export const SECTOR_BYTES = 512;

/** The lower 56 bits of the length field are the record's length. */
const LENGTH_BITS = 56n;

/** Reads the record at `offset` without verifying its checksum. Never throws, whatever `bytes` contains. */
export function readRecord(bytes: Uint8Array, offset: number): WalReading {
  const start = offset + FRAME_BYTES;
  if (start > bytes.length) {
    return { kind: 'short', size: FRAME_BYTES };
  }
  const lengthField = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getBigUint64(
    offset,
    true,
  );
  if (lengthField === 0n) {
    return { kind: 'end' };
  }
  const bodySize = Number(BigInt.asUintN(Number(LENGTH_BITS), lengthField));
  const size = FRAME_BYTES + bodySize + paddingOf(lengthField);
  if (bodySize > bytes.length - start) {
    return { kind: 'short', size, bodySize };
  }
  const record = decodeRecord(bytes.subarray(start, start + bodySize));
  return record === undefined ? { kind: 'garbled', size } : { kind: 'record', record, size };
}

/** Returns whether the checksum of `record` continues the previous record's checksum. */
export function isWalChecksumValid(previousCrc: number, record: WalRecord): boolean {
  return crc32c(previousCrc, record.data) === record.crc;
}

function decodeRecord(body: Uint8Array): WalRecord | undefined {
  const fields = decodeProtobufFields(body);
  const [type = 0n, crc = 0n, data = NO_DATA] = [fields?.get(1), fields?.get(2), fields?.get(3)];
  return fields === undefined || typeof type !== 'bigint' || !isUint32(crc) || typeof data === 'bigint'
    ? undefined
    : { type: Number(type), crc: Number(crc), data };
}

const NO_DATA = new Uint8Array();

/** Returns the padding size. If the sign bit is set, the low three bits of the top byte hold it (`decodeFrameSize`). */
function paddingOf(lengthField: bigint): number {
  const topByte = Number(lengthField >> LENGTH_BITS);
  return topByte >= 0x80 ? topByte & 0x07 : 0;
}

function isUint32(value: bigint | Uint8Array): value is bigint {
  return typeof value === 'bigint' && value < 2n ** 32n;
}
