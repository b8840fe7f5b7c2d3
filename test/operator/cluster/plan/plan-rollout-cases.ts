import type { Condition } from '../../../../src/api/types/kubernetes.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { aRow, NOW_MS } from '../../../support/observed-objects-fixture.ts';

const MISNAMED = 'http://demo-0.demo-peer.default.svc.corp.internal:2380';

type Case = readonly [behavior: string, observed: AnObservedCluster, expected: string];

export const CASES: readonly Case[] = [
  ['is complete if every Pod has the current template', anObservedCluster(3), 'complete'],
  ['is complete without a StatefulSet', edited(3).withoutSet(), 'complete'],
  ['is complete in hibernation', edited(3).set({ replicas: 0 }), 'complete'],
  [
    'ignores Pods that a scale-down removes',
    anObservedCluster(3).pod(3, { revision: 'r1', deleting: true }),
    'complete',
  ],
  [
    'waits for Kubernetes to report the new revision',
    anObservedCluster(3).set({ updateRevision: null }),
    'unseen',
  ],
  ['waits while the StatefulSet is being deleted', edited(3).set({ deleting: true }), 'unseen'],
  ['begins with the highest follower', edited(3), 'replace demo-2: follower'],
  ['continues with the next follower', edited(3, 2), 'replace demo-1: follower'],
  ['replaces the leader last', edited(3, 1, 2), 'replace demo-0: leader'],
  ['replaces the leader last at any ordinal', ledBy(2, edited(3)), 'replace demo-1: follower'],
  [
    'uses the newest term while a former leader still reports that it leads',
    ledBy(2, edited(3)).withAgentStatus(0, { etcd: { leaderId: 'a2', raftTerm: '1' } }),
    'replace demo-1: follower',
  ],
  [
    'waits while the members disagree about the leader',
    edited(3).withAgentStatus(1, { etcd: { leaderId: 'a2', raftTerm: '3' } }),
    'waiting for the members to agree',
  ],
  ['replaces the only member, which briefly stops the cluster', edited(1), 'replace demo-0: no quorum'],
  ['replaces the first of two', edited(2), 'replace demo-1: no quorum'],
  ['replaces the second of two once the first is back', edited(2, 1), 'replace demo-0: no quorum'],
  ['waits for the first of two to be back', edited(2, 1).starting(1), 'waiting for demo-1 (agent has not'],
  // One at a time
  [
    'waits until the deleted Pod is gone',
    edited(3).pod(2, { deleting: true }),
    'waiting for demo-2 (Pod is being deleted)',
  ],
  ['waits until the new Pod exists', edited(3).withoutPod(2), 'waiting for demo-2 (Pod does not exist)'],
  ['waits until the new Pod serves', edited(3, 2).gated(2, 'OwnData'), 'waiting for demo-2 (OwnData)'],
  [
    'waits until the new Pod is ready, too',
    edited(3, 2).pod(2, { ready: false }),
    'waiting for demo-2 (Pod is not ready)',
  ],
  [
    'waits for a member that rejoins',
    edited(3, 2).learner(2).listing(aRow(0), aRow(1), aRow(2, 'Learner')),
    'waiting for demo-2 (CatchingUp)',
  ],
  [
    'waits for a member that is still listed with its old URL scheme',
    edited(3, 2).pod(2, { tls: { client: 'tls', peer: 'tls' } }),
    'waiting for demo-2 (member list still has the old peer URL)',
  ],
  [
    'continues once the member is listed with its new URL scheme',
    edited(3, 2)
      .pod(2, { tls: { client: 'tls', peer: 'tls' } })
      .listing(aRow(0), aRow(1), {
        ...aRow(2),
        peerUrl: 'https://demo-2.demo-peer.default.svc.cluster.local:2380',
      }),
    'replace demo-1: follower',
  ],
  [
    'waits for an agent that does not respond',
    edited(3).withUnreachableAgents(1),
    'waiting for demo-1 (agent is not responding)',
  ],
  [
    'waits for a member that joins',
    edited(3).set({ replicas: 5 }),
    'waiting for demo-3 (Pod does not exist), demo-4 (Pod does not exist)',
  ],
  [
    'waits for a member that leaves',
    edited(3).set({ replicas: 2 }).pod(2, { deleting: true }),
    'waiting for demo-2 (Pod is being removed by a scale-down)',
  ],
  [
    'waits for a dead voter without a Pod, which still counts',
    edited(3).listing(aRow(0), aRow(1), aRow(2), aRow(3)),
    'waiting for demo-3 (in the member list, but has no Pod)',
  ],
  [
    'restarts no member while the members have inconsistent data',
    edited(3).withAgentStatus(0, { decision: { kind: 'wait', reason: 'HashMismatch' } }),
    'inconsistent data (HashMismatch)',
  ],
  // Correcting a broken template
  [
    'immediately replaces a Pod whose image does not exist',
    edited(3, 2).set({ updateRevision: 'r3' }).stuck(2, 'ImagePullBackOff'),
    'replace demo-2: unhealthy',
  ],
  [
    'replaces an unschedulable Pod although another voter is down',
    edited(3, 2).set({ updateRevision: 'r3' }).stuck(2, 'Unschedulable').starting(0),
    'replace demo-2: unhealthy',
  ],
  [
    'replaces all Pods of a new cluster that cannot run, one after another',
    edited(3).stuck(0, 'ErrImagePull').stuck(1, 'ErrImagePull').pod(2, { deleting: true }),
    'replace demo-1: unhealthy',
  ],
  [
    'replaces a Pod whose agent has a problem that only another template can fix',
    edited(3).gated(1, 'VolumeUnreadable').withUnreachableAgents(2),
    'replace demo-1: unhealthy',
  ],
  [
    'skips a voter that is only restarting, because it may not return with a broken template',
    edited(3, 2).gated(2, 'EtcdFails').gated(1, 'OwnData'),
    'waiting for demo-1 (OwnData), demo-2 (EtcdFails)',
  ],
  [
    'skips a stuck Pod while the first replaced Pod is also stuck',
    edited(3, 2).stuck(2, 'ImagePullBackOff').stuck(1, 'CrashLoopBackOff'),
    'waiting for demo-1 (CrashLoopBackOff), demo-2 (ImagePullBackOff)',
  ],
  [
    'replaces a Pod with a crashing agent and a serving etcd if all other members are healthy',
    edited(3)
      .withUnreachableAgents(1)
      .pod(1, { problem: { reason: 'CrashLoopBackOff', message: '' } }),
    'replace demo-1: unhealthy',
  ],
  [
    'does not stop that serving etcd while another voter is down',
    edited(3)
      .withUnreachableAgents(1)
      .pod(1, { problem: { reason: 'CrashLoopBackOff', message: '' } })
      .starting(2),
    'waiting for demo-1 (CrashLoopBackOff), demo-2',
  ],
  [
    'replaces the only Pod that is not serving, although its etcd is running',
    edited(3)
      .pod(1, { ready: false })
      .withAgentStatus(1, { etcd: { state: 'starting' } }),
    'replace demo-1: unhealthy',
  ],
  [
    'skips such a Pod while another is down, because quorum may need both',
    edited(3)
      .pod(1, { ready: false })
      .withAgentStatus(1, { etcd: { state: 'starting' } })
      .withUnreachableAgents(2),
    'waiting for demo-1 (Serving), demo-2',
  ],
  [
    'replaces members that have been down for a long time one by one, although others are down too',
    leaderless(edited(5), 60_000, 3, 4),
    'replace demo-4: unhealthy',
  ],
  [
    'waits a minute before it replaces them',
    leaderless(edited(5), 59_000, 3, 4),
    'waiting for demo-3 (QuorumLost), demo-4 (QuorumLost)',
  ],
  [
    'counts that minute from the loss of availability, because decisions keep changing without a leader',
    leaderless(edited(3), 0, 0, 1, 2).withStatusFields({ conditions: [unavailableFor(60_000)] }),
    'replace demo-2: unhealthy',
  ],
  [
    'replaces no second member if the first replacement is stuck',
    leaderless(edited(5, 4), 600_000, 3).gated(4, 'EtcdFails'),
    'waiting for demo-3 (QuorumLost), demo-4 (EtcdFails)',
  ],
  [
    'keeps an ephemeral Pod that may have the last copy, while the member list is unknown',
    edited(3)
      .withSpec({ storage: { medium: 'Ephemeral' } })
      .joining(0, 1, 2)
      .listing()
      .unwritten(),
    'waiting',
  ],
  [
    'keeps an ephemeral Pod that may just have become the second voter',
    joiningEphemeral(1_000),
    'waiting for demo-1 (NotListed), demo-2 (NotListed)',
  ],
  [
    'replaces an ephemeral Pod that has been joining for a minute',
    joiningEphemeral(60_000),
    'replace demo-2: unhealthy',
  ],
  [
    'keeps a joining ephemeral Pod whose report is older than its progress may be',
    joiningEphemeral(20_000).later(44_000),
    'waiting for demo-1 (NotListed), demo-2 (NotListed)',
  ],
  [
    'keeps an ephemeral Pod that was slow to start and has not reported yet',
    joiningEphemeral(1_000)
      .starting(2)
      .pod(2, { etcdRuns: false, podIP: undefined, createdAtMs: NOW_MS - 300_000 }),
    'waiting for demo-1 (NotListed), demo-2',
  ],
  [
    'replaces an ephemeral Pod whose containers never start',
    joiningEphemeral(1_000)
      .starting(2)
      .pod(2, { etcdRuns: false, podIP: undefined, createdAtMs: NOW_MS - 600_000 }),
    'replace demo-2: unhealthy',
  ],
  [
    'replaces a joining ephemeral Pod that two voters can do without',
    edited(3)
      .withSpec({ storage: { medium: 'Ephemeral' } })
      .joining(2)
      .listing(aRow(0), aRow(1)),
    'replace demo-2: unhealthy',
  ],
  [
    'keeps several joining ephemeral Pods, which two voters could not all do without',
    edited(5)
      .withSpec({ storage: { medium: 'Ephemeral' } })
      .joining(2, 3, 4)
      .listing(aRow(0), aRow(1)),
    'waiting for demo-2 (NotListed)',
  ],
  [
    'keeps an old joining ephemeral Pod whose agent has just stopped responding',
    joiningEphemeral(1_000)
      .withUnreachableAgents(2)
      .pod(2, { etcdRuns: false, createdAtMs: NOW_MS - 700_000 }),
    'waiting for demo-1 (NotListed), demo-2',
  ],
  [
    'keeps an old joining ephemeral Pod whose agent has not been polled yet',
    joiningEphemeral(1_000)
      .starting(2)
      .pod(2, { etcdRuns: false, createdAtMs: NOW_MS - 700_000 }),
    'waiting for demo-1 (NotListed), demo-2',
  ],
  [
    'replaces an ephemeral Pod whose agent has not responded for ten minutes',
    joiningEphemeral(1_000).pod(2, {
      etcdRuns: false,
      agent: { kind: 'never', polledSinceMs: NOW_MS - 600_000 },
    }),
    'replace demo-2: unhealthy',
  ],
  [
    'replaces an ephemeral Pod that no scheduler has handled',
    joiningEphemeral(1_000).starting(2).pod(2, { etcdRuns: false, podIP: undefined, nodeName: undefined }),
    'replace demo-2: unhealthy',
  ],
  [
    'replaces an ephemeral Pod that cannot start to join',
    joiningEphemeral(1_000).stuck(1, 'ImagePullBackOff'),
    'replace demo-1: unhealthy',
  ],
  [
    'skips a Pod with ephemeral data while others are down',
    leaderless(edited(3), 600_000, 1, 2).withSpec({ storage: { medium: 'Ephemeral' } }),
    'waiting for demo-1 (QuorumLost), demo-2 (QuorumLost)',
  ],
  [
    'replaces a sole leader whose DNS name the new members cannot resolve',
    misnamed(edited(3, 1, 2), 0)
      .joining(1, 2)
      .listing({ ...aRow(0), peerUrl: MISNAMED }),
    'replace demo-0: leader',
  ],
  [
    'waits for new members that are joining a leader with a valid DNS name',
    edited(3, 1, 2).joining(1, 2).listing(aRow(0)),
    'waiting for demo-1 (NotListed), demo-2 (NotListed)',
  ],
  [
    'waits for a member that is not listed under its new name, which may not exist',
    misnamed(edited(3, 2), 2),
    'waiting for demo-2 (member list still has the old peer URL)',
  ],
  [
    'replaces such a member once its name is corrected',
    misnamed(edited(3, 0, 1), 2),
    'replace demo-2: unhealthy',
  ],
  [
    'does not replace a Pod early for a failed probe while its agent reports that it is serving',
    edited(3).pod(0, { ready: false }),
    'waiting for demo-0 (Pod is not ready)',
  ],
  [
    'does not replace a Pod early for an agent that is only restarting',
    edited(3).withUnreachableAgents(0),
    'waiting for demo-0 (agent is not responding)',
  ],
];

