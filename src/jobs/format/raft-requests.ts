import type { WatchedEvent } from '../../adapters/etcd/changes-api.ts';
import { encodeMessage, type WrittenField } from '../../adapters/etcd/protobuf-writer.ts';
import type { Change } from './change.ts';

/** Fields of `etcdserverpb.InternalRaftRequest` (3.5 to 3.7). */
const TXN = 6;
const LEASE_GRANT = 8;
const HEADER = 100;

/** Who asks, where users are on: `root` may do all, and must not know less of the users than the store does. */
const ASKED_BY_ROOT: readonly WrittenField[] = [
  [2, Buffer.from('root')],
  [3, 2n ** 63n - 1n],
];

/**
 * What the log of etcd holds so that a store which has all changes before `change` has it, too: the same revision,
 * versions, leases and hash. `id` is of the request, and another one for each call.
 */
export function raftRequestsOf({ leases, events }: Change, id: bigint): readonly Uint8Array[] {
  const header: WrittenField = [HEADER, encodeMessage([[1, id], ...ASKED_BY_ROOT])];
  // A lease that exists already is refused when it is applied, which changes nothing.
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

/** A `RequestOp` of a transaction's success branch. */
function operationOf(event: WatchedEvent): Uint8Array {
  if (event.kind === 'delete') {
    return encodeMessage([[3, encodeMessage([[1, event.key]])]]);
  }
  const { key, value, lease } = event;
  const put: readonly WrittenField[] = [[1, key], [2, value], ...(lease === 0n ? [] : [[3, lease] as const])];
  return encodeMessage([[2, encodeMessage(put)]]);
}
