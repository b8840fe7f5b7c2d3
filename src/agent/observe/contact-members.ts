/** Connects to the peer ports of listed members. */

import type { PeerHttp } from '../../adapters/etcd/peer-http.ts';
import type { Member } from '../../model/member.ts';
import type { ContactedMember, PeerContact } from '../../model/member-list-query-result.ts';
import type { ClusterNames } from '../../model/member-names-and-urls.ts';
import type { AddressBook } from './host-name-resolver.ts';

type ContactDeps = {
  readonly peers: PeerHttp;
  readonly addresses: AddressBook;
  readonly names: ClusterNames;
};

/** The contact of a member that was not dialed. `silent` prevents any decision that depends on contacts. */
const NOT_DIALED: PeerContact = { kind: 'silent' };

export async function contactMembers(
  deps: ContactDeps,
  members: readonly Member[],
  dial: boolean,
  signal: AbortSignal,
): Promise<readonly ContactedMember[]> {
  if (!dial) {
    return members.map((member) => ({ ...member, contact: NOT_DIALED }));
  }
  const hosts = await Promise.all(members.map((member) => addressOfMember(deps, member, signal)));
  return Promise.all(
    members.map(async (member, position) => {
      const contact = await contactMember(deps, member, position, hosts, signal);
      return { ...member, contact };
    }),
  );
}

async function addressOfMember(
  deps: ContactDeps,
  member: Member,
  signal: AbortSignal,
): Promise<string | undefined> {
  const peerUrl = member.peerUrls[0];
  const url = peerUrl === undefined ? undefined : new URL(peerUrl);
  const address = url && (await deps.addresses.addressOf(url.hostname, signal));
  // Members of another etcd cluster can share a machine.
  return address && url?.port !== String(deps.names.peerPort) ? `${address} port ${url?.port}` : address;
}

/**
 * Connects to a member's peer port. Peer names must resolve to distinct addresses: 23 of 23 joins failed when one name
 * resolved to the wrong member (F34).
 */
async function contactMember(
  deps: ContactDeps,
  member: Member,
  position: number,
  addresses: readonly (string | undefined)[],
  signal: AbortSignal,
): Promise<PeerContact> {
  const address = addresses[position];
  const peerUrl = member.peerUrls[0];
  if (address === undefined || peerUrl === undefined) {
    return { kind: 'unresolved' };
  }
  const duplicate = addresses.findIndex((other, index) => index !== position && other === address);
  if (duplicate >= 0) {
    return {
      kind: 'misdirected',
      why: `the URL resolves to ${address}, the same address as another member's peer URL`,
    };
  }
  return deps.peers.contact(peerUrl, signal);
}
