import { PROMOTION_LAG_MAX, TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { known, unknown } from '../../../../src/model/known-or-unknown-value.ts';
import type { ContactedMember } from '../../../../src/model/member-list-query-result.ts';
import { peerUrlOf } from '../../../../src/model/member-names-and-urls.ts';
import type { Sibling } from '../../../../src/model/peer-pod-state.ts';
import {
  aHistory,
  aMember,
  aMemberView,
  anAnsweringAgent,
  anIntent,
  anUnstartedLearner,
  aQuorum,
  aSelf,
  aSibling,
  CLUSTER,
  dataVolume,
  FOREIGN_CLUSTER,
  formed,
  memberId,
  NAMES,
  NOW_MS,
  recorded,
  running,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';

const LEADER_INDEX = 1_000n;
const LEADER = { id: memberId(0), clientUrl: 'http://leader:2379', raftIndex: LEADER_INDEX, raftTerm: 2n };
const ME = aMember(1, { isLearner: true });

/** Returns ordinal 1 as a started learner that has caught up and that the voter with ordinal 0 can reach. */
export function aLearner(fields: Partial<MemberView> = {}, lag = 0n): MemberView {
  return aMemberView({
    volume: dataVolume(),
    etcd: running({ isLearner: true, raftAppliedIndex: LEADER_INDEX - lag }),
    voters: aQuorum([aMember(0), ME, aMember(2)], { leader: LEADER }),
    siblings: [aSibling(0, { agent: anAnsweringAgent() }), aSibling(2)],
    history: aHistory('promoting'),
    ...fields,
  });
}

function publishing(waitedMs: number, replacesMember = false): MemberView {
  const etcd = running({ isLearner: true, raftAppliedIndex: LEADER_INDEX, isPublishing: true });
  return aLearner({
    etcd,
    askedAtMs: NOW_MS + waitedMs,
    history: aHistory('promoting', 0, { replacesMember }),
  });
}

/** Returns a learner during a scale-up from 1 to 3, whose sibling has not registered yet. */
function withUnregisteredSibling(
  sibling: Partial<Sibling>,
  waitedMs: number,
  fields: Partial<MemberView> = {},
): MemberView {
  return aLearner({
    voters: aQuorum([aMember(0), ME], { leader: LEADER }),
    siblings: [aSibling(0, { agent: anAnsweringAgent() }), aSibling(2, sibling)],
    history: aHistory('promoting', waitedMs),
    ...fields,
  });
}

/** Returns ordinal 2 as a learner that has caught up, while ordinal 1 is also a learner. */
function inTurn(waitedMs: number, first = aMember(1, { isLearner: true })): MemberView {
  return aLearner({
    self: aSelf({ ordinal: 2 }),
    etcd: running({ isLearner: true, memberId: memberId(2), raftAppliedIndex: LEADER_INDEX }),
    voters: aQuorum([aMember(0), first, aMember(2, { isLearner: true })], { leader: LEADER }),
    siblings: [aSibling(0, { agent: anAnsweringAgent() }), aSibling(1)],
    history: aHistory('promoting', waitedMs),
  });
}

function reachedBy(canReachMe: boolean | 'unasked', listed = [aMember(0), ME]): MemberView {
  return aLearner({
    voters: aQuorum(listed, { leader: LEADER }),
    intent: anIntent({ replicas: 2 }),
    siblings: [aSibling(0, { agent: anAnsweringAgent({ canReachMe }) })],
  });
}

/** Returns a learner for which the member list has the entry `me`. */
function listedAs(me: ContactedMember): MemberView {
  return aLearner({ voters: aQuorum([aMember(0), me, aMember(2)], { leader: LEADER }) });
}

export const PROMOTION_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'is promoted when it has caught up, is reachable, and no other learner goes first',
    view: aLearner(),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'is promoted at the maximum lag',
    view: aLearner({}, PROMOTION_LAG_MAX),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'waits above the maximum lag, although etcd would promote it',
    view: aLearner({}, PROMOTION_LAG_MAX + 1n),
    expected: 'wait CatchingUp',
  },
  {
    behaviour: 'is promoted if it is ahead of the last reported index of the leader',
    view: aLearner({}, -5n),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'is not promoted while no voter could dial it',
    view: reachedBy(false),
    expected: 'wait VoterCannotReachMe',
  },
  {
    behaviour: 'is not promoted before a voter was asked to dial it',
    view: reachedBy('unasked'),
    expected: 'wait VoterCannotReachMe',
  },
  {
    behaviour: 'is not promoted if only another learner can reach it',
    view: reachedBy(true, [aMember(2), ME, aMember(0, { isLearner: true })]),
    expected: 'wait VoterCannotReachMe',
  },
  {
    behaviour: 'is not promoted while no other agent responds',
    view: aLearner({ siblings: [aSibling(0), aSibling(2)] }),
    expected: 'wait VoterCannotReachMe',
  },
  {
    behaviour: 'is not promoted while its client port is closed',
    view: publishing(9_999),
    expected: 'wait ClientPortShut',
  },
  {
    behaviour: 'waits longer for its client port if the election timeout is longer',
    view: {
      ...publishing(17_999),
      self: { ...aSelf(), etcdOptions: { electionTimeoutMs: 5_000, extraArgs: {} } },
    },
    expected: 'wait ClientPortShut',
  },
  {
    behaviour: 'is promoted with a closed client port after the timeout',
    view: publishing(10_000),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'is promoted with a closed client port if it replaces a lost member',
    view: publishing(0, true),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'delays its promotion for a sibling that has not registered',
    view: withUnregisteredSibling({}, TIMEOUTS_MS.promotionDelay - 1),
    expected: 'wait HoldingDoor',
  },
  {
    behaviour: 'stops delaying its promotion after the timeout',
    view: withUnregisteredSibling({}, TIMEOUTS_MS.promotionDelay),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'does not wait for a sibling whose Pod does not exist',
    view: withUnregisteredSibling({ pod: known({ kind: 'absent' }, NOW_MS) }, 0),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'does not wait for a sibling whose Pod is being deleted',
    view: withUnregisteredSibling(
      {
        pod: known({ kind: 'present', podUid: 'pod-2', address: '', running: true, deleting: true }, NOW_MS),
      },
      0,
    ),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'does not wait for a sibling whose Pod state is unknown',
    view: withUnregisteredSibling({ pod: unknown('the API server timed out') }, 0),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'does not wait for a sibling beyond the desired size',
    view: withUnregisteredSibling({}, 0, { intent: anIntent({ replicas: 2 }) }),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'does not wait for siblings if it occupies the only learner slot',
    view: withUnregisteredSibling({}, 0, { record: recorded(formed({ maxLearners: 1 })) }),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'does not wait for siblings while the record is unknown',
    view: withUnregisteredSibling({}, 0, { record: unknown('the API server timed out') }),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'does not wait for siblings while the record is absent',
    view: withUnregisteredSibling({}, 0, { record: known('absent', NOW_MS) }),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'does not wait for siblings while the desired size is unknown',
    view: withUnregisteredSibling({}, 0, { intent: unknown('the API server timed out') }),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'lets a lower learner be promoted first',
    view: inTurn(TIMEOUTS_MS.promotionTurn - 1),
    expected: 'wait PromotionTurn',
  },
  {
    behaviour: 'stops waiting for a lower learner after the timeout',
    view: inTurn(TIMEOUTS_MS.promotionTurn),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'does not wait for a lower learner that has not started',
    view: inTurn(0, anUnstartedLearner(1)),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'does not wait for a learner that has no ordinal in this StatefulSet',
    view: inTurn(
      0,
      aMember(1, { isLearner: true, peerUrls: ['http://elsewhere:2380', peerUrlOf(NAMES, 1)] }),
    ),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'does not become a voter if a scale-down removes it',
    view: aLearner({ intent: anIntent({ replicas: 1 }) }),
    expected: 'stay-out ScaledAway',
  },
  {
    behaviour: 'is not promoted without a quorum',
    view: aLearner({ voters: { kind: 'local-list', clusterId: CLUSTER, members: [], why: 'no leader' } }),
    expected: 'wait QuorumLost',
  },
  {
    behaviour: 'is not promoted before the voters were asked',
    view: aLearner({ voters: { kind: 'unasked' } }),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'is not promoted during an election',
    view: aLearner({ voters: aQuorum([aMember(0), ME], { leader: null }) }),
    expected: 'wait NoLeader',
  },
  {
    behaviour: 'is not promoted in a cluster that is not the recorded one',
    view: aLearner({ etcd: running({ isLearner: true, clusterId: FOREIGN_CLUSTER }) }),
    expected: 'wait ForeignCluster',
  },
  {
    behaviour: 'is not promoted again while its own etcd has not applied the promotion',
    view: listedAs(aMember(1)),
    expected: 'wait CaughtUp',
  },
  {
    behaviour: 'records its removal in the marker if the voters no longer list it',
    view: listedAs(aMember(5)),
    expected: 'write-marker RemovedData',
  },
  {
    behaviour: 'waits for etcd to exit after its removal is recorded',
    view: { ...listedAs(aMember(5)), volume: dataVolume({ removedMember: memberId(1) }) },
    expected: 'wait RemovedData',
  },
  {
    behaviour: 'is not promoted under the ID of a member that is registered elsewhere',
    view: listedAs(aMember(1, { isLearner: true, peerUrls: [peerUrlOf(NAMES, 5)] })),
    expected: 'wait PeerMisdirected',
  },
  {
    behaviour: 'is promoted while the API is unavailable',
    view: aLearner({ intent: unknown('connection refused'), record: unknown('connection refused') }),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'is not promoted while its Pod is being deleted, even within the desired size',
    view: aLearner({ intent: anIntent({ ownPod: { uid: 'pod-1', deleting: true } }) }),
    expected: 'wait PodSuperseded',
  },
  {
    behaviour: 'is not promoted for a Pod that the API does not know any more',
    view: aLearner({ intent: anIntent({ ownPod: null }) }),
    expected: 'wait PodSuperseded',
  },
  {
    behaviour: 'is not promoted for a Pod that was replaced',
    view: aLearner({ intent: anIntent({ ownPod: { uid: 'pod-9', deleting: false } }) }),
    expected: 'wait PodSuperseded',
  },
];
