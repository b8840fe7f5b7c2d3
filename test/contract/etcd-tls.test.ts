/** How real etcd handles the certificates that quorate issues, and what happens when they change. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { createEtcd3MemberApi } from '../../src/adapters/etcd/etcd3-member-api.ts';
import { createPeerHttp } from '../../src/adapters/etcd/peer-http.ts';
import type { EtcdStart } from '../../src/adapters/etcd/render-config.ts';
import { issueCa } from '../../src/adapters/pki/x509-issuer.ts';
import { maxLearnersOf } from '../../src/model/etcd-version.ts';
import { clientUrlOf, memberNameOf, peerUrlOf } from '../../src/model/member-names-and-urls.ts';
import { createHttpClient } from '../../src/runtime/http-client.ts';
import type { TlsMaterial } from '../../src/runtime/tls-material.ts';
import { untilDefined } from '../support/poll-until.ts';
import { versionOf } from '../support/render-input-fixture.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { aTlsCluster, type TlsCluster } from './tls-cluster.ts';

const DAY_MS = 86_400_000;

for (const version of TRIED_ETCD_VERSIONS) {
  const maxLearners = maxLearnersOf(versionOf(version));
  const seed: EtcdStart = { kind: 'seed', token: 'tls', maxLearners };

  describe(`etcd ${version} over TLS`, { timeout: 120_000 }, () => {
    it('forms, adds and promotes a learner, and uses mutual TLS on the peer port', async (t) => {
      const cluster = await aTlsCluster(t, version);
      await cluster.start(0, seed);
      const clientIdentity = await cluster.client();
      const { members, maintenance, peers } = apisOf(t, () => clientIdentity);
      const [first, second] = [clientUrlOf(cluster.names, 0), peerUrlOf(cluster.names, 1)];
      assert.equal((await members.addLearner(first, second, t.signal)).kind, 'done');
      await cluster.start(1, joining(cluster, [0, 1], maxLearners), { until: 'live' });
      const learner = await untilDefined(async () => {
        const list = await members.listMembers(first, true, t.signal);
        return list.kind === 'answered' ? list.value.members.find(({ isLearner }) => isLearner) : undefined;
      });
      await untilDefined(async () => {
        const outcome = await members.promote(first, learner.id, t.signal);
        return outcome.kind === 'done' ? outcome : undefined;
      });
      const hashes = await maintenance.hashKv(first, 0n, t.signal);
      assert.equal(hashes.kind, 'answered');
      assert.equal((await peers.contact(second, t.signal)).kind, 'answers');
      assert.equal((await apisOf(t, () => undefined).peers.contact(second, t.signal)).kind, 'silent');
    });

    it('rejects clients with no certificate, an untrusted certificate or plain HTTP', async (t) => {
      const cluster = await aTlsCluster(t, version);
      await cluster.start(0, seed);
      const url = clientUrlOf(cluster.names, 0);
      const otherCa = await issueCa('etcd-ca-test', Date.now(), DAY_MS);
      const untrustedClient = await cluster.client({}, otherCa);
      for (const [what, clientUrl] of [
        [untrustedClient, url],
        [undefined, url],
        [undefined, url.replace('https', 'http')],
      ] as const) {
        const answer = await apisOf(t, () => what).members.listMembers(clientUrl, true, t.signal);
        assert.equal(answer.kind, 'unknown');
      }
      const trustedClient = await cluster.client();
      assert.equal(
        (await apisOf(t, () => trustedClient).members.listMembers(url, true, t.signal)).kind,
        'answered',
      );
    });

    it('accepts only peers on the peer port, and not clients of the same CA', async (t) => {
      const cluster = await aTlsCluster(t, version);
      const { files } = cluster;
      await cluster.putLeaf({ commonName: 'etcd-peer' });
      await cluster.start(0, seed, {
        tls: { client: files, peer: files, peerName: 'etcd-peer', takesPlainClients: false },
      });
      const url = peerUrlOf(cluster.names, 0);
      const client = await cluster.client({ ipAddresses: [] });
      const peer = await cluster.client({ commonName: 'etcd-peer' });
      assert.equal((await apisOf(t, () => client).peers.contact(url, t.signal)).kind, 'silent');
      assert.equal((await apisOf(t, () => peer).peers.contact(url, t.signal)).kind, 'answers');
    });

    it('is not trusted if its certificate is for other names or from an untrusted CA', async (t) => {
      const cluster = await aTlsCluster(t, version);
      await cluster.putLeaf({ dnsNames: ['other.invalid'], ipAddresses: [] });
      await cluster.start(0, seed);
      const clientIdentity = await cluster.client();
      const url = clientUrlOf(cluster.names, 0);
      const misnamed = await apisOf(t, () => clientIdentity).members.listMembers(url, true, t.signal);
      assert.equal(misnamed.kind, 'unknown');
      await cluster.putLeaf({}, await issueCa('etcd-ca-test', Date.now(), DAY_MS));
      const untrusted = await apisOf(t, () => clientIdentity).members.listMembers(url, true, t.signal);
      assert.equal(untrusted.kind, 'unknown');
      await cluster.putLeaf();
      const right = await apisOf(t, () => clientIdentity).members.listMembers(url, true, t.signal);
      assert.equal(right.kind, 'answered', 'the files are read at each handshake');
    });

    it('reloads its certificate at the next handshake, but its trusted CAs only at the next start', async (t) => {
      const cluster = await aTlsCluster(t, version);
      const etcd = await cluster.start(0, seed);
      const next = await issueCa('etcd-ca-next', Date.now(), DAY_MS);
      const clientIdentity = {
        ...(await cluster.client({}, next)),
        ca: cluster.ca.certificate + next.certificate,
      };
      const url = clientUrlOf(cluster.names, 0);
      const ask = () => apisOf(t, () => clientIdentity).members.listMembers(url, true, t.signal);
      await cluster.putTrust(cluster.ca.certificate + next.certificate);
      assert.equal((await ask()).kind, 'unknown', 'etcd trusts only the CAs that it read at startup');
      await etcd.stop();
      const again = await cluster.start(0, { kind: 'resume', maxLearners, initialCorruptCheck: false });
      assert.equal((await ask()).kind, 'answered');
      await cluster.putLeaf({}, next);
      assert.equal((await ask()).kind, 'answered');
      await again.stop();
    });

    it('serves TLS and plain clients on one port during the migration to TLS', async (t) => {
      const cluster = await aTlsCluster(t, version);
      const { files } = cluster;
      const names = { clientScheme: 'http', peerScheme: 'http' } as const;
      await cluster.start(0, seed, { names, tls: { client: files, peer: files, takesPlainClients: false } });
      const clientIdentity = await cluster.client();
      const url = clientUrlOf(cluster.names, 0);
      const { members } = apisOf(t, () => clientIdentity);
      assert.equal((await members.listMembers(url, true, t.signal)).kind, 'answered');
      const plain = await members.listMembers(url.replace('https', 'http'), true, t.signal);
      assert.equal(plain.kind, 'answered');
    });
  });
}

function apisOf(t: TestContext, identity: () => TlsMaterial | undefined) {
  const clients = createEtcd3Clients(undefined, identity);
  const http = createHttpClient({ identity });
  t.after(async () => {
    clients.close();
    await http.close();
  });
  return {
    members: createEtcd3MemberApi(clients),
    maintenance: createEtcd3MaintenanceApi(clients),
    peers: createPeerHttp(http),
  };
}

function joining({ names }: TlsCluster, ordinals: readonly number[], maxLearners: number): EtcdStart {
  const initialCluster = ordinals.map((ordinal) => ({
    name: memberNameOf(names, ordinal),
    peerUrl: peerUrlOf(names, ordinal),
  }));
  return { kind: 'join', token: 'tls', maxLearners, initialCluster };
}
