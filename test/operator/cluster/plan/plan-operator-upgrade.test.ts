import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planCluster } from '../../../../src/operator/cluster/plan/cluster-plan.ts';
import {
  planOperatorUpgrade,
  type UpgradeFacts,
} from '../../../../src/operator/cluster/plan/plan-operator-upgrade.ts';
import {
  type AnObservedCluster,
  aNewCluster,
  anObservedCluster,
} from '../../../support/observed-cluster-fixture.ts';
import { aRow, NOW_MS } from '../../../support/observed-objects-fixture.ts';

const desired = { inputs: 'spec', template: 'new' };
const OLD = { inputs: 'spec', template: 'old', hasTurn: false };
const TURN = { ...desired, hasTurn: true };
const healthy = anObservedCluster();
const crashing = healthy.pod(1, { ready: false, problem: { reason: 'CrashLoopBackOff', message: '' } });
const unscheduled = { ready: false, nodeName: undefined, problem: { reason: 'Unschedulable', message: '' } };
const refused = healthy.withoutPod(1).set({ problem: { reason: 'FailedCreate', message: 'exceeded quota' } });
const catchingUp = healthy.learner(2).listing(aRow(0), aRow(1), { ...aRow(2), role: 'Learner' });
const rejoining = healthy
  .withSpec({ storage: { medium: 'Ephemeral' } })
  .joining(2)
  .listing(aRow(0), aRow(1));
const lostNode = healthy.withUnreachableAgents(2).pod(2, { ready: false });
const rolling = healthy.set({ updateRevision: 'r2' });
const terminating = lostNode.set({ updateRevision: 'r2' }).pod(2, { deleting: true });
const waiting = (cluster: AnObservedCluster, reason: string, ms = 180_000) =>
  cluster
    .gated(1, reason, { observedAt: new Date(NOW_MS).toISOString() })
    .withAgentStatus(1, { decision: { since: new Date(NOW_MS - ms).toISOString() } });
const survivor = [0, 1, 2]
  .reduce((each, ordinal) => each.pod(ordinal, { ready: false }), healthy.withUnreachableAgents(1, 2))
  .withAgentStatus(0, { etcd: { leaderId: null }, decision: { reason: 'QuorumLost' } });

/** Returns the cluster after it has been in its state for an hour. */
function aged(cluster: AnObservedCluster): AnObservedCluster {
  const written = cluster.written();
  const { nowMs, pods, cluster: object } = written.observed;
  const lastTransitionTime = new Date(nowMs - 3_600_000).toISOString();
  const conditions = (object.status?.conditions ?? []).map((each) => ({ ...each, lastTransitionTime }));
  return pods.reduce(
    (each, { ordinal }) => each.pod(ordinal, { createdAtMs: nowMs - 3_600_000 }),
    written.withStatusFields({ conditions }),
  );
}

