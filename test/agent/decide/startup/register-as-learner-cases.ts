import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { known, unknown } from '../../../../src/model/known-or-unknown-value.ts';
import type { ContactedMember } from '../../../../src/model/member-list-query-result.ts';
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
  emptyVolume,
  memberId,
  NAMES,
  NOW_MS,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';

/** Returns an empty volume that intends to join a cluster that does not list it yet. */
export function aNewcomer(fields: Partial<MemberView> = {}): MemberView {
  return aMemberView({ volume: emptyVolume({ intent: { kind: 'join', memberId: null } }), ...fields });
}

/** Returns ordinal 2, while ordinal 0 is listed and ordinal 1 is about to register. */
function behindASibling(
  stage: 'joining' | 'gated',
  waitedMs: number,
  fields: Partial<MemberView> = {},
): MemberView {
  return aNewcomer({
    self: aSelf({ ordinal: 2 }),
    voters: aQuorum([aMember(0)]),
    siblings: [aSibling(0), aSibling(1, { agent: anAnsweringAgent({ stage }) })],
    history: aHistory('joining', waitedMs),
    ...fields,
  });
}

/** Returns a view in which ordinal 2 is a registered learner whose agent is in `stage`. */
function withStartingLearner(
  stage: 'starting' | 'registered',
  waitedMs: number,
  learner: Partial<ContactedMember> = {},
  decides = 'wait',
): MemberView {
  return aNewcomer({
    voters: aQuorum([aMember(0), anUnstartedLearner(2, learner)]),
    siblings: [aSibling(0), aSibling(2, { agent: anAnsweringAgent({ stage, decides }) })],
    history: aHistory('joining', waitedMs),
  });
}

/** The voters list ordinal 1, whose data is lost, and ordinal 2, which has not started yet. */
const LOST_WITH_LEARNER = aQuorum([
  aMember(0),
  aMember(1, { contact: { kind: 'refuses' } }),
  anUnstartedLearner(2),
]);

/** Returns a view in which this member's identity is lost, and ordinal 2 is a registered learner with this `agent`. */
function lostWithLearner(agent: Sibling['agent'], waitedMs: number): MemberView {
  return aNewcomer({
    volume: emptyVolume({ released: true }),
    voters: LOST_WITH_LEARNER,
    siblings: [aSibling(0), aSibling(2, { agent })],
    history: aHistory('joining', waitedMs),
  });
}

