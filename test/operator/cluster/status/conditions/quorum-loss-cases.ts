import { formed, unformed } from '../../../../support/member-view-fixture.ts';
import {
  type AnObservedCluster,
  aNewCluster,
  anObservedCluster,
} from '../../../../support/observed-cluster-fixture.ts';
import { aRow, NOW_MS } from '../../../../support/observed-objects-fixture.ts';

export type Case = readonly [situation: string, observed: AnObservedCluster, expected: string];

const healthy = anObservedCluster(3);
const leaderless = {
  etcd: { leaderId: null },
  decision: { kind: 'wait', reason: 'QuorumLost', message: 'It knows no leader.' },
};
/** The only remaining member has no leader. */
const alone = healthy.written().starting(1, 2).pod(0, { ready: false }).withAgentStatus(0, leaderless);
const resuming = healthy.gated(0, 'QuorumLost').gated(1, 'QuorumLost').starting(2);
/** A restore was rolled back after it had stopped two members. The third one kept running. */
const restarting = healthy
  .written()
  .gated(1, 'OwnData')
  .gated(2, 'OwnData')
  .pod(0, { ready: false })
  .withAgentStatus(0, leaderless);
const emptied = { hasData: false, members: [] };

/** A Pod with a kubelet warning about its volume, whose agent has not responded yet. */
const UNMOUNTED = {
  ready: false,
  etcdRuns: false,
  agent: { kind: 'never' },
  problem: { reason: 'FailedMount', message: 'failed to sync configmap cache', warned: true },
} as const;

