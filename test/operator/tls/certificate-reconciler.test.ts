import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { certificatesIn, isSignedBy, readCertificate } from '../../../src/adapters/pki/read-certificate.ts';
import type { AgentStatus } from '../../../src/model/agent-status.ts';
import { CLIENT_RELOAD_MS } from '../../../src/operator/tls/plan-ca-rotation.ts';
import { aTlsCluster, DAY_MS, digestOf, START_MS, statusOf } from './tls-cluster-fixture.ts';

/** The interval at which the reconciler checks operator-issued Secrets again. */
const POLL_MS = 600_000;

describe('the certificate reconciler', () => {
  it('creates a CA and a Secret for each use, and then leaves them unchanged', async (t) => {
    const { reconcile, records, textOf, advance } = aTlsCluster(t);
    const result = await reconcile();
    assert.ok(result.kind === 'kept', JSON.stringify(result));
    for (const name of ['server', 'peer', 'agent', 'client']) {
      const certificate = textOf(`demo-${name}-tls`, 'tls.crt');
      assert.ok(isSignedBy(certificate, textOf('demo-ca', 'ca.crt')), name);
      assert.equal(textOf(`demo-${name}-tls`, 'ca.crt'), textOf('demo-ca', 'ca.crt'));
      assert.equal(textOf(`demo-${name}-tls`, 'next.key'), '');
    }
    const trust = digestOf(textOf('demo-ca', 'ca.crt'));
    assert.deepEqual(result.trust, { client: trust, peer: trust, agent: trust });
    await reconcile();
    records.calls.length = 0;
    await reconcile();
    assert.equal(records.calls.length, 0, 'the result is cached');
    advance(POLL_MS);
    await reconcile();
    assert.equal(records.calls.length, 5);
    assert.ok(records.calls.every((call) => call.startsWith('read ')));
  });

  it('issues a certificate for each user without a password, and renews it while the user exists', async (t) => {
    const { reconcile, setUsers, advance, textOf } = aTlsCluster(t);
    setUsers(['app', 'Data Team']);
    const result = await reconcile();
    assert.ok(result.kind === 'kept', JSON.stringify(result));
    const secrets = new Map(result.expiries.map(({ certificate, secret }) => [certificate, secret]));
    const app = 'demo-user-app-tls';
    assert.equal(secrets.get('user/app'), app);
    const other = secrets.get('user/Data Team') ?? '';
    assert.match(other, /^demo-user-[0-9a-f]{16}-tls$/, 'the user name is not a valid object name');
    for (const [user, secret] of [
      ['app', app],
      ['Data Team', other],
    ] as const) {
      const facts = readCertificate(textOf(secret, 'tls.crt'));
      assert.deepEqual(
        { commonName: facts?.commonName, usages: facts?.usages, names: facts?.dnsNames },
        { commonName: user, usages: ['client'], names: [] },
      );
      assert.ok(isSignedBy(textOf(secret, 'tls.crt'), textOf('demo-ca', 'ca.crt')));
      assert.equal(textOf(secret, 'ca.crt'), textOf('demo-ca', 'ca.crt'));
    }
    setUsers(['app']);
    const [before, left] = [textOf(app, 'tls.crt'), textOf(other, 'tls.crt')];
    advance(60 * DAY_MS);
    await reconcile();
    assert.notEqual(textOf(app, 'tls.crt'), before);
    assert.equal(textOf(other, 'tls.crt'), left, 'the user no longer exists');
  });

  it('uses a privileged common name (root or quorate-operator) only for agents', async (t) => {
    const { reconcile, textOf } = aTlsCluster(t);
    await reconcile();
    const named = ['server', 'peer', 'agent', 'client'].map((leaf) => {
      const facts = readCertificate(textOf(`demo-${leaf}-tls`, 'tls.crt'));
      return [leaf, facts?.commonName];
    });
    assert.deepEqual(
      named.filter(([, name]) => name === 'root' || name === 'quorate-operator'),
      [['agent', 'root']],
    );
  });

  it('renews a certificate after two thirds of its lifetime, without changing the trust bundle', async (t) => {
    const { reconcile, advance, textOf, join } = aTlsCluster(t);
    await reconcile();
    join();
    const [before, trust] = [textOf('demo-peer-tls', 'tls.crt'), textOf('demo-ca', 'ca.crt')];
    advance(60 * DAY_MS);
    await reconcile();
    const after = textOf('demo-peer-tls', 'tls.crt');
    assert.notEqual(after, before);
    assert.equal(readCertificate(after)?.notBeforeMs, START_MS + 60 * DAY_MS - 300_000);
    assert.equal(textOf('demo-ca', 'ca.crt'), trust);
  });

  it('reissues only the server certificate for extra SANs, without changing the trust bundle', async (t) => {
    const { reconcile, setTls, textOf } = aTlsCluster(t);
    const before = await reconcile();
    const peer = textOf('demo-peer-tls', 'tls.crt');
    setTls({ extraSANs: ['etcd.example.com', '192.0.2.7'] });
    const after = await reconcile();
    const facts = readCertificate(textOf('demo-server-tls', 'tls.crt'));
    assert.ok(facts?.dnsNames.includes('etcd.example.com') && facts.ipAddresses.includes('192.0.2.7'));
    assert.equal(textOf('demo-peer-tls', 'tls.crt'), peer);
    assert.deepEqual(after.kind === 'kept' && after.trust, before.kind === 'kept' && before.trust);
  });

  it('keeps the names of running members when the cluster domain changes', async (t) => {
    const { reconcile, join, members, setDomain, textOf } = aTlsCluster(t);
    await reconcile();
    join();
    const domains = (): readonly string[] => {
      const facts = readCertificate(textOf('demo-peer-tls', 'tls.crt'));
      return [...new Set(facts?.dnsNames.map((name) => name.split('.svc.')[1] ?? ''))];
    };
    const [member] = members;
    assert.ok(member !== undefined);
    const statusIn = (domain: string): AgentStatus => ({
      ...statusOf(member),
      peerUrl: `https://demo-0.demo-peer.shop.svc.${domain}:2380`,
    });
    setDomain('corp.internal');
    await reconcile([statusIn('cluster.local')]);
    assert.deepEqual(domains(), ['corp.internal', 'cluster.local']);
    await reconcile([undefined]);
    assert.deepEqual(domains(), ['corp.internal', 'cluster.local'], 'an unreported member may use either');
    await reconcile([statusIn('corp.internal')]);
    assert.deepEqual(domains(), ['corp.internal']);
  });

  it('rotates the CA in three phases, each after every member has followed, without disconnecting any', async (t) => {
    const cluster = aTlsCluster(t);
    await cluster.reconcile();
    for (const _ of [0, 1, 2]) {
      cluster.join();
    }
    const first = cluster.textOf('demo-ca', 'tls.crt');
    cluster.requestRotation('may');
    for (let round = 0; round < 40; round++) {
      await cluster.reconcile();
      cluster.advance(CLIENT_RELOAD_MS);
      const member = cluster.members[round % 3];
      assert.ok(member !== undefined);
      // Each member receives the files, and restarts, at a different time.
      if (round % 2 === 0) {
        cluster.reloadFiles(member);
      } else {
        cluster.restart(member);
      }
      assert.ok(cluster.isMutuallyTrusted(), `round ${round}`);
    }
    const last = cluster.textOf('demo-ca', 'ca.crt');
    assert.equal(certificatesIn(last).length, 1);
    assert.notEqual(last, first);
    assert.ok(cluster.members.every(({ loaded }) => loaded.get('peer') === last));
  });

  it('requeues within seconds while a phase waits, because no event marks the end of the wait', async (t) => {
    const { reconcile, join, requestRotation, advance, restart, members } = aTlsCluster(t);
    await reconcile();
    join();
    requestRotation('may');
    await reconcile();
    for (const member of members) {
      restart(member);
    }
    for (const step of ['trust-next is done', 'waiting for clients'] as const) {
      const result = await reconcile();
      assert.ok(result.kind === 'kept' && result.againAtMs <= START_MS + 20_000, step);
      advance(10_000);
    }
  });

  it('does not advance a rotation while a member has not reported', async (t) => {
    const { reconcile, join, requestRotation, advance, textOf, members } = aTlsCluster(t);
    await reconcile();
    join();
    requestRotation('may');
    await reconcile();
    advance(DAY_MS);
    await reconcile([...members.map(statusOf), undefined]);
    assert.notEqual(textOf('demo-ca', 'next.crt'), '', 'still in the first phase');
  });

  it('leaves Secrets of other owners alone, and uses a fallback name permanently', async (t) => {
    const { reconcile, records, putSecret, advance, textOf } = aTlsCluster(t);
    const [theirs, fallback] = [{ 'ca.crt': 'theirs' }, 'demo-ca-quorate'];
    putSecret('demo-ca', theirs);
    putSecret('demo-server-tls', theirs);
    const result = await reconcile();
    assert.ok(result.kind === 'kept', JSON.stringify(result));
    assert.deepEqual(result.takenNames, ['demo-server-tls']);
    const secrets = result.expiries.map(({ secret }) => secret);
    assert.deepEqual(secrets.slice(0, 3), [fallback, 'demo-server-tls-quorate', 'demo-peer-tls']);
    const ca = textOf(fallback, 'tls.crt');
    assert.ok(isSignedBy(textOf('demo-server-tls-quorate', 'tls.crt'), ca));
    for (const name of ['demo-ca', 'demo-server-tls']) {
      assert.equal(textOf(name, 'ca.crt'), 'theirs');
      records.put(name, undefined);
    }
    advance(POLL_MS);
    assert.deepEqual((await reconcile()).kind === 'kept' && textOf(fallback, 'tls.crt'), ca);
    assert.equal(records.get('demo-ca'), undefined, 'the fallback name stays in use');
  });

  it('reports name-taken if other owners have both the default and the fallback name', async (t) => {
    const { reconcile, putSecret } = aTlsCluster(t);
    putSecret('demo-ca', {});
    putSecret('demo-ca-quorate', {});
    assert.deepEqual(await reconcile(), { kind: 'name-taken', secret: 'demo-ca-quorate' });
  });

  it('does not reuse the Secrets of a deleted cluster with the same name', async (t) => {
    const { reconcile, records, own, textOf, restartOperator } = aTlsCluster(t);
    own('first');
    await reconcile();
    const before = textOf('demo-ca', 'tls.crt');
    own('second');
    restartOperator();
    assert.equal((await reconcile()).kind, 'kept');
    assert.notEqual(textOf('demo-ca', 'tls.crt'), before);
    for (const name of ['demo-ca', 'demo-peer-tls', 'demo-client-tls']) {
      assert.equal(records.get(name)?.metadata.ownerReferences?.[0]?.uid, 'second');
    }
  });

  it('creates no CA while the existing Secrets cannot be read', async (t) => {
    const { reconcile, records } = aTlsCluster(t);
    records.mode = { kind: 'unknown', why: 'no answer in time' };
    assert.deepEqual(await reconcile(), { kind: 'failed', why: 'no answer in time' });
    records.mode = { kind: 'refused', status: 403, reason: 'Forbidden', message: 'secrets is forbidden' };
    assert.equal((await reconcile()).kind, 'forbidden');
    assert.ok(records.calls.every((call) => call.startsWith('read ')));
  });
});

