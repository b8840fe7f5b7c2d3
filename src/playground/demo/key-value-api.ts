/** The key-value operations of the demo's client. Every call names the member that it is sent to. */
import type { EtcdId } from '../../model/member.ts';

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
