import {
  AnObservedCluster,
  aNewCluster,
  anObservedCluster,
} from '../../../support/observed-cluster-fixture.ts';
import { aRow, NOW_MS } from '../../../support/observed-objects-fixture.ts';

export type Case = readonly [behavior: string, observed: AnObservedCluster, expected: string];

const NOW = new Date(NOW_MS).toISOString();

/** The etcd of ordinal 1 passes its readiness probe, but has not responded to its agent for `forMs`. */
function late(observed: AnObservedCluster, forMs: number): AnObservedCluster {
  return observed.withAgentStatus(1, {
    etcd: { state: 'unresponsive' },
    decision: {
      kind: 'wait',
      reason: 'EtcdUnresponsive',
      stage: 'gated',
      since: new Date(NOW_MS - forMs).toISOString(),
    },
  });
}

/** Returns two voters that have been serving for these times. */
function servingFor(...timesMs: readonly number[]): AnObservedCluster {
  return timesMs.reduce(
    (observed, ms, ordinal) =>
      observed.withAgentStatus(ordinal, {
        observedAt: NOW,
        decision: { since: new Date(NOW_MS - ms).toISOString() },
      }),
    anObservedCluster(2),
  );
}

/** A scale-down to 1 has been reverted in its last step, in which the quorum needs both voters. */
const REVERTED = anObservedCluster(2).set({ replicas: 1 }).withSpec({ size: 3 });
export const STOPPING = REVERTED.pod(1, { deleting: true, endsByMs: NOW_MS + 1_000 });

