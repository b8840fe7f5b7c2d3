import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import type { ContactedMember, PeerContact } from '../../../../src/model/member-list-query-result.ts';
import type { Sibling } from '../../../../src/model/peer-pod-state.ts';
import {
  aHistory,
  aMember,
  aMemberView,
  anAnsweringAgent,
  anUnstartedLearner,
  aQuorum,
  aSelf,
  aSibling,
  emptyVolume,
  memberId,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';

const HOUR_MS = 3_600_000;
const SILENT: PeerContact = { kind: 'silent' };
const UNRESOLVED: PeerContact = { kind: 'unresolved' };

/** Returns ordinal 2 as a registered learner that has never started, in a cluster with `others`. */
export function aRegistered(
  others: readonly ContactedMember[],
  waitedMs = 0,
  fields: Partial<MemberView> = {},
): MemberView {
  return aMemberView({
    self: aSelf({ ordinal: 2 }),
    volume: emptyVolume({ intent: { kind: 'join', memberId: memberId(2) } }),
    voters: aQuorum([...others, anUnstartedLearner(2)]),
    siblings: [aSibling(0), aSibling(1)],
    history: aHistory('registered', waitedMs),
    ...fields,
  });
}

const ON_3_5 = { self: aSelf({ ordinal: 2, etcdVersion: { major: 3, minor: 5, patch: 35 } }) } as const;

/** Returns a view in which ordinal 1 is also an unstarted learner, whose agent does or does not respond. */
function beforeMe(
  agent: 'silent' | 'answers',
  waitedMs: number,
  fields: Partial<ContactedMember> = {},
): MemberView {
  const siblings = [
    aSibling(0),
    aSibling(1, agent === 'silent' ? {} : { agent: anAnsweringAgent({ stage: 'registered' }) }),
  ];
  return aRegistered([aMember(0), anUnstartedLearner(1, fields)], waitedMs, { siblings });
}

/** Returns a view with an unstarted learner that has no ordinal in this StatefulSet. */
function withForeignLearner(): MemberView {
  const siblings = [aSibling(0), aSibling(1, { agent: anAnsweringAgent({ stage: 'gated' }) })];
  const stranger = anUnstartedLearner(1, { peerUrls: ['http://elsewhere:2380'] });
  return aRegistered([aMember(0), stranger], 0, { siblings });
}

/** Returns a view in which ordinal 1 is not listed, and its agent is in `stage`. */
function withUnlistedSibling(stage: 'joining' | 'gated' | 'registered', waitedMs: number): MemberView {
  const siblings = [aSibling(0), aSibling(1, { agent: anAnsweringAgent({ stage }) })];
  return aRegistered([aMember(0)], waitedMs, { siblings });
}

/** Returns a view in which ordinal 1 is not listed, and its agent times out. */
function withLateAgent(waitedMs: number): MemberView {
  const siblings = [aSibling(0), aSibling(1, { agent: { kind: 'silent', late: true } })];
  return aRegistered([aMember(0)], waitedMs, { siblings });
}

/** Returns a view in which ordinal 1 is listed, and its agent reports that it is joining. */
function withListedSibling(decides: string): MemberView {
  const agent: Sibling['agent'] = anAnsweringAgent({ stage: 'joining', decides });
  return aRegistered([aMember(0), aMember(1)], 0, { siblings: [aSibling(0), aSibling(1, { agent })] });
}

export const FIRST_START_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'starts when every other member answers',
    view: aRegistered([aMember(0), aMember(1)]),
    expected: 'start-joined Registered',
  },
  {
    behaviour: 'starts when a listed member refuses connections',
    view: aRegistered([aMember(0), aMember(1, { contact: { kind: 'refuses' } })]),
    expected: 'start-joined Registered',
  },
  {
    behaviour: 'never starts while a peer URL points to the wrong endpoint',
    view: aRegistered(
      [aMember(0), aMember(1, { contact: { kind: 'misdirected', why: 'it leads to me' } })],
      HOUR_MS,
    ),
    expected: 'wait PeerMisdirected',
  },
  {
    behaviour: 'waits for a peer that accepts connections but does not respond',
    view: aRegistered([aMember(0), aMember(1, { contact: SILENT })], TIMEOUTS_MS.peerNotAnswering - 1),
    expected: 'wait PeerNotAnswering',
  },
  {
    behaviour: 'waits for a peer whose name does not resolve',
    view: aRegistered([aMember(0), aMember(1, { contact: UNRESOLVED })], TIMEOUTS_MS.peerNotAnswering - 1),
    expected: 'wait PeerNotAnswering',
  },
  {
    behaviour: 'on 3.6, starts despite an unresponsive peer when waiting costs more than starting',
    view: aRegistered([aMember(0), aMember(1, { contact: SILENT })], TIMEOUTS_MS.peerNotAnswering),
    expected: 'start-joined Registered',
  },
  {
    behaviour: 'on 3.6, starts despite an unresolved peer when waiting costs more than starting',
    view: aRegistered([aMember(0), aMember(1, { contact: UNRESOLVED })], TIMEOUTS_MS.peerNotAnswering),
    expected: 'start-joined Registered',
  },
  {
    behaviour: 'on 3.5, never starts with an unresponsive peer, which would block it indefinitely',
    view: aRegistered([aMember(0), aMember(1, { contact: SILENT })], HOUR_MS, ON_3_5),
    expected: 'wait PeerNotAnswering',
  },
  {
    behaviour: 'on 3.5, starts despite an unresolved peer when waiting costs more than starting',
    view: aRegistered(
      [aMember(0), aMember(1, { contact: UNRESOLVED })],
      TIMEOUTS_MS.peerNotAnswering,
      ON_3_5,
    ),
    expected: 'start-joined Registered',
  },
  {
    behaviour: 'lets a lower learner whose agent is up start first',
    view: beforeMe('answers', TIMEOUTS_MS.startTurn - 1),
    expected: 'wait StartTurn',
  },
  {
    behaviour: 'stops waiting for a lower learner after the timeout',
    view: beforeMe('answers', TIMEOUTS_MS.startTurn),
    expected: 'start-joined Registered',
  },
  {
    behaviour: 'does not wait for a lower learner whose agent does not respond',
    view: beforeMe('silent', 0),
    expected: 'start-joined Registered',
  },
  {
    behaviour: 'does not wait for a lower learner that answers already',
    view: beforeMe('answers', 0, { contact: { kind: 'answers', etcdVersion: '3.6.16' } }),
    expected: 'start-joined Registered',
  },
  {
    behaviour: 'does not wait for a learner that has no ordinal in this StatefulSet',
    view: withForeignLearner(),
    expected: 'start-joined Registered',
  },
  ...([1, 3] as const).map((ordinal) => ({
    behaviour: `waits while the etcd of learner ${ordinal} is slow to open its peer port`,
    view: aRegistered([aMember(0), anUnstartedLearner(ordinal)], TIMEOUTS_MS.startTurn, {
      siblings: [aSibling(0), aSibling(ordinal, { agent: anAnsweringAgent({ stage: 'starting' }) })],
    }),
    expected: 'wait StartTurn' as const,
  })),
  {
    behaviour: 'does not wait for a higher learner',
    view: aRegistered([aMember(0), anUnstartedLearner(3)], 0, {
      siblings: [aSibling(0), aSibling(3, { agent: anAnsweringAgent({ stage: 'registered' }) })],
    }),
    expected: 'start-joined Registered',
  },
  {
    behaviour: 'lets a sibling register first, because that would change the member list during the start',
    view: withUnlistedSibling('joining', TIMEOUTS_MS.change - 1),
    expected: 'wait StartTurn',
  },
  {
    behaviour: 'stops waiting for a registration after the timeout',
    view: withUnlistedSibling('joining', TIMEOUTS_MS.change),
    expected: 'start-joined Registered',
  },
  {
    behaviour: 'waits when a sibling has registered since the list was read (F25)',
    view: withUnlistedSibling('registered', 0),
    expected: 'wait StartTurn',
  },
  {
    behaviour: 'waits briefly for a sibling whose agent times out (F25)',
    view: withLateAgent(TIMEOUTS_MS.lateAgent - 1),
    expected: 'wait StartTurn',
  },
  {
    behaviour: 'stops waiting for a sibling that never answers in time',
    view: withLateAgent(TIMEOUTS_MS.lateAgent),
    expected: 'start-joined Registered',
  },
  {
    behaviour: 'waits for a sibling that is about to remove its lost identity (F25)',
    view: withListedSibling('remove-lost-identity'),
    expected: 'wait StartTurn',
  },
  {
    behaviour: 'does not wait for a sibling that has registered a moment ago',
    view: withListedSibling('join-as-learner'),
    expected: 'start-joined Registered',
  },
  {
    behaviour: 'does not wait for a sibling that is not about to register',
    view: withUnlistedSibling('gated', 0),
    expected: 'start-joined Registered',
  },
  {
    behaviour: 'does not start when two Pods claim its name and the API knows the other one',
    view: aRegistered([aMember(0), aMember(1)], 0, {
      self: aSelf({ ordinal: 2, podUid: 'pod-of-yesterday' }),
    }),
    expected: 'wait PodSuperseded',
  },
];
