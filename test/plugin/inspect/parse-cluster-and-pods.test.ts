import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readPods } from '../../../src/plugin/inspect/parse-cluster-and-pods.ts';

const metadata = { uid: 'u', resourceVersion: '1', namespace: 'prod' };

test("reads a Pod's last readiness change, its container terminations, and whether its node is lost", () => {
  const conditions = [
    { type: 'Ready', status: 'False', lastTransitionTime: '2026-03-01T11:00:00Z' },
    { type: 'ContainersReady', status: 'True' },
  ];
  const terminated = { reason: 'OOMKilled', exitCode: 137, finishedAt: '2026-03-01T10:59:00Z' };
  const etcd = {
    name: 'etcd',
    ready: true,
    restartCount: 4,
    state: { running: {} },
    lastState: { terminated },
  };
  const pod = {
    metadata: { ...metadata, name: 'demo-1' },
    spec: { nodeName: 'node1', containers: [{ name: 'etcd', image: 'i:1' }] },
    status: { conditions, containerStatuses: [etcd] },
  };
  const others = [
    { metadata: { ...metadata, name: 'demo-backup-x' } },
    { metadata: { ...metadata, name: 'demo-0' } },
  ];
  const [first, second, ...rest] = readPods('demo', [pod, ...others]);
  assert.deepEqual([first?.name, first?.restarts, first?.ends, rest], ['demo-0', 0, [], []]);
  assert.partialDeepStrictEqual(second, {
    isNodeLost: true,
    ready: false,
    restarts: 4,
    image: 'i:1',
    readySinceMs: Date.parse('2026-03-01T11:00:00Z'),
    ends: [
      { container: 'etcd', reason: 'OOMKilled', exitCode: 137, atMs: Date.parse('2026-03-01T10:59:00Z') },
    ],
  });
});
