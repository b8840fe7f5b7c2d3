/**
 * Handles the data of a member that was removed from the cluster. Such data is never started (F17). etcd never reuses a
 * member ID, so one linearizable member list without the member is permanent proof. If the data stays on the volume,
 * the marker records the removal, because no quorum may be reachable in time at the next start.
 */
import type { Decision } from '../../../model/agent-decision.ts';
import { type MemberView, waitedMs } from '../../../model/agent-observed-state.ts';
import type { EtcdId } from '../../../model/member.ts';
import type { Wal } from '../../../model/member-volume-state.ts';
import { lacksAgent } from '../../../model/peer-pod-state.ts';
import type { Marker } from '../../../model/volume-identity-marker.ts';
import { stayOut, wait, writeMarker } from '../build-decisions.ts';
import { findQuorum } from '../membership/find-quorum-and-leader.ts';
import { markerOf } from '../startup/volume-data-ownership.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';

/** Returns the decision for own data whose member was removed, or undefined if there is no evidence of a removal. */
export function decideRemovedData(
  view: MemberView,
  wal: Extract<Wal, { kind: 'present' }>,
): Decision | undefined {
  const marker = markerOf(view);
  const isMarked = isMarkedAsRemoved(marker, wal.memberId);
  if (view.voters.kind !== 'linearizable') {
    return isMarked && !isStillListedLocally(view, wal.memberId)
      ? waitForVoters(view, wal.memberId)
      : waitForProofOfRemoval(view, wal.memberId);
  }
  if (!view.voters.members.some((member) => member.id === wal.memberId)) {
    return handleRemovedData(view, wal, isMarked ? undefined : marker);
  }
  return isMarked && marker !== undefined ? clearRemovalMark(marker, wal.memberId) : undefined;
}

/** The Pods of another chart can remove their members when they stop, and leave no mark in the marker. */
function waitForProofOfRemoval(view: MemberView, memberId: EtcdId): Decision | undefined {
  const isUnlisted = view.voters.kind === 'local-list' && !isStillListedLocally(view, memberId);
  return isUnlisted &&
    view.siblings.some(lacksAgent) &&
    waitedMs(view, 'gated') < TIMEOUTS_MS.unconfirmedRemoval
    ? wait(
        'gated',
        'RemovedData',
        `A voter no longer lists member ${memberId}. Waiting briefly for a quorum to confirm the removal.`,
      )
    : undefined;
}

/** Returns whether the marker records that this member was removed. */
export function isMarkedAsRemoved(marker: Marker | undefined, memberId: EtcdId): boolean {
  return marker?.removedMember === memberId;
}

/**
 * Returns the decision to record in the marker that `memberId` was removed. A quorum must have confirmed the removal.
 */
export function markRemoval(marker: Marker, memberId: EtcdId): Decision {
  const message = `Member ${memberId} has been removed from the cluster. Recording the removal in the marker file on the volume.`;
  return writeMarker({ ...marker, removedMember: memberId }, 'gated', 'RemovedData', message);
}

/**
 * Quarantines the data, or records the removal if the data stays. `unmarked` is the marker if it does not record the
 * removal yet.
 */
function handleRemovedData(
  view: MemberView,
  { memberId, place }: Extract<Wal, { kind: 'present' }>,
  unmarked: Marker | undefined,
): Decision {
  const staying = leaveDataInPlace(view, memberId);
  if (staying !== undefined) {
    return unmarked === undefined ? staying : markRemoval(unmarked, memberId);
  }
  return {
    kind: 'set-data-aside',
    stage: 'gated',
    reason: 'RemovedData',
    message: `Member ${memberId} has been removed from the cluster. Quarantining its data and rejoining as a new member.`,
    ...(place === undefined ? {} : { place }),
  };
}

/** Returns a decision that leaves the data in place if the member is not, or not yet, meant to rejoin. */
function leaveDataInPlace({ intent, self }: MemberView, memberId: EtcdId): Decision | undefined {
  if (!intent.known) {
    return wait(
      'gated',
      'IntentUnknown',
      `Member ${memberId} has been removed from the cluster, and the desired cluster size is unknown: ${intent.why}. Waiting for the Kubernetes API before deciding whether to rejoin.`,
    );
  }
  return self.ordinal >= intent.value.replicas
    ? stayOut(
        'ScaledAway',
        `Member ${memberId} has been removed, and the cluster is scaled to ${intent.value.replicas}. This Pod does not rejoin.`,
      )
    : undefined;
}

/**
 * Returns whether a voter without a quorum still lists this member. A voter that was killed before it persisted the
 * commit of the removal needs this member's vote to learn of it. In a cluster of two, it would otherwise never regain a
 * quorum.
 */
export function isStillListedLocally({ voters }: MemberView, memberId: EtcdId): boolean {
  return voters.kind === 'local-list' && voters.members.some((member) => member.id === memberId);
}

/** Waits for a quorum as an empty volume would, and leaves the data in place. */
function waitForVoters(view: MemberView, memberId: EtcdId): Decision | undefined {
  const staying = leaveDataInPlace(view, memberId);
  const finding = findQuorum(view.voters);
  if (staying !== undefined || finding.found) {
    return staying;
  }
  return wait(
    'gated',
    finding.wait.reason,
    `The marker file on the volume records that member ${memberId} was removed, so etcd is not started on this data. Rejoining as a new member requires a quorum. ${finding.wait.message}`,
  );
}

/**
 * Removes the recorded removal from the marker. The member list takes precedence, for example after all voters were
 * reset to an earlier state.
 */
function clearRemovalMark({ removedMember: _wrong, ...marker }: Marker, memberId: EtcdId): Decision {
  const message = `The marker file on the volume records that member ${memberId} was removed, but the cluster still lists the member. Correcting the marker.`;
  return writeMarker(marker, 'gated', 'OwnData', message);
}

/**
 * Completes the removal of the only other voter. etcd stores its commit index only with the next entry, so after a crash
 * it would wait for the vote of a member that has left. Each of two voters has every committed entry, and neither can
 * commit alone, so this WAL is complete and has no rival (F41).
 */
export function commitLastRemoval(view: MemberView, self: EtcdId): Decision | undefined {
  const { volume, logEnd, voters } = view;
  const { removal, commit = 0n } = logEnd !== undefined && 'index' in logEnd ? logEnd : {};
  if (removal === undefined || commit >= removal.index || volume.kind !== 'readable') {
    return undefined;
  }

  const { memberId } = removal;
  const remaining = [...(volume.peers?.keys() ?? [])].filter((id) => id !== memberId);
  const isAlone = remaining.join() === self && (volume.databaseIndex ?? -1n) >= removal.since;
  return isAlone && voters.kind !== 'linearizable'
    ? {
        kind: 'commit-removal',
        stage: 'gated',
        reason: 'OwnData',
        message: `etcd stopped while it was removing member ${memberId}, the only other voter. Marking the removal as committed in the WAL, so that etcd does not wait for that member.`,
        memberId,
      }
    : undefined;
}
