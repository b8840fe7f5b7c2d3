import type { HashCheck, MemberView } from '../../../../src/model/agent-observed-state.ts';
import { aHistory, NOW_MS } from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import { outvoting, witnesses } from './hash-comparison-cases.ts';
import { aLeadingView, COMPARED } from './leader-maintenance-tasks-cases.ts';

/** Returns a view in which etcd raised CORRUPT a minute ago, and the hashes were compared since with this result. */
function aCorruptView(hashCheck: Partial<HashCheck>): MemberView {
  const history = { corruptSinceMs: NOW_MS - 60_000, hashCheck: { ...COMPARED, ...hashCheck } };
  return aLeadingView(
    { history: aHistory('serving', 0, history) },
    { errors: ['memberID:161 alarm:CORRUPT '] },
  );
}

export const CORRUPT_ALARM_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'compares the hashes again, regardless of any result from before the alarm',
    view: aCorruptView({ checkedAtMs: NOW_MS - 60_001 }),
    expected: 'compare-hashes DataCorrupt',
  },
  {
    behaviour: 'reports the alarm while the hashes are compared',
    view: aCorruptView({ verdict: 'under-way' }),
    expected: 'wait DataCorrupt',
  },
  {
    behaviour: 'disarms the alarm when all voters agree',
    view: aCorruptView({ verdict: 'equal' }),
    expected: 'disarm-corrupt-alarm DataAgrees',
  },
  {
    behaviour: 'removes a follower whose data differs from the majority',
    view: { ...aCorruptView(outvoting(2)), siblings: witnesses() },
    expected: 'remove-orphan HashMismatch',
  },
  {
    behaviour: 'keeps the alarm and waits for manual intervention if no majority agrees',
    view: aCorruptView({ verdict: 'unequal' }),
    expected: 'wait DataCorrupt',
  },
];
