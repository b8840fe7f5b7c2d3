import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { MemberStatus } from '../../../src/api/types/cluster-status.ts';
import { anAgentStatus } from '../../support/agent-status-fixture.ts';
import { formed } from '../../support/member-view-fixture.ts';
import { type AnObservedCluster, anObservedCluster } from '../../support/observed-cluster-fixture.ts';
import { anAgentReport, aPod, aRow, NOW_MS } from '../../support/observed-objects-fixture.ts';

/** Formats each member, for example as `demo-0 a0 Leader ready`. */
function rowsOf({ status }: AnObservedCluster): readonly string[] {
  return (status.members ?? []).map(({ name, id, role, ready }) =>
    [name, id ?? '-', role ?? '-', ready === true ? 'ready' : 'unready'].join(' '),
  );
}

function rowOf({ status }: AnObservedCluster, name: string): MemberStatus | undefined {
  return status.members?.find((row) => row.name === name);
}

const HEALTHY = ['demo-0 a0 Leader ready', 'demo-1 a1 Voter ready', 'demo-2 a2 Voter ready'];

describe('the members in the status', () => {
  it('match the reports of their agents', () => {
    assert.deepEqual(rowsOf(anObservedCluster()), HEALTHY);
    assert.deepEqual(rowOf(anObservedCluster(), 'demo-1'), {
      name: 'demo-1',
      id: 'a1',
      peerURL: 'http://demo-1.demo-peer.default.svc.cluster.local:2380',
      clientURL: 'http://demo-1.demo-peer.default.svc.cluster.local:2379',
      role: 'Voter',
      ready: true,
      observedAt: '2026-01-02T03:04:05.678Z',
      reason: 'Serving',
      message: 'Serving as leader.',
      version: '3.6.16',
      dbSizeBytes: 20_480,
      raftIndex: '18446744073709551615',
      lagEntries: 0,
    });
  });

  it('show damaged data instead of the crash loop that it causes', () => {
    const problem = { reason: 'CrashLoopBackOff', message: 'container etcd: backoff 40s' };
    const crashing = anObservedCluster().pod(2, { ready: false, problem });
    const damaged = crashing.withAgentStatus(2, {
      damage: 'invalid database',
      decision: { reason: 'DataDamaged' },
    });

    assert.equal(rowOf(crashing, 'demo-2')?.reason, 'CrashLoopBackOff');
    assert.equal(rowOf(damaged, 'demo-2')?.reason, 'DataDamaged');
  });

  it('list the settings that their agents lowered', () => {
    const loweredSettings = [{ name: 'snapshot-count', requested: 10_000, effective: 2_000 }];
    const cluster = anObservedCluster().withAgentStatus(2, { loweredSettings });
    assert.deepEqual(rowOf(cluster, 'demo-2')?.loweredSettings, loweredSettings);
  });

  it('are not ready as learners, regardless of Pod readiness', () => {
    const learning = anObservedCluster()
      .withAgentStatus(2, { etcd: { isLearner: true } })
      .listing(aRow(0), aRow(1), aRow(2, 'Learner'));
    assert.equal(rowsOf(learning)[2], 'demo-2 a2 Learner unready');
    assert.equal(learning.status.readyReplicas, 2);
  });

  it('are not ready while their Pods are being deleted', () => {
    const shrinking = anObservedCluster(5)
      .set({ replicas: 3 })
      .pod(3, { deleting: true })
      .pod(4, { deleting: true });
    assert.equal(shrinking.status.readyReplicas, 3);
    assert.equal(shrinking.status.currentReplicas, 5);
  });

  it('stay ready if their agent does not respond, and show its last report and time', () => {
    const silent = anObservedCluster().withUnreachableAgents(1).later(3_600_000);
    assert.equal(rowsOf(silent)[1], 'demo-1 a1 Voter ready');
    assert.equal(rowOf(silent, 'demo-1')?.observedAt, '2026-01-02T03:04:05.678Z');
    assert.equal(rowOf(silent, 'demo-1')?.lagEntries, undefined);
  });

  it('are taken from the member list if they have no Pod, with the time of their last report', () => {
    const gone = anObservedCluster().written().withoutPod(2).later(1_000);
    assert.deepEqual(rowsOf(gone).at(-1), 'demo-2 a2 Voter unready');
    assert.equal(rowOf(gone, 'demo-2')?.observedAt, '2026-01-02T03:04:05.678Z');
    assert.equal(rowOf(gone, 'demo-2')?.version, '3.6.16');
    assert.equal(rowOf(gone, 'demo-2')?.reason, undefined);
  });

  it('have no report time if they never reported', () => {
    const row = rowOf(anObservedCluster().withoutPod(2), 'demo-2');
    assert.deepEqual([row?.observedAt, row?.version], [undefined, undefined]);
  });

  it('do not inherit the last report of a replaced member', () => {
    const replaced = anObservedCluster()
      .written()
      .withoutPod(2)
      .listing(aRow(0), aRow(1), { ...aRow(2, 'Unstarted'), id: 'b2' });
    assert.equal(rowsOf(replaced)[2], 'demo-2 b2 Unstarted unready');
    assert.equal(rowOf(replaced, 'demo-2')?.observedAt, undefined);
  });

  it('appear as soon as their Pods exist, with only a name', () => {
    const starting = anObservedCluster(1).pod(1, { ready: false, agent: { kind: 'never' } });
    assert.deepEqual(rowOf(starting, 'demo-1'), { name: 'demo-1', ready: false });
  });

  it('show why Kubernetes cannot run them', () => {
    const row = rowOf(anObservedCluster().stuck(2, 'ImagePullBackOff'), 'demo-2');
    assert.deepEqual([row?.reason, row?.message], ['ImagePullBackOff', 'It cannot run']);
  });

  it('show why their agents are waiting, and truncate a long message', () => {
    const row = rowOf(
      anObservedCluster()
        .gated(2, 'QuorumLost')
        .withAgentStatus(2, { decision: { message: 'x'.repeat(5_000) } }),
      'demo-2',
    );
    assert.equal(row?.reason, 'QuorumLost');
    assert.equal(row?.message?.length, 1_024);
  });

  it('are retained in hibernation, without a leader', () => {
    const stopped = anObservedCluster().written().withSpec({ size: 0 }).set({ replicas: 0 }).withoutPods();
    const expected = ['demo-0 a0 Voter unready', 'demo-1 a1 Voter unready', 'demo-2 a2 Voter unready'];
    assert.deepEqual(rowsOf(stopped), expected);
    assert.deepEqual(rowsOf(stopped.written().later(3_600_000)), expected);
    assert.equal(stopped.status.leaderID, undefined);
  });

  it('exclude members of an earlier cluster with the same name', () => {
    const other = anObservedCluster().written().withoutPods().withStatusFields({ clusterID: 'cf' });
    assert.deepEqual(rowsOf(other), []);
  });

  it('are retained without a role if none was recorded, and are dropped if they have no ID', () => {
    const remembered = anObservedCluster()
      .withStatusFields({ members: [{ name: 'demo-0', id: 'a0' }, { name: 'demo-1' }] })
      .withoutPods();
    assert.deepEqual(rowsOf(remembered), ['demo-0 a0 - unready']);
  });

  it('are named after their peer hostname until they have a name, or else after their ID', () => {
    const joining = anObservedCluster(1).listing(
      aRow(0),
      aRow(1, 'Unstarted'),
      { ...aRow(2, 'Unstarted'), peerUrl: 'http://127.0.0.1:2380' },
      { ...aRow(3, 'Unstarted'), peerUrl: 'nonsense' },
    );
    assert.deepEqual(rowsOf(joining).slice(0, 2), ['a2 a2 Unstarted unready', 'a3 a3 Unstarted unready']);
    assert.deepEqual(rowsOf(joining).at(-1), 'demo-1 a1 Unstarted unready');
  });

  it('are listed separately if two have the same name', () => {
    const twice = anObservedCluster(1).listing(aRow(0), { ...aRow(0, 'Voter'), id: 'af' });
    assert.deepEqual(rowsOf(twice), ['af af Voter unready', 'demo-0 a0 Leader ready']);
  });

  it('ignore a report that comes from another Pod', () => {
    const mistaken = anObservedCluster().pod(2, { uid: 'another' });
    assert.equal(rowOf(mistaken, 'demo-2')?.raftIndex, undefined);
  });
});

