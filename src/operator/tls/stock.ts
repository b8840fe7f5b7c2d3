/** Everything in the Secrets of a cluster, read at one time. */
import { createHash } from 'node:crypto';
import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import type { LeafName, Side } from '../../model/certificates.ts';
import type { ObjectNames } from '../../resources/names.ts';
import type { ClusterSecrets } from '../objects/cluster-secrets.ts';
import { type ClusterCa, caFacts, trustBundleOf } from './cluster-ca.ts';
import { GIVEN_SIDES } from './given-certificates.ts';
import type { StoredSides } from './given-trust.ts';
import type { MembersReport } from './rotation.ts';
import { pairOf, readCa, withoutKey } from './secret-contents.ts';
import type { LeafWish } from './wanted-leaves.ts';

export type Stock = {
  /** The Secret with the CAs. */
  readonly secret: LiveObject | undefined;
  /** Undefined if no CA is known. */
  readonly ca: ClusterCa | undefined;
  /**
   * Who knows the CA: its Secret, this process, since the Secret was lost or damaged, or only the certificates that it
   * has signed.
   */
  readonly caFrom: 'secret' | 'memory' | 'leaves';
  readonly leaves: ReadonlyMap<LeafName, LiveObject>;
};

/** The side of a member that shows each certificate. Users' certificates are not shown by members. */
const SIDE_OF: ReadonlyMap<LeafName, Side> = new Map([
  ['server', 'client'],
  ['peer', 'peer'],
  ['agent', 'agent'],
]);

/** Reads all Secrets of the cluster. `remembered` is the CA as it was stored last. @throws SecretsError */
export async function takeStock(
  secrets: ClusterSecrets,
  names: ObjectNames,
  wishes: readonly LeafWish[],
  remembered: ClusterCa | undefined,
  signal: AbortSignal,
): Promise<Stock> {
  const secret = await secrets.read(names.caSecret, signal);
  const found = await Promise.all(
    wishes.map(async ({ name, secret: its }) => [name, await secrets.read(its, signal)] as const),
  );
  const leaves = new Map(found.flatMap(([name, its]) => (its === undefined ? [] : [[name, its]])));
  const stored = secret === undefined ? undefined : readCa(secret);
  if (stored !== undefined && !hasLostItsKey(stored, remembered)) {
    return { secret, leaves, ca: stored, caFrom: 'secret' };
  }
  return remembered === undefined
    ? { secret, leaves, ca: withoutKey(leaves), caFrom: 'leaves' }
    : { secret, leaves, ca: remembered, caFrom: 'memory' };
}

/** Whether somebody has taken the key away from the CA that this process knows with its key. */
function hasLostItsKey({ current }: ClusterCa, remembered: ClusterCa | undefined): boolean {
  return (
    remembered?.current.certificate === current.certificate &&
    caFacts(remembered.current).canSign &&
    !caFacts(current).canSign
  );
}

/** The stored certificates that work. */
export function storedSides({ leaves }: Stock): StoredSides {
  return { server: pairOf(leaves.get('server')), peer: pairOf(leaves.get('peer')) };
}

/** Whether members can go on with what is stored. */
export function hasAllSides(stock: Stock): boolean {
  const sides = storedSides(stock);
  return stock.ca !== undefined && GIVEN_SIDES.every((side) => sides[side] !== undefined);
}

/**
 * Whether members use what is stored. `statuses` has one entry for each Pod, undefined if its agent has not reported.
 * If there are no Pods, nobody can be cut off.
 */
export function reportOf(
  statuses: readonly (AgentStatus | undefined)[],
  { ca, leaves }: Stock,
): MembersReport {
  if (ca === undefined || statuses.includes(undefined)) {
    return { isTrustLoaded: 'unknown', areLeavesTaken: 'unknown' };
  }
  const trust = trustDigestsOf(ca);
  const stored = new Map(
    [...leaves].flatMap(([name, secret]) => {
      const [side, pair] = [SIDE_OF.get(name), pairOf(secret)];
      return side === undefined || pair === undefined ? [] : [[side, digestOf(pair.certificate)]];
    }),
  );
  const shown = statuses
    .flatMap((status) => status?.certificates ?? [])
    .filter(({ side }) => stored.has(side));
  return {
    isTrustLoaded: shown.every(({ side, loadedAuthorities }) => loadedAuthorities === trust[side]),
    areLeavesTaken: shown.every(({ side, certificate }) => certificate === stored.get(side)),
  };
}

/** SHA-256 of the CAs that each side has to trust, as hex. */
export function trustDigestsOf(ca: ClusterCa): Readonly<Record<Side, string>> {
  return {
    client: digestOf(trustBundleOf(ca, 'client')),
    peer: digestOf(trustBundleOf(ca, 'peer')),
    agent: digestOf(trustBundleOf(ca, 'agent')),
  };
}

/** As agents compute it of the files in a Pod: SHA-256, as hex. */
function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
