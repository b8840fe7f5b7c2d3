/**
 * Handles a blank WAL, in which nothing was ever committed. etcd creates its WAL before it writes the first entry,
 * which lists the members. A seed that is killed between these steps, about 25 ms after its start, restarts without
 * members and never elects itself (etcd-io/etcd#12578, measured on 3.5 to 3.7). A learner's WAL also starts blank, and
 * the leader fills it.
 */
import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { Wal } from '../../../model/member-volume-state.ts';
import { wait } from '../build-decisions.ts';
import { isMarkedAsFormed, isSeedOf, markerOf, recordOf } from '../startup/volume-data-ownership.ts';

/** Returns the decision for own data with a blank WAL, or undefined if etcd may start. */
export function decideWalWithoutCommits(
  view: MemberView,
  wal: Extract<Wal, { kind: 'present' }>,
): Decision | undefined {
  if (wal.isBlank !== true) {
    return undefined;
  }
  return isSeedInterrupted(view)
    ? {
        kind: 'set-data-aside',
        stage: 'forming',
        reason: 'SeedInterrupted',
        message: `etcd was killed before it wrote the first entry of cluster ${wal.clusterId}. No client has used that cluster, so no data is lost. Quarantining the blank WAL and creating the cluster again.`,
      }
    : decideLostLog(view, wal);
}

/**
 * Returns whether this member is the seed of a cluster that is still forming. Only then can a blank WAL be discarded
 * without a quorum, because no write has been acknowledged.
 */
function isSeedInterrupted(view: MemberView): boolean {
  const record = recordOf(view);
  const marker = markerOf(view);
  return (
    record?.phase === 'Forming' &&
    marker !== undefined &&
    isSeedOf(marker, record) &&
    !isMarkedAsFormed(marker, record)
  );
}

/**
 * Returns the decision for a blank WAL that may have lost its entries. A voter with a blank WAL has forgotten how it
 * voted (F11).
 */
function decideLostLog(
  { voters }: MemberView,
  { memberId }: Extract<Wal, { kind: 'present' }>,
): Decision | undefined {
  if (voters.kind !== 'linearizable') {
    return wait(
      'gated',
      'DataUnreadable',
      `The WAL of member ${memberId} is blank, and no quorum is available to confirm whether the member lost data. etcd is not started, and the data is not changed. Bring the other members back, or restore the volume or a snapshot.`,
    );
  }
  const listed = voters.members.find((member) => member.id === memberId);
  return listed === undefined || listed.isLearner
    ? undefined
    : {
        kind: 'set-data-aside',
        stage: 'gated',
        reason: 'DataUnreadable',
        message: `Member ${memberId} is a voter, but its WAL is blank. A quorum of the other members has all committed entries, so this member's data is quarantined and the member rejoins as a new member.`,
      };
}
