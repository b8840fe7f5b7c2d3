/**
 * Reconciles the certificate Secrets of a cluster: issues, renews and rotates certificates, or copies user-provided
 * ones.
 */

import { readCertificate } from '../../adapters/pki/read-certificate.ts';
import { type DesiredLeaf, desiredLeavesOf } from '../../cluster/desired-leaves.ts';
import { pairOf } from '../../cluster/tls-secrets.ts';
import { CLUSTER_LABEL } from '../../resources/labels.ts';
import { ClusterSecrets, failureOfError, type SecretsFailure } from '../objects/cluster-secrets.ts';
import { ownerUidOf } from '../objects/ownership.ts';
import { type AdvancedCas, advanceCaTransitions } from './advance-ca-transitions.ts';
import type {
  CertificateDeps,
  ClusterCertificateOptions,
  Expiry,
  ReconciledCertificates,
} from './certificate-reconcile-types.ts';
import { type CertificateSource, sourceOf, type Unusable, unusableBecause } from './certificate-source.ts';
import { type ClusterCa, caFacts, caSecretOf } from './cluster-ca.ts';
import { isRotationInProgress } from './plan-ca-rotation.ts';
import {
  hasAllSides,
  readStoredSecrets,
  reportOf,
  type StoredSecrets,
  trustDigestsOf,
} from './read-secrets.ts';
import { type CertificateSourceResult, readUserCertificates } from './read-user-certificates.ts';
import { type ReconciledLeaves, reconcileLeaves } from './reconcile-leaves.ts';

export type CertificateOutcome = ReconciledCertificates | SecretsFailure | Unusable;

type CachedResult = { readonly inputKey: string; readonly outcome: ReconciledCertificates };

export class CertificateReconciler {
  readonly #deps: CertificateDeps;
  #cachedResult: CachedResult | undefined;
  #cache: CertificateCache = { ca: undefined, expiries: [], missingSinceMs: undefined };

  constructor(deps: CertificateDeps) {
    this.#deps = deps;
  }

  /**
   * Updates the Secrets, advancing a rotation by at most one step. Never throws. If nothing is left to
   * do, the result is cached until `againAtMs`, or until an agent's report or the spec changes.
   */
  async reconcile(cluster: ClusterCertificateOptions, signal: AbortSignal): Promise<CertificateOutcome> {
    const inputKey = inputKeyOf(cluster);
    const cached = this.#cachedResult;
    if (cached?.inputKey === inputKey && this.#deps.nowMs() < cached.outcome.againAtMs) {
      return cached.outcome;
    }
    this.#cachedResult = undefined;
    const outcome = await this.#tryReconcile(cluster, signal);
    if (
      outcome.kind === 'kept' &&
      !isRotationInProgress(outcome.step, outcome.trustStep) &&
      outcome.problem === undefined
    ) {
      this.#cachedResult = { inputKey, outcome };
    }
    return outcome;
  }

  /** Returns the expiry times of the certificates, as of the last successful reconcile. */
  expiries(): readonly Expiry[] {
    return this.#cache.expiries;
  }

  async #tryReconcile(cluster: ClusterCertificateOptions, signal: AbortSignal): Promise<CertificateOutcome> {
    try {
      const { outcome, cache } = await reconcileSecrets(this.#deps, cluster, this.#cache, signal);
      this.#cache = cache;
      return outcome;
    } catch (error) {
      return failureOfError(error);
    }
  }
}

/** Returns a cache key of all inputs to the result, except for the Secrets and the time. */
function inputKeyOf(cluster: ClusterCertificateOptions): string {
  const { statuses, tls, users, hosts, request, isRenewOnly, isInUse } = cluster;
  const reported = statuses.map((status) =>
    status === undefined ? null : [status.peerUrl, status.certificates],
  );
  return JSON.stringify([tls, users, hosts, request, isRenewOnly, isInUse, reported]);
}

/** The state from the last reconcile of a cluster. It matches the Secrets unless they were deleted. */
type CertificateCache = {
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
  readonly sourceResult: CertificateSourceResult;
  readonly desiredLeaves: readonly DesiredLeaf[];
  readonly storedSecrets: StoredSecrets;
};

/** Operator-issued Secrets rarely change, and running members do not need an immediate repair. */
const OWN_POLL_MS = 600_000;
/** Shorter, because a user who renews a certificate waits for it to take effect. */
const PROVIDED_POLL_MS = 60_000;
/** A rotation also waits for time to pass, which triggers no event. */
const ROTATION_POLL_MS = 10_000;

/**
 * Writes each Secret that is missing, due for renewal, or not as desired. Returns the result, and the state to cache for
 * the next reconcile. @throws SecretsError
 */
