import type { DiskPace } from '../../../model/disk-pace.ts';
import { type Member, votersOf } from '../../../model/member.ts';
import type { MemberView } from '../../../model/member-view.ts';
import { ordinalOfMember } from '../../../model/naming.ts';
import type { Quorum } from './quorum.ts';

type ServingVoter = { readonly voter: Member; readonly diskPace: DiskPace | undefined };

/** As long as etcd's heartbeat interval, in ms; it advises disks that take 10 at most. */
export const SLOW_MS = 100;

/** Whether a disk is slow, as far as that is known. */
export function isSlow(pace: DiskPace | undefined): boolean {
  return pace !== undefined && pace.quickerMs >= SLOW_MS;
}

/** The other voters that could lead: they answer, and so do their agents. Those with the quickest disks come first. */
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

function slownessOf(pace: DiskPace | undefined): number {
  return pace?.slowerMs ?? Number.MAX_VALUE;
}
