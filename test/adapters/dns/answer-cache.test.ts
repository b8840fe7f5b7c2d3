import assert from 'node:assert/strict';
import { it } from 'node:test';
import {
  CACHE_ENTRIES_MAX,
  CACHE_TTL_MS_MAX,
  createAnswerCache,
} from '../../../src/adapters/dns/dns-packet-resolver.ts';

it('caches an answer no longer than its TTL', () => {
  const clock = { nowMs: 0 };
  const cache = createAnswerCache(() => clock.nowMs);
  const [brief, none, long] = [answerWithTtl(0.5), answerWithTtl(0), answerWithTtl(86_400)];
  cache.store('brief', brief);
  cache.store('none', none);
  cache.store('long', long);
  assert.equal(cache.find('none'), undefined);
  clock.nowMs = 500;
  assert.equal(cache.find('brief'), undefined);
  assert.equal(cache.find('long'), long);
  clock.nowMs = CACHE_TTL_MS_MAX;
  assert.equal(cache.find('long'), undefined);
});

it('drops a cached answer when a newer answer has a TTL of zero', () => {
  const cache = createAnswerCache(() => 0);
  cache.store('name', answerWithTtl(5));
  cache.store('name', answerWithTtl(0));
  assert.equal(cache.find('name'), undefined);
});

it('evicts the oldest entry when it is full', () => {
  const cache = createAnswerCache(() => 0);
  for (let count = 0; count <= CACHE_ENTRIES_MAX; count++) {
    cache.store(`name-${count}`, answerWithTtl(1));
  }
  assert.equal(cache.find('name-0'), undefined);
  assert.notEqual(cache.find('name-1'), undefined);
  assert.notEqual(cache.find(`name-${CACHE_ENTRIES_MAX}`), undefined);
});

function answerWithTtl(ttlSeconds: number) {
  return { kind: 'found', addresses: ['10.0.0.1'], ttlSeconds } as const;
}
