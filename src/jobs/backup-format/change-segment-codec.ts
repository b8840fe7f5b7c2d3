/**
 * Encodes and decodes a segment of changes: a header followed by one message for each revision, all as length-prefixed
 * protobuf (see docs/reference/backup-format.md). A segment contains complete, consecutive revisions.
 */

import type { HashKv } from '../../adapters/etcd/member-api.ts';
import { listProtobufFields, readVarint } from '../../adapters/etcd/protobuf-fields.ts';
import { encodeMessage, encodeVarint, type WrittenField } from '../../adapters/etcd/protobuf-writer.ts';
import type { WatchedEvent } from '../../adapters/etcd/watch-changes-api.ts';
import { type EtcdId, etcdIdOfHex } from '../../model/member.ts';
import type { ByteStream } from '../../runtime/byte-stream.ts';

/**
 * Everything that changed in one etcd revision. Revisions are consecutive, so a missing revision breaks the history.
 */
export type Change = ChangeNotes & {
  readonly revision: bigint;
  /** When the archive received the change, in milliseconds since the Unix epoch on the archive's clock. */
  readonly seenAtMs: number;
  /** In the order in which etcd applied them, because etcd's hash depends on that order. */
  readonly events: readonly WatchedEvent[];
};

/** What the archive has learned apart from the watch. */
export type ChangeNotes = {
  /** The leases that this segment mentions for the first time, or that may have been granted again. */
  readonly leases: readonly StoredLease[];
  /** Leases that were gone when the segment was stored. Later changes of the segment can still use them. */
  readonly endedLeases?: readonly bigint[];
  /** If set, all leases but these were gone when the segment was stored. */
  readonly liveLeases?: readonly bigint[];
  /** etcd's hash of the keys at this or an earlier revision. */
  readonly hash?: HashKv;
};

/** A TTL of 0 is unknown. */
export type StoredLease = { readonly id: bigint; readonly ttlSeconds: bigint };

/** Returns a key as a string for use in a Map. */
export function keyTextOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}

/** The format that this release writes, and the newest format that it can read. */
const CHANGES_FORMAT = 1n;

/** etcd limits requests to 1.5 MB by default, but a transaction or a range delete can produce a much larger change. */
const MESSAGE_BYTES_MAX = 1_024 ** 3;

/** A segment of changes is damaged or invalid. */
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

export function encodeChange(change: Change): Buffer {
  return withNotes(encodeEvents(change), change);
}

/** Encodes the part of a change that the watch delivers. `withNotes` completes it. */
export function encodeEvents({ revision, seenAtMs, events }: Omit<Change, keyof ChangeNotes>): Buffer {
  return encodeMessage([
    [1, revision],
    [2, BigInt(seenAtMs)],
    ...events.map((event): WrittenField => [3, encodeEvent(event)]),
  ]);
}

export function withNotes(events: Uint8Array, notes: ChangeNotes | undefined): Buffer {
  const { leases = [], endedLeases = [], liveLeases, hash } = notes ?? {};
  const fields = [
    ...leases.map(({ id, ttlSeconds }): WrittenField => [4, encodeNumbers([id, ttlSeconds])]),
    ...endedLeases.map((id): WrittenField => [5, id]),
  ];
  if (liveLeases !== undefined) {
    fields.push([6, encodeMessage(liveLeases.map((id) => [1, id]))]);
  }
  if (hash !== undefined) {
    fields.push([7, encodeNumbers([BigInt(hash.hash), hash.revision, hash.compactRevision])]);
  }
  return delimited(fields.length === 0 ? events : Buffer.concat([events, encodeMessage(fields)]));
}

/** Encodes a message whose fields 1, 2 and so on are these numbers. */
function encodeNumbers(numbers: readonly bigint[]): Buffer {
  return encodeMessage(numbers.map((number, index) => [index + 1, number]));
}

/** Decodes the changes in a segment, which must belong to the cluster `clusterId`. @throws ChangesUnreadableError */
export async function* decodeChanges(
  bytes: ByteStream,
  clusterId: EtcdId,
): AsyncGenerator<Change, void, undefined> {
  let hasHeader = false;
  for await (const message of splitMessages(bytes)) {
    if (hasHeader) {
      yield decodeChange(message);
    } else {
      checkHeader(message, clusterId);
      hasHeader = true;
    }
  }
  if (!hasHeader) {
    throw new ChangesUnreadableError('it is empty');
  }
}

function delimited(message: Uint8Array): Buffer {
  return Buffer.concat([encodeVarint(BigInt(message.length)), message]);
}

