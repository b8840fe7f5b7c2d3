import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CONFIRMED_KINDS, type DecisionKind } from '../../src/model/agent-decision.ts';

describe('the decisions that need confirmation', () => {
  it('are all those that destroy data or take ownership of something', () => {
    const kinds: readonly DecisionKind[] = [
      'set-data-aside',
      'take-in-data',
      'take-back-data',
      'install-snapshot',
      'commit-removal',
      'claim-seed',
      'block-formation',
      'remove-lost-identity',
      'remove-orphan',
      'promote-self',
      'correct-peer-url',
      'prune-quarantine',
    ];
    assert.deepEqual([...CONFIRMED_KINDS].toSorted(), kinds.toSorted());
  });
});
