import { LEAVE_UNSEEN_MAX_MS } from '../../../../src/agent/decide/leave/decide-prestop-action.ts';
import type {
  LeaveReason,
  LeaveVerdict,
  LeaveView,
} from '../../../../src/agent/decide/leave/prestop-decision-types.ts';
import { LEAVE_TURN_MAX_MS } from '../../../../src/agent/decide/leave/scale-down.ts';
import type { Intent } from '../../../../src/model/agent-observed-state.ts';
import { type Known, unknown } from '../../../../src/model/known-or-unknown-value.ts';
import type { LocalEtcd } from '../../../../src/model/local-etcd-state.ts';
import type { PeerContact, VotersReport } from '../../../../src/model/member-list-query-result.ts';
import { keysOf } from '../../../support/keys-of.ts';
import { aLeaveView, LEAVE_BUDGET_MS, ledBy } from '../../../support/leave-view-fixture.ts';
import {
  AT_GATE,
  aMember,
  anIntent,
  CLUSTER,
  FOREIGN_CLUSTER,
  memberId,
  NOW_MS,
  running,
  STARTING,
} from '../../../support/member-view-fixture.ts';

/** The kind and the reason of a verdict. */
export type ExpectedVerdict = `${LeaveVerdict['kind']} ${LeaveReason}`;

/** A view of the preStop hook and its expected verdict. */
export type LeaveCase = {
  readonly behaviour: string;
  readonly view: LeaveView;
  readonly expected: ExpectedVerdict;
};

const ETCDS = {
  absent: { kind: 'absent' },
  'at the gate': AT_GATE,
  starting: STARTING,
  'starting and alive': { kind: 'starting', sinceMs: NOW_MS, alive: true, hasLeader: false },
  unresponsive: { kind: 'unresponsive' },
  running: running({ memberId: memberId(2) }),
} as const satisfies Record<string, LocalEtcd>;

const DELETED = { uid: 'pod-1', deleting: true } as const;
const SCALED_DOWN = { replicas: 2, ownPod: DELETED } as const;

const INTENTS = {
  unknown: unknown('the API server timed out'),
  'scaled down': anIntent(SCALED_DOWN),
  'scaled down, my Pod not deleted': anIntent({ ...SCALED_DOWN, ownPod: { uid: 'pod-1', deleting: false } }),
  'scaled down, no Pod of my name': anIntent({ ...SCALED_DOWN, ownPod: null }),
  'scaled down, another Pod of my name': anIntent({
    ...SCALED_DOWN,
    ownPod: { uid: 'pod-9', deleting: true },
  }),
  'within the desired size': anIntent({ replicas: 3, ownPod: DELETED }),
  'scaled to 0': anIntent({ replicas: 0, ownPod: DELETED }),
  'set deleted': anIntent({ ...SCALED_DOWN, statefulSetDeleting: true }),
  'set deleted, scaled to 0': anIntent({ replicas: 0, ownPod: DELETED, statefulSetDeleting: true }),
} as const satisfies Record<string, Known<Intent>>;

const REFUSES: PeerContact = { kind: 'refuses' };
const ME_LEARNING = aMember(2, { isLearner: true });
const ALL = [aMember(0), aMember(1), aMember(2)];
const OTHERS_DOWN = [aMember(0, { contact: REFUSES }), aMember(1, { contact: REFUSES }), aMember(2)];

const VOTERS = {
  unasked: { kind: 'unasked' },
  silent: { kind: 'silent', why: 'connection refused' },
  foreign: { kind: 'foreign', clusterId: FOREIGN_CLUSTER, from: 'http://x:2380' },
  'local list': { kind: 'local-list', clusterId: CLUSTER, members: ALL, why: 'no leader' },
  'during an election': { ...withoutLeader(), members: ALL },
  'another leads': ledBy(0, ALL),
  'I lead': ledBy(2, ALL),
  'I lead, the others are down': ledBy(2, OTHERS_DOWN),
  'another leads, a voter that stays is down': ledBy(0, [
    aMember(0),
    aMember(1, { contact: REFUSES }),
    aMember(2),
  ]),
  'I lead alone': ledBy(2, [aMember(2)]),
  'I am a learner': ledBy(0, [aMember(0), aMember(1), ME_LEARNING]),
  'I am a learner, a voter is down': ledBy(0, [aMember(0), aMember(1, { contact: REFUSES }), ME_LEARNING]),
  'a higher member leaves too': ledBy(0, [...ALL, aMember(3)]),
  'a higher member that is down leaves too': ledBy(0, [...ALL, aMember(3, { contact: REFUSES })]),
  'do not list me': ledBy(0, [aMember(0), aMember(1)]),
} as const satisfies Record<string, VotersReport>;

const TIMES = {
  'just called': 0,
  'waited for long': Math.max(LEAVE_UNSEEN_MAX_MS, LEAVE_TURN_MAX_MS),
  'out of time': LEAVE_BUDGET_MS,
} as const satisfies Record<string, number>;

type EtcdState = keyof typeof ETCDS;
type IntentState = keyof typeof INTENTS;
type VotersState = keyof typeof VOTERS;
type Time = keyof typeof TIMES;

/** A string cell applies to all values of the remaining dimensions. */
type ByTime = ExpectedVerdict | Readonly<Record<Time, ExpectedVerdict>>;
type ByVoters = ByTime | { readonly voters: Readonly<Record<VotersState, ByTime>> };
type ByIntent = ByVoters | { readonly intents: Readonly<Record<IntentState, ByVoters>> };

const OUT_OF_TIME = 'stay DeadlineReached';

