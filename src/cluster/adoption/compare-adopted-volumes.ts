/**
 * Decides whether volumes with the same cluster ID can be adopted without losing a write. A cluster ID survives a forced
 * recovery, so it does not prove that the volumes have the same history.
 */

import { type LastEntry, type LogEnd, riskOfDiscarding } from '../../model/last-wal-entry.ts';
import { quorumOf } from '../../model/member.ts';
import { chooseSurvivor, NEWEST } from '../../model/surviving-member.ts';
import type { FoundVolume } from './survey-volumes.ts';

export type Comparison =
  /** The volumes have one history. `former` are the volumes of members that `newest` no longer lists. */
  | {
      readonly kind: 'agree';
      readonly newest: FoundVolume;
      readonly former: readonly FoundVolume[];
      /** Whether the members cannot reach each other, so that the cluster must be rebuilt from `newest`. */
      readonly needsRebuild: boolean;
    }
  /** The user must choose a volume. `why` is a clause. */
  | { readonly kind: 'undecided'; readonly why: string };

/** Returns the volume with the newest log, preferring volumes that do not record the removal of their own member. */
export function newestOf(volumes: readonly FoundVolume[]): FoundVolume | undefined {
  const current = volumes.filter(
    ({ data, isRemoved }) => !isRemoved && data.members?.includes(data.memberId),
  );
  return chooseSurvivor(NEWEST, current) ?? chooseSurvivor(NEWEST, volumes);
}

/** Compares all volumes that have the data of one cluster. */
export function compareVolumes(volumes: readonly FoundVolume[]): Comparison {
  const [only] = volumes;
  if (only !== undefined && volumes.length === 1 && only.data.foreignPeers === undefined) {
    return { kind: 'agree', newest: only, former: [], needsRebuild: false };
  }

  const newest = newestOf(volumes);
  const end = newest?.last;
  const unread = volumes.filter(({ last, data }) => !isRead(last) || data.members === undefined);
  if (newest === undefined || !isRead(end) || unread.length > 0) {
    return undecided(`the raft log or the member list of ${namesOf(unread)} has not been read`);
  }

  const { members = [] } = newest.data;
  const current = volumes.filter(({ data }) => members.includes(data.memberId));
  const former = volumes.filter((each) => !current.includes(each));
  const disagreeing = volumes.filter((each) =>
    current.includes(each) ? listOf(each) !== listOf(newest) : canFormQuorum(each, former),
  );
  if (disagreeing.length > 0) {
    return undecided(
      `the member list of ${namesOf(disagreeing)} differs from the list of ${newest.name}, as it does after a forced recovery`,
    );
  }

  const ahead = volumes.filter(
    ({ last, data }) =>
      riskOfDiscarding(last, end) !== undefined ||
      (data.generation ?? 0) > (newest.data.generation ?? Infinity),
  );
  if (ahead.length > 0) {
    return undecided(`${namesOf(ahead)} may have writes that ${newest.name} lacks`);
  }

  const needsRebuild = current.some(({ data }) => data.foreignPeers !== undefined);
  // The missing member may have continued alone after a forced recovery, which leaves no trace on the other volumes.
  const missing = members.filter((id) => !current.some(({ data }) => data.memberId === id));
  return needsRebuild && missing.length > 0
    ? undecided(`no volume has the data of member ${missing.join(', ')}, which may have had later writes`)
    : { kind: 'agree', newest, former, needsRebuild };
}

/**
 * Returns whether former members with the same member list as `volume` are a majority of that list. Members that were
 * removed one at a time never are, so these members may have continued as a separate cluster.
 */
function canFormQuorum(volume: FoundVolume, former: readonly FoundVolume[]): boolean {
  const { members = [] } = volume.data;
  const voters = former.filter(
    (each) => !each.isRemoved && listOf(each) === listOf(volume) && members.includes(each.data.memberId),
  );
  return voters.length >= quorumOf(members.length);
}

function isRead(end: LogEnd | undefined): end is LastEntry {
  return end !== undefined && 'index' in end;
}

function listOf({ data }: FoundVolume): string {
  return (data.members ?? []).toSorted().join();
}

function namesOf(volumes: readonly FoundVolume[]): string {
  return volumes.map(({ name }) => name).join(', ');
}

function undecided(why: string): Comparison {
  return { kind: 'undecided', why };
}
