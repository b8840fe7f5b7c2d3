/** Reconciles the leaf certificates of one cluster, both operator-issued and user-provided. */

import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { LiveObject, Secret } from '../../adapters/kube/kubernetes-models.ts';
import type { CertificateFacts, KeyPair, LeafRequest } from '../../adapters/pki/certificate-types.ts';
import { type LeafStep, planCertificateRenewal } from '../../adapters/pki/plan-certificate-renewal.ts';
import { readCertificate } from '../../adapters/pki/read-certificate.ts';
import { type DesiredLeaf, rotationPeriodOf } from '../../cluster/desired-leaves.ts';
import { leafSecret, pairOf } from '../../cluster/tls-secrets.ts';
import type { LeafName } from '../../model/mounted-certificate-state.ts';
import type { ClusterSecrets } from '../objects/cluster-secrets.ts';
import type { AdvancedCas } from './advance-ca-transitions.ts';
import type { CertificateDeps, CertificateSourceRequest, Expiry } from './certificate-reconcile-types.ts';
import { caFacts, readLeaf, signerOf, trustBundleOf } from './cluster-ca.ts';
import type { StoredSecrets } from './read-secrets.ts';
import { chooseLeaf } from './switch-to-or-from-user-certificates.ts';

type LeavesContext = Pick<CertificateDeps, 'issuer' | 'nowMs'> &
  Pick<CertificateSourceRequest, 'tls' | 'metadataOf' | 'isRenewOnly' | 'desiredLeaves'> &
  Pick<AdvancedCas, 'ca' | 'trustOptions' | 'trustStep'> & {
    readonly secrets: ClusterSecrets;
    readonly storedSecrets: StoredSecrets;
  };

export type ReconciledLeaves = {
  readonly pairs: ReadonlyMap<LeafName, KeyPair>;
  readonly expiries: readonly Expiry[];
  readonly againAtMs: number;
};

type ReconciledLeaf = { readonly pair: KeyPair | undefined; readonly againAtMs: number };

const NEVER_MS = Number.POSITIVE_INFINITY;

/** Brings every leaf certificate up to date. @throws SecretsError */
export async function reconcileLeaves(
  context: LeavesContext,
  signal: AbortSignal,
): Promise<ReconciledLeaves> {
  const pairs = new Map<LeafName, KeyPair>();
  const expiries: Expiry[] = [];
  let againAtMs = NEVER_MS;
  for (const desiredLeaf of context.desiredLeaves.filter((each) => shouldReconcile(context, each))) {
    const { name, secret } = desiredLeaf;
    const result = await reconcileLeaf(context, desiredLeaf, signal);
    const facts = readCertificate(result.pair?.certificate ?? '');
    againAtMs = Math.min(againAtMs, result.againAtMs);
    if (result.pair !== undefined && facts !== undefined) {
      pairs.set(name, result.pair);
      expiries.push({
        certificate: name,
        secret: context.secrets.nameOf(secret),
        notAfterMs: facts.notAfterMs,
      });
    }
  }
  return { pairs, expiries, againAtMs };
}

/** In renew-only mode, a lost certificate of the cluster is replaced, but a new user does not get a certificate. */
function shouldReconcile({ isRenewOnly, storedSecrets }: LeavesContext, { name }: DesiredLeaf): boolean {
  return !isRenewOnly || storedSecrets.leaves.has(name) || !name.startsWith('user/');
}

function reconcileLeaf(
  context: LeavesContext,
  leaf: DesiredLeaf,
  signal: AbortSignal,
): Promise<ReconciledLeaf> {
  const choice =
    leaf.name === 'server' || leaf.name === 'peer'
      ? chooseLeaf(context.trustOptions, context.trustStep, leaf.name)
      : 'own';
  switch (choice) {
    case 'own':
      return reconcileOwnLeaf(context, leaf, signal);
    case 'nothing':
      return Promise.resolve({ pair: undefined, againAtMs: NEVER_MS });
    default:
      return storeLeaf(context, leaf, choice, signal);
  }
}

async function reconcileOwnLeaf(
  context: LeavesContext,
  leaf: DesiredLeaf,
  signal: AbortSignal,
): Promise<ReconciledLeaf> {
  const nowMs = context.nowMs();
  const signer = signerOf(context.ca);
  const { pair, step, request } = planOwnLeaf(context, leaf);
  switch (step.kind) {
    case 'rest':
      return { pair, againAtMs: step.againAtMs };
    case 'store-trust':
      return pair === undefined ? { pair, againAtMs: NEVER_MS } : storeLeaf(context, leaf, pair, signal);
    case 'issue':
      // If the CA's key is lost, the CA must be replaced first.
      return caFacts(signer).canSign
        ? storeLeaf(context, leaf, await context.issuer.leaf(signer, request, nowMs), signal)
        : { pair, againAtMs: NEVER_MS };
  }
}

function planOwnLeaf(
  { nowMs, tls, isRenewOnly, storedSecrets, ca }: LeavesContext,
  { name, request: desired }: DesiredLeaf,
): { readonly pair: KeyPair | undefined; readonly step: LeafStep; readonly request: LeafRequest } {
  const secret = storedSecrets.leaves.get(name);
  const stored = secret === undefined ? undefined : readLeaf(secret, ca, sideOf(name));
  // In renew-only mode, the certificate keeps its current names.
  const request = isRenewOnly ? { ...desired, ...namesIn(stored?.stored.facts) } : desired;
  const step = planCertificateRenewal({
    nowMs: nowMs(),
    stored: secret === undefined ? null : (stored?.stored ?? 'unreadable'),
    request,
    isRotated: tls.autoRotate !== false,
    periodMs: rotationPeriodOf(tls),
  });
  return { pair: stored?.pair, step, request };
}

function namesIn(facts: CertificateFacts | undefined): Partial<LeafRequest> {
  if (facts === undefined) {
    return {};
  }
  const { commonName, dnsNames, ipAddresses, usages } = facts;
  return { commonName, dnsNames, ipAddresses, usages };
}

/** Writes the Secret only if the certificate or its trusted CAs have changed. */
async function storeLeaf(
  { secrets, metadataOf, storedSecrets, ca }: LeavesContext,
  { name, secret }: DesiredLeaf,
  pair: KeyPair,
  signal: AbortSignal,
): Promise<ReconciledLeaf> {
  const before = storedSecrets.leaves.get(name);
  const trust = trustBundleOf(ca, sideOf(name));
  if (!isStored(before, pair, trust)) {
    await secrets.write(before, leafSecret(metadataOf(secret), pair, trust), signal);
  }
  return { pair, againAtMs: NEVER_MS };
}

function isStored(secret: LiveObject<Secret> | undefined, pair: KeyPair, trust: string): boolean {
  const stored = pairOf(secret);
  return (
    secret !== undefined &&
    stored?.certificate === pair.certificate &&
    stored.key === pair.key &&
    dataIn(secret).get('ca.crt') === trust
  );
}

/** Users trust the same CAs as clients. */
function sideOf(name: LeafName): 'client' | 'peer' | 'agent' {
  return name === 'peer' || name === 'agent' ? name : 'client';
}
