import { PATIENCE_MS } from '../../../../src/agent/decide/patience.ts';
import type { MemberView } from '../../../../src/model/member-view.ts';
import { aHistory, memberId, NOW_MS, running } from '../../../support/a-member-view.ts';
import type { DecisionCase } from '../decision-case.ts';
import { COMPARED } from './housekeeping-cases.ts';
import { aViewWithDisks } from './slow-disk-cases.ts';

const LONG_MS: number = PATIENCE_MS.leadership;

/** Ordinal 1 has led two followers for `ledMs`, and sent them `late` heartbeats late within 10 s. */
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
    behaviour: 'hands leadership over where every tenth is late',
    view: aViewWithHeartbeats(20),
    expected: 'hand-over HeartbeatsLate',
  },
  {
    behaviour: 'keeps leadership where fewer are',
    view: aViewWithHeartbeats(19),
    expected: 'settled Serving',
  },
  {
    behaviour: 'keeps a leadership that it got less than ten minutes ago',
    view: aViewWithHeartbeats(99, LONG_MS - 1),
    expected: 'settled Serving',
  },
  {
    behaviour: 'keeps leadership, and says so, where every other disk is slow',
    view: {
      ...aViewWithHeartbeats(20),
      siblings: aViewWithDisks([140, 150], undefined, [140, 150]).siblings,
    },
    expected: 'settled HeartbeatsLate',
  },
  {
    behaviour: 'says nothing once another one leads',
    view: { ...aViewWithHeartbeats(20), etcd: running({ leaderId: memberId(0) }) },
    expected: 'settled Serving',
  },
];
