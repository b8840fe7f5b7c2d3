import type { PeerHttp } from '../../adapters/etcd/peer-http.ts';
import { type ClusterNames, hostOf, ordinalOfMember, peerUrlOf, type Scheme } from '../../model/naming.ts';
import type { AddressBook } from '../observe/address-book.ts';

type ReachDeps = {
  readonly peers: Pick<PeerHttp, 'localMembers'>;
  readonly addresses: Pick<AddressBook, 'addressOf'>;
  readonly names: ClusterNames;
  /** On the way to another scheme a member may be under either. */
  readonly schemes: readonly Scheme[];
};

/**
 * Whether a dial from here reaches the etcd of `ordinal`. Its name may lead astray: to an etcd of another cluster than
 * `clusterId`, which is the own one (F35), or to another member of it (F34).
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
  const [own, ...taken] = await Promise.all(
    [ordinal, ...others].map((each) => addresses.addressOf(hostOf(names, each), signal)),
  );
  return own !== undefined && !taken.includes(own);
}
