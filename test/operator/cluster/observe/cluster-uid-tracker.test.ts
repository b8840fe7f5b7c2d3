import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterUidTracker } from '../../../../src/operator/cluster/controller.ts';

describe('an observed cluster', () => {
  it('counts as re-created each time its name has a different UID', () => {
    const incarnations = new ClusterUidTracker();
    const answers = ['a', 'a', 'b', 'b', 'c', 'a'].map((uid) => incarnations.wasRecreated('shop/demo', uid));
    assert.deepEqual(answers, [false, false, true, false, true, true]);
    assert.equal(
      incarnations.wasRecreated('shop-2/demo', 'x'),
      false,
      'the same name in another namespace is tracked separately',
    );
  });

  it('does not count as re-created if the deletion of the previous cluster was observed', () => {
    const incarnations = new ClusterUidTracker();
    incarnations.wasRecreated('shop/demo', 'a');
    incarnations.forget('shop/demo');
    assert.equal(incarnations.wasRecreated('shop/demo', 'b'), false);
  });
});
