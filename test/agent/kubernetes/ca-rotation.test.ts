import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { it } from 'node:test';
import type { KeyPair } from '../../../src/adapters/pki/certificate-types.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { createAgentMetrics } from '../../../src/agent/agent-metrics.ts';
import { createAgentAdapters } from '../../../src/agent/create-adapters.ts';
import { systemClock } from '../../../src/runtime/clock.ts';
import { listenAt } from '../../../src/runtime/listen-address.ts';
import { anAgentConfig } from '../../support/agent-config-fixture.ts';
import { temporaryFolder } from '../../support/local-cluster-fixture.ts';
import { noCertificates } from '../../support/no-certificates.ts';

const DAY_MS = 86_400_000;

it('an agent trusts the API server after a CA rotation, once its CA file is updated', async (t) => {
  const issueServerCertificate = async (ca: KeyPair) =>
    issueLeaf(
      ca,
      { commonName: 'api', dnsNames: [], ipAddresses: ['127.0.0.1'], usages: ['server'], lifeMs: DAY_MS },
      Date.now(),
    );
  const [first, second] = [
    await issueCa('one', Date.now(), DAY_MS),
    await issueCa('two', Date.now(), DAY_MS),
  ];
  const api = createServer((_, response) => {
    response.writeHead(200, { connection: 'close' });
    response.end(JSON.stringify({ metadata: { uid: 'pod-7' } }));
  });
  const presentCertificateFrom = async (ca: KeyPair): Promise<void> => {
    const { certificate: cert, key } = await issueServerCertificate(ca);
    api.setSecureContext({ cert, key });
  };
  await presentCertificateFrom(first);
  await listenAt(api, { host: '127.0.0.1', port: 0 });
  t.after(() => api.close());
  const bound = api.address();
  const apiCaFile = join(temporaryFolder(t), 'ca.crt');
  writeFileSync(apiCaFile, first.certificate);
  const apiUrl = `https://127.0.0.1:${typeof bound === 'object' ? bound?.port : ''}`;
  const config = anAgentConfig({ apiUrl, apiCaFile, dnsServers: [] });
  const ports = await createAgentAdapters(
    config,
    systemClock,
    createAgentMetrics(),
    noCertificates(),
    t.signal,
  );
  t.after(() => ports.close());
  const isKnown = async (): Promise<boolean> => (await ports.api.readPod('demo-2', t.signal)).known;
  assert.ok(await isKnown());
  await presentCertificateFrom(second);
  assert.ok(!(await isKnown()), 'a server with a certificate from an untrusted CA is rejected');
  writeFileSync(apiCaFile, second.certificate);
  assert.ok(await isKnown());
});
