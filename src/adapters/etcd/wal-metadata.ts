import type { EtcdId } from '../../model/member.ts';
import { etcdIdOfInteger } from '../../model/member.ts';
import { decodeProtobufFields } from './protobuf-fields.ts';
import { FRAME_BYTES, isWalChecksumValid, RECORD_TYPE, readRecord, type WalRecord } from './wal-record.ts';

/** The cluster and member that a WAL segment belongs to, or a clause that explains why they cannot be read. */
export type WalMetadata =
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
