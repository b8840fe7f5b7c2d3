import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planRecovery } from '../../../src/plugin/act/recovery-plan.ts';
import { aCondition, anExamination } from '../../support/an-observation.ts';

const quorumLoss = {
  cause: 'VolumesLost',
  lostMembers: [{ name: 'demo-0', message: 'its volume is empty', node: 'node1' }],
  survivors: [{ name: 'demo-2', raftTerm: '4', raftIndex: '8' }],
  canRecoverFromSurvivor: true,
  nextRecovery: { generation: 4, attempt: 2 },
} as const;
const conditions = [aCondition('QuorumLost', 'True', 'QuorumLost', 'This sentence is not parsed.')];
const lost = { status: { generation: 3, conditions, quorumLoss } };

test('a recovery names who is gone and left, and is of the next generation', () => {
  const plan = planRecovery(anExamination(lost).cluster, { from: 'Survivor', survivor: 'demo-2' });
  assert.partialDeepStrictEqual(plan, {
    kind: 'possible',
    seen: 'Gone: demo-0 (its volume is empty, on node1). Left: demo-2 (term 4, entry 8).',
    recovery: { generation: 4, attempt: 2, from: 'Survivor', survivor: 'demo-2' },
  });
});

test('nothing is recovered that has a quorum, that nobody has looked at, or that is on its way', () => {
  const serving = { status: { conditions: [aCondition('QuorumLost', 'False', 'QuorumServes')] } };
  const { nextRecovery: _none, ...running } = quorumLoss;
  const begun = { status: { conditions, quorumLoss: running } };
  for (const parts of [serving, { status: { conditions: [] } }, begun]) {
    assert.equal(planRecovery(anExamination(parts).cluster, { from: 'Survivor' }).kind, 'needless');
  }
});

test('an operator of an older release, which writes no quorumLoss, can still recover', () => {
  const { cluster } = anExamination({ status: { generation: 3, conditions } });
  assert.partialDeepStrictEqual(planRecovery(cluster, { from: 'Survivor' }), { recovery: { generation: 4 } });
});
