/** Bugs in restore rollbacks and with rolled-back volumes, each injected into the production decision function. */

import { decideRolledBack } from '../../src/agent/decide/data/detect-rolled-back-volume.ts';
import { decide } from '../../src/agent/decide/decide.ts';
import { versionedRecordOf } from '../../src/agent/decide/startup/volume-data-ownership.ts';
import type { Decision } from '../../src/model/agent-decision.ts';
import type { MemberView } from '../../src/model/agent-observed-state.ts';
import { known } from '../../src/model/known-or-unknown-value.ts';
import {
  FENCED,
  FENCED_WITHOUT_API,
  RESTORE_ROLLBACK,
  RESTORE_ROLLBACK_WHILE_PAUSED,
  ROLLED_BACK,
} from './fault-profiles.ts';
import { decisionBug, type HistoricBug } from './historic-bug.ts';

export const RESTORE_BUGS: readonly HistoricBug[] = [
  decisionBug(
    'treats its previous data as foreign after a restore was rolled back',
    ['converges', 'quorumLostNoChange', 'noLastCopyLost'],
    RESTORE_ROLLBACK,
    ignoresRollbackRecord,
  ),
  decisionBug(
    'rejoins as a new member although it has its previous data after a restore was rolled back',
    ['converges', 'noLeaveUnscaled'],
    RESTORE_ROLLBACK,
    ignoresDiscardedData,
  ),
  decisionBug(
    'returns to its previous data while the restored cluster still accepts writes',
    ['oneClusterId'],
    RESTORE_ROLLBACK_WHILE_PAUSED,
    rollsBackImmediately,
  ),
  decisionBug(
    'starts etcd although a recovery has fenced the member',
    ['quorumLostNoChange'],
    FENCED,
    ignoresFence,
  ),
  decisionBug(
    'forgets the fence while the API server is down',
    ['quorumLostNoChange'],
    FENCED_WITHOUT_API,
    (view) => decide({ ...view, history: { ...view.history, isFenced: false } }),
  ),
  decisionBug('starts a volume that was rolled back (F15)', ['writesSurvive'], ROLLED_BACK, (view) =>
    decide({ ...view, applied: undefined }),
  ),
  decisionBug(
    'quarantines a rolled-back volume without a quorum',
    ['quorumLostNoChange', 'noLastCopyLost'],
    ROLLED_BACK,
    dropsOldCopy,
  ),
];

/** Ignores the rollback record, and so treats another generation as another cluster. */
function ignoresRollbackRecord(view: MemberView): Decision {
  const versioned = versionedRecordOf(view);
  if (versioned === undefined) {
    return decide(view);
  }
  const { dataReturn: _unread, ...record } = versioned;
  return decide({ ...view, record: known(record, view.nowMs) });
}

/** Ignores the data that a restore moved to quarantine. */
function ignoresDiscardedData(view: MemberView): Decision {
  if (view.volume.kind !== 'readable') {
    return decide(view);
  }
  const { discarded: _unseen, ...volume } = view.volume;
  return decide({ ...view, volume });
}

/** Trusts the rollback record without checking whether any member still serves the restored data. */
function rollsBackImmediately(view: MemberView): Decision {
  const decision = decide(view);
  return decision.reason === 'RestoredDataServes'
    ? decide({ ...view, siblings: [], voters: { kind: 'silent', why: 'not queried' } })
    : decision;
}

/** Ignores the fence record. */
function ignoresFence(view: MemberView): Decision {
  const versioned = versionedRecordOf(view);
  if (versioned === undefined) {
    return decide(view);
  }
  const { hold: _unread, ...record } = versioned;
  return decide({ ...view, record: known(record, view.nowMs) });
}

/** Quarantines rolled-back data instead of waiting for a quorum. */
function dropsOldCopy(view: MemberView): Decision {
  const decision = decide(view);
  return decision.kind === 'wait' && decideRolledBack(view) !== undefined
    ? { kind: 'set-data-aside', stage: 'gated', reason: 'DataRolledBack', message: decision.message }
    : decision;
}
