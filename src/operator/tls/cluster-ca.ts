/** The CAs of one cluster: its own CA, which the operator signs with, and user-provided CAs. */

import type { CertificateFacts, KeyPair } from '../../adapters/pki/certificate-types.ts';
import { certificatesIn, isKeyOf, readCertificate } from '../../adapters/pki/read-certificate.ts';
import type { Side } from '../../model/mounted-certificate-state.ts';
import type { CaFacts, StoredCa } from './plan-operator-ca-rotation.ts';

/** The CAs of a cluster, as they are stored. */
export type ClusterCa = {
  readonly current: KeyPair;
  readonly next: KeyPair | undefined;
  /** The certificate chain of the previous CA. Its key is not stored. */
  readonly previous: string | undefined;
  readonly sinceMs: number;
  readonly answered: string;
  /**
   * What members trust if their certificates are user-provided. Undefined if the cluster's own CA signs all
   * certificates.
   */
  readonly provided: ProvidedTrust | undefined;
};

export type ProvidedTrust = {
  /** The user-provided CAs, in PEM format. */
  readonly bundle: string;
  /** Whether peers also trust the cluster's own CA, which they do while switching between the two. */
  readonly isWithOwn: boolean;
  /** The time of the last change. */
  readonly sinceMs: number;
};

/** Returns the facts about the cluster's own CAs that are needed to plan a rotation. */
export function factsOf({ current, next, previous, sinceMs, answered }: ClusterCa): StoredCa {
  return {
    current: caFacts(current),
    next: next === undefined ? undefined : caFacts(next),
    previous: previous === undefined ? undefined : caFacts({ certificate: previous, key: '' }),
    sinceMs,
    answered,
  };
}

/** Returns the CA that signs new certificates. This is the next CA if the key of the current CA is lost. */
export function signerOf({ current, next }: ClusterCa): KeyPair {
  return next !== undefined && !caFacts(current).canSign ? next : current;
}

/** Adds the key of a user-provided CA, which is stored only in the user's Secret. */
export function withKeyOf(ca: ClusterCa, provided: KeyPair): ClusterCa {
  const { current, next } = ca;
  const fingerprint = readCertificate(provided.certificate)?.fingerprint;
  const filled = (pair: KeyPair): KeyPair =>
    readCertificate(pair.certificate)?.fingerprint === fingerprint ? { ...pair, key: provided.key } : pair;
  return { ...ca, current: filled(current), next: next === undefined ? undefined : filled(next) };
}

/**
 * Returns the bundle of the cluster's own CAs. It is sorted, so that it does not change when another of them starts to
 * sign.
 */
export function ownBundleOf({ current, next, previous }: ClusterCa): string {
  // Each CA includes its chain.
  return bundleOf(
    [current.certificate, next?.certificate, previous].flatMap((each) => certificatesIn(each ?? '')),
  );
}

/**
 * Returns the CAs that one side of a member must trust. Client certificates are always signed by the cluster's own CA,
 * so that etcd accepts its agent even if member certificates are user-provided.
 */
export function trustBundleOf(ca: ClusterCa, side: Side): string {
  const { provided } = ca;
  const own = certificatesIn(ownBundleOf(ca));
  const external = certificatesIn(provided?.bundle ?? '');
  switch (side) {
    case 'agent':
      return bundleOf(own);
    case 'client':
      return bundleOf([...own, ...external]);
    case 'peer':
      return bundleOf(provided?.isWithOwn === false ? external : [...own, ...external]);
  }
}

export function bundleOf(certificates: readonly string[]): string {
  return [...new Set(certificates)].toSorted().join('');
}

/** Returns the facts about one CA that are needed to plan a rotation. */
export function caFacts(pair: KeyPair): CaFacts {
  const facts: CertificateFacts | undefined = readCertificate(pair.certificate);
  return {
    fingerprint: facts?.fingerprint ?? '',
    notBeforeMs: facts?.notBeforeMs ?? 0,
    notAfterMs: facts?.notAfterMs ?? 0,
    canSign: isKeyOf(pair.certificate, pair.key),
  };
}
