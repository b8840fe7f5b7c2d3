import type { LeaveView } from '../../../../src/agent/decide/leave/prestop-decision-types.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { known, unknown } from '../../../../src/model/known-or-unknown-value.ts';
import { ORDINAL_MAX, ordinalsOf } from '../../../../src/model/member-names-and-urls.ts';
import type { Sibling } from '../../../../src/model/peer-pod-state.ts';
import { aLeaveView } from '../../../support/leave-view-fixture.ts';
import {
  aMember,
  aMemberView,
  anAnsweringAgent,
  anIntent,
  aQuorum,
  aSelf,
  aSibling,
  CLUSTER,
  formed,
  NOW_MS,
  running,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import type { LeaveCase } from '../leave/leave-table.ts';

const EMPTY = anAnsweringAgent({ stage: 'gated', isEmpty: true, findsNoVoter: true });

/** Returns the view of ordinal 0 after all three Pods were replaced, except for the `other` Pod. */
function aView(other?: Sibling, fields: Partial<MemberView> = {}): MemberView {
  const siblings = ordinalsOf(ORDINAL_MAX + 1).map((ordinal) =>
    aSibling(ordinal, ordinal < 3 ? { agent: EMPTY } : { pod: known({ kind: 'absent' }, NOW_MS) }),
  );
  return aMemberView({
    self: aSelf({ ordinal: 0, isEphemeral: true }),
    voters: { kind: 'silent', why: 'refused' },
    siblings: siblings.map((each) => (each.ordinal === other?.ordinal ? other : each)),
    ...fields,
  });
}

const hold = { generation: 1, by: 'recovery', members: [] };
const WAITS: Readonly<Record<string, MemberView>> = {
  'if it has persistent volumes': aView(undefined, { self: aSelf({ ordinal: 0 }) }),
  'for ordinal 0': aView(undefined, { self: aSelf({ ordinal: 1, isEphemeral: true }) }),
  'for an agent that does not respond': aView(aSibling(2, { agent: { kind: 'silent' } })),
  'for a Pod with data': aView(
    aSibling(2, { agent: anAnsweringAgent({ hasData: true, findsNoVoter: true }) }),
  ),
  'for a Pod that may bring data back from the quarantine': aView(
    aSibling(2, { agent: anAnsweringAgent({ isEmpty: true }) }),
  ),
  'for a Pod beyond the desired size': aView(aSibling(8)),
  'for a Pod whose existence is unknown': aView(aSibling(8, { pod: unknown('timed out') })),
  'during a recovery': aView(undefined, {
    record: known({ record: formed(), resourceVersion: '7', hold }, NOW_MS),
  }),
};

export const EPHEMERAL_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'starts empty after all Pods were replaced',
    view: aView(),
    expected: 'claim-seed EphemeralDataLost',
  },
  {
    behaviour: 'waits while a member of a deleted Pod still responds',
    view: aView(undefined, {
      voters: { kind: 'local-list', clusterId: CLUSTER, members: [], why: 'no leader' },
    }),
    expected: 'wait QuorumLost',
  },
  ...Object.entries(WAITS).map(([when, view]) => ({
    behaviour: `waits ${when}`,
    view,
    expected: 'wait PeersUnreachable' as const,
  })),
];

const oneOfTwo = (fields: Partial<LeaveView> = {}): LeaveView =>
  aLeaveView({
    self: aSelf({ isEphemeral: true }),
    etcd: running({ memberId: aMember(1).id }),
    voters: aQuorum([aMember(0), aMember(1)]),
    ...fields,
  });

export const EPHEMERAL_LEAVE_CASES: readonly LeaveCase[] = [
  { behaviour: 'one of two ephemeral voters loses its Pod', view: oneOfTwo(), expected: 'leave StillWanted' },
  {
    behaviour: 'one of two persistent voters loses its Pod',
    view: oneOfTwo({ self: aSelf() }),
    expected: 'stay StillWanted',
  },
  {
    behaviour: 'only the container of an ephemeral voter restarts',
    view: oneOfTwo({ intent: anIntent() }),
    expected: 'stay StillWanted',
  },
];
