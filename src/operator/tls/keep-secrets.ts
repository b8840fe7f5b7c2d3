/** One look at the Secrets with the certificates of a cluster: what is missing, old or not as wanted is written. */

import type { ObjectWriter, RecordKeeper } from '../../adapters/kube/object-api.ts';
import { CLUSTER_LABEL } from '../../resources/labels.ts';
import { ClusterSecrets } from '../objects/cluster-secrets.ts';
import { ownerUidOf } from '../objects/is-ours.ts';
import { type Advanced, advance } from './advance.ts';
import type { CertificatesOf, Kept } from './certificate-request.ts';
import { type CertificateSource, sourceOf } from './certificate-source.ts';
import { type ClusterCa, caFacts } from './cluster-ca.ts';
import { domainsInUse } from './domains-in-use.ts';
import type { Expiry } from './expiry.ts';
import type { Issuer } from './issuer.ts';
import { keepLeaves, type LeavesKept } from './leaf-keeper.ts';
import { isUnderWay } from './rotation.ts';
import { caSecretOf } from './secret-contents.ts';
import { type Provided, readSource } from './source-reader.ts';
import { hasAllSides, reportOf, type Stock, takeStock, trustDigestsOf } from './stock.ts';
import { because, type Unusable } from './unusable.ts';
import { type LeafWish, wantedLeaves } from './wanted-leaves.ts';

export type KeepSecretsDeps = {
  readonly secrets: RecordKeeper;
  /** For requests to cert-manager. */
  readonly writer: Pick<ObjectWriter, 'apply'>;
  readonly issuer: Issuer;
  /** Wall clock, by which certificates are valid. */
  readonly nowMs: () => number;
  readonly random: () => number;
};

/** What is known of a cluster from the last look. Its Secrets say the same, as long as nobody deletes them. */
export type Memory = {
  /** As it is stored. */
  readonly ca: ClusterCa | undefined;
  readonly expiries: readonly Expiry[];
  /** See `OwnCaView`. */
  readonly missingSinceMs: number | undefined;
};

/** What was found. */
type Found = {
  readonly secrets: ClusterSecrets;
  readonly source: CertificateSource;
  readonly provided: Provided;
  readonly wishes: readonly LeafWish[];
  readonly stock: Stock;
};

/** Our own Secrets rarely change, and running members do not need them to be repaired at once. */
const OWN_LOOK_MS = 600_000;
/** Somebody who renews a given certificate waits for it to be used. */
const GIVEN_LOOK_MS = 60_000;
/** Time is one of the things that a rotation waits for, and it brings no event. */
const UNDER_WAY_LOOK_MS = 10_000;

/** Returns what is to be remembered for the next look, too. @throws SecretsError */
export async function keepSecrets(
  deps: KeepSecretsDeps,
  cluster: CertificatesOf,
  memory: Memory,
  signal: AbortSignal,
): Promise<{ readonly keeping: Kept | Unusable; readonly memory: Memory }> {
  const found = await look(deps, cluster, memory.ca, signal);
  const { secrets, source, provided, stock, wishes } = found;
  const { tls, metadataOf, names } = cluster;
  const unbegun = whyUnbegun(cluster, found);
  if (unbegun !== undefined) {
    return { keeping: unbegun, memory };
  }
  // Members without certificates wait for those that are given. Everything else is renewed all the same.
  const isWaiting = provided.kind === 'unusable' && !hasAllSides(stock);
  const isHeld = cluster.isHeld || isWaiting;
  const isMissing = stock.ca !== undefined && stock.caFrom === 'leaves';
  const missingSinceMs = isMissing ? (memory.missingSinceMs ?? deps.nowMs()) : undefined;
  const advanced = await advance(deps, {
    stock,
    provided,
    members: reportOf(cluster.statuses, stock),
    isCaGiven: source.kind === 'ca' && provided.kind !== 'own',
    request: cluster.request,
    isRotated: tls.autoRotate !== false,
    isHeld,
    missingSinceMs,
  });
  if (advanced.isToBeStored) {
    await secrets.write(stock.secret, caSecretOf(metadataOf(names.caSecret), advanced.kept), signal);
  }
  const leafDeps = { ...deps, secrets, tls, metadataOf, isHeld };
  const leaves = await keepLeaves(leafDeps, { wishes, stock, ...advanced }, signal);
  const kept = keptOf(deps, cluster, found, advanced, leaves);
  const ca = isMissing && !advanced.isToBeStored ? undefined : advanced.kept;
  return {
    keeping: isWaiting ? provided : kept,
    memory: { ca, expiries: kept.expiries, missingSinceMs },
  };
}

async function look(
  deps: KeepSecretsDeps,
  cluster: CertificatesOf,
  remembered: ClusterCa | undefined,
  signal: AbortSignal,
): Promise<Found> {
  const { names, namespace, clusterDomain, tls, users } = cluster;
  const wishesIn = (domains: readonly string[]) => wantedLeaves(names, namespace, domains, tls, users);
  const uid = ownerUidOf({ metadata: cluster.metadataOf(names.caSecret) });
  const secrets = new ClusterSecrets(deps.secrets, { namespace, name: names.cluster, uid });
  const stock = await takeStock(secrets, names, wishesIn([clusterDomain]), remembered, signal);
  const wishes = wishesIn(domainsInUse(cluster, stock));
  const source = sourceOf(tls);
  const provided = await readSource(deps, source, { ...cluster, wishes }, signal);
  return { secrets, source, provided, wishes, stock };
}

/** Why a cluster without a CA gets none now. */
function whyUnbegun({ isInUse, isHeld, names, namespace }: CertificatesOf, { stock, provided }: Found) {
  if (stock.ca !== undefined) {
    return undefined;
  }
  if (isInUse) {
    // Every member would show certificates that no other one trusts, until all have started anew.
    return because(
      'SecretMissing',
      `The Secrets with the CA and the certificates of this cluster are gone (${names.caSecret}, ${names.agentSecret} and others), and its members run on with what they have. Bring the Secrets back from a backup. Or have new ones made: they are once no member runs (never where storage.medium is Ephemeral, since the data goes with the Pods): kubectl --namespace ${namespace} delete pod --selector ${CLUSTER_LABEL}=${names.cluster}`,
    );
  }
  if (isHeld) {
    return because('SecretMissing', 'There are no certificates, and none are made while nothing is changed.');
  }
  return provided.kind === 'unusable' ? provided : undefined;
}

function keptOf(
  { nowMs }: KeepSecretsDeps,
  { names }: CertificatesOf,
  { secrets, source, provided, wishes }: Found,
  { ca, step, trustStep }: Advanced,
  leaves: LeavesKept,
): Kept {
  const authority: Expiry = {
    certificate: 'authority',
    secret: secrets.nameOf(names.caSecret),
    notAfterMs: caFacts(ca.current).notAfterMs,
  };
  const lookMs = isUnderWay(step, trustStep)
    ? UNDER_WAY_LOOK_MS
    : source.kind === 'own'
      ? OWN_LOOK_MS
      : GIVEN_LOOK_MS;
  return {
    kind: 'kept',
    ca,
    agent: leaves.pairs.get('agent'),
    trust: trustDigestsOf(ca),
    step,
    trustStep,
    problem: 'problem' in provided ? provided.problem : undefined,
    expiries: [authority, ...leaves.expiries],
    aside: wishes.map(({ secret }) => secret).filter((name) => secrets.nameOf(name) !== name),
    againAtMs: Math.min(nowMs() + lookMs, leaves.againAtMs),
  };
}
