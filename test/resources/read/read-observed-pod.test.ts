import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { readPod } from '../../../src/resources/read/parse-kubernetes-objects.ts';
import { PLAIN } from '../../../src/resources/tls-mode.ts';
import { version } from '../../support/observed-objects-fixture.ts';

const PARTS = { cluster: 'demo', claims: 'data-demo', etcdContainer: 'etcd' };
const RUNNING = { running: { startedAt: '2026-01-02T03:04:05Z' } };

type Json = Record<string, unknown>;

/** Returns a Pod as kubelet 1.34 reports it, with the agent as a native sidecar. */
function aPodObject(status: Json = {}, metadata: Json = {}): Json {
  return {
    metadata: {
      name: 'demo-1',
      namespace: 'default',
      uid: 'pod-1',
      creationTimestamp: '2026-01-02T03:04:05Z',
      labels: { 'controller-revision-hash': 'demo-7f', 'app.kubernetes.io/version': '3.6.16' },
      ...metadata,
    },
    spec: { nodeName: 'node-1', containers: [{ name: 'etcd' }] },
    status: {
      phase: 'Running',
      podIP: '10.0.0.1',
      conditions: [
        { type: 'Ready', status: 'True' },
        { type: 'ContainersReady', status: 'True' },
        { type: 'PodScheduled', status: 'True' },
      ],
      initContainerStatuses: [{ name: 'agent', ready: true, state: RUNNING }],
      containerStatuses: [{ name: 'etcd', ready: true, state: RUNNING }],
      ...status,
    },
  };
}

function conditions(ready: string, containersReady: string): Json {
  return {
    conditions: [
      { type: 'Ready', status: ready },
      { type: 'ContainersReady', status: containersReady },
    ],
  };
}

function waiting(name: string, reason: string, message?: string): Json {
  return {
    name,
    ready: false,
    state: { waiting: { reason, ...(message === undefined ? {} : { message }) } },
  };
}

