import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdStatus } from '../../src/model/local-etcd-state.ts';
import { type DefragCandidate, planDefrag } from '../../src/model/plan-defrag.ts';
import { aMember, memberId, running } from '../support/member-view-fixture.ts';

const IN_PLACE = { freeRatio: 0.3, restarts: false };
const RESTARTING = { freeRatio: 0.3, restarts: true };

/** Returns the progress so far, given as ordinals. */
function after(
  defragmented: readonly number[],
  restarted: readonly number[] = [],
  led: readonly number[] = [],
) {
  return {
    defragmented: new Set(defragmented.map(memberId)),
    restarted: new Set(restarted.map(memberId)),
    led: new Set(led.map(memberId)),
  };
}

/** Returns a voter in a cluster that member 0 leads, with `freePercent` of its database free. */
function voter(ordinal: number, freePercent: number, status: Partial<EtcdStatus> = {}): DefragCandidate {
  const etcd = running({ dbSizeBytes: 100, dbSizeInUseBytes: 100 - freePercent, ...status });
  assert.ok(etcd.kind === 'running');
  return { member: aMember(ordinal), status: etcd.status, isSendingSnapshot: false };
}

describe('defragmenting a cluster', () => {
  it('starts with the followers, transfers leadership to the first that is done, and ends with the old leader', () => {
    const voters = [voter(0, 50), voter(1, 50), voter(2, 50)];
    const first = planDefrag(voters, after([]), IN_PLACE);
    assert.deepEqual(first, { kind: 'defragment', member: aMember(1) });
    const handOver = { kind: 'hand-over', leader: aMember(0), target: memberId(1) };
    assert.deepEqual(planDefrag(voters, after([1]), IN_PLACE), handOver);
    const led = [0, 1, 2].map((ordinal) => voter(ordinal, 50, { leaderId: memberId(1) }));
    const second = planDefrag(led, after([1], [], [0]), IN_PLACE);
    assert.deepEqual(second, { kind: 'defragment', member: aMember(2) });
    const last = planDefrag(led, after([1, 2], [], [0]), IN_PLACE);
    assert.deepEqual(last, { kind: 'defragment', member: aMember(0) });
    assert.deepEqual(planDefrag(led, after([0, 1, 2], [], [0]), IN_PLACE), { kind: 'done' });
  });

  it('transfers leadership immediately if another member needs no defragmentation', () => {
    const step = planDefrag([voter(0, 50), voter(1, 50), voter(2, 10)], after([]), IN_PLACE);
    assert.deepEqual(step, { kind: 'hand-over', leader: aMember(0), target: memberId(2) });
  });

  it('does not transfer leadership to a member whose old address can still be cached', () => {
    const progress = { ...after([], [1]), justRestarted: [memberId(1)] };
    const alone = planDefrag([voter(0, 50), voter(1, 0), voter(2, 50)], progress, RESTARTING);
    assert.deepEqual(alone, { kind: 'wait', why: 'DNS caches can still have the old address of demo-1' });
    const other = planDefrag([voter(0, 50), voter(1, 0), voter(2, 0)], progress, RESTARTING);
    assert.deepEqual(other, { kind: 'hand-over', leader: aMember(0), target: memberId(2) });
    const both = { ...after([], [1, 2]), justRestarted: [memberId(1), memberId(2)] };
    assert.deepEqual(planDefrag([voter(0, 50), voter(1, 0), voter(2, 0)], both, RESTARTING), alone);
  });

  it('skips members that would gain little', () => {
    assert.deepEqual(planDefrag([voter(0, 10), voter(1, 29)], after([]), IN_PLACE), { kind: 'done' });
    const only = planDefrag([voter(0, 30)], after([]), IN_PLACE);
    assert.deepEqual(only, { kind: 'defragment', member: aMember(0) });
  });

  it('restarts a member whose database takes long to write, so that its clients go to the others', () => {
    const large = (ordinal: number, leader = 0): DefragCandidate =>
      voter(ordinal, 0, { dbSizeBytes: 8e9, dbSizeInUseBytes: 4e9, leaderId: memberId(leader) });
    const three = [large(0), large(1), large(2)];
    const restart = { kind: 'restart', member: aMember(1) };
    assert.deepEqual(planDefrag(three, after([]), RESTARTING), restart);
    assert.equal(
      planDefrag([voter(0, 50), voter(1, 50), voter(2, 50)], after([]), RESTARTING).kind,
      'defragment',
    );
    const two = planDefrag([large(0), large(1)], after([]), RESTARTING);
    assert.equal(two.kind, 'defragment', 'two have no quorum while one restarts');
    const again = planDefrag(three, after([], [1]), RESTARTING);
    assert.deepEqual(
      again,
      { kind: 'defragment', member: aMember(1) },
      'an older agent did not defragment at startup',
    );
  });

  it('waits while another member does not serve, is behind, or this one sends a snapshot', () => {
    const waits = [
      [voter(0, 0), { ...voter(1, 0), status: undefined }, voter(2, 50)],
      [voter(0, 0), voter(1, 0, { raftAppliedIndex: 5n, raftIndex: 9_000n }), voter(2, 50)],
      [voter(0, 0), voter(1, 0, { leaderId: null }), voter(2, 50)],
      [voter(0, 0), voter(1, 0), { ...voter(2, 50), isSendingSnapshot: true }],
    ];
    for (const voters of waits) {
      assert.equal(planDefrag(voters, after([]), IN_PLACE).kind, 'wait');
    }
  });
});