describe('the member list', () => {
  it('comes from the voter with the highest applied index', () => {
    const ahead = anObservedCluster()
      .withAgentStatus(0, { etcd: { raftAppliedIndex: '10' } })
      .withAgentStatus(1, { etcd: { raftAppliedIndex: '12' }, members: [aRow(0), aRow(1)] })
      .withAgentStatus(2, { etcd: { raftAppliedIndex: '11' } })
      .withoutPod(2);
    assert.deepEqual(rowsOf(ahead), HEALTHY.slice(0, 2));
  });

  it('comes from the latest non-empty report if no member is serving', () => {
    const late = (ordinal: number, ageMs: number) => ({
      agent: { ...anAgentReport(anAgentStatus({ ordinal })), reportedAtMs: NOW_MS - ageMs },
    });
    const down = anObservedCluster(2)
      .pod(0, late(0, 9_000))
      .pod(1, late(1, 5_000))
      .gated(0, 'QuorumLost', { members: [aRow(0), aRow(1), aRow(2)] })
      .gated(1, 'QuorumLost', { members: [aRow(0), aRow(1)] })
      .pod(2, { ...aPod(2) })
      .gated(2, 'QuorumLost', { members: [] });
    assert.equal(rowsOf(down).length, 3);
    assert.equal(rowsOf(down)[2], 'demo-2 - - unready');
  });

  it('never comes from a member of another cluster', () => {
    const foreign = anObservedCluster()
      .withAgentStatus(2, {
        etcd: { clusterId: 'cf', raftAppliedIndex: '99999999999999999999' },
        members: [aRow(2)],
      })
      .withoutPod(1);
    assert.equal(rowsOf(foreign)[1], 'demo-1 a1 Voter unready');
  });
});

