/** The phase of a new cluster whose certificates are not available yet. */

import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { ApiRequest, ApiResponse } from '../../../src/adapters/kube/api-transport.ts';
import { createHttpObjectClient } from '../../../src/adapters/kube/http-object-client.ts';
import { reconcileCluster } from '../../../src/operator/cluster/controller.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { aRecordingTransport } from '../../support/recording-transport.ts';
import { aClusterObjectSet } from '../cluster-objects-fixture.ts';
import { depsOf, metadataIn } from '../cluster-reconcile-requests.ts';

const NO_CLAIMS = {
  kind: 'answered',
  status: 200,
  body: '{"metadata":{"resourceVersion":"1"},"items":[]}',
} as const;

function anError(status: number, reason: string, message: string): ApiResponse {
  return { kind: 'answered', status, body: JSON.stringify({ kind: 'Status', reason, message }) };
}

/** Returns the phase and the reason of `Progressing` after 0, 9 and 10 s, while writes of certificates get `answer`. */
async function statusOverTime(t: TestContext, tls: object, answer?: ApiResponse, phase = 'Creating') {
  const spec = { size: 3, version: '3.6.16', security: { tls } };
  const world = aClusterObjectSet({ spec, record: undefined, pods: 0, claims: 0, hasSet: false });
  Object.assign(world.cluster, { status: { phase } });
  const transport = aRecordingTransport(['new'], metadataIn(world), []);
  const failing = 'issuerRef' in tls ? '/certificates' : '/secrets';
  let status = '';
  const exchange = async (request: ApiRequest, signal: AbortSignal) => {
    const { method, path, body = '' } = request;
    if (path.includes('/status')) {
      const sent = JSON.parse(body).status;
      status = `${sent.phase} ${sent.conditions.find(({ type }: { type: string }) => type === 'Progressing').reason}`;
    }
    if (path.includes('/persistentvolumeclaims?')) {
      return NO_CLAIMS;
    }
    return answer && method !== 'GET' && path.includes(failing)
      ? answer
      : transport.exchange(request, signal);
  };

  const api = createHttpObjectClient({ transport: { ...transport, exchange }, fieldManager: 'quorate' });
  const clock = aManualClock(Date.parse('2026-01-02T03:14:05Z'));
  const events = { record: () => {}, forget: () => {}, run: async () => {} };
  const deps = depsOf(world, world, api, events, clock, t.signal);
  const seen: string[] = [];
  for (const ms of [0, 9_000, 1_000]) {
    clock.advance(ms);
    await reconcileCluster(deps, `${world.namespace}/${world.name}`, t.signal);
    seen.push(status);
  }
  return seen;
}

describe('a new cluster without its certificates', () => {
  const ISSUED = { issuerRef: { name: 'house' } };
  const CASES = [
    ['the garbage collector removes a Secret', {}, anError(404, 'NotFound', 'gone'), 'CertificatesDelayed'],
    ['a webhook for Secrets is down', {}, anError(500, 'InternalError', 'no webhook'), 'CertificatesDelayed'],
    ['a Secret has changed', {}, anError(409, 'Conflict', 'modified'), 'CertificatesDelayed'],
    ['the API server does not respond', {}, { kind: 'unknown', why: 'timeout' }, 'CertificatesDelayed'],
    ['writes of Secrets are throttled', {}, anError(429, 'TooManyRequests', 'busy'), 'CertificatesDelayed'],
    ['a policy denies Secrets', {}, anError(422, 'Invalid', 'denied'), 'CertificatesDelayed'],
    ['a quota is exceeded', {}, anError(403, 'Forbidden', 'exceeded quota: x'), 'CertificatesDelayed'],
    ['cert-manager has not issued them', ISSUED, undefined, 'IssuerPending'],
    ['the API server is busy', ISSUED, anError(429, 'TooManyRequests', 'busy'), 'IssuerUnavailable'],
  ] as const;

  for (const [what, tls, answer, reason] of CASES) {
    it(`fails only after 10 s if ${what}`, async (t) => {
      const expected = ['Creating', 'Creating', 'Failed'].map((phase) => `${phase} ${reason}`);
      assert.deepEqual(await statusOverTime(t, tls, answer), expected);
    });
  }

  it('stays failed when the operator restarts', async (t) => {
    assert.equal((await statusOverTime(t, ISSUED, undefined, 'Failed'))[0], 'Failed IssuerPending');
  });

  it('fails immediately if a Secret in its spec is missing', async (t) => {
    assert.equal((await statusOverTime(t, { caSecret: 'own-ca' }))[0], 'Failed SecretMissing');
  });
});
