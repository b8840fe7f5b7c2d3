import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { LiveObject } from '../../../src/adapters/kube/kube-object.ts';
import { certificatesIn, isSignedBy, readCertificate } from '../../../src/adapters/pki/read-certificate.ts';
import type { AgentStatus } from '../../../src/model/agent-status.ts';
import { SECRET_BACK_MS } from '../../../src/operator/tls/plan-own-ca.ts';
import { CLIENTS_MS } from '../../../src/operator/tls/rotation.ts';
import { dataIn } from '../../../src/operator/tls/secret-contents.ts';
import { aCertifiedCluster, DAY_MS, digestOf, START_MS, statusOf } from './a-certified-cluster.ts';

/** After this the keeper looks at what it made itself once more. */
const LOOK_MS = 600_000;

function without({ data }: LiveObject, lost: string): unknown {
  return Object.fromEntries(Object.entries(data as object).filter(([key]) => key !== lost));
}

describe('the keeper of certificates', () => {
  it('makes a CA and a Secret for each use, and then leaves them alone', async (t) => {
    const { keep, records, textOf, later } = aCertifiedCluster(t);
    const kept = await keep();
    assert.ok(kept.kind === 'kept', JSON.stringify(kept));
    for (const name of ['server', 'peer', 'agent', 'client']) {
      const certificate = textOf(`demo-${name}-tls`, 'tls.crt');
      assert.ok(isSignedBy(certificate, textOf('demo-ca', 'ca.crt')), name);
      assert.equal(textOf(`demo-${name}-tls`, 'ca.crt'), textOf('demo-ca', 'ca.crt'));
      assert.equal(textOf(`demo-${name}-tls`, 'next.key'), '');
    }
    const trust = digestOf(textOf('demo-ca', 'ca.crt'));
    assert.deepEqual(kept.trust, { client: trust, peer: trust, agent: trust });
    await keep();
    records.calls.length = 0;
    await keep();
    assert.equal(records.calls.length, 0, 'what is settled is not looked at again at once');
    later(LOOK_MS);
    await keep();
    assert.equal(records.calls.length, 5);
    assert.ok(records.calls.every((call) => call.startsWith('read ')));
  });

  it('gives each user without a password a certificate of that name, and renews it while there is such a user', async (t) => {
    const { keep, know, later, textOf } = aCertifiedCluster(t);
    know(['app', 'Data Team']);
    const kept = await keep();
    assert.ok(kept.kind === 'kept', JSON.stringify(kept));
    const secrets = new Map(kept.expiries.map(({ certificate, secret }) => [certificate, secret]));
    const app = 'demo-user-app-tls';
    assert.equal(secrets.get('user/app'), app);
    const other = secrets.get('user/Data Team') ?? '';
    assert.match(other, /^demo-user-[0-9a-f]{16}-tls$/, 'no object can be called as the user is');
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
    know(['app']);
    const [before, left] = [textOf(app, 'tls.crt'), textOf(other, 'tls.crt')];
    later(60 * DAY_MS);
    await keep();
    assert.notEqual(textOf(app, 'tls.crt'), before);
    assert.equal(textOf(other, 'tls.crt'), left, 'etcd knows no such user any more');
  });

  it('calls nobody root or quorate-operator but the agents', async (t) => {
    const { keep, textOf } = aCertifiedCluster(t);
    await keep();
    const named = ['server', 'peer', 'agent', 'client'].map((leaf) => {
      const facts = readCertificate(textOf(`demo-${leaf}-tls`, 'tls.crt'));
      return [leaf, facts?.commonName];
    });
    assert.deepEqual(
      named.filter(([, name]) => name === 'root' || name === 'quorate-operator'),
      [['agent', 'root']],
    );
  });

  it('renews a certificate after two thirds of its life, and changes nobody’s trust by that', async (t) => {
    const { keep, later, textOf, join } = aCertifiedCluster(t);
    await keep();
    join();
    const [before, trust] = [textOf('demo-peer-tls', 'tls.crt'), textOf('demo-ca', 'ca.crt')];
    later(60 * DAY_MS);
    await keep();
    const after = textOf('demo-peer-tls', 'tls.crt');
    assert.notEqual(after, before);
    assert.equal(readCertificate(after)?.notBeforeMs, START_MS + 60 * DAY_MS - 300_000);
    assert.equal(textOf('demo-ca', 'ca.crt'), trust);
  });

  it('issues another certificate for clients to see when they reach it by other names, and nobody restarts', async (t) => {
    const { keep, want, textOf } = aCertifiedCluster(t);
    const before = await keep();
    const peer = textOf('demo-peer-tls', 'tls.crt');
    want({ extraSANs: ['etcd.example.com', '192.0.2.7'] });
    const after = await keep();
    const facts = readCertificate(textOf('demo-server-tls', 'tls.crt'));
    assert.ok(facts?.dnsNames.includes('etcd.example.com') && facts.ipAddresses.includes('192.0.2.7'));
    assert.equal(textOf('demo-peer-tls', 'tls.crt'), peer);
    assert.deepEqual(after.kind === 'kept' && after.trust, before.kind === 'kept' && before.trust);
  });

  it('keeps the names that members go by while the domain of Kubernetes is another one, or is said to be', async (t) => {
    const { keep, join, members, setDomain, textOf } = aCertifiedCluster(t);
    await keep();
    join();
    const domains = (): readonly string[] => {
      const facts = readCertificate(textOf('demo-peer-tls', 'tls.crt'));
      return [...new Set(facts?.dnsNames.map((name) => name.split('.svc.')[1] ?? ''))];
    };
    const [member] = members;
    assert.ok(member !== undefined);
    const saying = (domain: string): AgentStatus => ({
      ...statusOf(member),
      peerUrl: `https://demo-0.demo-peer.shop.svc.${domain}:2380`,
    });
    setDomain('corp.internal');
    await keep([saying('cluster.local')]);
    assert.deepEqual(domains(), ['corp.internal', 'cluster.local']);
    await keep([undefined]);
    assert.deepEqual(domains(), ['corp.internal', 'cluster.local'], 'who is silent may go by either');
    await keep([saying('corp.internal')]);
    assert.deepEqual(domains(), ['corp.internal']);
  });

  it('replaces the CA in three phases, each once every member has followed, and nobody is cut off', async (t) => {
    const cluster = aCertifiedCluster(t);
    await cluster.keep();
    for (const _ of [0, 1, 2]) {
      cluster.join();
    }
    const first = cluster.textOf('demo-ca', 'tls.crt');
    cluster.ask('may');
    for (let round = 0; round < 40; round++) {
      await cluster.keep();
      cluster.later(CLIENTS_MS);
      const member = cluster.members[round % 3];
      assert.ok(member !== undefined);
      // Files come to each in its own time, and it starts anew in its own turn.
      if (round % 2 === 0) {
        cluster.takeUp(member);
      } else {
        cluster.restart(member);
      }
      assert.ok(cluster.isAtPeace(), `round ${round}`);
    }
    const last = cluster.textOf('demo-ca', 'ca.crt');
    assert.equal(certificatesIn(last).length, 1);
    assert.notEqual(last, first);
    assert.ok(cluster.members.every(({ loaded }) => loaded.get('peer') === last));
  });

  it('looks again within seconds while a phase waits: nobody tells that clients had their time', async (t) => {
    const { keep, join, ask, later, restart, members } = aCertifiedCluster(t);
    await keep();
    join();
    ask('may');
    await keep();
    for (const member of members) {
      restart(member);
    }
    for (const step of ['trust-next is done', 'clients take their time'] as const) {
      const kept = await keep();
      assert.ok(kept.kind === 'kept' && kept.againAtMs <= START_MS + 20_000, step);
      later(10_000);
    }
  });

  it('goes no further while a member is not heard', async (t) => {
    const { keep, join, ask, later, textOf, members } = aCertifiedCluster(t);
    await keep();
    join();
    ask('may');
    await keep();
    later(DAY_MS);
    await keep([...members.map(statusOf), undefined]);
    assert.notEqual(textOf('demo-ca', 'next.crt'), '', 'the first phase goes on');
  });

  it('puts back the CA whose Secret somebody has removed or emptied, and no member has to restart', async (t) => {
    const { keep, join, records, textOf, later } = aCertifiedCluster(t);
    await keep();
    join();
    const before = records.get('demo-ca') as LiveObject;
    for (const harmed of [
      undefined,
      { ...before, data: {} },
      { ...before, data: without(before, 'tls.key') },
    ]) {
      records.put('demo-ca', harmed);
      later(LOOK_MS);
      const kept = await keep();
      assert.ok(kept.kind === 'kept' && kept.step.kind === 'rest', JSON.stringify(kept));
      assert.deepEqual(records.get('demo-ca')?.['data'], before['data']);
    }
    records.put('demo-ca', undefined);
    for (const name of ['server', 'peer', 'agent', 'client']) {
      records.put(`demo-${name}-tls`, undefined);
    }
    later(LOOK_MS);
    assert.equal((await keep()).kind, 'kept');
    assert.ok(isSignedBy(textOf('demo-peer-tls', 'tls.crt'), dataIn(before).get('tls.crt') ?? ''));
  });

  it('goes on trusting a CA that nobody knows any more, and replaces it once its Secret had time to come back (F80)', async (t) => {
    const cluster = aCertifiedCluster(t);
    await cluster.keep();
    for (const _ of [0, 1, 2]) {
      cluster.join();
    }
    const lost = cluster.textOf('demo-ca', 'tls.crt');
    const secret = cluster.records.get('demo-ca');
    cluster.records.put('demo-ca', undefined);
    cluster.restartOperator();
    const waiting = await cluster.keep();
    assert.ok(
      waiting.kind === 'kept' && waiting.step.kind === 'rest' && waiting.step.waitingFor === 'Secret',
    );
    assert.equal(cluster.records.get('demo-ca'), undefined, 'nothing takes its place');
    cluster.records.put('demo-ca', secret);
    const back = await cluster.keep();
    assert.ok(back.kind === 'kept' && back.step.kind === 'rest' && back.step.waitingFor === undefined);
    cluster.records.put('demo-ca', undefined);
    cluster.restartOperator();
    await cluster.keep();
    cluster.later(SECRET_BACK_MS);
    await cluster.keep();
    const trusted = cluster.textOf('demo-ca', 'ca.crt');
    assert.ok(trusted.includes(lost), 'the lost one is trusted still');
    assert.equal(certificatesIn(trusted).length, 2);
    for (const member of cluster.members) {
      cluster.restart(member);
      assert.ok(cluster.isAtPeace());
    }
    cluster.later(CLIENTS_MS);
    await cluster.keep();
    assert.ok(!cluster.textOf('demo-ca', 'tls.crt').includes(lost), 'the new one signs');
  });

  it('makes no certificates that members would not know when all Secrets are gone and nobody knows them', async (t) => {
    const { keep, join, members, records, restartOperator } = aCertifiedCluster(t);
    await keep();
    join();
    for (const name of ['ca', 'server-tls', 'peer-tls', 'agent-tls', 'client-tls']) {
      records.put(`demo-${name}`, undefined);
    }
    restartOperator();
    const lost = await keep();
    assert.ok(lost.kind === 'unusable' && lost.problem.reason === 'SecretMissing', JSON.stringify(lost));
    assert.equal(records.get('demo-ca'), undefined);
    members.length = 0;
    assert.equal((await keep()).kind, 'kept', 'nobody runs who could be cut off');
  });

  it('issues a certificate whose Secret was removed or spoilt', async (t) => {
    const { keep, records, textOf, later } = aCertifiedCluster(t);
    await keep();
    records.put('demo-peer-tls', undefined);
    later(LOOK_MS);
    await keep();
    const spoilt = records.get('demo-server-tls') as LiveObject;
    records.put('demo-server-tls', { ...spoilt, data: { 'tls.crt': 'bm9uc2Vuc2U=' } });
    later(LOOK_MS);
    await keep();
    for (const name of ['demo-peer-tls', 'demo-server-tls']) {
      assert.ok(isSignedBy(textOf(name, 'tls.crt'), textOf('demo-ca', 'ca.crt')), name);
    }
  });

  it('touches no Secret of its names that is somebody else’s, and gives its own another name for good', async (t) => {
    const { keep, records, give, later, textOf } = aCertifiedCluster(t);
    const [theirs, stands] = [{ 'ca.crt': 'theirs' }, 'demo-ca-quorate'];
    give('demo-ca', theirs);
    give('demo-server-tls', theirs);
    const kept = await keep();
    assert.ok(kept.kind === 'kept', JSON.stringify(kept));
    assert.deepEqual(kept.aside, ['demo-server-tls']);
    const secrets = kept.expiries.map(({ secret }) => secret);
    assert.deepEqual(secrets.slice(0, 3), [stands, 'demo-server-tls-quorate', 'demo-peer-tls']);
    const ca = textOf(stands, 'tls.crt');
    assert.ok(isSignedBy(textOf('demo-server-tls-quorate', 'tls.crt'), ca));
    for (const name of ['demo-ca', 'demo-server-tls']) {
      assert.equal(textOf(name, 'ca.crt'), 'theirs');
      records.put(name, undefined);
    }
    later(LOOK_MS);
    assert.deepEqual((await keep()).kind === 'kept' && textOf(stands, 'tls.crt'), ca);
    assert.equal(records.get('demo-ca'), undefined, 'what has a name keeps it');
  });

  it('touches neither of two Secrets that are somebody else’s', async (t) => {
    const { keep, give } = aCertifiedCluster(t);
    give('demo-ca', {});
    give('demo-ca-quorate', {});
    assert.deepEqual(await keep(), { kind: 'name-taken', secret: 'demo-ca-quorate' });
  });

  it('takes nothing over from a deleted cluster of the same name, whose Secrets are about to go', async (t) => {
    const { keep, records, own, textOf, restartOperator } = aCertifiedCluster(t);
    own('first');
    await keep();
    const before = textOf('demo-ca', 'tls.crt');
    own('second');
    restartOperator();
    assert.equal((await keep()).kind, 'kept');
    assert.notEqual(textOf('demo-ca', 'tls.crt'), before);
    for (const name of ['demo-ca', 'demo-peer-tls', 'demo-client-tls']) {
      assert.equal(records.get(name)?.metadata.ownerReferences?.[0]?.uid, 'second');
    }
  });

  it('makes no new CA while it cannot know whether there is one', async (t) => {
    const { keep, records } = aCertifiedCluster(t);
    records.mode = { kind: 'unknown', why: 'no answer in time' };
    assert.deepEqual(await keep(), { kind: 'failed', why: 'no answer in time' });
    records.mode = { kind: 'refused', status: 403, reason: 'Forbidden', message: 'secrets is forbidden' };
    assert.equal((await keep()).kind, 'forbidden');
    assert.ok(records.calls.every((call) => call.startsWith('read ')));
  });
});

