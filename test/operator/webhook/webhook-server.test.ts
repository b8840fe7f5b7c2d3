/** Tests the webhook server with requests from the API server and from other clients. */
import assert from 'node:assert/strict';
import type { AddressInfo } from 'node:net';
import { before, describe, it, type TestContext } from 'node:test';
import { Agent, request } from 'undici';
import type { Outcome } from '../../../src/adapters/kube/api-call-outcome.ts';
import type { KeyPair } from '../../../src/adapters/pki/certificate-types.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import {
  createReviewHandler,
  openWebhookServer,
  type ReviewOutcome,
} from '../../../src/operator/webhook/webhook-server.ts';
import { setServerTlsMaterial } from '../../../src/runtime/http-server-with-limits.ts';
import type { AnyModel } from '../../support/any-object.ts';
import { captureLog } from '../../support/captured-log.ts';
import { valueAt } from '../../support/real-api-server-client.ts';
import { aReview } from './review-fixture.ts';

const LEAF = {
  commonName: 'webhook',
  dnsNames: [],
  ipAddresses: ['127.0.0.1'],
  usages: ['server'],
  lifeMs: 3_600_000,
} as const;
const EVEN = { metadata: { name: 'demo', namespace: 'here' }, spec: { size: 4 } };
const NONE: Outcome<AnyModel> = { kind: 'not-found', message: 'no such ConfigMap' };

let ca: KeyPair;
before(async () => {
  ca = await issueCa('ours', Date.now(), 3_600_000);
});

type Send = (
  body: string,
  how?: { method?: 'GET' | 'POST'; path?: string },
) => Promise<readonly [number, string]>;

async function serve(t: TestContext, limits: Outcome<AnyModel> = NONE, isReady = true): Promise<Send> {
  const answer = createReviewHandler({
    reader: { read: async () => limits },
    limits: { namespace: 'operators', name: 'limits' },
    logger: captureLog().logger,
    onOutcome: () => {},
  });
  const server = await openWebhookServer({ host: '127.0.0.1', port: 0 }, answer);
  if (isReady) {
    setServerTlsMaterial(server, { ...(await issueLeaf(ca, LEAF, Date.now())), ca: ca.certificate });
  }
  const dispatcher = new Agent({ connect: { ca: ca.certificate } });
  t.after(async () => {
    await dispatcher.destroy();
    server.closeAllConnections();
    server.close();
  });
  const origin = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return async (body, { method = 'POST', path = '/validate' } = {}) => {
    const options = { method, dispatcher, ...(method === 'POST' ? { body } : {}) };
    const { statusCode, body: response } = await request(`${origin}${path}`, options);
    return [statusCode, await response.text()];
  };
}

describe('the webhook’s server', () => {
  it('validates a review against the rules, over TLS', async (t) => {
    const send = await serve(t);
    const [status, text] = await send(
      JSON.stringify(aReview('EtcdCluster', { next: EVEN, before: undefined })),
    );
    const response: unknown = JSON.parse(text);
    assert.deepEqual([status, valueAt(response, 'response.allowed')], [200, false]);
    assert.match(String(valueAt(response, 'response.status.message')), /\bodd\b/);
  });

  it('rejects connections until it has a certificate', async (t) => {
    const send = await serve(t, NONE, false);
    await assert.rejects(send('{}'));
  });

  it('rejects invalid requests, and keeps serving', async (t) => {
    const send = await serve(t);
    assert.deepEqual((await send('{')).slice(0, 1), [400]);
    assert.deepEqual((await send('', { method: 'GET' })).slice(0, 1), [405]);
    assert.deepEqual((await send('{}', { path: '/' })).slice(0, 1), [404]);
    const body = aReview('EtcdBackup', { next: undefined, before: EVEN });
    assert.deepEqual((await send(JSON.stringify(body))).slice(0, 1), [200]);
  });

  it('reads at most 1 MiB', async (t) => {
    const send = await serve(t);
    assert.deepEqual((await send('x'.repeat(1024 * 1024 + 1))).slice(0, 1), [413]);
    assert.deepEqual((await send('x'.repeat(1024 * 1024))).slice(0, 1), [400]);
  });

  it('fails while the limits cannot be read, instead of assuming that there are none', async (t) => {
    const send = await serve(t, { kind: 'unknown', why: 'no answer' });
    const next = { ...EVEN, spec: { size: 3 } };
    const [status, text] = await send(JSON.stringify(aReview('EtcdCluster', { next, before: undefined })));
    assert.equal(status, 503);
    assert.match(text, /ConfigMap limits.*no answer/);
  });

  it('applies the limits of the ConfigMap', async (t) => {
    const metadata = { name: 'limits', uid: 'u', resourceVersion: '1' };
    const send = await serve(t, { kind: 'done', value: { metadata, data: { 'here.max-size': '1' } } });
    const next = { ...EVEN, spec: { size: 3 } };
    const [, text] = await send(JSON.stringify(aReview('EtcdCluster', { next, before: undefined })));
    assert.match(text, /size.*limit/);
  });
});

describe('the review handler', () => {
  it('counts each outcome, and logs the object and the rule of a denial', async () => {
    const outcomes: ReviewOutcome[] = [];
    const { logger, lines } = captureLog();
    const answer = createReviewHandler({
      reader: { read: async () => NONE },
      limits: { namespace: 'operators', name: 'limits' },
      logger,
      onOutcome: (outcome) => void outcomes.push(outcome),
    });
    const three = { ...EVEN, spec: { size: 3 } };
    for (const next of [three, EVEN]) {
      const body = JSON.stringify(aReview('EtcdCluster', { next, before: undefined }));
      await answer(body, AbortSignal.timeout(1_000));
    }
    await answer('', AbortSignal.timeout(1_000));
    assert.deepEqual(outcomes, ['allowed', 'refused', 'unanswered']);
    const [refused] = lines;
    assert.deepEqual(refused, {
      level: 'info',
      rule: 'odd-size',
      field: 'spec.size',
      namespace: 'here',
      object: 'demo',
      msg: 'denied an admission request',
    });
  });
});
