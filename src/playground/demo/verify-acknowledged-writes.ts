/** Reads back every acknowledged write with linearizable reads, and counts the missing writes. */

import { pause } from '../../runtime/abort-signals.ts';
import type { KeyValueApi, Page, PageRequest } from './etcd3-key-value-api.ts';
import { DEMO_KEYS, type NumberRanges, WriteCheck } from './write-ledger.ts';

type ReadBack =
  | {
      readonly kind: 'read';
      readonly lost: number;
      /** The revision that was read. Every voter eventually reaches it. */
      readonly revision: bigint;
    }
  /** All attempts to read a page failed. */
  | { readonly kind: 'unreadable'; readonly why: string };

/** A page is then a few tens of KiB. */
const PAGE_KEYS = 1_000;

/** Enough retries to outlast a leader election or the loss of a member. */
const TRIES_MAX = 20;
const RETRY_PAUSE_MS = 250;

/** Reads all keys page by page. If a read fails, it is retried on the next member in `clientUrls`. */
export async function verifyAcknowledgedWrites(
  api: KeyValueApi,
  clientUrls: readonly string[],
  acknowledged: NumberRanges,
  signal: AbortSignal,
): Promise<ReadBack> {
  let from = DEMO_KEYS.prefix;
  let revision = 0n;
  const check = new WriteCheck(DEMO_KEYS);
  for (;;) {
    const answer = await readPage(
      api,
      clientUrls,
      { from, end: DEMO_KEYS.end, limit: PAGE_KEYS, revision },
      signal,
    );
    if ('why' in answer) {
      return { kind: 'unreadable', why: answer.why };
    }
    // Read the first page at the current revision and all later pages at that same revision, for consistency.
    revision = revision === 0n ? answer.revision : revision;
    check.recordStored(answer.entries.map(({ key, value }) => [key, value]));
    const last = answer.entries.at(-1)?.key;
    if (!answer.hasMore || last === undefined) {
      return { kind: 'read', lost: check.lostOf(acknowledged).length, revision };
    }
    from = `${last}\0`;
  }
}

async function readPage(
  api: KeyValueApi,
  clientUrls: readonly string[],
  request: PageRequest,
  signal: AbortSignal,
): Promise<Page | { readonly why: string }> {
  let why = 'no member is serving';
  for (let attempt = 0; attempt < TRIES_MAX && !signal.aborted; attempt++) {
    const clientUrl = clientUrls[attempt % Math.max(1, clientUrls.length)];
    if (clientUrl === undefined) {
      return { why };
    }
    const answer = await api.readPage(clientUrl, request, signal);
    if (answer.kind === 'answered') {
      return answer.page;
    }
    ({ why } = answer);
    await pause(RETRY_PAUSE_MS, signal);
  }
  return { why };
}
