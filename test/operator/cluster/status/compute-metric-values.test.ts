import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  type ClusterStats,
  computeMetricValues,
} from '../../../../src/operator/cluster/status/compute-metric-values.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { aRow } from '../../../support/observed-objects-fixture.ts';

const statsOf = ({ observed, plan, status }: AnObservedCluster): ClusterStats =>
  computeMetricValues(observed, plan, status);

/** Formats the counts as `desired/listed/voting/serving`, followed by the number of spare voters. */
const countsOf = (cluster: AnObservedCluster): string => {
  const { desiredSize: desired, listed, voting, serving, spareVoters } = statsOf(cluster);
  return `${desired}/${listed}/${voting}/${serving}, ${spareVoters} to spare`;
};

describe('the stats of a cluster', () => {
  it('count the desired, listed, voting and serving members, and how many can still fail', () => {
    const healthy = anObservedCluster(3);
    assert.equal(countsOf(healthy), '3/3/3/3, 1 to spare');
    assert.equal(countsOf(anObservedCluster(5)), '5/5/5/5, 2 to spare');
    assert.equal(countsOf(anObservedCluster(1)), '1/1/1/1, 0 to spare');
    assert.equal(countsOf(healthy.gated(2, 'EtcdFails')), '3/3/3/2, 0 to spare');
    assert.equal(countsOf(healthy.gated(1, 'EtcdFails').gated(2, 'EtcdFails')), '3/3/3/1, 0 to spare');
  });

  it('identify a learner, and do not count it as a voter', () => {
    const joining = anObservedCluster(3).learner(2).listing(aRow(0), aRow(1), aRow(2, 'Learner'));
    assert.equal(countsOf(joining), '3/3/2/2, 0 to spare');
    const learners = statsOf(joining).members.filter(({ isLearner }) => isLearner);
    assert.deepEqual(
      learners.map(({ name }) => name),
      ['demo-2'],
    );
  });

  it('show whether each member serves and its agent responds, including a member without a Pod', () => {
    const { members } = statsOf(anObservedCluster(3).withUnreachableAgents(1).withoutPod(2));
    assert.deepEqual(
      members.map(({ name, serves, agentAnswers }) => [name, serves, agentAnswers]),
      [
        ['demo-0', true, true],
        ['demo-1', true, false],
        ['demo-2', false, undefined],
      ],
    );
  });

  it('list no members for a cluster that is hibernated or being deleted', () => {
    const hibernated = anObservedCluster(3).written().withSpec({ size: 0 }).withoutPods();
    assert.deepEqual(statsOf(hibernated).members, []);
    const deleting = anObservedCluster(3).withMetadata({ deletionTimestamp: '2026-01-02T03:04:00Z' });
    assert.deepEqual(statsOf(deleting).members, []);
  });

  it('describe the database that is closest to its quota, and none if no agent reports a quota', () => {
    const quotaBytes = 1_000;
    const withSizes = anObservedCluster(3)
      .withAgentStatus(0, { etcd: { dbSizeBytes: 500, dbSizeInUseBytes: 400, quotaBytes } })
      .withAgentStatus(1, { etcd: { dbSizeBytes: 900, dbSizeInUseBytes: 100, quotaBytes } });
    assert.deepEqual(statsOf(withSizes).database, { sizeBytes: 900, inUseBytes: 100, quotaBytes });
    assert.equal(statsOf(anObservedCluster(3)).database, undefined);
  });

  it('flag manual intervention for a stuck agent, a Pod that cannot run and a failed cluster', () => {
    const healthy = anObservedCluster(3);
    assert.equal(statsOf(healthy).needsHuman, false);
    assert.equal(statsOf(healthy.gated(1, 'EtcdStarting')).needsHuman, false);
    assert.equal(statsOf(healthy.gated(1, 'DataUnreadable')).needsHuman, true);
    assert.equal(statsOf(healthy.stuck(1, 'ErrImagePull')).needsHuman, true);
    assert.equal(statsOf(healthy.withSpec({ version: '9.9.9' })).needsHuman, true);
  });

  it('flag a version with known bugs', () => {
    assert.equal(statsOf(anObservedCluster(3)).hasKnownBugs, false);
    const old = [0, 1, 2].reduce(
      (cluster, ordinal) => cluster.withAgentStatus(ordinal, { etcd: { version: '3.6.3' } }),
      anObservedCluster(3),
    );
    assert.equal(statsOf(old.withSpec({ version: '3.6.3' })).hasKnownBugs, true);
  });
});
