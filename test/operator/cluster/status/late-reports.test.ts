/**
 * The record, the Pods and each agent are observed over separate connections, so any of them can lag behind the others.
 */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { Stage } from '../../../../src/model/agent-decision.ts';
import type { AgentStatusMember } from '../../../../src/model/agent-status.ts';
import { clusterEvents } from '../../../../src/operator/cluster/status/events/cluster-events.ts';
import { formed } from '../../../support/member-view-fixture.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { aRow, NOW_MS } from '../../../support/observed-objects-fixture.ts';

type Report = (cluster: AnObservedCluster, ordinal: number) => AnObservedCluster;

const since = new Date(NOW_MS - 1_000).toISOString();

function empty(
  formation: string | null,
  stage: Stage,
  reason: string,
  ...members: AgentStatusMember[]
): Report {
  return (cluster, ordinal) =>
    cluster
      .gated(ordinal, reason, { hasData: false, data: null, formation, members })
      .withAgentStatus(ordinal, { decision: { stage, since } });
}

function running(...members: AgentStatusMember[]): Report {
  return (cluster, ordinal) => cluster.withAgentStatus(ordinal, { members });
}

const BEFORE_FORMATION = {
  'has just checked its volume': empty(null, 'gated', 'NewVolume'),
  'waits for the others': empty('Unformed', 'forming', 'VolumeUnheard'),
};
const SEED_REPORTS = {
  ...BEFORE_FORMATION,
  seeds: empty('Forming', 'starting', 'SeedClaimed'),
  'serves alone': running(aRow(0)),
  'serves with another': running(aRow(0), aRow(1)),
};
const JOINER_REPORTS = {
  ...BEFORE_FORMATION,
  'waits for the seed': empty('Forming', 'forming', 'SeedElsewhere'),
  'cannot reach the seed yet': empty('Formed', 'gated', 'PeersUnreachable'),
  registers: empty('Formed', 'joining', 'NotListed', aRow(0)),
  'starts as a learner': empty('Formed', 'starting', 'Registered', aRow(0), aRow(1, 'Unstarted')),
};

function warningsOf(before: AnObservedCluster, after: AnObservedCluster): readonly string[] {
  return clusterEvents(before.observed.cluster.status, after.status)
    .filter(({ type }) => type === 'Warning')
    .map(({ reason }) => reason);
}

it('records no warning while a cluster forms, regardless of which report is late', () => {
  const creating = anObservedCluster(3)
    .after({ phase: 'Creating', size: 3 })
    .pod(0, { ready: false })
    .pod(1, { ready: false })
    .pod(2, { ready: false });
  const warned = Object.entries(SEED_REPORTS).flatMap(([seed, ofSeed]) =>
    Object.entries(JOINER_REPORTS).flatMap(([first, ofFirst]) =>
      Object.entries(JOINER_REPORTS).flatMap(([second, ofSecond]) =>
        warningsOf(creating, ofSecond(ofFirst(ofSeed(creating, 0), 1), 2)).map(
          (reason) => `${reason}: the seed ${seed}, one ${first}, one ${second}`,
        ),
      ),
    ),
  );
  assert.deepEqual(warned, []);
});

it('does not report data loss for volumes that were emptied for another generation or are getting their data back', () => {
  const healthy = anObservedCluster(3).written();
  const all = (report: Report): AnObservedCluster => report(report(report(healthy, 0), 1), 2);
  const lost = all(empty('Formed', 'gated', 'PeersUnreachable'));
  assert.equal(lost.condition('DataLost'), 'True TooManyVolumesEmpty');
  assert.equal(lost.recorded({ ...formed(), generation: 2 }).condition('DataLost'), 'False NoLossSeen');
  for (const reason of ['DataTakenBack', 'RestoredDataServes']) {
    assert.equal(all(empty('Formed', 'gated', reason)).condition('DataLost'), 'False NoLossSeen', reason);
  }
});
