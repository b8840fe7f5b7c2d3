import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ApiResponse } from '../../../src/adapters/kube/api-transport.ts';
import { NATIVE_SIDECARS_SINCE, waitForServerMinor } from '../../../src/adapters/kube/server-version.ts';

const DOWN: ApiResponse = { kind: 'unknown', why: 'connect ECONNREFUSED' };
const BUSY = answered(503, 'not yet');
const UP = answered(200, JSON.stringify({ major: '1', minor: '34+' }));

function answered(status: number, body: string): ApiResponse {
  return { kind: 'answered', status, body };
}

function aFixture(answers: readonly ApiResponse[], onFailure: (why: string) => void = () => {}) {
  const left = [...answers];
  const pauses: number[] = [];
  return {
    pauses,
    ask: (signal: AbortSignal) =>
      waitForServerMinor(
        { exchange: async () => left.shift() ?? DOWN },
        { random: () => 1, pause: async (ms) => void pauses.push(ms), onFailure },
        signal,
      ),
  };
}

describe('the version of the API server', () => {
  it('is requested again, with backoff, while the server is down', async (t) => {
    const seen: string[] = [];
    const { ask, pauses } = aFixture([DOWN, BUSY, UP], (why) => seen.push(why));
    assert.equal(await ask(t.signal), 34);
    assert.deepEqual(pauses, [500, 1_000]);
    assert.match(seen[0] ?? '', /ECONNREFUSED/);
    assert.match(seen[1] ?? '', /503/);
  });

  it('is not requested again if onFailure throws', async (t) => {
    const { ask } = aFixture([DOWN], () => {
      throw new Error('in vain');
    });
    await assert.rejects(ask(t.signal), /in vain/);
  });

  it('is not requested again once the signal has fired', async () => {
    const { ask } = aFixture([DOWN]);
    await assert.rejects(ask(AbortSignal.abort()), { name: 'AbortError' });
  });
});

it('native sidecars are used from the API server version whose oldest allowed kubelet supports them', () => {
  const oldestKubelet = NATIVE_SIDECARS_SINCE - 3;
  assert.equal(oldestKubelet, 29);
});
