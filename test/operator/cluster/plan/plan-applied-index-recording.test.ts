import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AppliedIndexRecord } from '../../../../src/model/applied-index-record.ts';
import {
  APPLIED_INDEX_INTERVAL_MS_MIN,
  planAppliedIndexes,
} from '../../../../src/operator/cluster/plan/plan-applied-index-recording.ts';
import { quorumLostCondition } from '../../../../src/operator/cluster/status/conditions/quorum-loss.ts';
import {
  CLUSTER,
  FOREIGN_CLUSTER,
  formed,
  memberId,
  unformed,
} from '../../../support/member-view-fixture.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { aRow, NOW_MS } from '../../../support/observed-objects-fixture.ts';

const RECORDED = { a0: '800', a1: '800', a2: '800' };

/** A cluster whose members have applied index 900, with a record of index 800 that is `ageMs` old. */
function withRecordedIndexes(
  ageMs = 0,
  fields: Partial<AppliedIndexRecord> = {},
  size = 3,
): AnObservedCluster {
  const applied = {
    clusterId: CLUSTER,
    notedAt: new Date(NOW_MS - ageMs).toISOString(),
    indexes: RECORDED,
    ...fields,
  };
  return anObservedCluster(size)
    .observed.pods.reduce(
      (cluster, { ordinal }) => cluster.withAgentStatus(ordinal, { etcd: { raftAppliedIndex: '900' } }),
      anObservedCluster(size),
    )
    .withRecord({ kind: 'present', record: formed(), resourceVersion: '7', applied });
}

/** A cluster whose members are waiting with WALs that end at these indexes. */
function ending(...ends: readonly number[]): AnObservedCluster {
  return ends.reduce(
    (cluster, index, ordinal) =>
      cluster.gated(ordinal, 'QuorumLost', { lastEntry: { term: '2', index: String(index) } }),
    withRecordedIndexes(),
  );
}

function planOf({ observed }: AnObservedCluster) {
  const plan = planAppliedIndexes(observed);
  return plan.kind === 'none' ? 'none' : { [plan.kind]: plan.note.indexes };
}

describe('the applied indexes of the voters are recorded', () => {
  const all = { record: { a0: '900', a1: '900', a2: '900' } };

  it('periodically while all members serve, and only if they have changed', () => {
    assert.equal(planOf(withRecordedIndexes(APPLIED_INDEX_INTERVAL_MS_MIN - 1_000)), 'none');
    assert.deepEqual(planOf(withRecordedIndexes(APPLIED_INDEX_INTERVAL_MS_MIN)), all);
    assert.equal(planOf(withRecordedIndexes(APPLIED_INDEX_INTERVAL_MS_MIN, { indexes: all.record })), 'none');
  });

  it('immediately when a member stops serving, from its last report', () => {
    assert.deepEqual(planOf(withRecordedIndexes().pod(1, { deleting: true })), all);
    assert.deepEqual(planOf(withRecordedIndexes().pod(1, { ready: false }).withUnreachableAgents(1)), all);
  });

  it('unchanged for a member that has no Pod or is waiting, and dropped for a removed member', () => {
    const unchanged = { record: { ...all.record, a1: '800' } };
    assert.deepEqual(planOf(withRecordedIndexes(APPLIED_INDEX_INTERVAL_MS_MIN).withoutPod(1)), unchanged);
    assert.deepEqual(
      planOf(withRecordedIndexes(APPLIED_INDEX_INTERVAL_MS_MIN).gated(1, 'QuorumLost')),
      unchanged,
    );
    assert.deepEqual(planOf(withRecordedIndexes(APPLIED_INDEX_INTERVAL_MS_MIN).listing(aRow(0), aRow(2))), {
      record: { a0: '900', a2: '900' },
    });
  });

  it('only for the formed cluster', () => {
    assert.equal(planOf(withRecordedIndexes(APPLIED_INDEX_INTERVAL_MS_MIN).recorded(unformed())), 'none');
    const earlier = withRecordedIndexes(APPLIED_INDEX_INTERVAL_MS_MIN, {
      clusterId: FOREIGN_CLUSTER,
    }).withoutPod(1);
    assert.deepEqual(planOf(earlier), { record: { a0: '900', a2: '900' } });
    const stranger = { clusterId: FOREIGN_CLUSTER, memberId: memberId(1), generation: 1, maxLearners: 8 };
    assert.deepEqual(
      planOf(withRecordedIndexes(APPLIED_INDEX_INTERVAL_MS_MIN).withAgentStatus(1, { data: stranger })),
      {
        record: { ...all.record, a1: '800' },
      },
    );
  });

  it('not for a single voter', () => {
    assert.deepEqual(planOf(withRecordedIndexes(0, {}, 1)), { record: {} });
    assert.equal(planOf(withRecordedIndexes(APPLIED_INDEX_INTERVAL_MS_MIN, { indexes: {} }, 1)), 'none');
  });
});

describe('volumes that were rolled back', () => {
  it('are accepted if all of them end at the same index', () => {
    assert.deepEqual(planOf(ending(70, 70, 70)), { reset: {} });
  });

  it('are not accepted if they differ, if one is up to date, or if one agent does not respond', () => {
    assert.equal(planOf(ending(70, 70, 71)), 'none');
    assert.equal(planOf(ending(70, 70, 800)), 'none');
    assert.equal(planOf(ending(70, 70, 70).withUnreachableAgents(2)), 'none');
    assert.equal(planOf(ending(800, 800, 800)), 'none');
  });

  it('are listed among the survivors of a lost quorum', () => {
    const waiting = [0, 1, 2].reduce(
      (cluster, ordinal) => cluster.reportedNow(ordinal),
      ending(70, 71, 812).later(40_000),
    );
    assert.match(
      quorumLostCondition(waiting.observed).message,
      /demo-0 \([^)]*\b70\b[^)]*rolled back[^)]*\b800\)[^.]*demo-2 \([^)]*\b812\)/,
    );
  });
});
