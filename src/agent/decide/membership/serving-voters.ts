import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { DiskLatency } from '../../../model/disk-latency.ts';
import { type Member, votersOf } from '../../../model/member.ts';
import { ordinalOfMember } from '../../../model/member-names-and-urls.ts';
import type { Quorum } from './find-quorum-and-leader.ts';

type ServingVoter = { readonly voter: Member; readonly diskPace: DiskLatency | undefined };

/**
 * The sync latency at which a disk counts as slow, in ms. It equals etcd's heartbeat interval; etcd recommends at most
 * 10 ms.
 */
export const SLOW_DISK_MS = 100;

/** Returns whether a disk is known to be slow. */
export function isDiskSlow(pace: DiskLatency | undefined): boolean {
  return pace !== undefined && pace.quickerMs >= SLOW_DISK_MS;
}

/**
 * Returns the other voters that could become leader, fastest disk first. Both their etcd and their agent must respond.
 */
export function servingVoters({ self, siblings }: MemberView, { members }: Quorum): readonly ServingVoter[] {
  return votersOf(members)
    .flatMap((voter) => {
      const ordinal = ordinalOfMember(self.names, voter);
      const agent = siblings.find((sibling) => sibling.ordinal === ordinal)?.agent;
      return voter.contact.kind === 'answers' && agent?.kind === 'answers' && agent.stage === 'serving'
        ? [{ voter, diskPace: agent.diskPace }]
        : [];
    })
    .toSorted((a, b) => slownessOf(a.diskPace) - slownessOf(b.diskPace));
}

function slownessOf(pace: DiskLatency | undefined): number {
  return pace?.slowerMs ?? Number.MAX_VALUE;
}
