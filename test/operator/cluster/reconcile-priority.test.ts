import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { reconcilePriorityOf } from '../../../src/operator/cluster/reconcile-priority.ts';
import { anObservedCluster } from '../../support/observed-cluster-fixture.ts';

const running = anObservedCluster().written();

describe('the priority of a reconcile', () => {
  for (const [what, cluster, expected] of [
    ['matches its status', running, 'routine'],
    ['has an agent that was not polled yet', running.pod(0, { agent: { kind: 'never' } }), 'routine'],
    ['was edited', running.withMetadata({ generation: 99 }), 'normal'],
    ['has a failed member that the status shows', running.starting(1).written(), 'normal'],
    ['has a Pod that is no longer ready', running.pod(1, { ready: false }), 'urgent'],
    ['has lost a Pod', running.withoutPod(1), 'urgent'],
    ['has a silent agent', running.withUnreachableAgents(1), 'urgent'],
    ['has a member without a leader', running.withAgentStatus(1, { etcd: { leaderId: null } }), 'urgent'],
    ['has a stuck member', running.stuck(1, 'ImagePullBackOff').written(), 'urgent'],
  ] as const) {
    it(`is ${expected} if the cluster ${what}`, () => {
      assert.equal(reconcilePriorityOf(cluster.observed), expected);
    });
  }
});
