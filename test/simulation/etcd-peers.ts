/** How a starting etcd process resolves and dials its peers. */
import type { Membership } from './etcd-log.ts';
import { type Disk, type EtcdProc, type EtcdWorld, procAt } from './etcd-state.ts';
import { canDial } from './network.ts';

/** The environment of an etcd process. */
export type EtcdPlace = {
  readonly ordinal: number;
  readonly address: number;
  readonly node: number;
  readonly disk: Disk;
  readonly maxLearners: number;
  readonly peerUrl: string;
  readonly ordinalOf: (peerUrl: string) => number | undefined;
  /** Returns whether there is too little memory to replay the WAL. */
  readonly isStarved: () => boolean;
  /** Returns the error that ends every start at the moment, whatever the data. */
  readonly setupError?: () => string | undefined;
  readonly onServing: (proc: EtcdProc) => void;
  readonly onExit: (code: number, why: string) => void;
};

/**
 * Returns the listed member whose ID this process takes. Different URLs that resolve to one address count as equal, so
 * a wrong DNS record gives the process another member's ID, or no ID (F34, `URLStringsEqual`).
 */
export function findOwnMember(
  world: EtcdWorld,
  place: EtcdPlace,
  listed: Membership,
  peerUrls: readonly string[],
): Membership['members'][number] | 'panic' | undefined {
  const own = listed.members.find((member) => member.peerUrls[0] === place.peerUrl);
  const isTwin = (url: string): boolean =>
    url !== place.peerUrl && resolvePeerUrl(world, place, url) === place.address;
  const twin = peerUrls.find(isTwin);
  if (
    own === undefined ||
    twin === undefined ||
    resolvePeerUrl(world, place, place.peerUrl) !== place.address
  ) {
    return own;
  }
  return place.peerUrl < twin ? listed.members.find((member) => member.peerUrls[0] === twin) : 'panic';
}

function resolvePeerUrl(world: EtcdWorld, place: EtcdPlace, peerUrl: string): number | undefined {
  const ordinal = place.ordinalOf(peerUrl);
  return ordinal === undefined ? undefined : world.addressOf(place.node, ordinal);
}

/** Dials a peer port. Returns the serving process, or the kind of failure. */
export function dialPeer(
  world: EtcdWorld,
  place: EtcdPlace,
  peerUrl: string,
): EtcdProc | 'refuses' | 'silent' | 'unresolved' {
  const address = resolvePeerUrl(world, place, peerUrl);
  if (address === undefined) {
    return 'unresolved';
  }
  const proc = procAt(world, address);
  if (proc !== undefined) {
    return proc.isPaused || !canDial(world.network, place.node, proc.node) ? 'silent' : proc;
  }
  return world.etcd.boots.some((boot) => boot.address === address) ? 'silent' : 'refuses';
}
