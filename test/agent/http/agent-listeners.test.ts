import assert from 'node:assert/strict';
import { before, describe, it, type TestContext } from 'node:test';
import type { KeyPair } from '../../../src/adapters/pki/certificate-types.ts';
import { readCertificate } from '../../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { createAgentMetrics } from '../../../src/agent/agent-metrics.ts';
import { AgentListeners } from '../../../src/agent/http/agent-listeners.ts';
import { StatusPublisher } from '../../../src/agent/http/status-long-poll-publisher.ts';
import { createHttpClient, type HttpClientResult } from '../../../src/runtime/http-client.ts';
import type { TlsMaterial } from '../../../src/runtime/tls-material.ts';
import { captureLog } from '../../support/captured-log.ts';
import { claimLoopbackAddresses } from '../../support/loopback-address.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { aSelf } from '../../support/member-view-fixture.ts';

const DAY_MS = 86_400_000;
const NAME = 'demo-1.demo-peer.shop.svc';
const ENDPOINTS = ['/livez', '/readyz', '/started', '/leave', '/status', '/reach?ordinal=1', '/metrics'];

let ca: KeyPair;

before(async () => {
  ca = await issueCa('ca', Date.now(), DAY_MS);
});

async function material(commonName: string, by = ca, trusted = ca): Promise<TlsMaterial> {
  const request = {
    commonName,
    dnsNames: [NAME],
    ipAddresses: [],
    usages: ['server', 'client'],
    lifeMs: DAY_MS,
  } as const;
  return { ...(await issueLeaf(by, request, Date.now())), ca: trusted.certificate };
}

async function served(t: TestContext, channel: 'plain' | 'either' | 'tls') {
  const addresses = await claimLoopbackAddresses();
  let presented = await material('root');
  const listeners = new AgentListeners({
    board: new StatusPublisher(aSelf(), aManualClock()),
    registry: createAgentMetrics().registry,
    logger: captureLog().logger,
    isReady: async () => ({ ready: true, why: 'voter' }),
    hasStarted: async () => true,
    recheck: () => undefined,
    canReach: async () => true,
    leave: async () => ({ kind: 'stay', reason: 'StillWanted', message: 'A restart.' }),
    signal: t.signal,
    listenAddress: addresses.of(0),
    agentPort: 2382,
    agentMetricsPort: 2386,
    tls: { channel, port: 2383 },
    identity: () => presented,
  });
  await listeners.listen();
  await listeners.refresh();
  t.after(async () => {
    listeners.close();
    await addresses[Symbol.asyncDispose]();
  });
  const ask = async (
    scheme: 'http' | 'https',
    path: string,
    identity?: TlsMaterial,
  ): Promise<HttpClientResult> => {
    const http = createHttpClient({ identity: () => identity });
    const port = scheme === 'http' ? 2382 : 2383;
    const url = `${scheme}://${addresses.of(0)}:${port}${path}`;
    const answer = await http.send({ url, serverName: NAME, timeoutMs: 5_000 }, t.signal);
    await http.close();
    return answer;
  };
  const askForMetrics = async (path: string): Promise<number> => {
    const answer = await fetch(`http://${addresses.of(0)}:2386${path}`, { signal: t.signal });
    await answer.text();
    return answer.status;
  };
  const show = async (other: TlsMaterial): Promise<void> => {
    presented = other;
    await listeners.refresh();
  };
  return { ask, askForMetrics, show };
}

function statusOf(answer: HttpClientResult): number | string {
  return answer.kind === 'answered' ? answer.status : answer.kind;
}

describe('the agent’s endpoints', () => {
  it('all use plain HTTP if TLS is disabled', async (t) => {
    const { ask } = await served(t, 'plain');
    for (const endpoint of ENDPOINTS) {
      assert.equal(statusOf(await ask('http', endpoint)), 200, endpoint);
    }
    assert.equal(statusOf(await ask('https', '/status', await material('root'))), 'refused');
  });

  it('are served to agents and the operator over TLS, and only probes and hooks over plain HTTP', async (t) => {
    const { ask } = await served(t, 'tls');
    const plain = await Promise.all(ENDPOINTS.map(async (endpoint) => statusOf(await ask('http', endpoint))));
    assert.deepEqual(plain, [200, 200, 200, 200, 404, 404, 404]);
    for (const name of ['root', 'quorate-operator']) {
      const identity = await material(name);
      for (const endpoint of ENDPOINTS) {
        assert.equal(statusOf(await ask('https', endpoint, identity)), 200, `${name} ${endpoint}`);
      }
    }
  });

  it('are limited to /metrics, over plain HTTP, on the metrics port', async (t) => {
    for (const channel of ['plain', 'tls'] as const) {
      const { askForMetrics } = await served(t, channel);
      const asked = ENDPOINTS.map(async (endpoint) => [endpoint, await askForMetrics(endpoint)]);
      assert.deepEqual(
        (await Promise.all(asked)).filter(([, status]) => status === 200),
        [['/metrics', 200]],
      );
    }
  });

  it('are served over both schemes while TLS is being enabled', async (t) => {
    const { ask } = await served(t, 'either');
    assert.equal(statusOf(await ask('http', '/status')), 200);
    assert.equal(statusOf(await ask('https', '/status', await material('root'))), 200);
  });

  it('reject clients with no certificate, a user’s certificate, or a certificate from another CA', async (t) => {
    const { ask } = await served(t, 'tls');
    const otherCa = await issueCa('ca', Date.now(), DAY_MS);
    assert.equal(statusOf(await ask('https', '/status', await material('shop'))), 403);
    assert.equal(statusOf(await ask('https', '/status', await material('root', otherCa))), 'unknown');
    assert.equal(statusOf(await ask('https', '/status')), 'unknown');
  });

  it('use a new certificate and a new CA as soon as they are available', async (t) => {
    const { ask, show } = await served(t, 'tls');
    const next = await issueCa('next', Date.now(), DAY_MS);
    const visitor = await material('root', next, next);
    assert.equal(statusOf(await ask('https', '/status', visitor)), 'unknown');
    await show({ ...(await material('root', next)), ca: ca.certificate + next.certificate });
    assert.equal(statusOf(await ask('https', '/status', visitor)), 200);
    assert.equal(readCertificate(visitor.certificate)?.commonName, 'root');
  });
});