async function* splitMessages(bytes: ByteStream): AsyncGenerator<Uint8Array, void, undefined> {
  let buffered: Uint8Array[] = [];
  let bufferedBytes = 0;
  // Concatenate chunks only when a complete message has arrived, because a large message spans thousands of chunks.
  let neededBytes = 1;
  for await (const chunk of bytes) {
    buffered.push(chunk);
    bufferedBytes += chunk.length;
    if (bufferedBytes < neededBytes) {
      continue;
    }
    let rest: Uint8Array = buffered.length === 1 ? chunk : Buffer.concat(buffered);
    let end = endOfMessage(rest);
    while (end !== undefined && end.at <= rest.length) {
      yield rest.subarray(end.from, end.at);
      rest = rest.subarray(end.at);
      end = endOfMessage(rest);
    }
    neededBytes = end?.at ?? rest.length + 1;
    buffered = [rest];
    bufferedBytes = rest.length;
  }
  if (bufferedBytes > 0) {
    throw new ChangesUnreadableError('it ends in the middle of a revision');
  }
}

/** Returns where the first message starts and ends, or undefined if its length prefix is incomplete. */
function endOfMessage(bytes: Uint8Array): { readonly from: number; readonly at: number } | undefined {
  const length = readVarint(bytes, 0);
  if (length === undefined) {
    return undefined;
  }
  if (length.value > MESSAGE_BYTES_MAX) {
    throw new ChangesUnreadableError('it contains an invalid message length');
  }
  return { from: length.end, at: length.end + Number(length.value) };
}

function checkHeader(message: Uint8Array, clusterId: EtcdId): void {
  const fields = new Map(fieldsOf(message));
  const format = fields.get(1);
  const written = fields.get(2);
  if (typeof format !== 'bigint' || typeof written !== 'object') {
    throw new ChangesUnreadableError('it does not start with a valid segment header');
  }
  if (format > CHANGES_FORMAT) {
    throw new ChangesUnreadableError(
      `it has format ${format}, but this release supports formats up to ${CHANGES_FORMAT}; use a newer release of quorate`,
    );
  }
  const found = etcdIdOfHex(Buffer.from(written).toString());
  if (found !== clusterId) {
    throw new ChangesUnreadableError(
      `it belongs to cluster ${found ?? 'unknown'}, not to cluster ${clusterId}`,
    );
  }
}

function decodeChange(message: Uint8Array): Change {
  const events: WatchedEvent[] = [];
  const leases: StoredLease[] = [];
  const endedLeases: bigint[] = [];
  const others = new Map<number, bigint | Uint8Array>();
  for (const [number, value] of fieldsOf(message)) {
    if (number === 3 && typeof value === 'object') {
      events.push(decodeEvent(value));
    } else if (number === 4 && typeof value === 'object') {
      const fields = new Map(fieldsOf(value));
      leases.push({ id: numberIn(fields, 1), ttlSeconds: numberIn(fields, 2) });
    } else if (number === 5) {
      endedLeases.push(signed(value));
    } else {
      others.set(number, value);
    }
  }
  const [live, hash] = [others.get(6), others.get(7)];
  const change = { revision: numberIn(others, 1), seenAtMs: Number(numberIn(others, 2)), events, leases };
  return endedLeases.length === 0 && live === undefined && hash === undefined
    ? change
    : {
        ...change,
        ...(endedLeases.length === 0 ? {} : { endedLeases }),
        ...(typeof live === 'object' ? { liveLeases: fieldsOf(live).map(([, id]) => signed(id)) } : {}),
        ...(typeof hash === 'object' ? { hash: decodeHash(new Map(fieldsOf(hash))) } : {}),
      };
}

function decodeHash(fields: ReadonlyMap<number, bigint | Uint8Array>): NonNullable<Change['hash']> {
  return {
    hash: Number(numberIn(fields, 1)),
    revision: numberIn(fields, 2),
    compactRevision: numberIn(fields, 3),
  };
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

/** Decodes an event. Only a put has a value, which can be empty. */
function decodeEvent(message: Uint8Array): WatchedEvent {
  const fields = new Map(fieldsOf(message));
  const key = fields.get(1);
  const value = fields.get(2);
  if (typeof key !== 'object' || typeof value === 'bigint') {
    throw new ChangesUnreadableError('it contains an event without a key');
  }
  return value === undefined
    ? { kind: 'delete', key }
    : { kind: 'put', key, value, lease: numberIn(fields, 3) };
}

function numberIn(fields: ReadonlyMap<number, bigint | Uint8Array>, number: number): bigint {
  return signed(fields.get(number) ?? 0n);
}

function signed(value: bigint | Uint8Array): bigint {
  return typeof value === 'bigint' ? BigInt.asIntN(64, value) : 0n;
}

function fieldsOf(message: Uint8Array) {
  const fields = listProtobufFields(message);
  if (fields === undefined) {
    throw new ChangesUnreadableError('it contains a malformed message');
  }
  return fields;
}
