/**
 * cert-manager renews a CA with a lifetime of minutes, and the clusters keep accepting new connections. Two clusters
 * that restart under load use two cores fully, so no other file runs at the same time.
 */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { pause } from '../../../src/runtime/abort-signals.ts';
import type { AnyModel } from '../../support/any-object.ts';
import { CampaignClients } from '../campaign/campaign-clients.ts';
import { checkWrites, type Stored } from '../campaign/check-writes.ts';
import { certManagerObject, ISSUER, startCertManager } from '../support/cert-manager.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { NAME, openRelease } from '../support/helm-release.ts';
import { applyCluster } from '../support/test-cluster.ts';
import type { Testbed } from '../support/testbed.ts';

/** After a renewal, the leaves, the kubelet and three restarts have four minutes before the earlier CA expires. */
const CA_LIFETIME = { duration: '7m', renewBefore: '4m' };
const OPTIONS = { minutes: 20 };
const POLL_MS = 2_000;

/**
 * Stands in for the renewal of the leaves after 15 days, in the way of `cmctl renew`. A shorter period in their spec
 * would not last, because the operator restores it.
 */
async function renewLeaves({ space: { kubectl } }: Testbed): Promise<void> {
  const names = (await kubectl.must(['get', 'certificates', '-o=name'])).trim().split('\n');
  const value = { type: 'Issuing', status: 'True', reason: 'ManuallyTriggered' };
  const patch = JSON.stringify([{ op: 'add', path: '/status/conditions/-', value }]);
  const leaves = names.filter((name) => !name.endsWith(ISSUER));
  await kubectl.must(['patch', ...leaves, '--subresource=status', '--type=json', `--patch=${patch}`]);
}

/** Writes to the cluster `name` until two CAs have expired. Returns the most members that were down at one time. */
async function outliveTwoCas(
  testbed: Testbed,
  name: string,
  rotationPolicy: string,
  install: () => Promise<void>,
) {
  const { space, signal } = testbed;
  const read = async (kind: string, object: string): Promise<AnyModel> =>
    JSON.parse(await space.kubectl.must(['get', kind, object, '-o=json']));
  const entriesOf = async (secret: string) =>
    Object.fromEntries(
      Object.entries<string>((await read('secret', secret)).data).map(([key, text]) => [key, atob(text)]),
    );
  const expiryOfCa = async () => Date.parse((await read('certificate', ISSUER)).status.notAfter);
  const spec = { ...CA_LIFETIME, privateKey: { rotationPolicy } };
  await space.kubectl.must([
    'patch',
    'certificate',
    ISSUER,
    '--type=merge',
    `--patch=${JSON.stringify({ spec })}`,
  ]);
  await install();

  const clients = new CampaignClients();
  const stop = new AbortController();
  const running = clients.run(1, AbortSignal.any([signal, stop.signal]));
  const pods = () => [0, 1, 2].map((ordinal) => space.view.pod(`${name}-${ordinal}`));
  const connectTo = async (targets = pods(), client = clients) => {
    const published = {
      ...(await entriesOf(`${name}-client-tls`)),
      ...(await entriesOf(`${name}-connection`)),
    };
    client.update(
      published,
      targets.flatMap((pod) => (pod?.ready && !pod.deleting && pod.ip) || []),
    );
    await pause(POLL_MS, signal);
  };

  let downMax = 0;
  for (
    const expiries = new Set([await expiryOfCa()]);
    [...expiries].filter((ms) => ms < Date.now()).length < 2;
    await connectTo()
  ) {
    const expiry = await expiryOfCa();
    if (!expiries.has(expiry)) {
      expiries.add(expiry);
      await renewLeaves(testbed);
    }
    downMax = Math.max(downMax, pods().filter((pod) => !pod?.ready || pod.deleting).length);
  }

  // A connection that is already open proves nothing.
  const writes = [...clients.writes];
  for (const ordinal of [0, 1, 2]) {
    let stored: Stored | undefined;
    while (stored === undefined) {
      const fresh = new CampaignClients();
      await connectTo(pods().slice(ordinal, ordinal + 1), fresh);
      stored = await fresh.readAfterLogin().catch(() => undefined);
    }
    checkWrites(writes, stored, [], () => 0);
  }
  stop.abort();
  await running;
  testbed.note(`${clients.writes.length} writes; at most ${downMax} members were down at one time`);
  return downMax;
}

describe('a CA that cert-manager renews', { concurrency: 2 }, () => {
  const tls = { enabled: true, issuerRef: { name: ISSUER } };

  e2eTest('a release loads it one member at a time', OPTIONS, async (testbed) => {
    await using _certManager = await startCertManager(testbed);
    const release = await openRelease(testbed);
    assert.equal(await outliveTwoCas(testbed, NAME, 'Never', () => release.apply({ tls })), 1);
  });

  e2eTest('an EtcdCluster loads it one member at a time', OPTIONS, async (testbed) => {
    await using _certManager = await startCertManager(testbed);
    const install = async () => {
      const cluster = await applyCluster(testbed, {
        spec: { size: 3, security: { tls }, connectionSecret: {} },
      });
      await cluster.untilSettled({ size: 3 });
    };
    assert.equal(await outliveTwoCas(testbed, 'demo', 'Never', install), 1);
  });

  e2eTest('a release loads it from tls.existingSecret', OPTIONS, async (testbed) => {
    await using _certManager = await startCertManager(testbed);
    const release = await openRelease(testbed);
    const domain = `${testbed.space.namespace}.svc.cluster.local`;
    release.bundle(
      certManagerObject('Certificate', 'provided', {
        secretName: 'provided',
        commonName: 'etcd',
        dnsNames: [`${NAME}.${domain}`, `*.${NAME}-headless.${domain}`],
        usages: ['digital signature', 'server auth', 'client auth'],
        issuerRef: { name: ISSUER },
      }),
    );
    const install = () => release.apply({ tls: { enabled: true, existingSecret: 'provided' } });
    assert.equal(await outliveTwoCas(testbed, NAME, 'Never', install), 1);
  });

  e2eTest('a release recovers if it has another key', OPTIONS, async (testbed) => {
    await using _certManager = await startCertManager(testbed);
    const release = await openRelease(testbed);
    await outliveTwoCas(testbed, NAME, 'Always', () => release.apply({ tls }));
  });
});