describe('the upgrade of a cluster to the template of the operator', () => {
  for (const [what, cluster, applied, expected] of [
    ['has the template', healthy, desired, 'none'],
    ['is healthy', healthy, OLD, 'ready'],
    ['has a template of unknown origin', healthy, { inputs: 'spec' }, 'ready'],
    ['was edited', healthy, { ...OLD, inputs: 'earlier' }, 'none'],
    ['has not formed', aNewCluster(), OLD, 'none'],
    ['has a scaled StatefulSet', healthy.set({ replicas: 4 }), OLD, 'none'],
    ['is in a rollout already', healthy.set({ updateRevision: 'r2' }), OLD, 'none'],
    ['has a member that has been crashing for minutes', aged(crashing), OLD, 'broken'],
    [
      'has a member that has been starting for minutes',
      aged(
        waiting(healthy, 'EtcdNotAsking')
          .withAgentStatus(1, { etcd: { state: 'absent' } })
          .pod(1, { etcdRuns: false }),
      ),
      OLD,
      'broken',
    ],
    [
      'serves while its agents are unreachable',
      aged(healthy.withUnreachableAgents(0, 1, 2)),
      OLD,
      'unhealthy',
    ],
    [
      'has a member that cannot read its certificates',
      aged(waiting(healthy, 'CertificatesUnusable')),
      OLD,
      'broken',
    ],
    [
      'has a running member without free space',
      aged(lostNode.withAgentStatus(1, { decision: { reason: 'SpaceExhausted' } })),
      OLD,
      'unhealthy',
    ],
    ['has a turn and a Pod that is not re-created', aged(rolling.withoutPod(2)), TURN, 'failing'],
    [
      'has a turn and an old Pod that stays unhealthy',
      aged(rolling.withUnreachableAgents(1)),
      TURN,
      'failing',
    ],
    [
      'has a turn and has been replacing Pods for long',
      aged(rolling.starting(1)).pod(1, { revision: 'r2', createdAtMs: NOW_MS - 240_000 }),
      TURN,
      'rolling',
    ],
    ['has a member that waits for DNS', aged(waiting(healthy, 'OwnNameUnpublished')), OLD, 'unhealthy'],
    ['has a member that waits for the API server', aged(waiting(healthy, 'IntentUnknown')), OLD, 'unhealthy'],
    [
      'has a turn and a Pod that outlives its member',
      terminating
        .listing(aRow(0), aRow(1))
        .pod(2, { endsByMs: NOW_MS - 900_000 })
        .written(),
      TURN,
      'failing',
    ],
    ['has a member whose etcd fails', aged(healthy.gated(1, 'EtcdFails')), OLD, 'broken'],
    [
      'has lost a node, and restarts another etcd',
      waiting(aged(lostNode), 'CertificatesUnusable', 200),
      OLD,
      'unhealthy',
    ],
    [
      'has a member that waits for a learner',
      aged(waiting(catchingUp, 'LearnerSlotTaken')),
      OLD,
      'unhealthy',
    ],
    ['has a learner that is catching up', aged(catchingUp), OLD, 'unhealthy'],
    ['has lost two nodes, and quorum with them', aged(survivor), OLD, 'unhealthy'],
    ['replaces an evicted ephemeral member', rejoining, OLD, 'unhealthy'],
    ['has a turn and a Pod that never terminates', aged(terminating), TURN, 'failing'],
    ['has a turn and a Pod that is terminating', terminating.written(), TURN, 'rolling'],
    ['has had its Pods refused for minutes', aged(refused), OLD, 'broken'],
    ['has a member that has just crashed', crashing.written(), OLD, 'unhealthy'],
    ['has just lost all readiness', healthy.starting(0, 1, 2).written(), OLD, 'unhealthy'],
    ['has its only Pod evicted', aged(anObservedCluster(1).withoutPod(0)), OLD, 'unhealthy'],
    ['has lost a node', aged(lostNode), OLD, 'unhealthy'],
    [
      'would lose its only copy',
      anObservedCluster(1).withSpec({ storage: { medium: 'Ephemeral' } }),
      OLD,
      'none',
    ],
    ['has a member that is starting', healthy.starting(1), OLD, 'unhealthy'],
    ['has a member without a node', aged(healthy.pod(1, unscheduled)), OLD, 'unhealthy'],
    ['has a turn and outdated Pods', healthy.set({ updateRevision: 'r2' }), TURN, 'rolling'],
    ['has a turn from the previous operator', healthy, { ...OLD, hasTurn: true }, 'rolling'],
    [
      'has a turn and a new Pod',
      healthy.starting(1).pod(1, { createdAtMs: healthy.observed.nowMs }),
      TURN,
      'rolling',
    ],
    ['has a turn and a Pod that never serves', aged(healthy.starting(1)), TURN, 'failing'],
    ['has a turn and its Pods are refused', refused, TURN, 'failing'],
    ['has a turn and a crashing member', crashing, TURN, 'failing'],
    ['has finished its turn', healthy, TURN, 'none'],
  ] as const) {
    it(`is ${expected} if the cluster ${what}`, () => {
      assert.equal(needOf(cluster, applied), expected);
    });
  }

  it('does not count the time for which the cluster was degraded before its turn', () => {
    assert.equal(needOf(aged(terminating), TURN, 1_000), 'rolling');
  });
});

function needOf({ observed }: AnObservedCluster, applied: UpgradeFacts['applied'], msInTurn = 3_600_000) {
  return planOperatorUpgrade(observed, planCluster(observed), { desired, applied, msInTurn });
}
