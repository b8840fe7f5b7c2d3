import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { whyPodsAreMissing } from '../../../src/cluster/members/describe-pod-state.ts';
import { assertFacts } from '../../operator/cluster/message-facts.ts';
import { aNewCluster, anObservedCluster } from '../../support/observed-cluster-fixture.ts';

const NO_CLASS = 'storageclass.storage.k8s.io "standrad" not found';
const QUOTA =
  'create Pod demo-0 in StatefulSet demo failed error: pods "demo-0" is forbidden: failed quota: team: must specify limits.cpu for: agent';

/** No agent responds, so only Kubernetes warnings about other objects are known. */
const unbound = anObservedCluster(3)
  .unwritten()
  .unbound(0, 1, 2)
  .stuck(0, 'Unschedulable')
  .stuck(1, 'Unschedulable')
  .stuck(2, 'Unschedulable')
  .claimWarned(0, 'ProvisioningFailed', NO_CLASS);
const rejected = aNewCluster().set({ replicas: 3, problem: { reason: 'FailedCreate', message: QUOTA } });

describe('the cause of missing Pods', () => {
  it('is an unbound PVC, with a remedy, rather than the unschedulable Pod that results from it', () => {
    assertFacts(unbound.status.message ?? '', `data-demo-0 … ${NO_CLASS} … spec.storage.storageClassName`);
    assert.equal(unbound.condition('Progressing'), 'False ProvisioningFailed');
  });

  it('is a quota rejection if no Pod exists yet', () => {
    assertFacts(
      rejected.status.message ?? '',
      `StatefulSet … ${QUOTA} … spec.resources … spec.agent.resources`,
    );
  });

  it('is reported along with the missing voter while the others are serving', () => {
    const cluster = anObservedCluster(3)
      .withoutPod(2)
      .set({ problem: { reason: 'FailedCreate', message: QUOTA } });
    assert.match(
      cluster.status.message ?? '',
      /^1 of 3 .*demo-2 \(Pod does not exist\)\. .*StatefulSet.*must specify limits\.cpu/,
    );
    assert.match(
      anObservedCluster(3).stuck(2, 'Unschedulable').status.message ?? '',
      /demo-2 \(Unschedulable\)\. demo-2: Unschedulable: It cannot run\.$/,
    );
  });

  it('is undefined once all Pods exist', () => {
    assert.equal(
      whyPodsAreMissing(
        anObservedCluster(3).set({ problem: { reason: 'FailedCreate', message: QUOTA } }).observed,
      ),
      undefined,
    );
  });
});
