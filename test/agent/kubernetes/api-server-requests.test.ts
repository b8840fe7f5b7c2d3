import assert from 'node:assert/strict';
import { it } from 'node:test';
import { createApiCaller } from '../../../src/agent/kubernetes/api-server-requests.ts';
import type { HttpClient, HttpClientResult } from '../../../src/runtime/http-client.ts';
import { aManualClock } from '../../support/manual-clock.ts';

/** Creates a fake API server that returns these responses in order, and counts the requests. */
function answering(answers: readonly HttpClientResult[]): {
  readonly http: HttpClient;
  readonly asked: () => number;
} {
  let asked = 0;
  const send: HttpClient['send'] = async () => answers[asked++] ?? assert.fail('too many requests were sent');
  return { http: { send, close: async () => undefined }, asked: () => asked };
}

function answered(status: number, retryAfter = ''): HttpClientResult {
  return { kind: 'answered', status, header: (name) => (name === 'retry-after' ? retryAfter : ''), body: '' };
}

for (const [header, waitMs] of [
  ['1', 1_000],
  ['3600', 5_000],
] as const) {
  it(`after a 429 with Retry-After ${header}, the next request is sent after ${waitMs} ms`, async (t) => {
    const { http, asked } = answering([answered(429, header), answered(200)]);
    const clock = aManualClock(0);
    const call = createApiCaller({ http, clock, apiUrl: 'http://api', readAccess: async () => ({}) });
    await call('GET', '/x', t.signal);
    clock.advance(waitMs - 1);
    const early = await call('GET', '/x', t.signal);
    assert.ok(early.kind === 'unknown');
    assert.match(early.why, /too many requests/);
    assert.equal(asked(), 1);
    clock.advance(1);
    assert.equal((await call('GET', '/x', t.signal)).kind, 'answered');
  });
}

it('after any other rejection, the next request is sent immediately', async (t) => {
  const { http, asked } = answering([answered(403, '60'), answered(429), answered(200)]);
  const call = createApiCaller({
    http,
    clock: aManualClock(0),
    apiUrl: 'http://api',
    readAccess: async () => ({}),
  });
  for (let count = 1; count <= 3; count++) {
    await call('GET', '/x', t.signal);
    assert.equal(asked(), count);
  }
});