describe('a cluster in which nothing is to be changed', () => {
  it('has its certificates renewed with the names that they have, and nothing else', async (t) => {
    const { keep, hold, ask, know, want, join, later, records, textOf } = aCertifiedCluster(t);
    know(['app']);
    await keep();
    join();
    hold(true);
    ask('may');
    know(['app', 'new']);
    want({ rotationPeriod: '24h' });
    const names = ['server', 'peer', 'agent', 'client'].map((leaf) => `demo-${leaf}-tls`);
    const before = names.map((name) => readCertificate(textOf(name, 'tls.crt')));
    const ca = records.get('demo-ca');
    later(61 * DAY_MS);
    const kept = await keep();
    assert.ok(kept.kind === 'kept', JSON.stringify(kept));
    for (const [index, name] of names.entries()) {
      const facts = readCertificate(textOf(name, 'tls.crt'));
      assert.equal(facts?.notBeforeMs, START_MS + 61 * DAY_MS - 300_000, name);
      assert.deepEqual(facts?.dnsNames, before[index]?.dnsNames);
      assert.deepEqual(facts?.ipAddresses, before[index]?.ipAddresses);
    }
    assert.deepEqual(records.get('demo-ca'), ca, 'another CA would restart every member');
    assert.equal(records.get('demo-user-new-tls'), undefined);
    assert.ok(kept.expiries.every(({ notAfterMs }) => notAfterMs > START_MS + 120 * DAY_MS));
  });

  it('gets back a certificate that was lost, since a member that restarts needs it', async (t) => {
    const { keep, hold, later, records, textOf } = aCertifiedCluster(t);
    await keep();
    hold(true);
    records.put('demo-peer-tls', undefined);
    later(LOOK_MS);
    await keep();
    assert.ok(isSignedBy(textOf('demo-peer-tls', 'tls.crt'), textOf('demo-ca', 'ca.crt')));
  });

  it('that never had any gets none', async (t) => {
    const { keep, hold, records } = aCertifiedCluster(t);
    hold(true);
    assert.equal((await keep()).kind, 'unusable');
    assert.ok(records.calls.every((call) => call.startsWith('read ')));
  });
});

it('until when certificates are valid is known also while nobody can look at them', async (t) => {
  const { keep, records, later, expiries } = aCertifiedCluster(t);
  const kept = await keep();
  records.mode = { kind: 'refused', status: 403, reason: 'Forbidden', message: 'secrets is forbidden' };
  later(LOOK_MS);
  assert.equal((await keep()).kind, 'forbidden');
  assert.deepEqual(expiries(), kept.kind === 'kept' && kept.expiries);
  assert.equal(expiries().length, 5);
});
