/**
 * Reconciles the certificate Secrets of one cluster: writes each Secret that is missing, due for renewal, or not as
 * desired.
 */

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
  /** Applies cert-manager Certificates. */
  readonly writer: Pick<ObjectWriter, 'apply'>;
  readonly issuer: Issuer;
  /** The wall clock, which determines whether certificates are valid. */
  readonly nowMs: () => number;
  readonly random: () => number;
};

/** The state from the last reconcile of a cluster. It matches the Secrets unless they were deleted. */
export type Memory = {
  /** The CAs as they were last stored. */
  readonly ca: ClusterCa | undefined;
  readonly expiries: readonly Expiry[];
  /** See `OwnCaView`. */
  readonly missingSinceMs: number | undefined;
};

/** The state that a reconcile reads before it writes anything. */
type Observed = {
  readonly secrets: ClusterSecrets;
  readonly source: CertificateSource;
  readonly sourceResult: Provided;
  readonly desiredLeaves: readonly LeafWish[];
  readonly storedSecrets: Stock;
};

/** Operator-issued Secrets rarely change, and running members do not need an immediate repair. */
const OWN_POLL_MS = 600_000;
/** Shorter, because a user who renews a certificate waits for it to take effect. */
const PROVIDED_POLL_MS = 60_000;
/** A rotation also waits for time to pass, which triggers no event. */
const ROTATION_POLL_MS = 10_000;

/** Returns the result, and the state to cache for the next reconcile. @throws SecretsError */
export async function keepSecrets(
  deps: KeepSecretsDeps,
  cluster: CertificatesOf,
  cache: Memory,
  signal: AbortSignal,
): Promise<{ readonly outcome: Kept | Unusable; readonly cache: Memory }> {
  const observed = await observeSecrets(deps, cluster, cache.ca, signal);
  const { secrets, source, sourceResult, storedSecrets, desiredLeaves } = observed;
  const { tls, metadataOf, names } = cluster;
  const blocker = whyCaCannotBeCreated(cluster, observed);
  if (blocker !== undefined) {
    return { outcome: blocker, cache };
  }
  // Members without certificates wait for the user-provided ones. All other certificates are still renewed.
  const isWaiting = sourceResult.kind === 'unusable' && !hasAllSides(storedSecrets);
  const isRenewOnly = cluster.isRenewOnly || isWaiting;
  const isMissing = storedSecrets.ca !== undefined && storedSecrets.caFrom === 'leaves';
  const missingSinceMs = isMissing ? (cache.missingSinceMs ?? deps.nowMs()) : undefined;
  const advanced = await advance(deps, {
    storedSecrets,
    sourceResult,
    members: reportOf(cluster.statuses, storedSecrets),
    isCaProvided: source.kind === 'ca' && sourceResult.kind !== 'own',
    request: cluster.request,
    isRotated: tls.autoRotate !== false,
    isRenewOnly,
    missingSinceMs,
  });
  if (advanced.isToBeStored) {
    await secrets.write(
      storedSecrets.secret,
      caSecretOf(metadataOf(names.caSecret), advanced.caToStore),
      signal,
    );
  }
  const leafDeps = { ...deps, secrets, tls, metadataOf, isRenewOnly };
  const leaves = await keepLeaves(leafDeps, { desiredLeaves, storedSecrets, ...advanced }, signal);
  const result = resultOf(deps, cluster, observed, advanced, leaves);
  const ca = isMissing && !advanced.isToBeStored ? undefined : advanced.caToStore;
  return {
    outcome: isWaiting ? sourceResult : result,
    cache: { ca, expiries: result.expiries, missingSinceMs },
  };
}

async function observeSecrets(
  deps: KeepSecretsDeps,
  cluster: CertificatesOf,
  cachedCa: ClusterCa | undefined,
  signal: AbortSignal,
): Promise<Observed> {
  const { names, namespace, clusterDomain, tls, users } = cluster;
  const desiredLeavesIn = (domains: readonly string[]) => wantedLeaves(names, namespace, domains, tls, users);
  const uid = ownerUidOf({ metadata: cluster.metadataOf(names.caSecret) });
  const secrets = new ClusterSecrets(deps.secrets, { namespace, name: names.cluster, uid });
  const storedSecrets = await takeStock(secrets, names, desiredLeavesIn([clusterDomain]), cachedCa, signal);
  const desiredLeaves = desiredLeavesIn(domainsInUse(cluster, storedSecrets));
  const source = sourceOf(tls);
  const sourceResult = await readSource(deps, source, { ...cluster, desiredLeaves }, signal);
  return { secrets, source, sourceResult, desiredLeaves, storedSecrets };
}

/** Returns why a cluster without a CA cannot get one now. */
function whyCaCannotBeCreated(
  { isInUse, isRenewOnly: isHeld, names, namespace }: CertificatesOf,
  { storedSecrets, sourceResult }: Observed,
) {
  if (storedSecrets.ca !== undefined) {
    return undefined;
  }
  if (isInUse) {
    // With a new CA, members would present certificates that the others do not trust until all have restarted.
    return because(
      'SecretMissing',
      `The CA and certificate Secrets of this cluster are missing (${names.caSecret}, ${names.agentSecret} and others). Members keep running with their current certificates. Restore the Secrets from a backup. Otherwise, delete all Pods; the operator creates new Secrets once no member is running (never do this if storage.medium is Ephemeral, because the data is deleted with the Pods): kubectl --namespace ${namespace} delete pod --selector ${CLUSTER_LABEL}=${names.cluster}`,
    );
  }
  if (isHeld) {
    return because(
      'SecretMissing',
      'The cluster has no certificates, and the operator does not create any while changes to the cluster are on hold.',
    );
  }
  return sourceResult.kind === 'unusable' ? sourceResult : undefined;
}

function resultOf(
  { nowMs }: KeepSecretsDeps,
  { names }: CertificatesOf,
  { secrets, source, sourceResult, desiredLeaves }: Observed,
  { ca, step, trustStep }: Advanced,
  leaves: LeavesKept,
): Kept {
  const authority: Expiry = {
    certificate: 'authority',
    secret: secrets.nameOf(names.caSecret),
    notAfterMs: caFacts(ca.current).notAfterMs,
  };
  const pollMs = isUnderWay(step, trustStep)
    ? ROTATION_POLL_MS
    : source.kind === 'own'
      ? OWN_POLL_MS
      : PROVIDED_POLL_MS;
  return {
    kind: 'kept',
    ca,
    agent: leaves.pairs.get('agent'),
    trust: trustDigestsOf(ca),
    step,
    trustStep,
    problem: 'problem' in sourceResult ? sourceResult.problem : undefined,
    expiries: [authority, ...leaves.expiries],
    takenNames: desiredLeaves.map(({ secret }) => secret).filter((name) => secrets.nameOf(name) !== name),
    againAtMs: Math.min(nowMs() + pollMs, leaves.againAtMs),
  };
}
