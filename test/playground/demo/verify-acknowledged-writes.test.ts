import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KeyValueApi, PageAnswer } from '../../../src/playground/demo/etcd3-key-value-api.ts';
import { verifyAcknowledgedWrites } from '../../../src/playground/demo/verify-acknowledged-writes.ts';
import { DEMO_KEYS, NumberRanges } from '../../../src/playground/demo/write-ledger.ts';

function numbers(from: number, to: number): NumberRanges {
  const ranges = new NumberRanges();
  for (let number = from; number <= to; number++) {
    ranges.add(number);
  }
  return ranges;
}

/** Returns a fake store that contains these writes and serves them in pages, like etcd. */
function aStore(
  stored: readonly number[],
  answers: (call: number) => PageAnswer | undefined = () => undefined,
) {
  const requests: { readonly clientUrl: string; readonly revision: bigint }[] = [];
  const keys = stored.toSorted((a, b) => a - b);
  const api: KeyValueApi = {
    put: () => Promise.reject(new Error('unexpected write')),
    readPage: async (clientUrl, { from, limit, revision }) => {
      requests.push({ clientUrl, revision });
      const answer = answers(requests.length);
      if (answer !== undefined) {
        return answer;
      }
      const rest = keys.filter((number) => DEMO_KEYS.keyOf(number) >= from);
      const entries = rest
        .slice(0, limit)
        .map((number) => ({ key: DEMO_KEYS.keyOf(number), value: DEMO_KEYS.textOf(number) }));
      return { kind: 'answered', page: { entries, hasMore: rest.length > limit, revision: 77n } };
    },
  };
  return { api, asked: requests };
}

function upTo(last: number): number[] {
  return Array.from({ length: last }, (_, index) => index + 1);
}

test('finds every acknowledged write, page by page at one revision', async (t) => {
  const { api, asked: requests } = aStore(upTo(2_500));
  assert.deepEqual(await verifyAcknowledgedWrites(api, ['a'], numbers(1, 2_500), t.signal), {
    kind: 'read',
    lost: 0,
    revision: 77n,
  });
  assert.deepEqual(
    requests.map((each) => each.revision),
    [0n, 77n, 77n],
  );
});

test('counts the missing writes, and does not offset them with unacknowledged writes', async (t) => {
  const { api } = aStore([1, 2, 4, 11, 12]);
  const read = await verifyAcknowledgedWrites(api, ['a'], numbers(1, 5), t.signal);
  assert.equal(read.kind === 'read' && read.lost, 2);
});

test('an empty store has lost everything', async (t) => {
  const read = await verifyAcknowledgedWrites(aStore([]).api, ['a'], numbers(1, 3), t.signal);
  assert.equal(read.kind === 'read' && read.lost, 3);
});

test('tries the next member if a member does not respond', async (t) => {
  const { api, asked: requests } = aStore([1], (call) =>
    call === 1 ? { kind: 'unknown', why: 'no leader' } : undefined,
  );
  const read = await verifyAcknowledgedWrites(api, ['a', 'b'], numbers(1, 1), t.signal);
  assert.equal(read.kind === 'read' && read.lost, 0);
  assert.deepEqual(
    requests.map((each) => each.clientUrl),
    ['a', 'b'],
  );
});

test('reports why nothing could be read', async (t) => {
  assert.deepEqual(await verifyAcknowledgedWrites(aStore([]).api, [], numbers(1, 1), t.signal), {
    kind: 'unreadable',
    why: 'no member is serving',
  });
});
