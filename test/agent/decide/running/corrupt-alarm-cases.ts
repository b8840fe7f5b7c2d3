import type { HashCheck, MemberView } from '../../../../src/model/member-view.ts';
import { clientUrlOf } from '../../../../src/model/naming.ts';
import { aHistory, NAMES, NOW_MS } from '../../../support/a-member-view.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aLeadingView, COMPARED } from './housekeeping-cases.ts';

/** etcd raised CORRUPT a minute ago, and hashes were compared since, with this verdict. */
function aCorruptView(hashCheck: Partial<HashCheck>): MemberView {
  const history = { corruptSinceMs: NOW_MS - 60_000, hashCheck: { ...COMPARED, ...hashCheck } };
  return aLeadingView(
    { history: aHistory('serving', 0, history) },
    { errors: ['memberID:161 alarm:CORRUPT '] },
  );
}

export const CORRUPT_ALARM_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'compares hashes anew, whatever was found before the alarm',
    view: aCorruptView({ checkedAtMs: NOW_MS - 60_001 }),
    expected: 'compare-hashes DataCorrupt',
  },
  {
    behaviour: 'says that nobody can read or write while they are compared',
    view: aCorruptView({ verdict: 'under-way' }),
    expected: 'wait DataCorrupt',
  },
  {
    behaviour: 'lifts the alarm once all voters agree',
    view: aCorruptView({ verdict: 'equal' }),
    expected: 'disarm-corrupt-alarm DataAgrees',
  },
  {
    behaviour: 'has a follower join anew whose data differs from that of a majority',
    view: aCorruptView({ verdict: 'unequal', odd: clientUrlOf(NAMES, 2) }),
    expected: 'remove-orphan HashMismatch',
  },
  {
    behaviour: 'lifts no alarm, and leaves it to a human, where no majority agrees',
    view: aCorruptView({ verdict: 'unequal' }),
    expected: 'wait DataCorrupt',
  },
];
