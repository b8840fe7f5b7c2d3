import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ADOPT_ANNOTATION, DISCARD_ANNOTATION } from '../../../../src/api/annotations.ts';
import type { AgentStatus } from '../../../../src/model/agent-status.ts';
import type { FormationRecord } from '../../../../src/model/cluster-formation-record.ts';
import {
  type OldDataPlan,
  planOldData,
} from '../../../../src/operator/cluster/plan/plan-preexisting-data-handling.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';

const BLOCKED: FormationRecord = {
  phase: 'Blocked',
  clusterUid: 'uid-1',
  generation: 1,
  maxLearners: 8,
  reason: 'ForeignData',
  message: 'The volumes are older than this cluster.',
};

type Data = NonNullable<AgentStatus['data']>;

function data(clusterId: string, fields: Partial<Data> = {}): Data {
  return { clusterId, memberId: 'a1', generation: 2, maxLearners: 8, members: ['a1'], ...fields } as Data;
}

/** Members that are waiting at the gate, with the contents of each volume. Null is an empty volume. */
function holding(...volumes: readonly (Data | null | 'unreadable')[]): AnObservedCluster {
  return volumes.reduce<AnObservedCluster>(
    (cluster, volume, ordinal) =>
      cluster.gated(ordinal, 'FormationBlocked', {
        hasData: volume !== null,
        lastEntry: { term: '2', index: '9' },
        data: volume === 'unreadable' ? null : volume,
      }),
    anObservedCluster(volumes.length).unwritten().recorded(BLOCKED),
  );
}

function planWith(cluster: AnObservedCluster, annotations: Readonly<Record<string, string>>): OldDataPlan {
  return planOldData(cluster.withMetadata({ annotations }).observed);
}

function adopt(cluster: AnObservedCluster, value = 'true'): OldDataPlan {
  return planWith(cluster, { [ADOPT_ANNOTATION]: value });
}

function discard(cluster: AnObservedCluster, value = 'true'): OldDataPlan {
  return planWith(cluster, { [DISCARD_ANNOTATION]: value });
}

function assertWaits(plan: OldDataPlan, message: RegExp): void {
  assert.match(plan.kind === 'waiting' ? plan.message : plan.kind, message);
}

describe('old data without a decision', () => {
  it('is described, along with the available options', () => {
    assertWaits(
      planOldData(holding(data('c7'), data('c7'), null).observed),
      /^demo-0 .*\ba1\b.*\bc7\. demo-1 .* demo-2 .*empty.* EtcdCluster demo .*\/adopt=true.*\/discard=true/,
    );
  });

  it('is reported as unknown for an agent that does not respond', () => {
    const unheard = holding(data('c7'), null, null).withUnreachableAgents(1);
    assertWaits(planOldData(unheard.observed), /demo-1 has not reported/);
  });

  it('fails the cluster with that description', () => {
    const { phase, message } = holding(data('c7'), null, null).status;
    assert.equal(phase, 'Failed');
    assert.match(message ?? '', /^The volumes are older than this cluster\. demo-0 .*\ba1\b.*\bc7\b/);
  });

  it('needs no decision if every volume is known to be empty, as with members that never ran', () => {
    const empty = [0, 1, 2].reduce(
      (cluster, ordinal) => cluster.withAgentStatus(ordinal, { isEmpty: true }),
      holding(null, null, null),
    );
    const { phase, clusterUid, generation, maxLearners } = { ...BLOCKED, phase: 'Unformed' as const };
    assert.deepEqual(planOldData(empty.observed), {
      kind: 'decided',
      record: { phase, clusterUid, generation, maxLearners },
      resourceVersion: '7',
    });
    assertWaits(planOldData(holding(null, null, null).observed), /demo-0, demo-1, demo-2 .*empty/);
    assert.equal(planOldData(empty.withUnreachableAgents(1).observed).kind, 'surveying');
    assert.equal(planOldData(empty.withClaims(0, 1, 2, 4).observed).kind, 'surveying');
    assertWaits(adopt(empty), /no data to adopt/);
  });

  it('asks for no decision while all volumes may be empty, as they are after an aborted migration', () => {
    const reading = holding(null, null, null).withUnreachableAgents(1);
    const { phase, message = '' } = reading.status;
    assert.equal(phase, 'Creating');
    assert.match(message, /continues automatically.*demo-1 has not reported/);
    assert.doesNotMatch(JSON.stringify(reading.status), /adopt=|discard=/);
    assert.match(reading.stuck(1, 'Unschedulable').status.message ?? '', /Unschedulable.*discard=true/);
  });

  it('is ignored if formation is not blocked', () => {
    assert.deepEqual(adopt(anObservedCluster(3)), { kind: 'none' });
  });
});

