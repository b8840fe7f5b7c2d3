import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { etcdIdOfHex } from '../../../src/model/member.ts';
import { textOf } from '../../support/fake-auth-api.ts';
import { CLUSTER } from '../../support/member-view-fixture.ts';
import { aCluster, aSettledCluster, MINUTE_MS, type Overrides } from './auth-cluster-fixture.ts';

describe('the auth reconciler when calls to etcd fail', () => {
  it('tries at most three members, and ignores responses from another cluster', async (t) => {
    const { reconcile, etcd, takeCalls } = aCluster(t);
    etcd.clusterId = etcdIdOfHex('cf') ?? CLUSTER;
    assert.equal((await reconcile()).outcome.kind, 'unknown');
    assert.deepEqual(takeCalls(), ['status', 'status', 'status']);
    assert.equal(etcd.store.users.size, 0);
  });

  it('clears its cache if the cluster ID changes', async (t) => {
    const { reconcile, etcd, takeCalls } = await aSettledCluster(t);
    etcd.clusterId = etcdIdOfHex('cf') ?? CLUSTER;
    await reconcile({ clusterId: 'cf' });
    assert.ok(takeCalls().includes('check app'));
  });

  it('reports that etcd does not respond only after 30 seconds', async (t) => {
    const { reconcile, etcd, advance } = await aSettledCluster(t);
    etcd.silence = 'no leader';
    assert.deepEqual((await reconcile()).outcome, { kind: 'unknown' });
    advance(30_000);
    assert.deepEqual((await reconcile()).outcome, { kind: 'delayed', why: 'no leader' });
    etcd.silence = undefined;
    assert.equal((await reconcile()).outcome.kind, 'on');
    etcd.silence = 'no leader';
    advance(MINUTE_MS);
    assert.deepEqual((await reconcile()).outcome, { kind: 'unknown' }, 'the grace period restarts');
  });

  it('resumes after an interruption at any change, whether or not that change was applied', async (t) => {
    for (const [isApplied, cut] of [true, false].flatMap((generated) =>
      Array.from({ length: 9 }, (_, at) => [generated, at] as const),
    )) {
      const { reconcile, etcd, store } = aCluster(t);
      const { change } = etcd;
      let calls = 0;
      etcd.change = async (...args) => {
        calls += 1;
        const isCut = calls === cut + 1;
        const answer = isCut && !isApplied ? undefined : await change(...args);
        return isCut || answer === undefined ? { kind: 'unknown', why: 'connection reset' } : answer;
      };
      assert.equal((await reconcile()).outcome.kind, 'unknown', `cut at ${cut}`);
      const { outcome, changes } = await reconcile();
      assert.deepEqual([outcome.kind, changes.at(-1)], ['on', { kind: 'enable' }], `cut at ${cut}`);
      assert.deepEqual([...store.users.keys()].toSorted(), ['app', 'machine', 'root']);
      assert.equal(store.verdictOn('app', 'secret'), 'right');
    }
  });

  for (const isApplied of [true, false]) {
    it(`reports each change once, including one that etcd ${isApplied ? 'applied' : 'lost'} without a response`, async (t) => {
      const { reconcile, etcd, store, advance } = await aSettledCluster(t);
      const reported = async (overrides: Overrides = {}) => {
        const { change } = etcd;
        etcd.change = async (...args) => {
          etcd.change = change;
          await (isApplied ? change(...args) : undefined);
          return { kind: 'unknown', why: 'no answer in time' };
        };
        assert.deepEqual((await reconcile(overrides)).changes, []);
        const { changes } = await reconcile(overrides);
        advance(MINUTE_MS);
        assert.deepEqual((await reconcile(overrides)).changes, []);
        return changes.map(textOf);
      };
      store.apply({ kind: 'add-user', user: 'mallory' }, 'x');
      store.apply({ kind: 'revoke-role', user: 'app', role: 'reader' }, undefined);
      assert.deepEqual(await reported(), ['delete-user mallory', 'grant-role app reader']);
      assert.deepEqual(await reported({ auth: undefined }), ['disable']);
    });
  }
});
