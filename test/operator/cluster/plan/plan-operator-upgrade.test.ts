import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planCluster } from '../../../../src/operator/cluster/plan/cluster-plan.ts';
import { planOperatorUpgrade } from '../../../../src/operator/cluster/plan/plan-operator-upgrade.ts';
import { aNewCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';

const desired = { inputs: 'spec', template: 'new' };
const OLD = { inputs: 'spec', template: 'old', hasTurn: false };
const TURN = { ...desired, hasTurn: true };
const healthy = anObservedCluster();
const crashing = healthy.pod(1, { ready: false, problem: { reason: 'CrashLoopBackOff', message: '' } });
const unscheduled = { ready: false, nodeName: undefined, problem: { reason: 'Unschedulable', message: '' } };

describe('the upgrade of a cluster to the template of the operator', () => {
  for (const [what, cluster, applied, expected] of [
    ['has the template', healthy, desired, 'none'],
    ['is healthy', healthy, OLD, 'ready'],
    ['has a template of unknown origin', healthy, { inputs: 'spec' }, 'ready'],
    ['was edited', healthy, { ...OLD, inputs: 'earlier' }, 'none'],
    ['has not formed', aNewCluster(), OLD, 'none'],
    ['has a scaled StatefulSet', healthy.set({ replicas: 4 }), OLD, 'none'],
    ['is in a rollout already', healthy.set({ updateRevision: 'r2' }), OLD, 'none'],
    ['has a crashing member', crashing, OLD, 'none'],
    ['has no ready member', healthy.starting(0, 1, 2), OLD, 'none'],
    [
      'would lose its only copy',
      anObservedCluster(1).withSpec({ storage: { medium: 'Ephemeral' } }),
      OLD,
      'none',
    ],
    ['has a member that is starting', healthy.starting(1), OLD, 'unhealthy'],
    ['has a member without a node', healthy.pod(1, unscheduled), OLD, 'unhealthy'],
    ['has a turn and outdated Pods', healthy.set({ updateRevision: 'r2' }), TURN, 'rolling'],
    ['has a turn from the previous operator', healthy, { ...OLD, hasTurn: true }, 'rolling'],
    ['has a turn and a silent agent', healthy.withUnreachableAgents(1), TURN, 'rolling'],
    ['has a turn and a crashing member', crashing, TURN, 'failing'],
    ['has finished its turn', healthy, TURN, 'none'],
  ] as const) {
    it(`is ${expected} if the cluster ${what}`, () => {
      const { observed } = cluster;
      assert.equal(planOperatorUpgrade(observed, planCluster(observed), { desired, applied }), expected);
    });
  }
});
