import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import type { HashCheck, MemberView } from '../../../../src/model/agent-observed-state.ts';
import { known, unknown } from '../../../../src/model/known-or-unknown-value.ts';
import type { EtcdStatus } from '../../../../src/model/local-etcd-state.ts';
import type { ContactedMember } from '../../../../src/model/member-list-query-result.ts';
import type { Sibling } from '../../../../src/model/peer-pod-state.ts';
import {
  aHistory,
  aMember,
  aMemberView,
  anIntent,
  anUnstartedLearner,
  aQuorum,
  aSibling,
  dataVolume,
  formed,
  memberId,
  NOW_MS,
  recorded,
  running,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';

const DOWN: Partial<ContactedMember> = { contact: { kind: 'refuses' } };
const NO_POD: Partial<Sibling> = { pod: known({ kind: 'absent' }, NOW_MS) };
const UNPLACED_POD: Partial<Sibling> = {
  pod: known({ kind: 'present', podUid: 'pod-2b', address: '', running: false, deleting: false }, NOW_MS),
};
const UNKNOWN_POD: Partial<Sibling> = { pod: unknown('the API server timed out') };

/** The result of a hash comparison of the voters in `aLeadingView`. */
export const COMPARED: HashCheck = { membershipKey: 'a0,a1,a2', verdict: 'equal', checkedAtMs: NOW_MS };

/** Returns ordinal 1 as the leader of three responding voters with equal hashes. */
export function aLeadingView(
  fields: Partial<MemberView> = {},
  status: Partial<EtcdStatus> = {},
  hashCheck: Partial<HashCheck> = {},
): MemberView {
  return aMemberView({
    volume: dataVolume(),
    etcd: running({ leaderId: memberId(1), ...status }),
    record: recorded(formed()),
    voters: aQuorum([aMember(1), aMember(0), aMember(2)]),
    siblings: [aSibling(0), aSibling(2)],
    history: aHistory('serving', 0, { hashCheck: { ...COMPARED, ...hashCheck } }),
    ...fields,
  });
}

/** Returns the leading view, scaled to `replicas`, with `member` and `pod` applied to ordinal 2. */
function shrunkTo(
  replicas: number,
  member: Partial<ContactedMember>,
  pod: Partial<Sibling>,
  fields: Partial<MemberView> = {},
): MemberView {
  return aLeadingView({
    intent: anIntent({ replicas }),
    voters: aQuorum([aMember(1), aMember(0), aMember(2, member)]),
    siblings: [aSibling(0), aSibling(2, pod)],
    ...fields,
  });
}

/** Returns the leading view in which ordinal 2 was registered `sinceMs` ago and has not started. */
function withUnstartedLearner(
  sinceMs: number | undefined,
  pod: Partial<Sibling>,
  member: Partial<ContactedMember> = {},
  voter: Partial<ContactedMember> = {},
): MemberView {
  const idleSinceMs = new Map(sinceMs === undefined ? [] : [[memberId(2), NOW_MS - sinceMs]]);
  const hashCheck: HashCheck = { ...COMPARED, membershipKey: 'a0,a1' };
  return aLeadingView({
    voters: aQuorum([aMember(1), aMember(0, voter), anUnstartedLearner(2, member)]),
    siblings: [aSibling(0), aSibling(2, pod)],
    history: aHistory('serving', 0, { idleSinceMs, hashCheck }),
  });
}

const SILENT_LEARNER: Partial<ContactedMember> = { isLearner: true, ...DOWN };

/** Returns the leading view in which ordinal 2 is a started learner that has long been unresponsive. */
function withUnresponsiveLearner(maxLearners: number, fields: Partial<MemberView> = {}): MemberView {
  const idleSinceMs = new Map([[memberId(2), NOW_MS - TIMEOUTS_MS.silentLearner]]);
  return aLeadingView({
    intent: anIntent({ replicas: 4 }),
    record: recorded(formed({ maxLearners })),
    voters: aQuorum([aMember(1), aMember(0), aMember(2, SILENT_LEARNER)]),
    siblings: [aSibling(0), aSibling(2), aSibling(3)],
    history: aHistory('serving', 0, { idleSinceMs, hashCheck: { ...COMPARED, membershipKey: 'a0,a1' } }),
    ...fields,
  });
}

export const HOUSEKEEPING_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'has nothing to do in a healthy cluster',
    view: aLeadingView(),
    expected: 'settled Serving',
  },
  {
    behaviour: 'does not conclude from a late answer of its own etcd that the quorum is lost',
    view: aLeadingView({ voters: { kind: 'silent', why: 'no answer in time' } }),
    expected: 'wait EtcdUnresponsive',
  },
  {
    behaviour: 'changes nothing during an election',
    view: aLeadingView({ voters: aQuorum([aMember(1)], { leader: null }) }),
    expected: 'wait NoLeader',
  },
  // Members beyond the desired size
  {
    behaviour: 'removes a member beyond the desired size whose Pod is gone',
    view: shrunkTo(2, DOWN, NO_POD),
    expected: 'remove-orphan OrphanedMember',
  },
  {
    behaviour: 'keeps a member beyond the desired size whose Pod still exists',
    view: shrunkTo(2, DOWN, {}),
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'keeps a member beyond the desired size whose Pod is unknown',
    view: shrunkTo(2, DOWN, UNKNOWN_POD),
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'keeps a member beyond the desired size whose Pod was not queried',
    view: shrunkTo(2, DOWN, NO_POD, { siblings: [] }),
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'keeps a member below the desired size whose Pod is gone',
    view: shrunkTo(3, DOWN, NO_POD),
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'removes no member from a hibernating cluster (size 0)',
    view: shrunkTo(0, DOWN, NO_POD),
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'removes no member from a StatefulSet that is being deleted',
    view: shrunkTo(2, DOWN, NO_POD, { intent: anIntent({ replicas: 2, statefulSetDeleting: true }) }),
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'removes no member while the desired size is unknown',
    view: shrunkTo(2, DOWN, NO_POD, { intent: unknown('the API server timed out') }),
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'never removes itself',
    view: aLeadingView({
      intent: anIntent({ replicas: 1 }),
      siblings: [aSibling(0), aSibling(1, NO_POD), aSibling(2)],
    }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'does not remove a member that has no ordinal in this StatefulSet',
    view: shrunkTo(2, { ...DOWN, peerUrls: ['http://elsewhere:2380'] }, NO_POD),
    expected: 'wait MemberUnhealthy',
  },
  // Learners that never started
  {
    behaviour: 'waits for a registered learner that has a Pod',
    view: withUnstartedLearner(TIMEOUTS_MS.unstartedWithPod - 1, {}),
    expected: 'wait AwaitingLearner',
  },
  {
    behaviour: 'frees the slot of a learner that never started though it has a Pod',
    view: withUnstartedLearner(TIMEOUTS_MS.unstartedWithPod, {}),
    expected: 'remove-orphan LearnerNeverStarted',
  },
  {
    behaviour: 'gives a registered learner without a Pod less time',
    view: withUnstartedLearner(TIMEOUTS_MS.unstartedWithoutPod - 1, NO_POD),
    expected: 'wait AwaitingLearner',
  },
  {
    behaviour: 'frees the slot of a learner that never started and has no Pod',
    view: withUnstartedLearner(TIMEOUTS_MS.unstartedWithoutPod, NO_POD),
    expected: 'remove-orphan LearnerNeverStarted',
  },
  {
    behaviour: 'gives a learner whose Pod is unknown the longer time',
    view: withUnstartedLearner(TIMEOUTS_MS.unstartedWithPod - 1, UNKNOWN_POD),
    expected: 'wait AwaitingLearner',
  },
  {
    behaviour: 'counts the time of a learner from when it first saw it',
    view: withUnstartedLearner(undefined, NO_POD),
    expected: 'wait AwaitingLearner',
  },
  {
    behaviour: 'keeps a learner that answers, though its name is not published yet',
    view: withUnstartedLearner(
      TIMEOUTS_MS.unstartedWithPod,
      {},
      {
        contact: { kind: 'answers', etcdVersion: '3.6.16' },
      },
    ),
    expected: 'wait AwaitingLearner',
  },
  {
    behaviour: 'reports an unhealthy voter before an unstarted learner',
    view: withUnstartedLearner(0, {}, {}, DOWN),
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'keeps a learner that has no ordinal in this StatefulSet',
    view: withUnstartedLearner(TIMEOUTS_MS.unstartedWithPod, {}, { peerUrls: [] }),
    expected: 'wait AwaitingLearner',
  },
  {
    behaviour: 'frees the slot of a learner whose new Pod is not scheduled',
    view: withUnstartedLearner(TIMEOUTS_MS.unstartedWithoutPod, UNPLACED_POD),
    expected: 'remove-orphan LearnerNeverStarted',
  },
  // Learners that have run
  {
    behaviour: 'frees the only slot of an unresponsive learner while another member waits for it',
    view: withUnresponsiveLearner(1),
    expected: 'remove-orphan LearnerSilent',
  },
  {
    behaviour: 'keeps an unresponsive learner while there are slots for others',
    view: withUnresponsiveLearner(8),
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'keeps an unresponsive learner if no other member needs its slot',
    view: withUnresponsiveLearner(1, { intent: anIntent({ replicas: 3 }) }),
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'keeps an unresponsive learner while the desired size is unknown',
    view: withUnresponsiveLearner(1, { intent: unknown('the API server timed out') }),
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'keeps a learner that has been unresponsive for less than a restart takes',
    view: withUnresponsiveLearner(1, { history: aHistory('serving', 0) }),
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'keeps an unresponsive voter, even if other members are waiting',
    view: withUnresponsiveLearner(1, { voters: aQuorum([aMember(1), aMember(0), aMember(2, DOWN)]) }),
    expected: 'wait MemberUnhealthy',
  },
  // Health and alarms
  {
    behaviour: 'reports a member that does not respond',
    view: aLeadingView({ voters: aQuorum([aMember(1), aMember(0, DOWN), aMember(2)]) }),
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'ignores the probe of its own peer port',
    view: aLeadingView({
      voters: aQuorum([aMember(1, { contact: { kind: 'silent' } }), aMember(0), aMember(2)]),
    }),
    expected: 'settled Serving',
  },
];
