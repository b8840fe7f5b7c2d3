import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { startOverAtMs } from '../../../../../src/operator/cluster/members/quorum-state.ts';
import { quorumLost } from '../../../../../src/operator/cluster/status/conditions/quorum-loss.ts';
import { clusterFactsOf } from '../../../../../src/operator/restore/cluster-facts.ts';
import { anObservedCluster, NOW_MS } from '../../../../support/an-observed-cluster.ts';

it('says of a lost quorum who is left and with what, the command for that, and how a recovery goes', () => {
  const missing = { kind: 'wait', reason: 'QuorumLost', message: 'It knows no leader.' } as const;
  const lost = anObservedCluster(3)
    .starting(0, 1)
    .pod(2, { ready: false })
    .word(2, {
      decision: { ...missing, since: '2026-01-02T03:00:00.000Z' },
      etcd: { leaderId: null },
      lastEntry: { term: '4', index: '812' },
    });
  const { status, message } = quorumLost(lost.observed);
  assert.equal(status, 'True');
  assert.match(message, /Left: demo-2 \(term 4, entry 812\)\./);
  const [, patch = ''] =
    /`kubectl .* patch etcdcluster demo --type=merge --patch '(.*?)'`/.exec(message) ?? [];
  const spec = { recovery: { generation: 2, from: 'Survivor' } } as const;
  assert.deepEqual(JSON.parse(patch), { spec });
  assert.match(quorumLost(lost.wanting(spec).observed).message, /get etcdrestore demo-recovery-g2 /);
});

it('names members that start and never find each other as soon as their time is over, and knows when that is', () => {
  const whole = anObservedCluster(3);
  const starting = [0, 1, 2].reduce(
    (cluster, ordinal) =>
      cluster
        .gated(ordinal, 'QuorumLost')
        .word(ordinal, { decision: { since: new Date(NOW_MS).toISOString() } }),
    whole,
  );
  const waitMs = (startOverAtMs(starting.observed) ?? assert.fail('no time is named')) - NOW_MS;
  assert.equal(starting.later(waitMs - 1).condition('QuorumLost'), 'False MembersStarting');
  assert.equal(starting.later(waitMs).condition('QuorumLost'), 'True QuorumLost');
  assert.equal(startOverAtMs(starting.later(waitMs).observed), undefined);
  assert.equal(startOverAtMs(whole.observed), undefined);
});

describe('Pods that Kubernetes still calls ready, and whose agents have fallen silent', () => {
  const leaderless = {
    etcd: { leaderId: null },
    decision: { kind: 'wait', reason: 'QuorumLost', message: 'It knows no leader.' },
  };
  const silent = anObservedCluster(3).written().silent(0, 1);
  const lost = silent.pod(2, { ready: false }).word(2, leaderless);

  it('are named as gone where the voter that is left misses them, too', () => {
    assert.equal(lost.condition('QuorumLost'), 'True QuorumLost');
    assert.equal(lost.condition('Available'), 'False NoMemberServes');
    assert.match(
      quorumLost(lost.observed).message,
      /Gone: demo-0 \(its agent does not answer, though Kubernetes still calls its Pod ready.*Left: demo-2/,
    );
  });

  it('are named by an operator that has just started, once it has waited for their first answer', () => {
    const unheard = { agent: { kind: 'never', askedSinceMs: NOW_MS } } as const;
    const started = lost.pod(0, unheard).pod(1, unheard);
    assert.equal(started.condition('QuorumLost'), 'False QuorumServes');
    assert.equal(started.later(6_000).condition('QuorumLost'), 'True QuorumLost');
  });

  it('hold up a recovery all the same', () => {
    assert.equal(clusterFactsOf(lost.observed).quorum, 'unclear');
  });

  const serving = {
    'no voter misses them': silent,
    'no agent answers at all': silent.silent(2),
    'only a learner misses them': lost.word(2, { etcd: { isLearner: true } }),
    'only a member that does not run misses them': silent.gated(2, 'PeersUnreachable'),
    'another voter follows a leader': anObservedCluster(3)
      .silent(0)
      .pod(2, { ready: false })
      .word(2, leaderless),
    'Kubernetes would have noticed a lost node by now': lost.later(120_000).heardNow(2),
  };
  for (const [situation, cluster] of Object.entries(serving)) {
    it(`serve where ${situation}`, () => {
      assert.equal(cluster.condition('QuorumLost'), 'False QuorumServes');
      assert.equal(cluster.status.members?.[0]?.ready, true);
    });
  }
});
