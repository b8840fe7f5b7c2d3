/**
 * Reports a failing disk, and moves leadership away from a slow leader, which delays every write and can let leases
 * expire. The rule needs no answer from the leader's client port: the other agents report which member they follow.
 */

import type { Decision } from '../../../model/agent-decision.ts';
import { isLocalEtcdLeader, type MemberView } from '../../../model/agent-observed-state.ts';
import { type EtcdId, type Member, votersOf } from '../../../model/member.ts';
import { clientUrlOf, ordinalOfMember } from '../../../model/member-names-and-urls.ts';
import type { DiskLatency } from '../../../model/peer-pod-state.ts';
import { wait } from '../build-decisions.ts';
import { mayBeMigrating } from '../migration/join-source.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';

/** The latency at which a disk counts as slow. It equals etcd's heartbeat interval; etcd recommends at most 10 ms. */
export const SLOW_DISK_MS = 100;

/** How many times faster the successor's disk must have been during the last minute, so that leadership cannot rotate. */
const SPEEDUP_MIN = 2;

/** The threshold of late heartbeats per follower, out of the 100 that each should receive in 10 s. */
const LATE_PER_FOLLOWER_MIN = 10;

/** A hash blocks the database for 9 s per GB, and for longer if the database does not fit in memory. */
export const HASH_MS_PER_BYTE = 60_000 / 1e9;

const DISK_ADVICE = 'Give this member a faster volume, or check which other workloads use the disk.';

/** Returns the decision for a slow leader, or for a disk that does not accept writes. */
export function decideSickDisk(view: MemberView): Decision | undefined {
  const { etcd, writeError, isDiskStalled } = view;
  const transfer = isSlowLeader(view) ? transferLeadership(view) : undefined;
  if (transfer !== undefined) {
    return transfer;
  }

  if (writeError !== undefined && etcd.kind !== 'running' && view.volume.kind === 'readable') {
    const message = `The volume does not accept writes (${writeError}). A file system becomes read-only after a disk error. Check the disk and the kernel log of the node, and then mount the volume again.`;
    return wait('gated', 'VolumeUnwritable', message);
  }
  if (isDiskStalled) {
    const message = `The disk is stalled: a write has been blocked for seconds, so this member cannot serve. Check the volume and the kernel log of the node.`;
    return wait('gated', 'DiskSlow', message);
  }

  const slowDisk = etcd.kind === 'unresponsive' ? describeSlowDisk(view) : undefined;
  return slowDisk === undefined ? undefined : wait('gated', 'DiskSlow', `etcd responds late. ${slowDisk}`);
}

/** Returns whether this member may be the leader, and another voter may do better. */
export function isSlowLeader(view: MemberView): boolean {
  const mayLead = isLocalEtcdLeader(view) || view.etcd.kind === 'unresponsive';
  return (
    mayLead &&
    !mayBeMigrating(view) &&
    !mayBeHashing(view) &&
    (isDiskSlow(view.diskPace) || hasLateHeartbeats(view))
  );
}

/** The next leader's agent would start the comparison again, and block its own member in the same way. */
function mayBeHashing({ history, volume, diskPace }: MemberView): boolean {
  const databaseBytes = (volume.kind === 'readable' ? volume.space?.databaseBytes : undefined) ?? 0;
  return (
    history.hashCheck.verdict === 'under-way' && (diskPace?.slowerMs ?? 0) < databaseBytes * HASH_MS_PER_BYTE
  );
}

function transferLeadership(view: MemberView): Decision | undefined {
  const { self, volume, diskPace } = view;
  if (volume.kind !== 'readable' || volume.wal.kind !== 'present') {
    return undefined;
  }

  const { clusterId, memberId } = volume.wal;
  const ownMs = isDiskSlow(diskPace) ? diskPace?.quickerMs : undefined;
  const [best] = followersOf(view, memberId);
  if (best === undefined || best.writeMs > (ownMs === undefined ? SLOW_DISK_MS : ownMs / SPEEDUP_MIN)) {
    return undefined;
  }

  const cause =
    ownMs === undefined
      ? 'etcd sends its heartbeats late, which can trigger a leader election at any time.'
      : `The leader's disk is slow: a write takes at least ${Math.round(ownMs)} ms.`;
  return {
    kind: 'hand-over',
    stage: 'serving',
    reason: ownMs === undefined ? 'HeartbeatsLate' : 'DiskSlow',
    message: `${cause} Transferring leadership to ${best.name}.`,
    target: best.id,
    leaderUrl: clientUrlOf(self.names, self.ordinal),
    slowLeader: { clusterId, memberId },
  };
}

/** Returns the voters whose agents report that they follow `leaderId`, fastest disk first. */
function followersOf(
  { self, siblings, voters }: MemberView,
  leaderId: EtcdId,
): readonly (Member & { readonly writeMs: number })[] {
  return votersOf('members' in voters ? voters.members : [])
    .flatMap((voter) => {
      const agent = siblings.find(({ ordinal }) => ordinal === ordinalOfMember(self.names, voter))?.agent;
      // An agent reports no latency if its disk had few writes, and none of them was slow.
      return agent?.kind === 'answers' && agent.stage === 'serving' && agent.leaderId === leaderId
        ? [{ ...voter, writeMs: agent.diskPace?.slowerMs ?? SLOW_DISK_MS }]
        : [];
    })
    .toSorted((a, b) => a.writeMs - b.writeMs);
}

function isDiskSlow(pace: DiskLatency | undefined): boolean {
  return pace !== undefined && pace.quickerMs >= SLOW_DISK_MS;
}

/**
 * Returns whether a long-standing leader sends its heartbeats late. If all nodes are busy, no follower would do better,
 * and that cannot be known in advance. The minimum time as leader keeps leadership from rotating continuously.
 */
function hasLateHeartbeats({ lateHeartbeats = 0, history, nowMs, voters }: MemberView): boolean {
  const followers = 'members' in voters ? voters.members.length - 1 : 0;
  return (
    followers > 0 &&
    lateHeartbeats >= LATE_PER_FOLLOWER_MIN * followers &&
    history.leadingSinceMs !== null &&
    nowMs - history.leadingSinceMs >= TIMEOUTS_MS.leadership
  );
}

/** Returns the warning about a slow disk, which is reported if there is no other decision. */
export function describeSlowDisk(view: MemberView): string | undefined {
  return isDiskSlow(view.diskPace)
    ? `The disk is slow: a write takes more than ${SLOW_DISK_MS} ms. ${DISK_ADVICE}`
    : undefined;
}

/** Returns the warning about late heartbeats, which is reported if there is no other decision. */
export function describeLateHeartbeats(view: MemberView): string | undefined {
  return isLocalEtcdLeader(view) && hasLateHeartbeats(view)
    ? 'etcd sends its heartbeats late. Give its node more CPU or a faster disk, or check which other workloads use them.'
    : undefined;
}
