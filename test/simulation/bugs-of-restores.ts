/** Mistakes on the way back from a restore or with an old copy, each put into the shipped decision table. */

import { decideRolledBack } from '../../src/agent/decide/data/rolled-back.ts';
import { decide } from '../../src/agent/decide/decide.ts';
import { versionedRecordOf } from '../../src/agent/decide/startup/ownership.ts';
import type { Decision } from '../../src/model/decision.ts';
import { known } from '../../src/model/known.ts';
import type { MemberView } from '../../src/model/member-view.ts';
import { deciding, type HistoricBug } from './historic-bug.ts';
import { GIVEN_UP, GIVEN_UP_UNHEARD, HELD, ROLLED_BACK } from './themes.ts';

export const BUGS_OF_RESTORES: readonly HistoricBug[] = [
  deciding(
    'takes its old data for foreign after a restore was given up',
    ['converges', 'quorumLostNoChange', 'noLastCopyLost'],
    GIVEN_UP,
    missesTheNote,
  ),
  deciding(
    'joins anew beside its old data after a restore was given up',
    ['converges', 'noLeaveUnscaled'],
    GIVEN_UP,
    overlooksCopies,
  ),
  deciding(
    'goes back to its old data while the restored data still takes writes',
    ['oneClusterId'],
    GIVEN_UP_UNHEARD,
    goesBackAtOnce,
  ),
  deciding('starts etcd although a recovery has it wait', ['quorumLostNoChange'], HELD, doesNotWait),
  deciding('starts a volume that was rolled back (F15)', ['writesSurvive'], ROLLED_BACK, (view) =>
    decide({ ...view, applied: undefined }),
  ),
  deciding(
    'puts a volume that was rolled back away without a quorum',
    ['quorumLostNoChange', 'noLastCopyLost'],
    ROLLED_BACK,
    dropsOldCopy,
  ),
];

/** "Another generation is another cluster." */
function missesTheNote(view: MemberView): Decision {
  const versioned = versionedRecordOf(view);
  if (versioned === undefined) {
    return decide(view);
  }
  const { dataReturn: _unread, ...record } = versioned;
  return decide({ ...view, record: known(record, view.nowMs) });
}

/** "What lies in quarantine is for people." */
function overlooksCopies(view: MemberView): Decision {
  if (view.volume.kind !== 'readable') {
    return decide(view);
  }
  const { discarded: _unseen, ...volume } = view.volume;
  return decide({ ...view, volume });
}

/** "The record says so, hence it is so everywhere." */
function goesBackAtOnce(view: MemberView): Decision {
  const decision = decide(view);
  return decision.reason === 'RestoredDataServes'
    ? decide({ ...view, siblings: [], voters: { kind: 'silent', why: 'not asked' } })
    : decision;
}

/** "Own data waits for nobody." */
function doesNotWait(view: MemberView): Decision {
  const versioned = versionedRecordOf(view);
  if (versioned === undefined) {
    return decide(view);
  }
  const { hold: _unread, ...record } = versioned;
  return decide({ ...view, record: known(record, view.nowMs) });
}

/** "An old copy is worth nothing." */
function dropsOldCopy(view: MemberView): Decision {
  const decision = decide(view);
  return decision.kind === 'wait' && decideRolledBack(view) !== undefined
    ? { kind: 'set-data-aside', stage: 'gated', reason: 'DataRolledBack', message: decision.message }
    : decision;
}
