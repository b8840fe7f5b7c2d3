import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  type ClusterFigures,
  clusterFigures,
} from '../../../../src/operator/cluster/status/cluster-figures.ts';
import { type AnObservedCluster, anObservedCluster, aRow } from '../../../support/an-observed-cluster.ts';

const figuresOf = ({ observed, plan, status }: AnObservedCluster): ClusterFigures =>
  clusterFigures(observed, plan, status);

/** Counts as `wanted/listed/voting/serving`, and how many voters can be spared. */
const countsOf = (cluster: AnObservedCluster): string => {
  const { wanted, listed, voting, serving, spareVoters } = figuresOf(cluster);
  return `${wanted}/${listed}/${voting}/${serving}, ${spareVoters} to spare`;
};

describe('the figures of a cluster', () => {
  it('count who is wanted, listed, votes and serves, and how many may still fail', () => {
    const whole = anObservedCluster(3);
    assert.equal(countsOf(whole), '3/3/3/3, 1 to spare');
    assert.equal(countsOf(anObservedCluster(5)), '5/5/5/5, 2 to spare');
    assert.equal(countsOf(anObservedCluster(1)), '1/1/1/1, 0 to spare');
    assert.equal(countsOf(whole.gated(2, 'EtcdFails')), '3/3/3/2, 0 to spare');
    assert.equal(countsOf(whole.gated(1, 'EtcdFails').gated(2, 'EtcdFails')), '3/3/3/1, 0 to spare');
  });

  it('do not count a learner as a voter, and name it', () => {
    const joining = anObservedCluster(3).learner(2).listing(aRow(0), aRow(1), aRow(2, 'Learner'));
    assert.equal(countsOf(joining), '3/3/2/2, 0 to spare');
    const learners = figuresOf(joining).members.filter(({ isLearner }) => isLearner);
    assert.deepEqual(
      learners.map(({ name }) => name),
      ['demo-2'],
    );
  });

  it('say of each member whether it serves, and whether its agent answers, also of one without a Pod', () => {
    const { members } = figuresOf(anObservedCluster(3).silent(1).withoutPod(2));
    assert.deepEqual(
      members.map(({ name, serves, agentAnswers }) => [name, serves, agentAnswers]),
      [
        ['demo-0', true, true],
        ['demo-1', true, false],
        ['demo-2', false, undefined],
      ],
    );
  });

  it('name no member of a cluster that hibernates or is being deleted: nobody expects one', () => {
    const asleep = anObservedCluster(3).written().wanting({ size: 0 }).withoutPods();
    assert.deepEqual(figuresOf(asleep).members, []);
    const ending = anObservedCluster(3).called({ deletionTimestamp: '2026-01-02T03:04:00Z' });
    assert.deepEqual(figuresOf(ending).members, []);
  });

  it('are those of the database that is nearest to its quota, and none where agents do not tell', () => {
    const quotaBytes = 1_000;
    const told = anObservedCluster(3)
      .word(0, { etcd: { dbSizeBytes: 500, dbSizeInUseBytes: 400, quotaBytes } })
      .word(1, { etcd: { dbSizeBytes: 900, dbSizeInUseBytes: 100, quotaBytes } });
    assert.deepEqual(figuresOf(told).database, { sizeBytes: 900, inUseBytes: 100, quotaBytes });
    assert.equal(figuresOf(anObservedCluster(3)).database, undefined);
  });

  it('tell that a human is needed: for an agent that waits, a Pod that cannot run, a cluster that has failed', () => {
    const whole = anObservedCluster(3);
    assert.equal(figuresOf(whole).needsHuman, false);
    assert.equal(figuresOf(whole.gated(1, 'EtcdStarting')).needsHuman, false);
    assert.equal(figuresOf(whole.gated(1, 'DataUnreadable')).needsHuman, true);
    assert.equal(figuresOf(whole.stuck(1, 'ErrImagePull')).needsHuman, true);
    assert.equal(figuresOf(whole.wanting({ version: '9.9.9' })).needsHuman, true);
  });

  it('tell a version with known bugs', () => {
    assert.equal(figuresOf(anObservedCluster(3)).hasKnownBugs, false);
    const old = [0, 1, 2].reduce(
      (cluster, ordinal) => cluster.word(ordinal, { etcd: { version: '3.6.3' } }),
      anObservedCluster(3),
    );
    assert.equal(figuresOf(old.wanting({ version: '3.6.3' })).hasKnownBugs, true);
  });
});
