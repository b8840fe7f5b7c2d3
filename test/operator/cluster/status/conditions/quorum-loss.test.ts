import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { clusterStateForRestore } from '../../../../../src/cluster/cluster-state-for-restore.ts';
import {
  quorumStartupDeadlineMs,
  survivorsOf,
} from '../../../../../src/cluster/members/detect-quorum-loss.ts';
import { checkSurvivors } from '../../../../../src/model/restore/preflight-checks.ts';
import { chooseSurvivor, NEWEST } from '../../../../../src/model/surviving-member.ts';
import { quorumLostCondition } from '../../../../../src/operator/cluster/status/conditions/quorum-loss.ts';
import { anObservedCluster } from '../../../../support/observed-cluster-fixture.ts';
import { NOW_MS } from '../../../../support/observed-objects-fixture.ts';

it('reports the survivors of a lost quorum, the recovery command, and how to follow a recovery', () => {
  const missing = { kind: 'wait', reason: 'QuorumLost', message: 'It knows no leader.' } as const;
  const EMPTY = { hasData: false, data: null };
  const lost = anObservedCluster(3)
    .gated(0, 'QuorumLost', EMPTY)
    .gated(1, 'QuorumLost', EMPTY)
    .pod(2, { ready: false })
    .withAgentStatus(2, {
      decision: { ...missing, since: '2026-01-02T03:00:00.000Z' },
      etcd: { leaderId: null },
      lastEntry: { term: '4', index: '812' },
    });
  for (const { observed } of [lost.starting(0, 1), lost.withoutPod(1)]) {
    assert.match(quorumLostCondition(observed).message, /^[^`]*A majority may still have its data[^`]*$/);
  }

  const { status, message } = quorumLostCondition(lost.observed);
  assert.equal(status, 'True');
  assert.match(message, /demo-2 \([^)]*\b4\b[^)]*\b812\)/);
  const [, patch = ''] =
    /`kubectl .* patch etcdcluster demo --type=merge --patch '(.*?)'`/.exec(message) ?? [];
  const spec = { recovery: { generation: 2, from: 'Survivor' } } as const;
  assert.deepEqual(JSON.parse(patch), { spec });
  assert.match(
    quorumLostCondition(lost.withSpec(spec).observed).message,
    /get etcdrestore demo-recovery-g2 /,
  );
});

it('names a restarting Pod that may have data before it suggests a backup', () => {
  const EMPTY = { hasData: false, data: null };
  const lost = anObservedCluster(3).gated(1, 'QuorumLost', EMPTY).gated(2, 'QuorumLost', EMPTY);
  const messageOf = ({ observed }: typeof lost) => quorumLostCondition(observed).message;
  const deleting = lost.gated(0, 'QuorumLost').pod(0, { deleting: true });
  for (const restarting of [lost.starting(0), deleting, lost.withoutPod(0)]) {
    assert.match(messageOf(restarting), /data of demo-0 is not known.*--from-backup/);
  }
  assert.doesNotMatch(messageOf(lost.gated(0, 'QuorumLost', EMPTY)), /is not known/);
});

it('prefers a database whose lost WAL entries include an election to a member that lags', () => {
  const { observed } = anObservedCluster(3)
    .withoutPod(2)
    .withAgentStatus(0, { lastEntry: { term: '3', index: '500' } })
    .withAgentStatus(1, {
      lastEntry: { term: '2', index: '400' },
      rolledBackFrom: '1000',
      databaseTerm: '3',
    });
  assert.equal(chooseSurvivor(NEWEST, survivorsOf(observed))?.name, 'demo-1');
});

it('lets only the user discard disputed data, although its log is behind', () => {
  const { observed } = anObservedCluster(3)
    .withoutPod(1)
    .gated(0, 'QuorumLost')
    .gated(2, 'QuorumLost')
    .withAgentStatus(0, { lastEntry: { term: '3', index: '100' }, isDisputed: true })
    .withAgentStatus(2, { lastEntry: { term: '3', index: '900' } });
  assert.match(quorumLostCondition(observed).message, /demo-0 may have writes that demo-2 lacks/);
});

it('does not expect a member with disputed data to complete a quorum', () => {
  const decision = { since: new Date(NOW_MS).toISOString() };
  const starting = anObservedCluster(2)
    .gated(0, 'QuorumLost')
    .gated(1, 'QuorumLost')
    .withAgentStatus(0, { decision })
    .withAgentStatus(1, { decision });
  assert.equal(starting.condition('QuorumLost'), 'False MembersStarting');
  assert.equal(starting.withAgentStatus(1, { isDisputed: true }).condition('QuorumLost'), 'True QuorumLost');
});

it('reports a lost quorum as soon as starting members exceed the timeout, and returns that deadline', () => {
  const healthy = anObservedCluster(3);
  const starting = [0, 1, 2].reduce(
    (cluster, ordinal) =>
      cluster
        .gated(ordinal, 'QuorumLost')
        .withAgentStatus(ordinal, { decision: { since: new Date(NOW_MS).toISOString() } }),
    healthy,
  );
  const waitMs =
    (quorumStartupDeadlineMs(starting.observed) ?? assert.fail('no deadline is returned')) - NOW_MS;
  assert.equal(starting.later(waitMs - 1).condition('QuorumLost'), 'False MembersStarting');
  assert.equal(starting.later(waitMs).condition('QuorumLost'), 'True QuorumLost');
  assert.equal(quorumStartupDeadlineMs(starting.later(waitMs).observed), undefined);
  assert.equal(quorumStartupDeadlineMs(healthy.observed), undefined);
});

