import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { canReach } from '../../../src/agent/http/readiness.ts';
import { etcdIdOfHex } from '../../../src/model/member.ts';
import { hostOf, peerUrlOf } from '../../../src/model/member-names-and-urls.ts';
import { aFakeEtcd } from '../../support/fake-etcd.ts';
import { CLUSTER, NAMES } from '../../support/member-view-fixture.ts';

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
