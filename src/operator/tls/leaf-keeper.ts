/** Keeps the certificates of one cluster: those that the operator issues, and given ones. */

import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import type { CertificateFacts, KeyPair, LeafRequest } from '../../adapters/pki/certificate.ts';
import { type LeafStep, planLeaf } from '../../adapters/pki/plan-leaf.ts';
import { readCertificate } from '../../adapters/pki/read-certificate.ts';
import type { TlsSpec } from '../../api/types/security-spec.ts';
import type { LeafName } from '../../model/certificates.ts';
import type { AppliedMetadata } from '../../resources/applied-object.ts';
import type { ClusterSecrets } from '../objects/cluster-secrets.ts';
import { type ClusterCa, caFacts, signerOf, trustBundleOf } from './cluster-ca.ts';
import type { Expiry } from './expiry.ts';
import { chooseLeaf, type TrustWish } from './given-trust.ts';
import type { Issuer } from './issuer.ts';
import type { RotationStep } from './rotation.ts';
import { dataIn, leafSecret, pairOf, readLeaf } from './secret-contents.ts';
import type { Stock } from './stock.ts';
import { type LeafWish, rotationPeriodOf } from './wanted-leaves.ts';

type LeafKeeperDeps = {
  readonly issuer: Pick<Issuer, 'leaf'>;
  readonly secrets: ClusterSecrets;
  readonly nowMs: () => number;
  readonly tls: TlsSpec;
  readonly metadataOf: (name: string) => AppliedMetadata;
  /** See `CertificatesOf`. */
  readonly isHeld: boolean;
};

type LeavesWish = {
  readonly wishes: readonly LeafWish[];
  readonly stock: Stock;
  /** As they are stored now. */
  readonly ca: ClusterCa;
  readonly wish: TrustWish;
  readonly trustStep: RotationStep;
};

export type LeavesKept = {
  readonly pairs: ReadonlyMap<LeafName, KeyPair>;
  readonly expiries: readonly Expiry[];
  readonly againAtMs: number;
};

type LeafKept = { readonly pair: KeyPair | undefined; readonly againAtMs: number };

const NEVER_MS = Number.POSITIVE_INFINITY;

/** Brings every certificate up to date. @throws SecretsError */
export async function keepLeaves(
  deps: LeafKeeperDeps,
  leaves: LeavesWish,
  signal: AbortSignal,
): Promise<LeavesKept> {
  const pairs = new Map<LeafName, KeyPair>();
  const expiries: Expiry[] = [];
  let againAtMs = NEVER_MS;
  for (const wish of leaves.wishes.filter((each) => isKept(deps, leaves, each))) {
    const { name, secret } = wish;
    const kept = await keepLeaf(deps, leaves, wish, signal);
    const facts = readCertificate(kept.pair?.certificate ?? '');
    againAtMs = Math.min(againAtMs, kept.againAtMs);
    if (kept.pair !== undefined && facts !== undefined) {
      pairs.set(name, kept.pair);
      expiries.push({
        certificate: name,
        secret: deps.secrets.nameOf(secret),
        notAfterMs: facts.notAfterMs,
      });
    }
  }
  return { pairs, expiries, againAtMs };
}

/** While nothing is to be changed, a lost certificate of the cluster is replaced, and nobody new gets one. */
function isKept({ isHeld }: LeafKeeperDeps, { stock }: LeavesWish, { name }: LeafWish): boolean {
  return !isHeld || stock.leaves.has(name) || !name.startsWith('user/');
}

function keepLeaf(
  deps: LeafKeeperDeps,
  leaves: LeavesWish,
  leaf: LeafWish,
  signal: AbortSignal,
): Promise<LeafKept> {
  const choice =
    leaf.name === 'server' || leaf.name === 'peer'
      ? chooseLeaf(leaves.wish, leaves.trustStep, leaf.name)
      : 'own';
  switch (choice) {
    case 'own':
      return keepOwn(deps, leaves, leaf, signal);
    case 'nothing':
      return Promise.resolve({ pair: undefined, againAtMs: NEVER_MS });
    default:
      return store(deps, leaves, leaf, choice, signal);
  }
}

async function keepOwn(
  deps: LeafKeeperDeps,
  leaves: LeavesWish,
  leaf: LeafWish,
  signal: AbortSignal,
): Promise<LeafKept> {
  const nowMs = deps.nowMs();
  const signer = signerOf(leaves.ca);
  const { pair, step, request } = planOwn(deps, leaves, leaf);
  switch (step.kind) {
    case 'rest':
      return { pair, againAtMs: step.againAtMs };
    case 'store-trust':
      return pair === undefined ? { pair, againAtMs: NEVER_MS } : store(deps, leaves, leaf, pair, signal);
    case 'issue':
      // Without its key, the CA is replaced first.
      return caFacts(signer).canSign
        ? store(deps, leaves, leaf, await deps.issuer.leaf(signer, request, nowMs), signal)
        : { pair, againAtMs: NEVER_MS };
  }
}

function planOwn(
  { nowMs, tls, isHeld }: LeafKeeperDeps,
  { stock, ca }: LeavesWish,
  { name, request: wanted }: LeafWish,
): { readonly pair: KeyPair | undefined; readonly step: LeafStep; readonly request: LeafRequest } {
  const secret = stock.leaves.get(name);
  const stored = secret === undefined ? undefined : readLeaf(secret, ca, sideOf(name));
  // While nothing is to be changed, it keeps the names that it has.
  const request = isHeld ? { ...wanted, ...namesIn(stored?.stored.facts) } : wanted;
  const step = planLeaf({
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
async function store(
  { secrets, metadataOf }: LeafKeeperDeps,
  { stock, ca }: LeavesWish,
  { name, secret }: LeafWish,
  pair: KeyPair,
  signal: AbortSignal,
): Promise<LeafKept> {
  const before = stock.leaves.get(name);
  const trust = trustBundleOf(ca, sideOf(name));
  if (!isStored(before, pair, trust)) {
    await secrets.write(before, leafSecret(metadataOf(secret), pair, trust), signal);
  }
  return { pair, againAtMs: NEVER_MS };
}

function isStored(secret: LiveObject | undefined, pair: KeyPair, trust: string): boolean {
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
