import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { ChartContext } from '../../src/chart/job-context.ts';
import { findSigningKeyProblem, writeSigningKey } from '../../src/chart/write-secrets.ts';
import { fakeRecords } from '../adapters/controller-runtime/election/fake-records.ts';
import { realCa } from '../support/real-cas.ts';
import { CHART_CONFIG } from './chart-config-fixture.ts';

const NAME = 'demo-jwt-token';

function aRelease(fields: object, stored?: string) {
  const api = fakeRecords();
  if (stored !== undefined) {
    const metadata = { name: NAME, namespace: 'shop', uid: '1', resourceVersion: '1' };
    api.put(NAME, { metadata, data: { key: btoa(stored) } });
  }
  const signingKey = { name: NAME, key: 'key', signMethod: 'RS256', isProvided: false, ...fields };
  return { api, context: { api, config: { ...CHART_CONFIG, signingKey } } as unknown as ChartContext };
}

it('the chart generates its signing key once', async (t) => {
  const { api, context } = aRelease({ signMethod: 'ES384' });
  assert.equal(await findSigningKeyProblem(context, t.signal), undefined);
  assert.equal(await writeSigningKey(context, t.signal), undefined);
  const first = api.get(NAME) ?? assert.fail('no Secret');
  await writeSigningKey(context, t.signal);
  assert.deepEqual(api.get(NAME)?.['data'], first['data']);
});

it('the chart keeps the signing key of the Bitnami chart, and protects it from Helm', async (t) => {
  const { key } = realCa('cfssl-rsa');
  const { api, context } = aRelease({}, key);
  assert.equal(await writeSigningKey(context, t.signal), undefined);
  assert.deepEqual(api.get(NAME)?.['data'], { key: btoa(key) });
  assert.equal(api.get(NAME)?.metadata.annotations?.['helm.sh/resource-policy'], 'keep');
});

it('the chart reports a signing key that is missing, or does not fit the method', async (t) => {
  const missing = aRelease({ isProvided: true });
  assert.match((await writeSigningKey(missing.context, t.signal)) ?? '', /does not exist/);
  assert.equal(missing.api.get(NAME), undefined);
  const { context } = aRelease({ signMethod: 'ES256' }, realCa('cfssl-rsa').key);
  assert.match(
    (await findSigningKeyProblem(context, t.signal)) ?? '',
    /does not fit the signing method ES256/,
  );
});
