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

function aNewCluster(t: TestContext, tls: object, size = 3) {
  const spec = { size, version: '3.6.16', security: { tls } };
  const world = aClusterObjectSet({ spec, record: undefined, pods: 0, claims: 0, hasSet: false });
  const transport = aRecordingTransport(['new'], metadataIn(world), []);
  const failing = 'issuerRef' in tls ? '/certificates' : '/secrets';
  let answer: ApiResponse | undefined;
  let status = '';
  const exchange = async (request: ApiRequest, signal: AbortSignal) => {
    const { method, path, body = '' } = request;
    if (path.includes('/status')) {
      const sent = JSON.parse(body).status;
      const reasonOf = (name: string) =>
        sent.conditions.find(({ type }: { type: string }) => type === name).reason;
      Object.assign(world.cluster, { status: sent });
      status = `${sent.phase} ${reasonOf('Ready')} ${reasonOf('Progressing')}`;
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
  const startOperator = () => depsOf(world, world, api, events, clock, t.signal);
  let deps = startOperator();
  return {
    restartOperator() {
      deps = startOperator();
    },
    /** Returns the phase and the reasons of `Ready` and `Progressing`. Writes of certificates get `nextAnswer`. */
    async statusAfter(ms: number, nextAnswer?: ApiResponse) {
      answer = nextAnswer;
      clock.advance(ms);
      await reconcileCluster(deps, `${world.namespace}/${world.name}`, t.signal);
      return status;
    },
  };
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
      const { statusAfter } = aNewCluster(t, tls);
      assert.equal(await statusAfter(0, answer), `Creating ${reason} ${reason}`);
      assert.equal(await statusAfter(9_000, answer), `Creating ${reason} ${reason}`);
      assert.equal(await statusAfter(1_000, answer), `Failed ${reason} ${reason}`);
    });
  }

  it('stays failed when the operator restarts', async (t) => {
    const { statusAfter, restartOperator } = aNewCluster(t, ISSUED);
    await statusAfter(0);
    await statusAfter(10_000);
    restartOperator();
    assert.equal(await statusAfter(0), 'Failed IssuerPending IssuerPending');
  });

  it('gets the full 10 s after another cause is fixed', async (t) => {
    const { statusAfter } = aNewCluster(t, {});
    const busy = anError(429, 'TooManyRequests', 'busy');
    assert.match(await statusAfter(0, anError(403, 'Forbidden', 'no')), /^Failed SecretsForbidden/);
    assert.match(await statusAfter(60_000, busy), /^Creating CertificatesDelayed/);
    assert.match(await statusAfter(10_000, busy), /^Failed CertificatesDelayed/);
  });

  it('is not ready if its size is 0', async (t) => {
    assert.match(await aNewCluster(t, ISSUED, 0).statusAfter(0), /^Stopped IssuerPending/);
  });

  it('fails immediately if a Secret in its spec is missing', async (t) => {
    assert.match(await aNewCluster(t, { caSecret: 'own-ca' }).statusAfter(0), /^Failed SecretMissing/);
  });
});
