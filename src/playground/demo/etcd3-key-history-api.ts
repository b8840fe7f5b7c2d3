/** The etcd calls that the demo needs in addition to puts and reads: deleting keys, and reading past revisions. */
import { type Call, callOnce } from '../../adapters/etcd/etcd3-call.ts';
import type { Etcd3Clients } from '../../adapters/etcd/etcd3-clients.ts';

/** The start key (inclusive) and the end key (exclusive). */
type KeyRange = readonly [string, string];

/** On failure, each method rejects with an error clause for the user. */
export type KeyHistoryApi = {
  /** Deletes a range, and returns the number of deleted keys and the revision of the deletion. */
  deleteKeys(
    clientUrl: string,
    range: KeyRange,
    signal: AbortSignal,
  ): Promise<{ readonly deleted: number; readonly revision: bigint }>;
  /** Returns the last key that existed at `revision` (0n means now), and the current revision. */
  lastKeyAt(
    clientUrl: string,
    range: KeyRange,
    revision: bigint,
    signal: AbortSignal,
  ): Promise<{ readonly key: string | undefined; readonly newest: bigint }>;
};

/** Allows for a leader election, and for the second that it takes to delete an hour's worth of keys. */
const DEADLINE_MS = 10_000;

export function createEtcd3KeyHistoryApi(clients: Etcd3Clients): KeyHistoryApi {
  return {
    deleteKeys: async (clientUrl, [from, end], signal) => {
      const request = { key: Buffer.from(from), range_end: Buffer.from(end) };
      const { deleted, header } = await callOrThrow(
        clientUrl,
        (options) => clients.of(clientUrl).kv.deleteRange(request, options),
        signal,
      );
      return { deleted: Number(deleted), revision: BigInt(header.revision) };
    },
    lastKeyAt: async (clientUrl, [from, end], revision, signal) => {
      const request = {
        key: Buffer.from(from),
        range_end: Buffer.from(end),
        revision: revision.toString(),
        limit: 1,
        sort_order: 'Descend',
        sort_target: 'Key',
        keys_only: true,
      } as const;
      const { kvs, header } = await callOrThrow(
        clientUrl,
        (options) => clients.of(clientUrl).kv.range(request, options),
        signal,
      );
      return { key: kvs[0]?.key.toString(), newest: BigInt(header.revision) };
    },
  };
}

async function callOrThrow<T>(clientUrl: string, call: Call<T>, signal: AbortSignal): Promise<T> {
  const result = await callOnce(call, DEADLINE_MS, signal);
  if (!result.ok) {
    throw new Error(`the request to ${clientUrl} was not acknowledged: ${result.text}`);
  }
  return result.value;
}
