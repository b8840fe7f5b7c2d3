/**
 * The raft connections of a member, which its agent serves at `GET /links`. A replaced follower is ready as soon as it
 * reaches the leader, while DNS caches can keep it from reaching another replaced follower for half a minute.
 */

import * as v from 'valibot';

const linksSchema = v.object({ name: v.string(), memberId: v.string(), connectedTo: v.array(v.string()) });

export type PeerLinks = v.InferOutput<typeof linksSchema>;

/** Returns undefined for the response of an older agent, or of a member that is not a voter with a leader. */
export function parsePeerLinks(json: unknown): PeerLinks | undefined {
  const parsed = v.safeParse(linksSchema, json);
  return parsed.success ? parsed.output : undefined;
}

/** Names two members that cannot exchange raft messages. A connection in either direction carries both directions. */
export function findUnconnectedPair(reports: readonly (PeerLinks | undefined)[]): string | undefined {
  const members = reports.filter((report) => report !== undefined);
  const reaches = (from: PeerLinks, to: PeerLinks): boolean => from.connectedTo.includes(to.memberId);
  const pairs = members.flatMap((one, index) =>
    members
      .slice(index + 1)
      .flatMap((other) =>
        reaches(one, other) || reaches(other, one) ? [] : `${one.name} and ${other.name}`,
      ),
  );
  return pairs[0];
}