function always(verdict: ExpectedVerdict): ByTime {
  return { 'just called': verdict, 'waited for long': verdict, 'out of time': OUT_OF_TIME };
}

function retryBriefly(reason: LeaveReason): ByTime {
  return {
    'just called': `look-again ${reason}`,
    'waited for long': `stay ${reason}`,
    'out of time': OUT_OF_TIME,
  };
}

/**
 * Returns the cells for a restart: a leader transfers leadership if another voter can take over, and other members do
 * nothing.
 */
function stayAndHandOver(reason: LeaveReason): ByVoters {
  const stay = always(`stay ${reason}`);
  return {
    voters: {
      unasked: stay,
      silent: stay,
      foreign: stay,
      'local list': stay,
      'during an election': stay,
      'another leads': stay,
      'I lead': always(`move-leader ${reason}`),
      'I lead, the others are down': stay,
      'another leads, a voter that stays is down': stay,
      'I lead alone': stay,
      'I am a learner': stay,
      'I am a learner, a voter is down': stay,
      'a higher member leaves too': stay,
      'a higher member that is down leaves too': stay,
      'do not list me': stay,
    },
  };
}

const LEAVE = always('leave ScaledAway');

const DEPARTURE: ByVoters = {
  voters: {
    unasked: always('look-again QuorumLost'),
    silent: always('look-again QuorumLost'),
    foreign: always('look-again QuorumLost'),
    'local list': always('look-again QuorumLost'),
    'during an election': always('look-again QuorumLost'),
    'another leads': LEAVE,
    'I lead': always('move-leader LeadingStill'),
    'I lead, the others are down': always('look-again QuorumAtRisk'),
    'another leads, a voter that stays is down': always('look-again QuorumAtRisk'),
    'I lead alone': always('look-again LastVoter'),
    'I am a learner': LEAVE,
    'I am a learner, a voter is down': LEAVE,
    'a higher member leaves too': {
      'just called': 'look-again LeaveTurn',
      'waited for long': 'leave ScaledAway',
      'out of time': OUT_OF_TIME,
    },
    'a higher member that is down leaves too': LEAVE,
    'do not list me': always('already-gone AlreadyGone'),
  },
};

/** `leaving` applies if the member must leave or the desired size is unknown. `staying` applies otherwise. */
function unanswered(leaving: ByTime, staying: ByTime): ByIntent {
  return {
    intents: {
      unknown: leaving,
      'scaled down': leaving,
      'scaled down, my Pod not deleted': staying,
      'scaled down, no Pod of my name': staying,
      'scaled down, another Pod of my name': staying,
      'within the desired size': staying,
      'scaled to 0': staying,
      'set deleted': staying,
      'set deleted, scaled to 0': staying,
    },
  };
}

const UNSEEN = unanswered(retryBriefly('EtcdNotRunning'), always('stay EtcdNotRunning'));
/** The volume holds the member's data, so etcd is about to start. */
const ABOUT_TO_RUN = unanswered(always('look-again EtcdNotRunning'), always('stay EtcdNotRunning'));
const SLOW = unanswered(always('look-again EtcdUnresponsive'), always('stay EtcdUnresponsive'));

const TABLE: Readonly<Record<EtcdState, ByIntent>> = {
  absent: UNSEEN,
  'at the gate': ABOUT_TO_RUN,
  starting: ABOUT_TO_RUN,
  'starting and alive': SLOW,
  unresponsive: unanswered(always('look-again EtcdUnresponsive'), retryBriefly('EtcdUnresponsive')),
  running: {
    intents: {
      unknown: always('look-again IntentUnknown'),
      'scaled down': DEPARTURE,
      'scaled down, my Pod not deleted': stayAndHandOver('PodNotDeleted'),
      'scaled down, no Pod of my name': stayAndHandOver('PodNotDeleted'),
      'scaled down, another Pod of my name': stayAndHandOver('PodNotDeleted'),
      'within the desired size': stayAndHandOver('StillWanted'),
      'scaled to 0': always('stay Hibernation'),
      'set deleted': always('stay SetDeleted'),
      'set deleted, scaled to 0': always('stay SetDeleted'),
    },
  },
};

/**
 * Returns the full decision table of the preStop hook: etcd state × desired state × voters' report × time waited. The
 * types require every cell, so a new state cannot be forgotten.
 */
export function leaveCases(): readonly LeaveCase[] {
  return keysOf(ETCDS).flatMap((etcd) =>
    keysOf(INTENTS).flatMap((intent) =>
      keysOf(VOTERS).flatMap((voters) =>
        keysOf(TIMES).map((time) => ({
          behaviour: `etcd ${etcd}, ${intent}, voters: ${voters}, ${time}`,
          view: aLeaveView({
            etcd: ETCDS[etcd],
            intent: INTENTS[intent],
            voters: VOTERS[voters],
            nowMs: NOW_MS + TIMES[time],
          }),
          expected: cellOf(TABLE[etcd], intent, voters, time),
        })),
      ),
    ),
  );
}

function cellOf(byIntent: ByIntent, intent: IntentState, voters: VotersState, time: Time): ExpectedVerdict {
  const byVoters =
    typeof byIntent === 'object' && 'intents' in byIntent ? byIntent.intents[intent] : byIntent;
  const byTime = typeof byVoters === 'object' && 'voters' in byVoters ? byVoters.voters[voters] : byVoters;
  return typeof byTime === 'string' ? byTime : byTime[time];
}

function withoutLeader(): Extract<VotersReport, { kind: 'linearizable' }> {
  return { kind: 'linearizable', clusterId: CLUSTER, members: [], leader: null, observedAtMs: NOW_MS };
}
