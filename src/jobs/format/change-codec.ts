/**
 * How changes are stored: a header, then a message for each revision, each with its length before it, all of them in
 * protobuf (see docs/backup-format.md). A segment holds whole revisions without a gap.
 */
import type { WatchedEvent } from '../../adapters/etcd/changes-api.ts';
import { listProtobufFields, readVarint } from '../../adapters/etcd/protobuf-fields.ts';
import { encodeMessage, encodeVarint, type WrittenField } from '../../adapters/etcd/protobuf-writer.ts';
import { type EtcdId, etcdIdOfHex } from '../../model/member.ts';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import type { Change, Lease } from './change.ts';

/** What this release writes, and the newest that it reads. */
const CHANGES_FORMAT = 1n;

/** etcd takes requests of 1.5 MB unless told otherwise; a transaction or a range delete makes more of them. */
const MESSAGE_BYTES_MAX = 1_024 ** 3;

/** A segment of changes is not what it should be. */
export class ChangesUnreadableError extends Error {
  readonly code = 'CHANGES_UNREADABLE';
}

export function encodeHeader(clusterId: EtcdId): Buffer {
  return delimited(
    encodeMessage([
      [1, CHANGES_FORMAT],
      [2, Buffer.from(clusterId)],
    ]),
  );
}

export function encodeChange({ revision, seenAtMs, events, leases }: Change): Buffer {
  return delimited(
    encodeMessage([
      [1, revision],
      [2, BigInt(seenAtMs)],
      ...events.map((event): WrittenField => [3, encodeEvent(event)]),
      ...leases.map(
        ({ id, ttlSeconds }): WrittenField => [
          4,
          encodeMessage([
            [1, id],
            [2, ttlSeconds],
          ]),
        ],
      ),
    ]),
  );
}

/** The changes of cluster `clusterId` in a segment. @throws ChangesUnreadableError */
export async function* decodeChanges(
  bytes: ByteStream,
  clusterId: EtcdId,
): AsyncGenerator<Change, void, undefined> {
  let isBegun = false;
  for await (const message of messagesIn(bytes)) {
    if (isBegun) {
      yield decodeChange(message);
    } else {
      checkHeader(message, clusterId);
      isBegun = true;
    }
  }
  if (!isBegun) {
    throw new ChangesUnreadableError('it is empty');
  }
}

function delimited(message: Uint8Array): Buffer {
  return Buffer.concat([encodeVarint(BigInt(message.length)), message]);
}

async function* messagesIn(bytes: ByteStream): AsyncGenerator<Uint8Array, void, undefined> {
  let waiting: Uint8Array[] = [];
  let waitingBytes = 0;
  // Joined only once a whole message is there: a large one comes in thousands of chunks.
  let neededBytes = 1;
  for await (const chunk of bytes) {
    waiting.push(chunk);
    waitingBytes += chunk.length;
    if (waitingBytes < neededBytes) {
      continue;
    }
    let rest: Uint8Array = waiting.length === 1 ? chunk : Buffer.concat(waiting);
    let end = endOfMessage(rest);
    while (end !== undefined && end.at <= rest.length) {
      yield rest.subarray(end.from, end.at);
      rest = rest.subarray(end.at);
      end = endOfMessage(rest);
    }
    neededBytes = end?.at ?? rest.length + 1;
    waiting = [rest];
    waitingBytes = rest.length;
  }
  if (waitingBytes > 0) {
    throw new ChangesUnreadableError('it ends in the middle of a revision');
  }
}

/** Where the first message begins and ends; undefined while not even its length is there. */
function endOfMessage(bytes: Uint8Array): { readonly from: number; readonly at: number } | undefined {
  const length = readVarint(bytes, 0);
  if (length === undefined) {
    return undefined;
  }
  if (length.value > MESSAGE_BYTES_MAX) {
    throw new ChangesUnreadableError('a length in it makes no sense');
  }
  return { from: length.end, at: length.end + Number(length.value) };
}

function checkHeader(message: Uint8Array, clusterId: EtcdId): void {
  const fields = new Map(fieldsOf(message));
  const format = fields.get(1);
  const written = fields.get(2);
  if (typeof format !== 'bigint' || typeof written !== 'object') {
    throw new ChangesUnreadableError('it does not begin like changes of etcd');
  }
  if (format > CHANGES_FORMAT) {
    throw new ChangesUnreadableError(
      `it has format ${format}, and this release reads up to ${CHANGES_FORMAT}: take a newer release of quorate`,
    );
  }
  const found = etcdIdOfHex(Buffer.from(written).toString());
  if (found !== clusterId) {
    throw new ChangesUnreadableError(`it is of cluster ${found ?? 'unknown'}, and not of ${clusterId}`);
  }
}

function decodeChange(message: Uint8Array): Change {
  let revision = 0n;
  let seenAtMs = 0n;
  const events: WatchedEvent[] = [];
  const leases: Lease[] = [];
  for (const [number, value] of fieldsOf(message)) {
    if (number === 1 && typeof value === 'bigint') {
      revision = value;
    } else if (number === 2 && typeof value === 'bigint') {
      seenAtMs = value;
    } else if (number === 3 && typeof value === 'object') {
      events.push(decodeEvent(value));
    } else if (number === 4 && typeof value === 'object') {
      const fields = new Map(fieldsOf(value));
      leases.push({ id: numberIn(fields, 1), ttlSeconds: numberIn(fields, 2) });
    }
  }
  return { revision, seenAtMs: Number(seenAtMs), events, leases };
}

function encodeEvent(event: WatchedEvent): Buffer {
  return event.kind === 'delete'
    ? encodeMessage([[1, event.key]])
    : encodeMessage([
        [1, event.key],
        [2, event.value],
        ...(event.lease === 0n ? [] : [[3, event.lease] as const]),
      ]);
}

/** Only a put has a value, be it an empty one. */
function decodeEvent(message: Uint8Array): WatchedEvent {
  const fields = new Map(fieldsOf(message));
  const key = fields.get(1);
  const value = fields.get(2);
  if (typeof key !== 'object' || typeof value === 'bigint') {
    throw new ChangesUnreadableError('an event in it has no key');
  }
  return value === undefined
    ? { kind: 'delete', key }
    : { kind: 'put', key, value, lease: numberIn(fields, 3) };
}

function numberIn(fields: ReadonlyMap<number, bigint | Uint8Array>, number: number): bigint {
  const value = fields.get(number) ?? 0n;
  return typeof value === 'bigint' ? BigInt.asIntN(64, value) : 0n;
}

function fieldsOf(message: Uint8Array) {
  const fields = listProtobufFields(message);
  if (fields === undefined) {
    throw new ChangesUnreadableError('a message in it is garbled');
  }
  return fields;
}
