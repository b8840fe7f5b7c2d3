/**
 * A leader whose disk is slow delays every write of every client, and a follower that is slow nobody's. So the agent
 * beside it hands the leadership to a voter that is much quicker. That cannot go back and forth: it takes twice the pace.
 */
import type { Decision } from '../../../model/decision.ts';
import { isBesideLeader, type MemberView } from '../../../model/member-view.ts';
import { handOver } from '../membership/hand-over.ts';
import type { Quorum } from '../membership/quorum.ts';
import { isSlow, SLOW_MS, servingVoters } from '../membership/serving-voters.ts';

/** How much quicker another disk has to be. */
const FACTOR = 2;

/** Whether the other agents are to say how quick their disks are. */
export function wantsQuickerDisk(view: MemberView): boolean {
  return isBesideLeader(view) && isSlow(view.diskPace);
}

/** Hands the leadership to the voter with the quickest disk, where that is worth it. */
export function leadFromQuickerDisk(view: MemberView, quorum: Quorum): Decision | undefined {
  const { diskPace } = view;
  if (diskPace === undefined || !isSlow(diskPace)) {
    return undefined;
  }
  const [best] = servingVoters(view, quorum);
  return best?.diskPace === undefined || best.diskPace.slowerMs * FACTOR > diskPace.quickerMs
    ? undefined
    : handOver(
        quorum,
        best.voter.id,
        'DiskSlow',
        `The disk takes ${Math.round(diskPace.quickerMs)} ms for each write, and that of ${best.voter.name} ${Math.round(best.diskPace.slowerMs)} ms; handing leadership to it.`,
      );
}

/** What to say of a slow disk as long as nothing else is to be said. */
export function describeSlowDisk(view: MemberView): string | undefined {
  return isSlow(view.diskPace)
    ? `The disk takes more than ${SLOW_MS} ms for each write. Give this member a faster volume, or find out who else uses the disk.`
    : undefined;
}
