import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planRecovery } from '../../../src/plugin/operations/recovery-plan.ts';
import { aCondition, anExamination } from '../../support/examination-fixture.ts';

const quorumLoss = {
  cause: 'VolumesLost',
  lostMembers: [{ name: 'demo-0', message: 'its volume is empty', node: 'node1' }],
  survivors: [{ name: 'demo-2', raftTerm: '4', raftIndex: '8' }],
  canRecoverFromSurvivor: true,
  nextRecovery: { generation: 4, attempt: 2 },
} as const;
const conditions = [aCondition('QuorumLost', 'True', 'QuorumLost', 'This sentence is not parsed.')];
const lost = { status: { generation: 3, conditions, quorumLoss } };

test('a recovery names the lost and surviving members, and uses the next generation', () => {
  const plan = planRecovery(anExamination(lost).cluster, { from: 'Survivor', survivor: 'demo-2' });
  assert.partialDeepStrictEqual(plan, {
    kind: 'possible',
    recovery: { generation: 4, attempt: 2, from: 'Survivor', survivor: 'demo-2' },
  });
  assert.match(
    plan.kind === 'possible' ? plan.seen : '',
    /demo-0 .*its volume is empty.*node1.*demo-2 .*\b4\b.*\b8\b/,
  );
});

test('no recovery is planned if the cluster has a quorum, has no conditions yet, or is already recovering', () => {
  const serving = { status: { conditions: [aCondition('QuorumLost', 'False', 'QuorumServes')] } };
  const { nextRecovery: _none, ...running } = quorumLoss;
  const begun = { status: { conditions, quorumLoss: running } };
  for (const parts of [serving, { status: { conditions: [] } }, begun]) {
    assert.equal(planRecovery(anExamination(parts).cluster, { from: 'Survivor' }).kind, 'needless');
  }
});

test('a backup is not the only advice while no survivor responds', () => {
  const silent = { ...quorumLoss, survivors: [], canRecoverFromSurvivor: false };
  const { cluster } = anExamination({ status: { conditions, quorumLoss: silent } });
  assert.match(JSON.stringify(planRecovery(cluster, { from: 'Survivor' })), /is restarting.*--from-backup/);
});

test('a recovery works with an older operator that does not write quorumLoss', () => {
  const { cluster } = anExamination({ status: { generation: 3, conditions } });
  assert.partialDeepStrictEqual(planRecovery(cluster, { from: 'Survivor' }), { recovery: { generation: 4 } });
});

test('the time of the last backup is stated only if the recovery uses that backup', () => {
  const { cluster } = anExamination({ status: { ...lost.status, lastBackupTime: '2026-03-01T11:00:00Z' } });
  const namesTime = (source: object) =>
    JSON.stringify(planRecovery(cluster, { from: 'Backup', ...source })).includes('2026-03-01T11:00:00Z');
  assert.deepEqual([{}, { backupName: 'old' }, { history: 'a1' }].map(namesTime), [true, false, false]);
});
