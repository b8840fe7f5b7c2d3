import type { MemberView, Self } from '../../../model/agent-observed-state.ts';
import { type EtcdId, votersOf } from '../../../model/member.ts';
import type { VotersReport } from '../../../model/member-list-query-result.ts';
import { ORDINAL_MAX, ordinalOfMember } from '../../../model/member-names-and-urls.ts';
import { markerOf, recordOf } from '../startup/volume-data-ownership.ts';

/** The size that is assumed if the desired size is unknown. Most clusters have this size. */
const ASSUMED_SIZE = 3;

/**
 * Returns the ordinals that an agent queries if its own etcd is not a voter: the other voters in the `last` member
 * list, because only a voter can confirm a list. Without such voters, it returns all desired and listed ordinals. If the
 * last query found no quorum, it returns all possible ordinals, because the voters may all be leaving and waiting for
 * this member to take over.
 */
export function peerOrdinalsToQuery(
  { self, intent }: Pick<MemberView, 'self' | 'intent'>,
  last: VotersReport | undefined,
): readonly number[] {
  const voters = (last?.kind === 'linearizable' ? votersOf(last.members) : [])
    .flatMap((member) => ordinalOfMember(self.names, member) ?? [])
    .filter((ordinal) => ordinal !== self.ordinal);
  if (voters.length > 0) {
    return voters;
  }
  const foundNoQuorum = last !== undefined && last.kind !== 'unasked' && last.kind !== 'linearizable';
  const desiredSize = intent.known ? intent.value.replicas : ASSUMED_SIZE;
  const size = foundNoQuorum ? ORDINAL_MAX + 1 : desiredSize;
  const ordinals = new Set(Array.from({ length: size }, (_, ordinal) => ordinal));
  for (const ordinal of listedOrdinals(last, self)) {
    ordinals.add(ordinal);
  }
  ordinals.delete(self.ordinal);
  return [...ordinals];
}

/** Returns the ordinals in a member list. */
export function listedOrdinals(voters: VotersReport | undefined, self: Self): readonly number[] {
  const members = voters !== undefined && 'members' in voters ? voters.members : [];
  return members.flatMap((member) => ordinalOfMember(self.names, member) ?? []);
}

/** Returns the ID of the cluster whose responses are trusted: from the formation record, or else from the volume marker. */
export function trustedClusterIdOf(view: MemberView): EtcdId | null {
  const record = recordOf(view);
  if (record?.phase === 'Formed') {
    return record.clusterId;
  }
  const fromMarker = markerOf(view)?.clusterId ?? null;
  return fromMarker ?? (view.etcd.kind === 'running' ? view.etcd.status.clusterId : null);
}
