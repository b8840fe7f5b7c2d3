/** The key-value operations of the demo's client. Every call names the member that it is sent to. */
import { type Call, callOnce } from '../../adapters/etcd/etcd3-call.ts';
import type { Etcd3Clients } from '../../adapters/etcd/etcd3-clients.ts';
import { type EtcdId, etcdIdOfDecimal } from '../../model/member.ts';

export type PutAnswer =
  | { readonly kind: 'acknowledged'; readonly clusterId: EtcdId }
  /** The write may or may not have been applied. */
  | { readonly kind: 'unknown'; readonly why: string };

/** Part of a range, in key order. */
export type Page = {
  readonly entries: readonly { readonly key: string; readonly value: string }[];
  /** The store's revision when the page was read. */
  readonly revision: bigint;
  readonly hasMore: boolean;
};

export type PageAnswer =
  | { readonly kind: 'answered'; readonly page: Page }
  | { readonly kind: 'unknown'; readonly why: string };

export type PageRequest = {
  /** The start key (inclusive). `end` is exclusive. */
  readonly from: string;
  readonly end: string;
  readonly limit: number;
  /** The revision to read at. 0n means the current revision. */
  readonly revision: bigint;
};

export type KeyValueApi = {
  put(clientUrl: string, key: string, value: string, signal: AbortSignal): Promise<PutAnswer>;
  /** Reads a page linearizably, so that a quorum confirms that no acknowledged write is missing. */
  readPage(clientUrl: string, request: PageRequest, signal: AbortSignal): Promise<PageAnswer>;
};

/** Longer than any write to a healthy cluster, but shorter than a leader election. */
const PUT_DEADLINE_MS = 300;

/** A page is a few tens of KiB, but a leader change can delay it. */
const READ_DEADLINE_MS = 2_000;

/** Creates a key-value client that uses gRPC and does not retry. */
export function createEtcd3KeyValueApi(clients: Etcd3Clients): KeyValueApi {
  return {
    put: async (clientUrl, key, value, signal) => {
      const request = { key: Buffer.from(key), value: Buffer.from(value) };
      const result = await callOnce(
        (options) => clients.of(clientUrl).kv.put(request, options),
        PUT_DEADLINE_MS,
        signal,
      );
      if (!result.ok) {
        return { kind: 'unknown', why: result.text };
      }
      const clusterId = etcdIdOfDecimal(result.value.header.cluster_id);
      return clusterId === undefined
        ? { kind: 'unknown', why: 'the response has a cluster ID of zero' }
        : { kind: 'acknowledged', clusterId };
    },
    readPage: async (clientUrl, { from, end, limit, revision }, signal) => {
      const request = {
        key: Buffer.from(from),
        range_end: Buffer.from(end),
        limit,
        revision: revision.toString(),
        serializable: false,
      };
      const result = await callOnce(
        (options) => clients.of(clientUrl).kv.range(request, options),
        READ_DEADLINE_MS,
        signal,
      );
      if (!result.ok) {
        return { kind: 'unknown', why: result.text };
      }

      const { kvs, more, header } = result.value;
      const entries = kvs.map((kv) => ({ key: kv.key.toString(), value: kv.value.toString() }));
      return {
        kind: 'answered',
        page: { entries, hasMore: more, revision: BigInt(header.revision) },
      };
    },
  };
}

// The etcd calls that the demo needs in addition to puts and reads: deleting keys, and reading past revisions.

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
