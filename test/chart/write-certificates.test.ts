import assert from 'node:assert/strict';
import { it } from 'node:test';
import { chainsTo } from '../../src/adapters/pki/read-certificate.ts';
import { keptMetadataOf } from '../../src/chart/config.ts';
import type { ChartContext } from '../../src/chart/job-context.ts';
import { writeCertificates } from '../../src/chart/write-certificates.ts';
import { leafSecret, pairOf } from '../../src/cluster/tls-secrets.ts';
import { fakeRecords } from '../adapters/controller-runtime/election/fake-records.ts';
import { aMisissuedLeaf } from '../adapters/pki/third-party-ca.ts';
import { realCa } from '../support/real-cas.ts';
import { CHART_CONFIG } from './chart-config-fixture.ts';

it('the chart signs with a CA from OpenSSL in its CA Secret, and replaces a certificate that etcd rejects', async (t) => {
  const api = fakeRecords();
  const config = { ...CHART_CONFIG, security: 'tls-generated' } as const;
  const context = { api, config, nowMs: Date.now } as unknown as ChartContext;
  const ca = realCa('openssl-rsa');
  const put = (name: string, pair: typeof ca) => {
    const { metadata, ...secret } = leafSecret(keptMetadataOf(config, name), pair, ca.certificate);
    api.put(name, { ...secret, metadata: { ...metadata, uid: name, resourceVersion: '1' } });
  };
  const written = async () => {
    await writeCertificates(context, { pods: [], liveSet: undefined }, 'update', t.signal);
    const pair = pairOf(api.get('demo-peer-tls')) ?? assert.fail('no certificate');
    assert.ok(chainsTo(pair.certificate, ca.certificate));
    return pair;
  };
  put('demo-ca', ca);
  put('demo-peer-tls', await aMisissuedLeaf(await written(), ca));
  assert.deepEqual(await written(), await written());
});
