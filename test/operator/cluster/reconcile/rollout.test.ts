import assert from 'node:assert/strict';
import { it } from 'node:test';
import { UncachedWrites } from '../../../../src/operator/cluster/observe/track-uncached-writes.ts';
import { rollOut } from '../../../../src/operator/cluster/reconcile/rollout.ts';

it('replaces no Pod if another Pod has left since the plan was made', async (t) => {
  for (const hasLeft of [false, true]) {
    const removed: string[] = [];
    const context = {
      observed: {
        key: 'shop/demo',
        namespace: 'shop',
        name: 'demo',
        markOf: () => undefined,
        hasPodLeft: () => hasLeft,
      },
      plan: { rollout: { kind: 'replace', pod: { name: 'demo-1', uid: 'pod-1' } } },
      state: { applied: { isAheadOf: () => false }, uncachedWrites: new UncachedWrites() },
      writer: {
        remove: async (_type: unknown, { name }: { name: string }) => {
          removed.push(name);
          return { kind: 'done', value: 'accepted' };
        },
      },
    };
    // The context has only the fields that this step uses.
    await rollOut(context as never, t.signal);
    assert.deepEqual(removed, hasLeft ? [] : ['demo-1']);
  }
});
