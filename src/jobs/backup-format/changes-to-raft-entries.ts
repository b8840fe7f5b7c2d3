import { encodeMessage, type WrittenField } from '../../adapters/etcd/protobuf-writer.ts';
import type { WatchedEvent } from '../../adapters/etcd/watch-changes-api.ts';
import type { Change } from './revision-change-types.ts';

/** Fields of `etcdserverpb.InternalRaftRequest` (3.5 to 3.7). */
const TXN = 6;
const LEASE_GRANT = 8;
const HEADER = 100;

/**
 * The request identity, which matters if authentication is enabled. `root` has all permissions, and the auth revision
 * must not be older than the store's.
 */
const ROOT_IDENTITY: readonly WrittenField[] = [
  [2, Buffer.from('root')],
  [3, 2n ** 63n - 1n],
];

/**
 * Returns the raft log entries that apply `change` to a store that has all earlier changes. The result has the same
 * revision, key versions, leases and hash as the original. `id` is the request ID, and must differ for each call.
 */
export function raftRequestsOf({ leases, events }: Change, id: bigint): readonly Uint8Array[] {
  const header: WrittenField = [HEADER, encodeMessage([[1, id], ...ROOT_IDENTITY])];
  // etcd rejects the grant of an existing lease when it applies the entry, which is harmless.
  const grants = leases.map((lease) =>
    encodeMessage([
      header,
      [
        LEASE_GRANT,
        encodeMessage([
          [1, lease.ttlSeconds],
          [2, lease.id],
        ]),
      ],
    ]),
  );
  const operations = events.map((event): WrittenField => [2, operationOf(event)]);
  return [...grants, encodeMessage([header, [TXN, encodeMessage(operations)]])];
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