it('waits for the first response of agents in new Pods before it reports a lost quorum or allows a recovery', () => {
  const slow = { agent: { kind: 'never', polledSinceMs: NOW_MS - 6_000 } } as const;
  const waking = anObservedCluster(3)
    .starting(0, 1)
    .pod(0, slow)
    .pod(1, slow)
    .gated(2, 'PeersUnreachable')
    .withAgentStatus(2, { decision: { since: new Date(NOW_MS).toISOString() } });
  assert.equal(waking.condition('QuorumLost'), 'False MembersStarting');
  assert.equal(clusterStateForRestore(waking.observed).quorum, 'unclear');

  const late = waking.later(
    (quorumStartupDeadlineMs(waking.observed) ?? assert.fail('no deadline')) - NOW_MS,
  );
  assert.equal(late.condition('QuorumLost'), 'True PeersUnreachable');
  assert.equal(clusterStateForRestore(late.observed).quorum, 'lost');

  const old = { agent: { kind: 'never', polledSinceMs: NOW_MS - 31_000 } } as const;
  assert.equal(waking.pod(0, old).pod(1, old).condition('QuorumLost'), 'True PeersUnreachable');
});

it('does not offer a removed member as a survivor, and does not make a recovery wait for it', () => {
  const lost = anObservedCluster(3)
    .withoutPod(0)
    .gated(1, 'PeersUnreachable', { isRemoved: true })
    .gated(2, 'QuorumLost', { lastEntry: { term: '4', index: '812' } })
    .later(31_000)
    .reportedNow(1)
    .reportedNow(2);
  assert.deepEqual(
    lost.status.quorumLoss?.survivors?.map(({ name }) => name),
    ['demo-2'],
  );
  assert.equal(checkSurvivors({}, clusterStateForRestore(lost.observed)), undefined);
});

describe('Pods that Kubernetes still reports as ready, but whose agents have stopped responding,', () => {
  const leaderless = {
    etcd: { leaderId: null },
    decision: { kind: 'wait', reason: 'QuorumLost', message: 'It knows no leader.' },
  };
  const unresponsive = anObservedCluster(3).written().withUnreachableAgents(0, 1);
  const lost = unresponsive.pod(2, { ready: false }).withAgentStatus(2, leaderless);

  it('are reported as lost if the remaining voter cannot reach them either', () => {
    assert.equal(lost.condition('QuorumLost'), 'True QuorumLost');
    assert.equal(lost.condition('Available'), 'False NoMemberServes');
    assert.match(
      quorumLostCondition(lost.observed).message,
      /demo-0 \(agent is not responding, .*Kubernetes .* ready.*demo-1 \([^)]*\)\. [^.]*demo-2/,
    );
  });

  it('are reported by a newly started operator after the first-response timeout', () => {
    const noResponse = { agent: { kind: 'never', polledSinceMs: NOW_MS } } as const;
    const started = lost.pod(0, noResponse).pod(1, noResponse);
    assert.equal(started.condition('QuorumLost'), 'False QuorumServes');
    assert.equal(started.later(6_000).condition('QuorumLost'), 'True QuorumLost');
  });

  it('still block a recovery', () => {
    assert.equal(clusterStateForRestore(lost.observed).quorum, 'unclear');
  });

  const serving = {
    'no voter reports a lost quorum': unresponsive,
    'no agent responds at all': unresponsive.withUnreachableAgents(2),
    'only a learner reports a lost quorum': lost.withAgentStatus(2, { etcd: { isLearner: true } }),
    'only a member that is not running reports a lost quorum': unresponsive.gated(2, 'PeersUnreachable'),
    'another voter follows a leader': anObservedCluster(3)
      .withUnreachableAgents(0)
      .pod(2, { ready: false })
      .withAgentStatus(2, leaderless),
    'Kubernetes would have noticed a lost node by now': lost.later(120_000).reportedNow(2),
  };
  for (const [situation, cluster] of Object.entries(serving)) {
    it(`count as serving if ${situation}`, () => {
      assert.equal(cluster.condition('QuorumLost'), 'False QuorumServes');
      assert.equal(cluster.status.members?.[0]?.ready, true);
    });
  }
});

it('names the survivor in the recovery command if another log is unreadable', () => {
  const { message } = quorumLostCondition(
    anObservedCluster(3)
      .withoutPod(0)
      .gated(1, 'DataCopied', { isCopy: true, lastEntry: { unreadable: 'EIO' } })
      .gated(2, 'DataCopied', { isCopy: true, lastEntry: { term: '4', index: '812' } }).observed,
  );
  assert.match(message, /demo-1 may have writes that demo-2 lacks.*"survivor":"demo-2"/);
});