describe('readPod', () => {
  it('keeps the fields that planners use', () => {
    assert.deepEqual(readPod(aPodObject(), PARTS), {
      name: 'demo-1',
      ordinal: 1,
      uid: 'pod-1',
      createdAtMs: Date.parse('2026-01-02T03:04:05Z'),
      deleting: false,
      ready: true,
      etcdRuns: true,
      revision: 'demo-7f',
      version: version('3.6.16'),
      tls: PLAIN,
      nodeName: 'node-1',
      podIP: '10.0.0.1',
      problem: undefined,
    });
  });

  it('reads a Pod that has no status yet', () => {
    const creationTimestamp = '2026-01-02T03:04:05Z';
    const created = {
      metadata: { name: 'demo-0', uid: 'pod-0', creationTimestamp, labels: null },
      spec: null,
    };
    assert.deepEqual(readPod(created, PARTS), {
      name: 'demo-0',
      ordinal: 0,
      uid: 'pod-0',
      createdAtMs: Date.parse(creationTimestamp),
      deleting: false,
      ready: false,
      etcdRuns: false,
      revision: undefined,
      version: undefined,
      tls: PLAIN,
      nodeName: undefined,
      podIP: undefined,
      problem: undefined,
    });
  });

  it('reports a Pod as deleting as soon as its deletion is requested', () => {
    const deletionTimestamp = '2026-01-02T03:04:35Z';
    const pod = readPod(aPodObject({}, { deletionTimestamp }), PARTS);
    assert.equal(pod?.deleting, true);
    assert.equal(pod?.endsByMs, Date.parse(deletionTimestamp));
  });

  it('recognizes a Pod of another chart, which has no agent', () => {
    assert.equal(readPod(aPodObject({ initContainerStatuses: [] }), PARTS)?.hasNoAgent, true);
  });

  it('derives readiness from the etcd container only, regardless of the agent', () => {
    const deadAgent = aPodObject({
      ...conditions('False', 'False'),
      initContainerStatuses: [waiting('agent', 'CrashLoopBackOff')],
    });
    assert.equal(readPod(deadAgent, PARTS)?.ready, true);
    const unready = { containerStatuses: [{ name: 'etcd', ready: false, state: RUNNING }] };
    assert.equal(readPod(aPodObject(unready), PARTS)?.ready, false);
    assert.equal(readPod(aPodObject(unready), PARTS)?.etcdRuns, true);
  });

  it('reports a Pod on a lost node as not ready, although its containers were last reported ready', () => {
    assert.equal(readPod(aPodObject(conditions('False', 'True')), PARTS)?.ready, false);
    assert.equal(readPod(aPodObject(conditions('Unknown', 'True')), PARTS)?.ready, false);
    assert.equal(readPod(aPodObject({ conditions: [] }), PARTS)?.ready, true);
  });

  it('reports a problem if a container or init container cannot run', () => {
    for (const [status, reason, message] of [
      [
        { containerStatuses: [waiting('etcd', 'ImagePullBackOff', 'Back-off pulling "x"')] }, // prose-check: allow
        'ImagePullBackOff',
        'container etcd: Back-off pulling "x"', // prose-check: allow
      ],
      [
        { initContainerStatuses: [waiting('agent', 'ErrImagePull')] },
        'ErrImagePull',
        'container agent: ErrImagePull',
      ],
      [
        { containerStatuses: [waiting('etcd', 'CreateContainerConfigError')] },
        'CreateContainerConfigError',
        '',
      ],
      [{ containerStatuses: [waiting('etcd', 'CrashLoopBackOff')] }, 'CrashLoopBackOff', ''],
    ] as const) {
      const problem = readPod(aPodObject(status), PARTS)?.problem;
      assert.equal(problem?.reason, reason);
      assert.ok(problem?.message.startsWith(message), problem?.message);
    }
  });

  it('reports no problem while containers are being created', () => {
    const status = { containerStatuses: [waiting('etcd', 'PodInitializing')] };
    assert.equal(readPod(aPodObject(status), PARTS)?.problem, undefined);
  });

  it('reports a problem if the Pod cannot be scheduled', () => {
    const scheduled = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable' };
    const status = { containerStatuses: null, initContainerStatuses: undefined };
    const withMessage = aPodObject({
      ...status,
      conditions: [{ ...scheduled, message: '0/3 nodes are available' }],
    });
    assert.deepEqual(readPod(withMessage, PARTS)?.problem, {
      reason: 'Unschedulable',
      message: '0/3 nodes are available',
    });
    const withoutMessage = aPodObject({ ...status, conditions: [scheduled] });
    assert.match(readPod(withoutMessage, PARTS)?.problem?.message ?? '', /\bnode\b/);
    const gated = aPodObject({ ...status, conditions: [{ ...scheduled, reason: 'SchedulingGated' }] });
    assert.equal(readPod(gated, PARTS)?.problem, undefined);
  });

  it('reports a problem if the Pod has failed permanently', () => {
    const evicted = aPodObject({
      phase: 'Failed',
      reason: 'Evicted',
      message: 'The node was low on memory.',
    });
    assert.deepEqual(readPod(evicted, PARTS)?.problem, {
      reason: 'Evicted',
      message: 'The node was low on memory.',
    });
    assert.equal(readPod(aPodObject({ phase: 'Failed' }), PARTS)?.problem?.reason, 'PodFailed');
  });

  it('ignores Pods of other StatefulSets, and other objects', () => {
    assert.equal(readPod(aPodObject({}, { name: 'other-1' }), PARTS), undefined);
    assert.equal(readPod(aPodObject({}, { name: 'demo-x' }), PARTS), undefined);
    assert.equal(readPod({ kind: 'Status' }, PARTS), undefined);
  });

  it('omits fields with an unexpected shape instead of guessing', () => {
    const odd = aPodObject({ containerStatuses: 'none', conditions: 7 });
    const pod = readPod(odd, PARTS);
    assert.deepEqual([pod?.ready, pod?.etcdRuns, pod?.podIP], [false, false, '10.0.0.1']);
  });
});