async function reconcileSecrets(
  deps: CertificateDeps,
  cluster: ClusterCertificateOptions,
  cache: CertificateCache,
  signal: AbortSignal,
): Promise<{ readonly outcome: ReconciledCertificates | Unusable; readonly cache: CertificateCache }> {
  const observed = await observeSecrets(deps, cluster, cache.ca, signal);
  const { secrets, source, sourceResult, storedSecrets } = observed;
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

  const advanced = await advanceCaTransitions(deps, {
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
    const caSecret = caSecretOf(metadataOf(names.caSecret), advanced.caToStore);
    await secrets.write(storedSecrets.secret, caSecret, signal);
  }

  const leaves = await reconcileLeaves(
    { ...deps, ...cluster, ...observed, ...advanced, isRenewOnly },
    signal,
  );

  const result = resultOf(deps, cluster, observed, advanced, leaves);
  const ca = isMissing && !advanced.isToBeStored ? undefined : advanced.caToStore;
  return {
    outcome: isWaiting ? sourceResult : result,
    cache: { ca, expiries: result.expiries, missingSinceMs },
  };
}

async function observeSecrets(
  deps: CertificateDeps,
  cluster: ClusterCertificateOptions,
  cachedCa: ClusterCa | undefined,
  signal: AbortSignal,
): Promise<Observed> {
  const { names, namespace, clusterDomain, tls, users } = cluster;
  const desiredLeavesIn = (domains: readonly string[]) =>
    desiredLeavesOf(names, namespace, domains, tls, users);
  const uid = ownerUidOf({ metadata: cluster.metadataOf(names.caSecret) });
  const secrets = new ClusterSecrets(deps.secrets, { namespace, name: names.cluster, uid });
  const storedSecrets = await readStoredSecrets(
    secrets,
    names,
    desiredLeavesIn([clusterDomain]),
    cachedCa,
    signal,
  );
  const desiredLeaves = desiredLeavesIn(domainsInUse(cluster, storedSecrets));
  const source = sourceOf(tls);
  const sourceResult = await readUserCertificates(deps, source, { ...cluster, desiredLeaves }, signal);
  return { secrets, source, sourceResult, desiredLeaves, storedSecrets };
}

/** Returns why a cluster without a CA cannot get one now. */
function whyCaCannotBeCreated(
  { isInUse, isRenewOnly: isHeld, names, namespace }: ClusterCertificateOptions,
  { storedSecrets, sourceResult }: Observed,
) {
  if (storedSecrets.ca !== undefined) {
    return undefined;
  }
  if (isInUse) {
    // With a new CA, members would present certificates that the others do not trust until all have restarted.
    return unusableBecause(
      'SecretMissing',
      `The CA and certificate Secrets of this cluster are missing (${names.caSecret}, ${names.agentSecret} and others). Members keep running with their current certificates. Restore the Secrets from a backup. Otherwise, delete all Pods; the operator creates new Secrets once no member is running (never do this if storage.medium is Ephemeral, because the data is deleted with the Pods): kubectl --namespace ${namespace} delete pod --selector ${CLUSTER_LABEL}=${names.cluster}`,
    );
  }
  if (isHeld) {
    return unusableBecause(
      'SecretMissing',
      'The cluster has no certificates, and the operator does not create any while changes to the cluster are on hold.',
    );
  }
  return sourceResult.kind === 'unusable' ? sourceResult : undefined;
}

function resultOf(
  { nowMs }: CertificateDeps,
  { names }: ClusterCertificateOptions,
  { secrets, source, sourceResult, desiredLeaves }: Observed,
  { ca, step, trustStep }: AdvancedCas,
  leaves: ReconciledLeaves,
): ReconciledCertificates {
  const authority: Expiry = {
    certificate: 'authority',
    secret: secrets.nameOf(names.caSecret),
    notAfterMs: caFacts(ca.current).notAfterMs,
  };
  const pollMs = isRotationInProgress(step, trustStep)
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

/**
 * Returns the cluster DNS domains that member certificates must cover. If `--cluster-domain` changes, running members
 * use their old names until they are replaced, and must stay reachable until then. A member that has not reported is
 * assumed to use the names in the stored certificate.
 */
function domainsInUse(
  { names, namespace, clusterDomain, statuses, isInUse }: ClusterCertificateOptions,
  { leaves }: Pick<StoredSecrets, 'leaves'>,
): readonly string[] {
  if (!isInUse) {
    return [clusterDomain];
  }
  const infix = `.${names.peerService}.${namespace}.svc.`;
  const domainIn = (host: string): readonly string[] => {
    const at = host.indexOf(infix);
    return at < 0 ? [] : [host.slice(at + infix.length)];
  };
  const reported = statuses.flatMap((status) => domainIn(URL.parse(status?.peerUrl ?? '')?.hostname ?? ''));
  const inCertificate = statuses.includes(undefined)
    ? (readCertificate(pairOf(leaves.get('agent'))?.certificate ?? '')?.dnsNames ?? [])
    : [];
  return [...new Set([clusterDomain, ...reported, ...inCertificate.flatMap(domainIn)])];
}
