/** The agent names an expired certificate as the reason why it cannot query its etcd, and recovers after a renewal. */

import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { issueCa, issueLeaf } from '../../src/adapters/pki/x509-issuer.ts';
import { TLS_FILES } from '../../src/runtime/tls-material.ts';
import { aMountedSecret, tlsFilesOf } from '../support/mounted-secret.ts';
import { type Scenario, startCluster } from './support/cluster-fixture.ts';

const DAY_MS = 86_400_000;

for (const side of ['server', 'agent'] as const) {
  test(`the agent reports an expired ${side} certificate, both at startup and while etcd runs`, async (t) => {
    const ca = await issueCa('demo', Date.now() - 9 * DAY_MS, 99 * DAY_MS);
    const secrets = { server: await aMountedSecret(t), agent: await aMountedSecret(t) };
    // etcd reads the files through the links that the kubelet adds.
    for (const file of Object.values(TLS_FILES)) {
      await symlink(join('..data', file), join(secrets.server.folder, file));
    }
    const agentEnv = {
      QUORATE_CLIENT_SCHEME: 'https',
      QUORATE_TLS_CLIENT: secrets.server.folder,
      QUORATE_TLS_AGENT: secrets.agent.folder,
    };
    const scenario = await startCluster(t, { size: 1, agentEnv });
    const issue = async (name: typeof side, ageDays: number): Promise<void> => {
      const request = {
        commonName: 'root',
        dnsNames: [],
        ipAddresses: [new URL(scenario.clientUrl(0)).hostname],
        usages: ['server', 'client'],
        lifeMs: DAY_MS,
      } as const;
      const leaf = await issueLeaf(ca, request, Date.now() - ageDays * DAY_MS);
      await secrets[name].put(tlsFilesOf(leaf, ca.certificate));
    };
    await issue(side, 2);
    await issue(side === 'server' ? 'agent' : 'server', 0);
    await waitForExpiryMessage(scenario, 'ClientPortShut');
    await issue(side, 0);
    await scenario.journal.waitForLine(0, { reason: 'Serving' }, 0);
    await issue('server', side === 'server' ? 2 : 0);
    // A new client certificate makes the agent reconnect.
    await issue('agent', side === 'agent' ? 2 : 0);
    await waitForExpiryMessage(scenario, 'EtcdUnresponsive');
  });
}

function waitForExpiryMessage({ journal }: Scenario, reason: string): Promise<void> {
  return journal.until(`the agent logs ${reason} with the expired certificate`, () =>
    journal
      .findLines(0, { reason })
      .some(({ line }) =>
        /client port: .*(certificate.*expired|expired certificate)/.test(String(line['msg'])),
      ),
  );
}
