import { encodeMessage, type WrittenField } from '../../adapters/etcd/protobuf-writer.ts';
import type { WatchedEvent } from '../../adapters/etcd/watch-changes-api.ts';
import type { StoredLease } from './change-segment-codec.ts';

/** Fields of `etcdserverpb.InternalRaftRequest` (3.5 to 3.7). */
const TXN = 6;
const COMPACTION = 7;
const LEASE_GRANT = 8;
const LEASE_REVOKE = 9;
const ALARM = 10;
const HEADER = 100;

const ALARM_DEACTIVATE = 2n;

/**
 * The request identity, which matters if authentication is enabled. `root` has all permissions, and the auth revision
 * must not be older than the store's. No client waits for a response, so all requests can have the same ID.
 */
const ROOT_HEADER = encodeMessage([
  [1, 1n],
  [2, Buffer.from('root')],
  [3, 2n ** 63n - 1n],
]);

function requestOf(kind: number, fields: readonly WrittenField[]): Uint8Array {
  return encodeMessage([
    [HEADER, ROOT_HEADER],
    [kind, encodeMessage(fields)],
  ]);
}

/**
 * Returns the raft log entry that applies `events` to a store that has all earlier changes and the leases. The result
 * has the same revision, key versions and hash as the original.
 */
export function eventsRequestOf(events: readonly WatchedEvent[]): Uint8Array {
  return requestOf(
    TXN,
    events.map((event): WrittenField => [2, operationOf(event)]),
  );
}

/** etcd rejects the grant of an existing lease when it applies the entry, which is harmless. */
export function grantRequestOf({ id, ttlSeconds }: StoredLease): Uint8Array {
  return requestOf(LEASE_GRANT, [
    [1, ttlSeconds],
    [2, id],
  ]);
}

/** If the lease has keys, etcd deletes them in a new revision. */
export function revokeRequestOf(id: bigint): Uint8Array {
  return requestOf(LEASE_REVOKE, [[1, id]]);
}

export function compactionRequestOf(revision: bigint): Uint8Array {
  return requestOf(COMPACTION, [[1, revision]]);
}

export function disarmRequestOf({
  memberId,
  type,
}: {
  readonly memberId: bigint;
  readonly type: bigint;
}): Uint8Array {
  return requestOf(ALARM, [
    [1, ALARM_DEACTIVATE],
    [2, memberId],
    [3, type],
  ]);
}

/** Encodes an event as a `RequestOp` for the success branch of a transaction. */
function operationOf(event: WatchedEvent): Uint8Array {
  if (event.kind === 'delete') {
    return encodeMessage([[3, encodeMessage([[1, event.key]])]]);
  }
  const { key, value, lease } = event;
  const put: readonly WrittenField[] = [[1, key], [2, value], ...(lease === 0n ? [] : [[3, lease] as const])];
  return encodeMessage([[2, encodeMessage(put)]]);
}
