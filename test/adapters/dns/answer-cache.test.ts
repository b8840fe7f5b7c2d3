import assert from 'node:assert/strict';
import { it } from 'node:test';
import { answerCache, CACHE_ENTRIES_MAX, CACHE_TTL_MS_MAX } from '../../../src/adapters/dns/answer-cache.ts';

it('keeps an answer no longer than its own TTL', () => {
  const clock = { nowMs: 0 };
  const cache = answerCache(() => clock.nowMs);
  const [brief, none, long] = [lasting(0.5), lasting(0), lasting(86_400)];
  cache.keep('brief', brief);
  cache.keep('none', none);
  cache.keep('long', long);
  assert.equal(cache.find('none'), undefined);
  clock.nowMs = 500;
  assert.equal(cache.find('brief'), undefined);
  assert.equal(cache.find('long'), long);
  clock.nowMs = CACHE_TTL_MS_MAX;
  assert.equal(cache.find('long'), undefined);
});

it('forgets an answer that a newer one, not to be kept, replaces', () => {
  const cache = answerCache(() => 0);
  cache.keep('name', lasting(5));
  cache.keep('name', lasting(0));
  assert.equal(cache.find('name'), undefined);
});

it('forgets the oldest when it is full', () => {
  const cache = answerCache(() => 0);
  for (let count = 0; count <= CACHE_ENTRIES_MAX; count++) {
    cache.keep(`name-${count}`, lasting(1));
  }
  assert.equal(cache.find('name-0'), undefined);
  assert.notEqual(cache.find('name-1'), undefined);
  assert.notEqual(cache.find(`name-${CACHE_ENTRIES_MAX}`), undefined);
});

function lasting(ttlSeconds: number) {
  return { kind: 'found', addresses: ['10.0.0.1'], ttlSeconds } as const;
}