export const REGISTRATION_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'registers as soon as it is not listed and its DNS name resolves',
    view: aNewcomer(),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'also tries other voters if the leader does not accept it in time (etcd-io/etcd#14523)',
    view: aNewcomer({
      history: aHistory('joining', 0, { requestingSinceMs: NOW_MS - TIMEOUTS_MS.leaderAgrees }),
    }),
    expected: 'join-as-learner LeaderDisagrees',
  },
  {
    behaviour: 'waits while its own name does not resolve',
    view: aNewcomer({ ownName: 'unpublished' }),
    expected: 'wait OwnNameUnpublished',
  },
  {
    behaviour: 'waits until its own name has been looked up',
    view: aNewcomer({ ownName: 'unasked' }),
    expected: 'wait OwnNameUnpublished',
  },
  {
    behaviour: 'waits while its own name resolves to another address',
    view: aNewcomer({ ownName: 'elsewhere' }),
    expected: 'wait OwnNameUnpublished',
  },
  {
    behaviour: 'lets a lower sibling register first',
    view: behindASibling('joining', TIMEOUTS_MS.joinTurn - 1),
    expected: 'wait JoinTurn',
  },
  {
    behaviour: 'stops waiting for a lower sibling after the timeout',
    view: behindASibling('joining', TIMEOUTS_MS.joinTurn),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'does not wait for a lower sibling that is not about to register',
    view: behindASibling('gated', 0),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'does not wait for a lower sibling that does not respond',
    view: behindASibling('joining', 0, { siblings: [aSibling(0), aSibling(1)] }),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'does not wait for a lower sibling that is listed',
    view: behindASibling('joining', 0, { voters: aQuorum([aMember(0), aMember(1)]) }),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'does not wait for a higher sibling',
    view: aNewcomer({
      voters: aQuorum([aMember(0)]),
      siblings: [aSibling(0), aSibling(2, { agent: anAnsweringAgent({ stage: 'joining' }) })],
    }),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'waits for a starting sibling, because a change of the member list would fail that start',
    view: withStartingLearner('starting', TIMEOUTS_MS.start - 1),
    expected: 'wait JoinTurn',
  },
  {
    behaviour: 'stops waiting for a start after the timeout',
    view: withStartingLearner('starting', TIMEOUTS_MS.start),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'yields to an announced first start (F25)',
    view: withStartingLearner('registered', 0, {}, 'start-joined'),
    expected: 'wait JoinTurn',
  },
  {
    behaviour: 'does not remove a lost identity during a first start (F25)',
    view: lostWithLearner(anAnsweringAgent({ stage: 'starting' }), 0),
    expected: 'wait JoinTurn',
  },
  {
    behaviour: 'waits briefly for a learner whose agent times out (F25)',
    view: lostWithLearner({ kind: 'silent', late: true }, TIMEOUTS_MS.lateAgent - 1),
    expected: 'wait JoinTurn',
  },
  {
    behaviour: 'stops waiting for a learner whose agent never answers in time',
    view: lostWithLearner({ kind: 'silent', late: true }, TIMEOUTS_MS.lateAgent),
    expected: 'remove-lost-identity LostIdentity',
  },
  {
    behaviour: 'does not wait for a learner that is only registered',
    view: withStartingLearner('registered', 0),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'does not wait for a learner that has started',
    view: withStartingLearner('starting', 0, { name: 'demo-2' }),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'does not wait for a learner that answers already',
    view: withStartingLearner('starting', 0, { contact: { kind: 'answers', etcdVersion: '3.6.16' } }),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'does not join if the API no longer has its Pod',
    view: aNewcomer({ intent: anIntent({ ownPod: null }) }),
    expected: 'wait PodSuperseded',
  },
  {
    behaviour: 'does not join if its Pod is being deleted',
    view: aNewcomer({ intent: anIntent({ ownPod: { uid: 'pod-1', deleting: true } }) }),
    expected: 'wait PodSuperseded',
  },
  {
    behaviour: 'records its intent again if the marker is for another generation',
    view: aMemberView({
      volume: emptyVolume({ generation: 2, intent: { kind: 'join', memberId: null } }),
    }),
    expected: 'write-marker JoinIntent',
  },
  {
    behaviour: 'records its intent again if the marker is for another cluster',
    view: aMemberView({
      volume: emptyVolume({ clusterUid: 'uid-0', intent: { kind: 'join', memberId: null } }),
    }),
    expected: 'write-marker JoinIntent',
  },
  {
    behaviour: 'does not reuse a registration whose ID differs from the ID in the marker',
    view: aMemberView({
      volume: emptyVolume({ intent: { kind: 'join', memberId: memberId(7) } }),
      voters: aQuorum([aMember(0), anUnstartedLearner(1)]),
    }),
    expected: 'remove-lost-identity LostIdentity',
  },
  {
    behaviour: 'registers again if it was registered with another scheme, because etcd would not start (F82)',
    view: overHttps({ volume: emptyVolume({ intent: { kind: 'join', memberId: memberId(1) } }) }),
    expected: 'remove-lost-identity PeerUrlDiffers',
  },
  {
    behaviour: 'recognizes its lost identity under another scheme (F82)',
    view: overHttps({ volume: emptyVolume() }),
    expected: 'remove-lost-identity LostIdentity',
  },
  {
    behaviour: "does not remove a leader that runs in another Pod, but was restored with this Pod's URL",
    view: aMemberView({
      voters: aQuorum([aMember(0, { peerUrls: aMember(1).peerUrls, contact: { kind: 'refuses' } })]),
    }),
    expected: 'wait JoinTurn',
  },
  {
    behaviour: 'does not remove a member that responds at its own URL',
    view: aMemberView({ voters: aQuorum([aMember(0), aMember(1)]) }),
    expected: 'wait PeerMisdirected',
  },
  {
    behaviour: 'stays out if it is beyond the desired size',
    view: aNewcomer({ intent: anIntent({ replicas: 1 }) }),
    expected: 'stay-out ScaledAway',
  },
  {
    behaviour: 'stays out if the StatefulSet is being deleted',
    view: aNewcomer({ intent: anIntent({ statefulSetDeleting: true }) }),
    expected: 'stay-out ScaledAway',
  },
  {
    behaviour: 'does not join while the desired size is unknown',
    view: aNewcomer({ intent: unknown('the API server timed out') }),
    expected: 'wait IntentUnknown',
  },
  {
    behaviour: 'does not join while the record is unknown',
    view: aNewcomer({ record: unknown('the API server timed out') }),
    expected: 'wait FormationUnknown',
  },
  {
    behaviour: 'does not join while the record is absent',
    view: aNewcomer({ record: known('absent', NOW_MS) }),
    expected: 'wait FormationUnknown',
  },
];

/** Returns a member that uses https for peers, with a member list that still has http URLs. */
function overHttps(fields: Partial<MemberView>): MemberView {
  const voters = aQuorum([aMember(0), anUnstartedLearner(1)]);
  const self = aSelf({ names: { ...NAMES, peerScheme: 'https' } });
  return aMemberView({ self, voters, ...fields });
}