describe('adopted old data', () => {
  it('gets a record with its cluster ID, generation and learner limit, under the new UID', () => {
    assert.deepEqual(adopt(holding(data('c7'), data('c7', { maxLearners: 8 }), null)), {
      kind: 'decided',
      resourceVersion: '7',
      record: { phase: 'Formed', clusterUid: 'uid-1', generation: 2, maxLearners: 8, clusterId: 'c7' },
    });
  });

  it('gets generation 1 and a learner limit of 1 if plain etcd wrote it', () => {
    const plain = data('c7', { generation: null, maxLearners: null });
    const plan = adopt(holding(plain, plain, plain));
    assert.deepEqual(plan.kind === 'decided' && plan.record, {
      phase: 'Formed',
      clusterUid: 'uid-1',
      generation: 1,
      maxLearners: 1,
      clusterId: 'c7',
    });
  });

  it('requires a cluster ID if it may belong to several clusters', () => {
    assertWaits(adopt(holding(data('c7'), data('c8'), null)), /more than one cluster.*adopt=c7/);
    assert.equal(adopt(holding(data('c7'), data('c8'), null), 'c8').kind, 'decided');
  });

  it('must exist, and its cluster ID must be in the format of etcd', () => {
    assertWaits(adopt(holding(null, null, null)), /no data to adopt/);
    assertWaits(adopt(holding(data('c7'), null, null), 'c9'), /\bc9\b.*no volume/);
    assertWaits(adopt(holding(data('c7'), null, null), 'yes'), /adopt .*invalid.*"yes"/);
  });

  it('is not started if its volumes have different learner limits', () => {
    const mixed = holding(data('c7'), data('c7', { maxLearners: 1 }), null);
    assertWaits(adopt(mixed), /learner limits \(8, 1\)/);
  });
});

describe('discarded old data', () => {
  it('restarts formation with permission to quarantine the data', () => {
    assert.deepEqual(discard(holding(data('c7'), data('c8'), 'unreadable')), {
      kind: 'decided',
      resourceVersion: '7',
      record: { phase: 'Unformed', clusterUid: 'uid-1', generation: 1, maxLearners: 8, discarding: true },
    });
  });

  it('is discarded by cluster ID only if all data belongs to that cluster', () => {
    assert.equal(discard(holding(data('c7'), null, null), 'c7').kind, 'decided');
    assertWaits(discard(holding(data('c7'), data('c8'), null), 'c7'), /more than .*\bc7\b.*discard=true/);
    assertWaits(
      discard(holding(data('c7'), null, null).withUnreachableAgents(1), 'c7'),
      /more than .*\bc7\b.*discard=true/,
    );
    assertWaits(discard(holding(data('c7'), null, null), '1/2'), /discard .*invalid.*"1\/2"/);
  });

  it('cannot also be adopted', () => {
    const both = { [ADOPT_ANNOTATION]: 'true', [DISCARD_ANNOTATION]: 'true' };
    assertWaits(planWith(holding(data('c7'), null, null), both), /\/adopt and .*\/discard .*conflict/);
  });
});
