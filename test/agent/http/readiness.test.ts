import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { canAcceptClients, canReach, checkMemberReadiness } from '../../../src/agent/http/readiness.ts';
import { etcdIdOfHex } from '../../../src/model/member.ts';
import { hostOf, peerUrlOf } from '../../../src/model/member-names-and-urls.ts';
import { anAgentStatus } from '../../support/agent-status-fixture.ts';
import { aFakeEtcd } from '../../support/fake-etcd.ts';
import { CLUSTER, NAMES } from '../../support/member-view-fixture.ts';

describe('readiness', () => {
  it('is true for a voter through which a linearizable read succeeds', async (t) => {
    const etcd = aFakeEtcd();
    const ready = await checkMemberReadiness(anAgentStatus(), etcd.members, etcd.clientUrl(0), t.signal);
    assert.equal(ready.ready, true);
    assert.match(ready.why, /voter.*linearizable read/);
  });

  it('is false without a quorum, and includes etcd’s error', async (t) => {
    const etcd = aFakeEtcd(2);
    etcd.kill(1);
    const ready = await checkMemberReadiness(anAgentStatus(), etcd.members, etcd.clientUrl(0), t.signal);
    assert.equal(ready.ready, false);
    assert.match(ready.why, /linearizable read.*request timed out/);
  });

  it('is false before the member serves, without querying etcd', async (t) => {
    const etcd = aFakeEtcd();
    const { etcd: running, ...status } = anAgentStatus();
    const notReady = [
      anAgentStatus({ stage: 'promoting' }),
      { ...status, etcd: { ...running, isLearner: true } },
      { ...status, etcd: { ...running, state: 'starting' as const } },
    ];
    for (const each of notReady) {
      const { ready, why } = await checkMemberReadiness(each, etcd.members, etcd.clientUrl(0), t.signal);
      assert.deepEqual([ready, why], [false, 'Serving: Serving as leader.']);
    }
    assert.deepEqual(etcd.calls, []);
  });
});

it('accepts no clients while defragmentation is pending or etcd does not respond', () => {
  assert.equal(canAcceptClients({ kind: 'answered', value: undefined }, false), true);
  assert.equal(canAcceptClients({ kind: 'answered', value: undefined }, true), false);
  for (const why of ['14 UNAVAILABLE: No connection established', '4 DEADLINE_EXCEEDED']) {
    assert.equal(canAcceptClients({ kind: 'unknown', why }, false), false, why);
  }
});

describe('the reachability check', () => {
  const aReach = () => {
    const etcd = aFakeEtcd(3, { peerUrl: (ordinal) => peerUrlOf(NAMES, ordinal) });
    const book = new Map([0, 1, 2].map((ordinal) => [hostOf(NAMES, ordinal), `10.0.0.${ordinal}`]));
    const addresses = { addressOf: async (host: string) => book.get(host) };
    const deps = { peers: etcd.peers, addresses, names: NAMES, schemes: ['http'] as const };
    return { etcd, book, ask: (signal: AbortSignal) => canReach(deps, CLUSTER, 2, signal) };
  };

  it('succeeds if the member’s etcd responds', async (t) => {
    assert.equal(await aReach().ask(t.signal), true);
  });

  it('fails if nothing responds', async (t) => {
    const { etcd, ask } = aReach();
    etcd.kill(2);
    assert.equal(await ask(t.signal), false);
  });

  it('fails if another cluster responds under that name (F35)', async (t) => {
    const { etcd, ask } = aReach();
    etcd.disguise(2, etcdIdOfHex('f00') ?? CLUSTER);
    assert.equal(await ask(t.signal), false);
  });

  it('fails if the name resolves to another member (F34)', async (t) => {
    const { book, ask } = aReach();
    book.set(hostOf(NAMES, 2), '10.0.0.1');
    assert.equal(await ask(t.signal), false);
  });
});