export const CASES: readonly Case[] = [
  ['creates a new cluster at its desired size', aNewCluster(3), '3'],
  ['uses the default if the spec has no size', sizeless(aNewCluster(1)), '3'],
  ['stays at the desired size', anObservedCluster(3), '3'],
  ['goes from 1 to 5 in one step', anObservedCluster(1).withSpec({ size: 5 }), '5'],
  ['goes from 5 to 3 in one step', anObservedCluster(5).withSpec({ size: 3 }), '3'],
  [
    'never drops below a quorum of the listed voters in one step',
    anObservedCluster(5).withSpec({ size: 1 }),
    '3 ScalingInSteps: from 5 to 1 … first to 3',
  ],
  [
    'brings back a voter that has no Pod if the quorum needs its vote',
    anObservedCluster(2).set({ replicas: 1 }).withoutPod(1).gated(0, 'QuorumLost').withSpec({ size: 1 }),
    '2 ResumingMembers: demo-1 again',
  ],
  [
    'keeps one of two voters until etcd would accept its removal',
    servingFor(1_000, 0).withSpec({ size: 1 }),
    '2 MembersBusy: connected for 5 s',
  ],
  [
    'does not wait if only one of two agents has a new decision',
    servingFor(0, 5_000).withSpec({ size: 1 }),
    '1',
  ],
  [
    'lets a terminating voter use its grace period',
    anObservedCluster(2)
      .set({ replicas: 1 })
      .pod(1, { deleting: true })
      .gated(0, 'QuorumLost')
      .withSpec({ size: 1 }),
    '1',
  ],
  [
    'waits until departed members are no longer listed',
    anObservedCluster(5).set({ replicas: 3 }).withoutPod(3, 4).withSpec({ size: 1 }),
    '3 ScalingInSteps: Waiting … member list … from 3 to 1',
  ],
  [
    'uses even sizes as intermediate steps',
    anObservedCluster(3).withSpec({ size: 1 }),
    '2 ScalingInSteps: from 3 to 1 … first to 2',
  ],
  [
    'does not assume that a terminating member keeps its vote',
    anObservedCluster(3)
      .set({ replicas: 2 })
      .pod(2, { deleting: true, endsByMs: NOW_MS - 1_000 })
      .withUnreachableAgents(2)
      .withSpec({ size: 1 }),
    '2 ScalingInSteps: Waiting … member list … from 2 to 1',
  ],
  [
    'assumes that a member keeps its vote after its grace period',
    anObservedCluster(3)
      .set({ replicas: 2 })
      .pod(2, { deleting: true, endsByMs: NOW_MS - 10_000 })
      .withUnreachableAgents(2)
      .withSpec({ size: 1 }),
    '2 ScaleInUnsafe: demo-2 would stay … force-delete',
  ],
  ['goes from 2 to 1 in one step: quorum needs both', anObservedCluster(2).withSpec({ size: 1 }), '1'],
  ['scales up although a voter is down', anObservedCluster(3).starting(2).withSpec({ size: 5 }), '5'],
  [
    'goes to 0 regardless of member health',
    anObservedCluster(3).starting(0, 1, 2).withSpec({ size: 0 }),
    '0',
  ],
  [
    'reverses a scale-up, and the new members leave again',
    anObservedCluster(5).starting(3, 4).listing(aRow(0), aRow(1), aRow(2)).withSpec({ size: 3 }),
    '3',
  ],
  [
    'reverses a scale-down',
    anObservedCluster(5).set({ replicas: 3 }).pod(4, { deleting: true }).withSpec({ size: 7 }),
    '7',
  ],
  [
    'lets a stopping voter that the quorum needs leave before a scale-up',
    STOPPING,
    '1 MembersBusy: demo-1 to leave … from 1 to 3',
  ],
  [
    'also waits if the StatefulSet controller may be deleting the Pod of that voter',
    REVERTED.set({ updateRevision: null }),
    '1 MembersBusy: demo-1 to leave',
  ],
  ['scales up after that voter has left', STOPPING.listing(aRow(0)), '3'],
  ['scales up if the Pod of that voter was not deleted', REVERTED, '3'],
  ['scales up if the Pod of that voter is gone', REVERTED.set({ updateRevision: null }).withoutPod(1), '3'],
  ['scales up after the grace period of that voter', STOPPING.pod(1, { endsByMs: NOW_MS }), '3'],
  [
    'scales up if that voter has no quorum to leave with',
    STOPPING.gated(0, 'QuorumLost').gated(1, 'QuorumLost'),
    '3',
  ],
  [
    'scales up if stopping voters cannot leave, because a remaining member is down',
    anObservedCluster(3)
      .set({ replicas: 1 })
      .gated(0, 'EtcdStarting')
      .pod(1, { deleting: true, endsByMs: NOW_MS + 1_000 })
      .pod(2, { deleting: true, endsByMs: NOW_MS + 1_000 }),
    '3',
  ],
  ['scales up if the Pod of the remaining member is missing', STOPPING.withoutPod(0), '3'],
  ['hibernates while that voter stops', STOPPING.withSpec({ size: 0 }), '0'],
  // A scale-down is held while a remaining member is unhealthy …
  [
    'holds a scale-down while a remaining voter is down',
    anObservedCluster(5).gated(1, 'EtcdStarting').withSpec({ size: 3 }),
    '5 ScaleInUnsafe: healthy … demo-1 (EtcdStarting) is not',
  ],
  [
    'waits without a warning for a remaining voter that has only just become slow',
    late(anObservedCluster(5), 9_999).withSpec({ size: 3 }),
    '5 MembersBusy: demo-1 (EtcdUnresponsive) … from 5 to 3',
  ],
  [
    'waits without a warning for an agent that has just started and has not checked etcd yet',
    anObservedCluster(5)
      .withAgentStatus(1, {
        etcd: { state: 'absent' },
        decision: { kind: 'wait', reason: 'EtcdNotAsking', stage: 'gated', since: NOW },
      })
      .withSpec({ size: 3 }),
    '5 MembersBusy: demo-1 (EtcdNotAsking) … from 5 to 3',
  ],
  [
    'holds a scale-down once the voter has been slow for longer',
    late(anObservedCluster(5), 10_000).withSpec({ size: 3 }),
    '5 ScaleInUnsafe: healthy … demo-1 (EtcdUnresponsive) is not',
  ],
  [
    'holds a scale-down if another voter is also down',
    late(anObservedCluster(5), 0).gated(2, 'EtcdStarting').withSpec({ size: 3 }),
    '5 ScaleInUnsafe: demo-1 (EtcdUnresponsive), demo-2 (EtcdStarting) are not',
  ],
  [
    'holds a scale-down while a remaining Pod is missing',
    anObservedCluster(5).withoutPod(0, 2).withSpec({ size: 3 }),
    '5 ScaleInUnsafe: demo-0 (Pod does not exist), demo-2 (Pod does not exist) are not',
  ],
  [
    'holds a scale-down while a remaining agent does not respond, because unknown is not healthy',
    anObservedCluster(5).withUnreachableAgents(1).withSpec({ size: 3 }),
    '5 ScaleInUnsafe: demo-1 (agent is not responding)',
  ],
  [
    'holds a scale-down while an agent has not responded yet',
    anObservedCluster(3)
      .pod(0, { agent: { kind: 'never' } })
      .withSpec({ size: 1 }),
    '3 ScaleInUnsafe: demo-0 (agent has not responded yet)',
  ],
  [
    'holds a scale-down while a remaining member is a learner again',
    anObservedCluster(5).learner(1).withSpec({ size: 3 }),
    '5 ScaleInUnsafe: demo-1 (CatchingUp)',
  ],
  [
    'holds a scale-down while a member runs in another cluster',
    anObservedCluster(5)
      .withAgentStatus(1, { etcd: { clusterId: 'cf' } })
      .withSpec({ size: 3 }),
    '5 ScaleInUnsafe: demo-1 (Serving)',
  ],
  // … but never for a departing member
  [
    'scales down if the unhealthy member departs',
    anObservedCluster(5).starting(4).withSpec({ size: 3 }),
    '3',
  ],
  [
    'does not scale down if so many members are unhealthy that none can leave',
    anObservedCluster(3).gated(1, 'VolumeFull').gated(2, 'VolumeFull').withSpec({ size: 1 }),
    '3 ScaleInUnsafe: demo-1 (VolumeFull)',
  ],
  [
    'scales down to 1 while a departing Pod cannot be scheduled',
    anObservedCluster(3).stuck(1, 'Unschedulable').pod(1, { nodeName: undefined }).withSpec({ size: 1 }),
    '1',
  ],
  [
    'does not wait for Pods that were never members if no voter departs',
    anObservedCluster(5)
      .stuck(2, 'Unschedulable')
      .stuck(3, 'Unschedulable')
      .stuck(4, 'Unschedulable')
      .listing(aRow(0), aRow(1))
      .withSpec({ size: 3 }),
    '3',
  ],
  [
    'waits for such Pods if a voter departs, regardless of its role in the member list',
    anObservedCluster(5)
      .stuck(2, 'Unschedulable')
      .listing(aRow(0), aRow(1), aRow(3, 'Learner'))
      .withSpec({ size: 3 }),
    '5 ScaleInUnsafe: demo-2 (Unschedulable)',
  ],
  [
    'goes from 5 to 3 although both departing members may keep their votes on lost nodes',
    anObservedCluster(5).withUnreachableAgents(3, 4).withSpec({ size: 3 }),
    '3',
  ],
  [
    'does not go from 3 to 1 while a departing member may keep its vote, because 1 of 2 is no quorum',
    anObservedCluster(3).withUnreachableAgents(1).withSpec({ size: 1 }),
    '3 ScaleInUnsafe: demo-1 would stay … force-delete',
  ],
  [
    'assumes that a voter with a foreign name keeps its vote',
    anObservedCluster(3)
      .listing(aRow(0), aRow(1), aRow(2), { ...aRow(3), name: 'adopted', id: 'af' })
      .withSpec({ size: 1 }),
    '3 ScaleInUnsafe: adopted would stay',
  ],
];

function sizeless({ observed }: AnObservedCluster): AnObservedCluster {
  const { size: _, ...spec } = observed.cluster.spec;
  return new AnObservedCluster({ ...observed, cluster: { ...observed.cluster, spec } });
}