describe('the leader', () => {
  it('is taken from the report with the highest term, even if its own agent does not respond', () => {
    const elected = anObservedCluster()
      .withUnreachableAgents(2)
      .withAgentStatus(0, { etcd: { leaderId: 'a0', raftTerm: '2' } })
      .withAgentStatus(1, { etcd: { leaderId: 'a2', raftTerm: '3' } });
    assert.deepEqual([elected.status.leaderID, elected.status.leader], ['a2', 'demo-2']);
    assert.deepEqual(
      rowsOf(elected).map((row) => row.split(' ')[2]),
      ['Voter', 'Voter', 'Leader'],
    );
  });

  it('is undefined if no report names one', () => {
    const electing = anObservedCluster(1).withAgentStatus(0, { etcd: { leaderId: null } });
    assert.deepEqual([electing.status.leaderID, electing.status.leader], [undefined, undefined]);
  });

  it('has no name if it has no Pod and is not listed', () => {
    const alone = anObservedCluster(1).withAgentStatus(0, { etcd: { leaderId: 'af', raftTerm: 'none' } });
    assert.deepEqual([alone.status.leaderID, alone.status.leader], ['af', undefined]);
  });
});

describe('the lag of a member', () => {
  const behind = anObservedCluster(2)
    .withAgentStatus(0, { etcd: { raftIndex: '1000' } })
    .withAgentStatus(1, { etcd: { raftIndex: '990' } });
  const heardAt = (ageMs: number): AnObservedCluster => {
    const agent = behind.observed.pods[1]?.agent;
    return agent?.kind === 'heard'
      ? behind.pod(1, { agent: { ...agent, reportedAtMs: NOW_MS - ageMs } })
      : behind;
  };

  it('is counted in raft entries, and is never negative', () => {
    assert.equal(rowOf(behind, 'demo-1')?.lagEntries, 10);
    assert.equal(rowOf(behind.withAgentStatus(1, { etcd: { raftIndex: '1001' } }), 'demo-1')?.lagEntries, 0);
  });

  it('is omitted for reports from different times, unless their indexes are equal', () => {
    assert.equal(rowOf(heardAt(20_000), 'demo-1')?.lagEntries, undefined);
    assert.equal(
      rowOf(heardAt(20_000).withAgentStatus(1, { etcd: { raftIndex: '1000' } }), 'demo-1')?.lagEntries,
      0,
    );
  });

  it('is omitted if an index is not a number, or if there is no leader', () => {
    assert.equal(
      rowOf(behind.withAgentStatus(1, { etcd: { raftIndex: '' } }), 'demo-1')?.lagEntries,
      undefined,
    );
    assert.equal(
      rowOf(behind.withUnreachableAgents(0).withAgentStatus(1, { etcd: { leaderId: null } }), 'demo-1')
        ?.lagEntries,
      undefined,
    );
  });
});

describe('a newly started operator', () => {
  const before = anObservedCluster().written();
  const withoutReports = [0, 1, 2].reduce(
    (cluster, ordinal) => cluster.pod(ordinal, { agent: { kind: 'never' } }),
    before,
  );

  it('repeats the last status of serving members until their agents have had time to respond', () => {
    assert.deepEqual(withoutReports.status, before.status);
  });

  it('drops the last status of agents that did not respond in time', () => {
    const polled = [0, 1, 2].reduce(
      (cluster, ordinal) => cluster.pod(ordinal, { agent: { kind: 'never', polledSinceMs: NOW_MS } }),
      withoutReports,
    );
    assert.equal(polled.later(5_000).status.leaderID, 'a0');
    assert.equal(polled.later(5_001).status.leaderID, undefined);
    assert.equal(polled.later(5_001).condition('Degraded'), 'True AgentsSilent');
    assert.equal(rowOf(polled.later(5_001), 'demo-0')?.reason, undefined);
  });

  it('does not repeat the last status of a Pod that has stopped serving', () => {
    const row = rowOf(withoutReports.pod(1, { ready: false }), 'demo-1');
    assert.deepEqual([row?.ready, row?.reason], [false, undefined]);
  });

  it('starts empty if no status was written for this cluster', () => {
    assert.deepEqual(rowsOf(withoutReports.unwritten().recorded(formed())), [
      'demo-0 - - ready',
      'demo-1 - - ready',
      'demo-2 - - ready',
    ]);
  });
});
