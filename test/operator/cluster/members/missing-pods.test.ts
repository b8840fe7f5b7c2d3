import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { whyPodsAreMissing } from '../../../../src/operator/cluster/members/missing-pods.ts';
import { aNewCluster, anObservedCluster } from '../../../support/an-observed-cluster.ts';

const NO_CLASS = 'storageclass.storage.k8s.io "standrad" not found';
const QUOTA =
  'create Pod demo-0 in StatefulSet demo failed error: pods "demo-0" is forbidden: failed quota: team: must specify limits.cpu for: agent';

/** No agent speaks: all that is known is what Kubernetes says of other objects. */
const unbound = anObservedCluster(3)
  .unwritten()
  .unbound(0, 1, 2)
  .stuck(0, 'Unschedulable')
  .stuck(1, 'Unschedulable')
  .stuck(2, 'Unschedulable')
  .claimWarned(0, 'ProvisioningFailed', NO_CLASS);
const refused = aNewCluster().set({ replicas: 3, problem: { reason: 'FailedCreate', message: QUOTA } });

describe('what keeps Pods from running', () => {
  it('is the first line of a new cluster, with a remedy: a claim without a volume explains a Pod without a node', () => {
    assert.equal(
      unbound.status.message,
      `data-demo-0 gets no volume: ${NO_CLASS}. Set spec.storage.storageClassName to one that \`kubectl get storageclass\` lists.`,
    );
    assert.equal(unbound.condition('Progressing'), 'False ProvisioningFailed');
  });

  it('is the refusal of a quota before there is any Pod', () => {
    assert.equal(
      refused.status.message,
      `Kubernetes cannot create a Pod: ${QUOTA}. State them in spec.resources for etcd, and in spec.agent.resources for the agent.`,
    );
  });

  it('is told beside the voter that is missing, while the others serve', () => {
    const cluster = anObservedCluster(3)
      .withoutPod(2)
      .set({ problem: { reason: 'FailedCreate', message: QUOTA } });
    assert.match(
      cluster.status.message ?? '',
      /^1 of 3 voters does not serve: demo-2 \(it has no Pod\)\. Kubernetes cannot create a Pod: .*must specify limits\.cpu/,
    );
    assert.match(
      anObservedCluster(3).stuck(2, 'Unschedulable').status.message ?? '',
      /does not serve: demo-2 \(Unschedulable\)\. demo-2: Unschedulable: It cannot run\.$/,
    );
  });

  it('is nothing once the Pods are there', () => {
    assert.equal(
      whyPodsAreMissing(
        anObservedCluster(3).set({ problem: { reason: 'FailedCreate', message: QUOTA } }).observed,
      ),
      undefined,
    );
  });
});