describe('a cluster in renew-only mode', () => {
  it('has its certificates renewed with their current names, and nothing else changes', async (t) => {
    const { reconcile, setRenewOnly, requestRotation, setUsers, setTls, join, advance, records, textOf } =
      aTlsCluster(t);
    setUsers(['app']);
    await reconcile();
    join();
    setRenewOnly(true);
    requestRotation('may');
    setUsers(['app', 'new']);
    setTls({ rotationPeriod: '24h' });
    const names = ['server', 'peer', 'agent', 'client'].map((leaf) => `demo-${leaf}-tls`);
    const before = names.map((name) => readCertificate(textOf(name, 'tls.crt')));
    const ca = records.get('demo-ca');
    advance(61 * DAY_MS);
    const result = await reconcile();
    assert.ok(result.kind === 'kept', JSON.stringify(result));
    for (const [index, name] of names.entries()) {
      const facts = readCertificate(textOf(name, 'tls.crt'));
      assert.equal(facts?.notBeforeMs, START_MS + 61 * DAY_MS - 300_000, name);
      assert.deepEqual(facts?.dnsNames, before[index]?.dnsNames);
      assert.deepEqual(facts?.ipAddresses, before[index]?.ipAddresses);
    }
    assert.deepEqual(records.get('demo-ca'), ca, 'a new CA would restart every member');
    assert.equal(records.get('demo-user-new-tls'), undefined);
    assert.ok(result.expiries.every(({ notAfterMs }) => notAfterMs > START_MS + 120 * DAY_MS));
  });

  it('gets a lost certificate reissued, because a restarting member needs it', async (t) => {
    const { reconcile, setRenewOnly, advance, records, textOf } = aTlsCluster(t);
    await reconcile();
    setRenewOnly(true);
    records.put('demo-peer-tls', undefined);
    advance(POLL_MS);
    await reconcile();
    assert.ok(isSignedBy(textOf('demo-peer-tls', 'tls.crt'), textOf('demo-ca', 'ca.crt')));
  });

  it('gets no certificates if it never had any', async (t) => {
    const { reconcile, setRenewOnly, records } = aTlsCluster(t);
    setRenewOnly(true);
    assert.equal((await reconcile()).kind, 'unusable');
    assert.ok(records.calls.every((call) => call.startsWith('read ')));
  });
});

it('expiry times remain available while the Secrets cannot be read', async (t) => {
  const { reconcile, records, advance, expiries } = aTlsCluster(t);
  const result = await reconcile();
  records.mode = { kind: 'refused', status: 403, reason: 'Forbidden', message: 'secrets is forbidden' };
  advance(POLL_MS);
  assert.equal((await reconcile()).kind, 'forbidden');
  assert.deepEqual(expiries(), result.kind === 'kept' && result.expiries);
  assert.equal(expiries().length, 5);
});
