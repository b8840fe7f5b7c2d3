/** What a tour asks of etcd beside writing and reading: to delete keys, and what there was before. */
import { type Call, callOnce } from '../../adapters/etcd/etcd3-call.ts';
import type { Etcd3Clients } from '../../adapters/etcd/etcd3-clients.ts';

/** From the first key up to, and without, the second. */
type KeyRange = readonly [string, string];

/** Each rejects with one clause for people. */
export type KeyHistoryApi = {
  /** Gives how many keys were deleted, and the revision that did it. */
  deleteKeys(
    clientUrl: string,
    range: KeyRange,
    signal: AbortSignal,
  ): Promise<{ readonly deleted: number; readonly revision: bigint }>;
  /** The last key there was at `revision`, 0n for now; and the revision now. */
  lastKeyAt(
    clientUrl: string,
    range: KeyRange,
    revision: bigint,
    signal: AbortSignal,
  ): Promise<{ readonly key: string | undefined; readonly newest: bigint }>;
};

/** An election may come in between, and an hour's worth of keys takes a second to delete. */
const DEADLINE_MS = 10_000;

export function createEtcd3KeyHistoryApi(clients: Etcd3Clients): KeyHistoryApi {
  return {
    deleteKeys: async (clientUrl, [from, end], signal) => {
      const request = { key: Buffer.from(from), range_end: Buffer.from(end) };
      const { deleted, header } = await answerTo(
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
      const { kvs, header } = await answerTo(
        clientUrl,
        (options) => clients.of(clientUrl).kv.range(request, options),
        signal,
      );
      return { key: kvs[0]?.key.toString(), newest: BigInt(header.revision) };
    },
  };
}

async function answerTo<T>(clientUrl: string, call: Call<T>, signal: AbortSignal): Promise<T> {
  const result = await callOnce(call, DEADLINE_MS, signal);
  if (!result.ok) {
    throw new Error(`${clientUrl} does not say that it is done: ${result.text}`);
  }
  return result.value;
}
