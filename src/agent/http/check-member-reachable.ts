import type { PeerHttp } from '../../adapters/etcd/peer-http.ts';
import {
  type ClusterNames,
  hostOf,
  ordinalOfMember,
  peerUrlOf,
  type Scheme,
} from '../../model/member-names-and-urls.ts';
import type { AddressBook } from '../observe/host-name-resolver.ts';

type ReachDeps = {
  readonly peers: Pick<PeerHttp, 'localMembers'>;
  readonly addresses: Pick<AddressBook, 'addressOf'>;
  readonly names: ClusterNames;
  /** During a change of scheme, a member may listen with either scheme. */
  readonly schemes: readonly Scheme[];
};

/**
 * Returns whether this Pod can connect to the etcd of `ordinal`. The DNS name may resolve to the wrong etcd: to a
 * cluster other than this member's `clusterId` (F35), or to another member of this cluster (F34).
 */
export async function canReach(
  { peers, addresses, names, schemes }: ReachDeps,
  clusterId: string | null,
  ordinal: number,
  signal: AbortSignal,
): Promise<boolean> {
  const answers = await Promise.all(
    schemes.map((peerScheme) => peers.localMembers(peerUrlOf({ ...names, peerScheme }, ordinal), signal)),
  );
  const lists = answers.flatMap((answer) => (answer.kind === 'answered' ? [answer.value] : []));
  const list = lists.find((each) => each.clusterId === clusterId);
  if (list === undefined) {
    return false;
  }
  const listed = list.members.flatMap((member) => ordinalOfMember(names, member) ?? []);
  const others = listed.filter((other) => other !== ordinal);
  const [targetAddress, ...otherAddresses] = await Promise.all(
    [ordinal, ...others].map((each) => addresses.addressOf(hostOf(names, each), signal)),
  );
  return targetAddress !== undefined && !otherAddresses.includes(targetAddress);
}
