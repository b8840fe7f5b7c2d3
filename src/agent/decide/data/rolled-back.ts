/**
 * Own data that is an old copy, as from a snapshot of the disk (F15). Its member has forgotten entries that it acknowledged, so
 * with one that lags it could elect a leader that lacks them. It counts as lost, and is never started.
 */
import { appliedBy, rolledBackFrom } from '../../../model/applied-note.ts';
import type { Decision } from '../../../model/decision.ts';
import type { MemberView } from '../../../model/member-view.ts';
import { wait } from '../because.ts';

/** What becomes of such a copy; undefined where nothing says that the data is one. */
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
  const from = rolledBackFrom(applied, volume.wal, logEnd);
  if (from === undefined) {
    return undefined;
  }
  const seen = `The volume was rolled back: its log ends at entry ${logEnd.index}, and member ${volume.wal.memberId} had applied entry ${from}.`;
  return view.voters.kind === 'linearizable'
    ? {
        kind: 'set-data-aside',
        stage: 'gated',
        reason: 'DataRolledBack',
        message: `${seen} A quorum serves without it, so the data is set aside and the member joins anew.`,
      }
    : wait(
        'gated',
        'QuorumLost',
        `${seen} It must not vote, and no quorum serves without it; changing nothing.`,
      );
}

/** Whether the end of the log can show that. */
export function mayBeRolledBack({ volume, applied }: MemberView): boolean {
  return (
    volume.kind === 'readable' &&
    volume.wal.kind === 'present' &&
    appliedBy(applied, volume.wal) !== undefined
  );
}
