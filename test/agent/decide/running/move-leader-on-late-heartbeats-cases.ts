import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { aHistory, memberId, NOW_MS, running } from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import { COMPARED } from './leader-maintenance-tasks-cases.ts';
import { aViewWithDisks } from './move-leader-on-slow-disk-cases.ts';

const LONG_MS: number = TIMEOUTS_MS.leadership;

/** Returns ordinal 1, which has led two followers for `ledMs` and sent `late` late heartbeats within 10 s. */
export function aViewWithHeartbeats(late: number, ledMs = LONG_MS): MemberView {
  const leadingSinceMs = NOW_MS - ledMs;
  return {
    ...aViewWithDisks([1, 2], [1, 2], [1, 1]),
    lateHeartbeats: late,
    history: aHistory('serving', 0, { hashCheck: COMPARED, leadingSinceMs }),
  };
}

export const LATE_HEARTBEATS_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'transfers leadership if every tenth heartbeat is late',
    view: aViewWithHeartbeats(20),
    expected: 'hand-over HeartbeatsLate',
  },
  {
    behaviour: 'keeps leadership if fewer heartbeats are late',
    view: aViewWithHeartbeats(19),
    expected: 'settled Serving',
  },
  {
    behaviour: 'keeps a leadership that it got less than ten minutes ago',
    view: aViewWithHeartbeats(99, LONG_MS - 1),
    expected: 'settled Serving',
  },
  {
    behaviour: 'keeps leadership and warns if all other disks are slow',
    view: {
      ...aViewWithHeartbeats(20),
      siblings: aViewWithDisks([140, 150], undefined, [140, 150]).siblings,
    },
    expected: 'settled HeartbeatsLate',
  },
  {
    behaviour: 'does not warn after another member has become the leader',
    view: { ...aViewWithHeartbeats(20), etcd: running({ leaderId: memberId(0) }) },
    expected: 'settled Serving',
  },
];
