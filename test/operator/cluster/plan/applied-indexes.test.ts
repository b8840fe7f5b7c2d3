import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AppliedNote } from '../../../../src/model/applied-note.ts';
import { NOTE_MS_MIN, planAppliedNote } from '../../../../src/operator/cluster/plan/applied-indexes.ts';
import { quorumLost } from '../../../../src/operator/cluster/status/conditions/quorum-loss.ts';
import { CLUSTER, FOREIGN_CLUSTER, formed, memberId, unformed } from '../../../support/a-member-view.ts';
import {
  type AnObservedCluster,
  anObservedCluster,
  aRow,
  NOW_MS,
} from '../../../support/an-observed-cluster.ts';

const NOTED = { a0: '800', a1: '800', a2: '800' };

/** A cluster whose members have applied entry 900, with a note of entry 800 that is `ageMs` old. */
function noted(ageMs = 0, fields: Partial<AppliedNote> = {}, size = 3): AnObservedCluster {
  const applied = {
    clusterId: CLUSTER,
    notedAt: new Date(NOW_MS - ageMs).toISOString(),
    indexes: NOTED,
    ...fields,
  };
  return anObservedCluster(size)
    .observed.pods.reduce(
      (cluster, { ordinal }) => cluster.word(ordinal, { etcd: { raftAppliedIndex: '900' } }),
      anObservedCluster(size),
    )
    .withRecord({ kind: 'present', record: formed(), resourceVersion: '7', applied });
}

/** The members wait with logs that end at these entries. */
function ending(...ends: readonly number[]): AnObservedCluster {
  return ends.reduce(
    (cluster, index, ordinal) =>
      cluster.gated(ordinal, 'QuorumLost', { lastEntry: { term: '2', index: String(index) } }),
    noted(),
  );
}

function planOf({ observed }: AnObservedCluster) {
  const plan = planAppliedNote(observed);
  return plan.kind === 'none' ? 'none' : { [plan.kind]: plan.note.indexes };
}

describe('what the voters have applied is noted', () => {
  const all = { note: { a0: '900', a1: '900', a2: '900' } };

  it('now and then while all serve, and only where it has changed', () => {
    assert.equal(planOf(noted(NOTE_MS_MIN - 1_000)), 'none');
    assert.deepEqual(planOf(noted(NOTE_MS_MIN)), all);
    assert.equal(planOf(noted(NOTE_MS_MIN, { indexes: all.note })), 'none');
  });

  it('at once where a member stops serving, by its last report', () => {
    assert.deepEqual(planOf(noted().pod(1, { deleting: true })), all);
    assert.deepEqual(planOf(noted().pod(1, { ready: false }).silent(1)), all);
  });

  it('as before of a member that has no Pod or waits, and no more of one that was removed', () => {
    const kept = { note: { ...all.note, a1: '800' } };
    assert.deepEqual(planOf(noted(NOTE_MS_MIN).withoutPod(1)), kept);
    assert.deepEqual(planOf(noted(NOTE_MS_MIN).gated(1, 'QuorumLost')), kept);
    assert.deepEqual(planOf(noted(NOTE_MS_MIN).listing(aRow(0), aRow(2))), {
      note: { a0: '900', a2: '900' },
    });
  });

  it('of nothing but the cluster that is formed', () => {
    assert.equal(planOf(noted(NOTE_MS_MIN).recorded(unformed())), 'none');
    const earlier = noted(NOTE_MS_MIN, { clusterId: FOREIGN_CLUSTER }).withoutPod(1);
    assert.deepEqual(planOf(earlier), { note: { a0: '900', a2: '900' } });
    const stranger = { clusterId: FOREIGN_CLUSTER, memberId: memberId(1), generation: 1, maxLearners: 8 };
    assert.deepEqual(planOf(noted(NOTE_MS_MIN).word(1, { data: stranger })), {
      note: { ...all.note, a1: '800' },
    });
  });

  it('not of a single voter', () => {
    assert.deepEqual(planOf(noted(0, {}, 1)), { note: {} });
    assert.equal(planOf(noted(NOTE_MS_MIN, { indexes: {} }, 1)), 'none');
  });
});

describe('volumes that were rolled back', () => {
  it('go on where all of them end at one entry', () => {
    assert.deepEqual(planOf(ending(70, 70, 70)), { forget: {} });
  });

  it('wait where they differ, where one is whole, and where one is not heard', () => {
    assert.equal(planOf(ending(70, 70, 71)), 'none');
    assert.equal(planOf(ending(70, 70, 800)), 'none');
    assert.equal(planOf(ending(70, 70, 70).silent(2)), 'none');
    assert.equal(planOf(ending(800, 800, 800)), 'none');
  });

  it('are named among what is left of a quorum', () => {
    const waiting = [0, 1, 2].reduce(
      (cluster, ordinal) => cluster.heardNow(ordinal),
      ending(70, 71, 812).later(40_000),
    );
    assert.match(
      quorumLost(waiting.observed).message,
      /Left: demo-0 \(term 2, entry 70, rolled back from entry 800\), demo-1 .*, demo-2 \(term 2, entry 812\)\./,
    );
  });
});
