import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { known } from '../../../../src/model/known-or-unknown-value.ts';
import type { Sibling } from '../../../../src/model/peer-pod-state.ts';
import {
  aHistory,
  aMember,
  aMemberView,
  aQuorum,
  aSibling,
  CLUSTER,
  dataVolume,
  NOW_MS,
} from '../../../support/member-view-fixture.ts';
import { describeCases } from '../decision-case.ts';
import { aLearner } from './promotion-cases.ts';

function withoutAgent(ordinal: number): Sibling {
  const pod = { kind: 'present', podUid: '', address: '', running: true, deleting: false } as const;
  return aSibling(ordinal, { pod: known({ ...pod, hasNoAgent: true }, NOW_MS) });
}

const OLD_PODS = [withoutAgent(0), withoutAgent(2)];

/** Returns ordinal 1 with its own data, while only the peer ports of the members `listed` respond. */
function restarted(listed: readonly number[], fields: Partial<MemberView> = {}): MemberView {
  const members = listed.map((ordinal) => aMember(ordinal));
  return aMemberView({
    volume: dataVolume(),
    voters: { kind: 'local-list', clusterId: CLUSTER, members, why: 'no password yet' },
    siblings: OLD_PODS,
    ...fields,
  });
}

describeCases('a member among voters that have no agent', [
  {
    behaviour: 'is promoted when such a voter has opened its raft streams',
    view: aLearner({ siblings: OLD_PODS, sourceConnections: 2 }),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'is not promoted before that',
    view: aLearner({ siblings: OLD_PODS, sourceConnections: 1 }),
    expected: 'wait VoterCannotReachMe',
  },
  {
    behaviour: 'does not count connections if the Pod without an agent is no voter',
    view: aLearner({
      voters: aQuorum([aMember(0), aMember(1, { isLearner: true })]),
      siblings: [aSibling(0), withoutAgent(2)],
      sourceConnections: 2,
    }),
    expected: 'wait VoterCannotReachMe',
  },
  {
    behaviour: 'does not start data whose member the old preStop hook seems to have removed',
    view: restarted([0, 2]),
    expected: 'wait RemovedData',
  },
  {
    behaviour: 'starts that data if no quorum confirms the removal in time',
    view: restarted([0, 2], { history: aHistory('gated', TIMEOUTS_MS.unconfirmedRemoval) }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'starts its data immediately if it is still listed',
    view: restarted([0, 1, 2]),
    expected: 'resume OwnData',
  },
]);