/** A cluster whose template was edited. The `renewed` ordinals already have the new template. */
export function edited(size: number, ...renewed: readonly number[]): AnObservedCluster {
  let next = anObservedCluster(size).set({ updateRevision: 'r2' });
  for (const ordinal of renewed) {
    next = next.pod(ordinal, { revision: 'r2' });
  }
  return next;
}

/** These members have had no leader for `ms` milliseconds. */
export function leaderless(
  cluster: AnObservedCluster,
  ms: number,
  ...ordinals: readonly number[]
): AnObservedCluster {
  const since = new Date(NOW_MS - ms).toISOString();
  return ordinals.reduce(
    (next, ordinal) =>
      next
        .pod(ordinal, { ready: false })
        .withAgentStatus(ordinal, { etcd: { leaderId: null }, decision: { reason: 'QuorumLost', since } }),
    cluster,
  );
}

function unavailableFor(ms: number): Condition {
  const lastTransitionTime = new Date(NOW_MS - ms).toISOString();
  return { type: 'Available', status: 'False', reason: 'NoMemberServes', message: '', lastTransitionTime };
}

function misnamed(cluster: AnObservedCluster, ordinal: number): AnObservedCluster {
  return cluster.withAgentStatus(ordinal, { peerUrl: MISNAMED.replace('demo-0', `demo-${ordinal}`) });
}

function ledBy(ordinal: number, cluster: AnObservedCluster): AnObservedCluster {
  let next = cluster;
  for (const pod of cluster.observed.pods) {
    next = next.withAgentStatus(pod.ordinal, { etcd: { leaderId: `a${ordinal}` } });
  }
  return next;
}

/** Returns an outdated ephemeral cluster with one voter, whose other members made their last step `agoMs` ago. */
export function joiningEphemeral(agoMs: number): AnObservedCluster {
  const status = {
    observedAt: new Date(NOW_MS).toISOString(),
    decision: { since: new Date(NOW_MS - agoMs).toISOString() },
  };
  return edited(3)
    .withSpec({ storage: { medium: 'Ephemeral' } })
    .joining(1, 2)
    .withAgentStatus(1, status)
    .withAgentStatus(2, status)
    .listing(aRow(0));
}
