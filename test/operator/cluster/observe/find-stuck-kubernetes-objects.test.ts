import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findStuckObjects } from '../../../../src/operator/cluster/observe/read-warning-events.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { NOW_MS } from '../../../support/observed-objects-fixture.ts';

function named(cluster: AnObservedCluster): readonly string[] {
  return findStuckObjects(cluster.observed).stuck.map(({ name }) => name);
}

describe('stuck objects, whose Events are read,', () => {
  it('do not exist in a running cluster', () => {
    assert.deepEqual(named(anObservedCluster(3)), []);
  });

  it('include Pods in which etcd is still not running after the startup time', () => {
    const hanging = anObservedCluster(3).pod(1, { etcdRuns: false, ready: false });
    assert.deepEqual(named(hanging), ['demo-1']);
    assert.deepEqual(named(hanging.pod(1, { createdAtMs: NOW_MS - 1_000 })), [], 'the Pod was just created');
    assert.deepEqual(named(hanging.pod(1, { deleting: true })), [], 'the Pod is terminating');
  });

  it('are checked again when the newest Pod should have started, and not at all if every Pod is running', () => {
    const young = anObservedCluster(3).pod(1, { etcdRuns: false, ready: false, createdAtMs: NOW_MS - 1_000 });
    assert.equal(findStuckObjects(young.observed).nextAtMs, NOW_MS + 4_001);
    assert.equal(findStuckObjects(anObservedCluster(3).observed).nextAtMs, undefined);
  });

  it('include Pods with a warning until they start, or else each lookup would clear the previous result', () => {
    const problem = { reason: 'FailedMount', message: 'not yet', warned: true } as const;
    const warned = anObservedCluster(3).pod(1, { etcdRuns: false, ready: false, problem });
    assert.deepEqual(named(warned), ['demo-1']);
    assert.deepEqual(named(warned.pod(1, { etcdRuns: true })), []);
  });

  it('exclude Pods whose status already shows the problem', () => {
    assert.deepEqual(named(anObservedCluster(3).stuck(1, 'ErrImagePull')), []);
  });

  it('include the first unbound PVC, as long as its Pod needs it', () => {
    const waiting = anObservedCluster(3).unbound(1, 2).stuck(1, 'Unschedulable').stuck(2, 'Unschedulable');
    assert.deepEqual(named(waiting), ['data-demo-1']);
    assert.deepEqual(named(waiting.set({ replicas: 1 })), [], 'no Pod needs the PVC');
    assert.deepEqual(named(anObservedCluster(3).unbound(1)), [], 'the Pod is running');
  });

  it('include a StatefulSet with missing Pods', () => {
    assert.deepEqual(named(anObservedCluster(3).withoutPod(2)), ['StatefulSet demo']);
    assert.deepEqual(named(anObservedCluster(3).withoutPod(2).set({ deleting: true })), []);
  });
});

describe('a warning about the StatefulSet', () => {
  const quota = { reason: 'FailedCreate', message: 'exceeded quota: few' };

  it('explains why no Pod is created', () => {
    const cluster = anObservedCluster(3).withSpec({ size: 5 }).set({ replicas: 5, problem: quota });
    assert.equal(cluster.condition('Progressing'), 'False FailedCreate');
    assert.match(cluster.status.message ?? '', /exceeded quota: few/);
  });

  it('is ignored once all Pods exist', () => {
    assert.equal(anObservedCluster(3).set({ problem: quota }).condition('Progressing'), 'False Settled');
  });
});
