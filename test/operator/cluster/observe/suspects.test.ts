import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { suspectsOf } from '../../../../src/operator/cluster/observe/suspects.ts';
import { type AnObservedCluster, anObservedCluster, NOW_MS } from '../../../support/an-observed-cluster.ts';

function named(cluster: AnObservedCluster): readonly string[] {
  return suspectsOf(cluster.observed).stuck.map(({ name }) => name);
}

describe('objects whose Events are worth a look', () => {
  it('are none in a cluster that runs', () => {
    assert.deepEqual(named(anObservedCluster(3)), []);
  });

  it('are Pods in which etcd does not run after a while', () => {
    const hanging = anObservedCluster(3).pod(1, { etcdRuns: false, ready: false });
    assert.deepEqual(named(hanging), ['demo-1']);
    assert.deepEqual(named(hanging.pod(1, { createdAtMs: NOW_MS - 1_000 })), [], 'it was just made');
    assert.deepEqual(named(hanging.pod(1, { deleting: true })), [], 'it is stopping');
  });

  it('are looked for again when the youngest should have got on, and never where all have', () => {
    const young = anObservedCluster(3).pod(1, { etcdRuns: false, ready: false, createdAtMs: NOW_MS - 1_000 });
    assert.equal(suspectsOf(young.observed).nextAtMs, NOW_MS + 4_001);
    assert.equal(suspectsOf(anObservedCluster(3).observed).nextAtMs, undefined);
  });

  it('are Pods of which an Event warned, for as long as they do not get on: else each look would take back the last', () => {
    const problem = { reason: 'FailedMount', message: 'not yet', warned: true } as const;
    const warned = anObservedCluster(3).pod(1, { etcdRuns: false, ready: false, problem });
    assert.deepEqual(named(warned), ['demo-1']);
    assert.deepEqual(named(warned.pod(1, { etcdRuns: true })), []);
  });

  it('are no Pods of which Kubernetes says by itself what is wrong', () => {
    assert.deepEqual(named(anObservedCluster(3).stuck(1, 'ErrImagePull')), []);
  });

  it('are the first claim without a volume, as long as its Pod needs one', () => {
    const waiting = anObservedCluster(3).unbound(1, 2).stuck(1, 'Unschedulable').stuck(2, 'Unschedulable');
    assert.deepEqual(named(waiting), ['data-demo-1']);
    assert.deepEqual(named(waiting.set({ replicas: 1 })), [], 'nobody waits for it');
    assert.deepEqual(named(anObservedCluster(3).unbound(1)), [], 'its Pod runs');
  });

  it('is the set that lacks Pods', () => {
    assert.deepEqual(named(anObservedCluster(3).withoutPod(2)), ['StatefulSet demo']);
    assert.deepEqual(named(anObservedCluster(3).withoutPod(2).set({ deleting: true })), []);
  });
});

describe('what Kubernetes warned of', () => {
  const quota = { reason: 'FailedCreate', message: 'exceeded quota: few' };

  it('is why no Pod is made', () => {
    const cluster = anObservedCluster(3).wanting({ size: 5 }).set({ replicas: 5, problem: quota });
    assert.equal(cluster.condition('Progressing'), 'False FailedCreate');
    assert.match(cluster.status.message ?? '', /exceeded quota: few/);
  });

  it('is old news once all Pods are there', () => {
    assert.equal(anObservedCluster(3).set({ problem: quota }).condition('Progressing'), 'False Settled');
  });
});