export const QUORUM_LOSS_CASES: Readonly<Record<string, readonly Case[]>> = {
  QuorumLost: [
    ['all serve', healthy, 'False QuorumServes'],
    ['the cluster was never formed', aNewCluster(), 'False NoQuorumWanted'],
    ['the cluster is hibernated', anObservedCluster(0), 'False NoQuorumWanted'],
    ['no voter has a leader', alone, 'True QuorumLost'],
    [
      'the cluster is being deleted, and its members terminate one by one',
      alone.withMetadata({ deletionTimestamp: '2026-01-01T00:00:00Z' }),
      'False NoQuorumWanted',
    ],
    [
      'voters are electing a leader, and their probes have just passed',
      healthy.withAgentStatus(0, leaderless).withAgentStatus(1, leaderless),
      'False QuorumServes',
    ],
    [
      'the seed serves before its probe passes, and joining members cannot reach it',
      healthy.pod(0, { ready: false }).gated(1, 'PeersUnreachable').starting(2),
      'False QuorumServes',
    ],
    ['all members are starting', healthy.gated(0, 'OwnData').starting(1, 2), 'False MembersStarting'],
    ['members resume, and briefly cannot reach each other', resuming, 'False MembersStarting'],
    [
      'adopted members start, and the first is already running',
      alone.withStatusFields({ conditions: [] }),
      'False MembersStarting',
    ],
    [
      'the only voter has just sent its first report, and a joining member already cannot reach it',
      anObservedCluster(0)
        .listing(aRow(0))
        .set({ replicas: 2 })
        .withSpec({ size: 3 })
        .gated(1, 'PeersUnreachable', { ...emptied, data: null })
        .gated(0, 'EtcdNotAsking', { ...emptied, data: null, members: [aRow(0)] })
        .withAgentStatus(0, { etcd: { state: 'absent' } }),
      'False MembersStarting',
    ],
    [
      'members are starting, and no agent has reported the member list yet',
      alone.listing().unwritten().recorded(formed()),
      'False MembersStarting',
    ],
    [
      'the cluster was just formed, its seed is not the leader yet, and the others have no data',
      alone
        .listing()
        .unwritten()
        .recorded(formed())
        .gated(1, 'SeedElsewhere', { ...emptied, data: null })
        .gated(2, 'SeedElsewhere', { ...emptied, data: null }),
      'False MembersStarting',
    ],
    ['a running member waits for members that restart', restarting, 'False MembersStarting'],
    ['restarting members take too long', restarting.later(40_000), 'True QuorumLost'],
    [
      'members restart after the loss was reported',
      restarting.withStatusFields({ conditions: alone.status.conditions ?? [] }),
      'True QuorumLost',
    ],
    [
      'the other members wait without data',
      restarting
        .gated(1, 'NewVolume', { ...emptied, data: null })
        .gated(2, 'NewVolume', { ...emptied, data: null }),
      'True QuorumLost',
    ],
    ['members cannot reach each other for a long time', resuming.later(40_000), 'True QuorumLost'],
    [
      'too few of the starting members can run to form a quorum',
      resuming.stuck(1, 'CrashLoopBackOff').pod(2, { deleting: true }),
      'True QuorumLost',
    ],
    [
      'a required Pod was just created, and the first mount of its volume failed',
      resuming.pod(1, { ...UNMOUNTED, createdAtMs: NOW_MS - 4_000 }).pod(2, { deleting: true }),
      'Unknown MembersStarting',
    ],
    [
      'the volume of a required Pod cannot be mounted for a long time',
      resuming.pod(1, UNMOUNTED).pod(2, { deleting: true }),
      'True QuorumLost',
    ],
    [
      'the agents of the required members do not respond',
      resuming.withUnreachableAgents(1, 2),
      'True QuorumLost',
    ],
    ['no agent responds', healthy.starting(0, 1, 2), 'Unknown NobodyHeard'],
    [
      'a joining member cannot reach a cluster that is down',
      healthy.withoutPod(0, 1).gated(2, 'PeersUnreachable'),
      'True PeersUnreachable',
    ],
  ],
  DataLost: [
    ['all serve', healthy, 'False NoLossSeen'],
    [
      'the second member was just added, never started, and has not been reported as a learner',
      anObservedCluster(3)
        .listing(aRow(0), aRow(1, 'Unstarted'))
        .starting(2)
        .pod(0, { ready: false })
        .withAgentStatus(0, leaderless)
        .gated(1, 'NewVolume', { hasData: false }),
      'False NoLossSeen',
    ],
    ['one of three volumes is empty', alone.gated(1, 'QuorumLost', emptied), 'False NoLossSeen'],
    [
      'two of three volumes are empty',
      alone.gated(1, 'QuorumLost', emptied).gated(2, 'NewVolume', emptied),
      'True TooManyVolumesEmpty',
    ],
    [
      'two of three volumes are empty, but a member is serving',
      healthy.gated(1, 'NewVolume', emptied).gated(2, 'NewVolume', emptied),
      'False NoLossSeen',
    ],
    [
      'the only volume is empty',
      anObservedCluster(1).written().gated(0, 'PeersUnreachable', emptied),
      'True TooManyVolumesEmpty',
    ],
    [
      'volumes are unreadable, which is not the same as empty',
      alone.gated(1, 'VolumeUnreadable', emptied).gated(2, 'VolumeUnreadable', emptied),
      'False NoLossSeen',
    ],
    [
      'agents have just started and have not checked their volumes yet',
      alone
        .withAgentStatus(1, { ...emptied, etcd: { state: 'absent' } })
        .withAgentStatus(2, { ...emptied, etcd: { state: 'absent' } }),
      'False NoLossSeen',
    ],
    [
      'four members are joining the only member, which is restarting',
      anObservedCluster(5)
        .gated(0, 'OwnData', { members: [aRow(0)] })
        .gated(1, 'PeersUnreachable', emptied)
        .gated(2, 'PeersUnreachable', emptied)
        .gated(3, 'PeersUnreachable', emptied)
        .gated(4, 'PeersUnreachable', emptied),
      'False NoLossSeen',
    ],
    [
      'all volumes are empty and no member list is known',
      anObservedCluster(1).gated(0, 'PeersUnreachable', emptied),
      'True TooManyVolumesEmpty',
    ],
    [
      'some volumes are empty and no member list is known',
      healthy.gated(0, 'QuorumLost', emptied).gated(1, 'QuorumLost', emptied).starting(2),
      'False NoLossSeen',
    ],
    [
      'the cluster was never formed',
      aNewCluster().set({ replicas: 1 }).gated(0, 'Unformed', emptied).recorded(unformed()),
      'False NoLossSeen',
    ],
  ],
};
