import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { UpgradeTurns } from '../../../../src/operator/cluster/reconcile/upgrade-turns.ts';
import { aResolvedSpec } from '../../../resources/resolved-spec-fixture.ts';
import fc from '../../../support/fast-check.ts';
import { anObservedCluster } from '../../../support/observed-cluster-fixture.ts';

const CLUSTERS = ['a', 'b', 'c', 'd', 'e'];

type State = 'old' | 'unhealthy' | 'rolling' | 'failing' | 'done';

/** A fleet whose StatefulSets are `states`, with an operator that can restart. */
function aFleet(limit: number) {
  const states = new Map<string, State>(CLUSTERS.map((name) => [name, 'old']));
  const queue = new Set<string>();
  const having = (...some: State[]) => CLUSTERS.filter((name) => some.includes(states.get(name) ?? 'done'));
  const start = (): UpgradeTurns => {
    const started = new UpgradeTurns(limit, (name) => queue.add(name));
    started.restore(having('rolling', 'failing'));
    for (const name of CLUSTERS) {
      queue.add(name);
    }
    return started;
  };
  let turns = start();
  const reconcile = (name: string): void => {
    queue.delete(name);
    const state = states.get(name) ?? 'done';
    const hasSeenFailure = having('failing').some((each) => !queue.has(each) || isRestarted);
    const queued = turns.request(name, state === 'old' ? 'ready' : state === 'done' ? 'none' : state);
    if (state === 'old' && queued === undefined) {
      assert.ok(!hasSeenFailure, `${name} started although a cluster is failing`);
      states.set(name, 'rolling');
    }
    assert.ok(having('rolling', 'failing').length <= limit, 'too many clusters are upgrading');
  };
  let isRestarted = false;
  const change = (name: string, from: State[], to: State): void => {
    if (having(...from).includes(name)) {
      states.set(name, to);
      queue.add(name);
      isRestarted = false;
    }
  };
  const restart = (): void => {
    turns = start();
    isRestarted = true;
  };
  return { queue, having, reconcile, change, restart };
}

describe('the turns of an operator upgrade', () => {
  it('fail after a stall of ten minutes, which is counted from the start of each turn', () => {
    const turns = new UpgradeTurns(1, () => {});
    const appliedBy = { inputs: 'spec', template: 'old', hasTurn: true };
    const stalled = anObservedCluster().set({ updateRevision: 'r2', appliedBy }).withoutPod(2).written();
    const details = {
      key: 'ns/a',
      namespace: 'ns',
      name: 'a',
      uid: 'uid-1',
      claimTemplates: undefined,
      olderClaims: [],
      markOf: () => undefined,
      hasPodLeft: () => false,
    };
    const failingAfter = (ms: number): number => {
      const { observed, plan } = stalled.later(ms);
      turns.decide({ ...observed, ...details }, plan, aResolvedSpec({ version: '3.6.16' }));
      return turns.counts().failing;
    };
    assert.deepEqual([0, 590_000, 610_000].map(failingAfter), [0, 0, 1]);
    turns.request('ns/a', 'none');
    assert.deepEqual([620_000, 1_230_000].map(failingAfter), [0, 1]);
  });

  it('stay within the limit, stop at a failure, and reach every cluster without a periodic reconcile', () => {
    const action = fc.constantFrom('reconcile', 'reconcile', 'fail', 'finish', 'break', 'heal', 'restart');
    const steps = fc.array(fc.tuple(action, fc.constantFrom(...CLUSTERS)), { maxLength: 60, size: 'max' });
    const holds = fc.property(fc.integer({ min: 1, max: 3 }), steps, (limit, actions) => {
      const { queue, having, reconcile, change, restart } = aFleet(limit);
      for (const [what, name] of actions) {
        const act = {
          reconcile: () => reconcile(name),
          fail: () => change(name, ['rolling'], 'failing'),
          finish: () => change(name, ['rolling', 'failing'], 'done'),
          break: () => change(name, ['old'], 'unhealthy'),
          heal: () => change(name, ['unhealthy'], 'old'),
          restart,
        };
        act[what]();
      }
      for (let step = 0; step < 1_000; step++) {
        for (const name of CLUSTERS) {
          change(name, ['unhealthy'], 'old');
          change(name, ['rolling', 'failing'], 'done');
        }
        const [next] = queue;
        if (next === undefined) {
          break;
        }
        reconcile(next);
      }
      assert.deepEqual([having('done'), queue.size], [CLUSTERS, 0]);
    });
    fc.assert(holds, { numRuns: 2_000 });
  });

  it('are not given out while a turn of the previous process lasts, because its cluster may be between two crashes', () => {
    const turns = new UpgradeTurns(3, () => {});
    turns.restore(['a']);
    turns.request('a', 'rolling');
    assert.match(turns.request('b', 'ready') ?? '', /after EtcdCluster a has finished/);
    assert.equal(turns.request('c', 'broken'), undefined);
    turns.request('a', 'none');
    assert.equal(turns.request('b', 'ready'), undefined);
  });

  it('update the status of every waiting cluster when the cluster that it names has finished', () => {
    const woken = new Set();
    const turns = new UpgradeTurns(1, (name) => woken.add(name));
    turns.restore(['a']);
    turns.request('b', 'ready');
    turns.request('c', 'ready');
    turns.request('a', 'none');
    assert.deepEqual([...woken], ['b', 'c']);
  });

  it('are not needed for a repair, even if the upgrade has stopped, unless the limit is 0', () => {
    const turns = new UpgradeTurns(1, () => {});
    turns.request('ns/a', 'ready');
    assert.equal(turns.request('ns/b', 'broken'), undefined);
    turns.request('ns/a', 'failing');
    assert.equal(turns.request('ns/d', 'broken'), undefined);
    assert.match(
      turns.request('ns/c', 'ready') ?? '',
      /has stopped because EtcdCluster ns\/a .*may fail here too/,
    );
    assert.deepEqual(turns.counts(), { queued: 1, rolling: 0, failing: 1 });
    assert.match(new UpgradeTurns(0, () => {}).request('ns/c', 'broken') ?? '', /raised from 0/);
  });
});
