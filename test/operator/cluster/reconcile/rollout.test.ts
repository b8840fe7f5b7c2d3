import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { UncachedWrites } from '../../../../src/operator/cluster/observe/track-uncached-writes.ts';
import { replaceMemberPod } from '../../../../src/operator/cluster/reconcile/rollout.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';

type Situation = {
  readonly cluster?: AnObservedCluster;
  /** The UIDs of the Pods whose members do not serve now, whatever they last reported. */
  readonly silent?: readonly string[];
  readonly hasPodLeft?: boolean;
  readonly withVolume?: boolean;
};

/** Tries to take down demo-1. Returns the deleted objects, or what the step waits for. */
async function takeDown(t: TestContext, situation: Situation): Promise<string> {
  const { cluster = anObservedCluster(), silent = [], hasPodLeft = false, withVolume } = situation;
  const { observed } = cluster;
  const removed: string[] = [];
  const context = {
    observed: { ...observed, name: 'demo', markOf: () => undefined, hasPodLeft: () => hasPodLeft },
    announce: () => {},
    state: {
      agents: { serves: async (uid: string) => !silent.includes(uid), links: async () => undefined },
      applied: { isAheadOf: () => false },
      uncachedWrites: new UncachedWrites(),
    },
    writer: {
      remove: async (_type: unknown, { name }: { name: string }) => {
        removed.push(name);
        return { kind: 'done', value: 'accepted' };
      },
    },
  };
  const [pod, claim] = [observed.pods[1] ?? assert.fail(), withVolume ? observed.claims[1] : undefined];
  // The context has only the fields that this step uses.
  const end = await replaceMemberPod(context as never, pod, claim, t.signal);
  return [...removed, ...(end.kind === 'wait' ? [end.why] : [])].join();
}

describe('taking a member down', () => {
  it('deletes its Pod, and first its PVC if the volume is replaced', async (t) => {
    assert.equal(await takeDown(t, {}), 'demo-1');
    assert.equal(await takeDown(t, { withVolume: true }), 'data-demo-1,demo-1');
  });

  it('deletes nothing if another Pod has left since the plan was made', async (t) => {
    assert.equal(await takeDown(t, { hasPodLeft: true }), '');
  });

  it('waits for a member that has gone silent, although its last report was healthy', async (t) => {
    for (const withVolume of [false, true]) {
      assert.match(
        await takeDown(t, { silent: ['pod-2'], withVolume }),
        /^demo-1 is replaced next.*demo-2 to serve/,
      );
    }
  });

  it('needs no other member for a member that is down, unless that member loses its data or is back', async (t) => {
    const cluster = anObservedCluster().stuck(1, 'ImagePullBackOff');
    assert.equal(await takeDown(t, { cluster, silent: ['pod-1', 'pod-2'] }), 'demo-1');
    assert.match(
      await takeDown(t, { cluster, silent: ['pod-1', 'pod-2'], withVolume: true }),
      /demo-2 to serve/,
    );
    assert.match(await takeDown(t, { cluster, silent: ['pod-2'] }), /demo-2 to serve/);
  });

  it('waits while a Pod with the current template cannot run', async (t) => {
    const cluster = anObservedCluster().set({ replicas: 4, updateRevision: 'r2' }).stuck(3, 'Unschedulable');
    assert.match(await takeDown(t, { cluster: cluster.pod(3, { revision: 'r2' }) }), /demo-3 cannot run/);
  });
});
