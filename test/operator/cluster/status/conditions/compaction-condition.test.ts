import assert from 'node:assert/strict';
import { it } from 'node:test';
import { anObservedCluster } from '../../../../support/observed-cluster-fixture.ts';

const uncompacted = anObservedCluster().withAgentStatus(1, { isUncompacted: true });
const conditionOf = (cluster: typeof uncompacted) =>
  cluster.status.conditions?.find(({ type }) => type === 'CompactionNeeded');

it('CompactionNeeded is absent until an agent reports uncompacted history', () => {
  assert.equal(conditionOf(anObservedCluster()), undefined);
  assert.equal(conditionOf(uncompacted)?.reason, 'HistoryGrowing');
});

it('the patch in CompactionNeeded removes the condition', () => {
  const [, patch = ''] = /-p '(.*)'$/.exec(conditionOf(uncompacted)?.message ?? '') ?? [];
  assert.equal(conditionOf(uncompacted.withSpec(JSON.parse(patch).spec)), undefined);
});

it('a retention of zero does not count as compaction', () => {
  assert.equal(conditionOf(uncompacted.withSpec({ etcd: { autoCompactionRetention: '0' } }))?.status, 'True');
});
