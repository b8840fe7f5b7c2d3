/** A snapshot of all certificate Secrets of a cluster. */
import { createHash } from 'node:crypto';
import type { LiveObject, Secret } from '../../adapters/kube/kubernetes-models.ts';
import { PROVIDED_SIDES } from '../../adapters/pki/validate-user-certificates.ts';
import type { DesiredLeaf } from '../../cluster/desired-leaves.ts';
import { pairOf } from '../../cluster/tls-secrets.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import type { LeafName, Side } from '../../model/mounted-certificate-state.ts';
import type { ObjectNames } from '../../resources/object-names.ts';
import type { ClusterSecrets } from '../objects/cluster-secrets.ts';
import { type ClusterCa, caFacts, readCa, recoverCaFromLeaves, trustBundleOf } from './cluster-ca.ts';
import type { MembersReport } from './plan-ca-rotation.ts';
import type { StoredSides } from './switch-to-or-from-user-certificates.ts';

export type StoredSecrets = {
  /** The CA Secret. */
  readonly secret: LiveObject<Secret> | undefined;
  /** Undefined if no CA is known. */
  readonly ca: ClusterCa | undefined;
  /**
   * Where `ca` came from: its Secret, this process's cache (if the Secret was lost or damaged), or the leaf Secrets.
   */
  readonly caFrom: 'secret' | 'memory' | 'leaves';
  readonly leaves: ReadonlyMap<LeafName, LiveObject<Secret>>;
};

/** The side of a member that presents each certificate. Members do not present user certificates. */
const SIDE_OF: ReadonlyMap<LeafName, Side> = new Map([
  ['server', 'client'],
  ['peer', 'peer'],
  ['agent', 'agent'],
]);

/** Reads all certificate Secrets of the cluster. `cachedCa` is the CA as it was last stored. @throws SecretsError */
export async function readStoredSecrets(
  secrets: ClusterSecrets,
  names: ObjectNames,
  desiredLeaves: readonly DesiredLeaf[],
  cachedCa: ClusterCa | undefined,
  signal: AbortSignal,
): Promise<StoredSecrets> {
  const secret = await secrets.read(names.caSecret, signal);
  const found = await Promise.all(
    desiredLeaves.map(
      async ({ name, secret: leafSecret }) => [name, await secrets.read(leafSecret, signal)] as const,
    ),
  );
  const leaves = new Map(
    found.flatMap(([name, leafSecret]) => (leafSecret === undefined ? [] : [[name, leafSecret]])),
  );
  const stored = secret === undefined ? undefined : readCa(secret);
  if (stored !== undefined && !hasLostItsKey(stored, cachedCa)) {
    return { secret, leaves, ca: stored, caFrom: 'secret' };
  }
  return cachedCa === undefined
    ? { secret, leaves, ca: recoverCaFromLeaves(leaves), caFrom: 'leaves' }
    : { secret, leaves, ca: cachedCa, caFrom: 'memory' };
}

/** Returns whether the key was removed from the Secret of a CA whose key this process has cached. */
function hasLostItsKey({ current }: ClusterCa, cachedCa: ClusterCa | undefined): boolean {
  return (
    cachedCa?.current.certificate === current.certificate &&
    caFacts(cachedCa.current).canSign &&
    !caFacts(current).canSign
  );
}

/** Returns the usable server and peer certificates. */
export function storedSides({ leaves }: StoredSecrets): StoredSides {
  return { server: pairOf(leaves.get('server')), peer: pairOf(leaves.get('peer')) };
}

/** Returns whether the stored Secrets are enough for members to keep running. */
export function hasAllSides(storedSecrets: StoredSecrets): boolean {
  const sides = storedSides(storedSecrets);
  return storedSecrets.ca !== undefined && PROVIDED_SIDES.every((side) => sides[side] !== undefined);
}

/**
 * Returns whether members use the stored CAs and certificates. `statuses` has one entry for each Pod, which is
 * undefined if its agent has not reported. Without Pods, both are true, because no member can be disconnected.
 */
export function reportOf(
  statuses: readonly (AgentStatus | undefined)[],
  { ca, leaves }: StoredSecrets,
): MembersReport {
  if (ca === undefined || statuses.includes(undefined)) {
    return { isTrustLoaded: 'unknown', areLeavesLoaded: 'unknown' };
  }
  const trust = trustDigestsOf(ca);
  const stored = new Map(
    [...leaves].flatMap(([name, secret]) => {
      const [side, pair] = [SIDE_OF.get(name), pairOf(secret)];
      return side === undefined || pair === undefined ? [] : [[side, digestOf(pair.certificate)]];
    }),
  );
  const reported = statuses
    .flatMap((status) => status?.certificates ?? [])
    .filter(({ side }) => stored.has(side));
  return {
    isTrustLoaded: reported.every(({ side, loadedAuthorities }) => loadedAuthorities === trust[side]),
    areLeavesLoaded: reported.every(({ side, certificate }) => certificate === stored.get(side)),
  };
}

/** Returns the SHA-256, in hex, of the CA bundle that each side must trust. */
export function trustDigestsOf(ca: ClusterCa): Readonly<Record<Side, string>> {
  return {
    client: digestOf(trustBundleOf(ca, 'client')),
    peer: digestOf(trustBundleOf(ca, 'peer')),
    agent: digestOf(trustBundleOf(ca, 'agent')),
  };
}

/** Returns the SHA-256 in hex, which is how agents compute the digests of the files in a Pod. */
function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
