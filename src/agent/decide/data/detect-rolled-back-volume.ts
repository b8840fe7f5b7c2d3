/**
 * Handles own data that was rolled back, for example to a disk snapshot (F15). The member has forgotten entries that it
 * acknowledged, so together with a lagging member it could elect a leader that lacks them. The data counts as lost and
 * is never started.
 */

import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import { rolledBackFrom } from '../../../model/applied-index-record.ts';
import { votersOf } from '../../../model/member.ts';
import { wait } from '../build-decisions.ts';

/** Returns the decision for rolled-back data, or undefined if there is no evidence of a rollback. */
export function decideRolledBack(view: MemberView): Decision | undefined {
  const { volume, applied, logEnd } = view;
  if (
    volume.kind !== 'readable' ||
    volume.wal.kind !== 'present' ||
    logEnd === undefined ||
    !('index' in logEnd)
  ) {
    return undefined;
  }

  const from =
    rolledBackFrom(applied, volume.wal, logEnd) ??
    (isOneOfTwoVoters(view) ? undefined : databaseAheadOf(view));
  if (from === undefined) {
    return undefined;
  }

  const seen = `The volume has lost writes, or was rolled back to an earlier state: its WAL ends at entry ${logEnd.index}, but member ${volume.wal.memberId} had applied entry ${from}.`;
  return view.voters.kind === 'linearizable'
    ? {
        kind: 'set-data-aside',
        stage: 'gated',
        reason: 'DataRolledBack',
        message: `${seen} The other members have a quorum, so the data is quarantined and the member rejoins as a new member.`,
      }
    : wait(
        'gated',
        'QuorumLost',
        `${seen} The member must not vote, and the other members have no quorum. etcd is not started, and the data is not changed.`,
      );
}

/** Returns the applied index of the stopped database if the WAL ends before it, as after a disk has ignored syncs. */
export function databaseAheadOf({ etcd, volume, logEnd }: MemberView): bigint | undefined {
  const index = etcd.kind === 'at-gate' && volume.kind === 'readable' ? volume.databaseIndex : undefined;
  return index !== undefined && logEnd !== undefined && 'index' in logEnd && logEnd.index < index
    ? index
    : undefined;
}

/**
 * A member that is catching up can apply entries before it has synced them. If the only other voter is running, that voter
 * has every committed entry and wins the election, for which it needs this member.
 */
function isOneOfTwoVoters({ voters }: MemberView): boolean {
  return voters.kind === 'local-list' && votersOf(voters.members).length === 2;
}
