/** The CAs of one cluster: its own, by which the operator signs, and given ones. */

import type { CertificateFacts, KeyPair } from '../../adapters/pki/certificate.ts';
import { certificatesIn, isKeyOf, readCertificate } from '../../adapters/pki/read-certificate.ts';
import type { Side } from '../../model/certificates.ts';
import type { CaFacts, StoredCa } from './plan-own-ca.ts';

/** The CAs of a cluster, as they are stored. */
export type ClusterCa = {
  readonly current: KeyPair;
  readonly next: KeyPair | undefined;
  /** Its certificate, with those above it. Its key is not kept. */
  readonly previous: string | undefined;
  readonly sinceMs: number;
  readonly answered: string;
  /**
   * What members trust if their certificates are given; undefined if all of them are signed by the cluster's own CA.
   */
  readonly given: GivenTrust | undefined;
};

type GivenTrust = {
  /** The given CAs, in PEM. */
  readonly bundle: string;
  /** Whether members also trust the cluster's own CA among each other, while they change from one to the other. */
  readonly isWithOwn: boolean;
  /** When this was last changed. */
  readonly sinceMs: number;
};

/** The facts that a plan needs of the cluster's own CA. */
export function factsOf({ current, next, previous, sinceMs, answered }: ClusterCa): StoredCa {
  return {
    current: caFacts(current),
    next: next === undefined ? undefined : caFacts(next),
    previous: previous === undefined ? undefined : caFacts({ certificate: previous, key: '' }),
    sinceMs,
    answered,
  };
}

/** The CA that signs new certificates: the next one if the key of the current one is lost. */
export function signerOf({ current, next }: ClusterCa): KeyPair {
  return next !== undefined && !caFacts(current).canSign ? next : current;
}

/** Adds the key of a given CA, which stays in its own Secret only. */
export function withKeyOf(ca: ClusterCa, given: KeyPair): ClusterCa {
  const { current, next } = ca;
  const fingerprint = readCertificate(given.certificate)?.fingerprint;
  const filled = (pair: KeyPair): KeyPair =>
    readCertificate(pair.certificate)?.fingerprint === fingerprint ? { ...pair, key: given.key } : pair;
  return { ...ca, current: filled(current), next: next === undefined ? undefined : filled(next) };
}

/**
 * The cluster's own CAs. Their order does not depend on which of them signs, so that the bundle does not change with
 * it.
 */
export function ownBundleOf({ current, next, previous }: ClusterCa): string {
  // Each with the CAs above it.
  return bundleOf(
    [current.certificate, next?.certificate, previous].flatMap((each) => certificatesIn(each ?? '')),
  );
}

/**
 * The CAs that the holder of a certificate has to trust. Certificates of clients are always signed by the cluster's
 * own CA, so that etcd accepts its agent even if members' certificates are given.
 */
export function trustBundleOf(ca: ClusterCa, side: Side): string {
  const { given } = ca;
  const own = certificatesIn(ownBundleOf(ca));
  const others = certificatesIn(given?.bundle ?? '');
  switch (side) {
    case 'agent':
      return bundleOf(own);
    case 'client':
      return bundleOf([...own, ...others]);
    case 'peer':
      return bundleOf(given?.isWithOwn === false ? others : [...own, ...others]);
  }
}

function bundleOf(certificates: readonly string[]): string {
  return [...new Set(certificates)].toSorted().join('');
}

/** The facts that a plan needs of one CA. */
export function caFacts(pair: KeyPair): CaFacts {
  const facts: CertificateFacts | undefined = readCertificate(pair.certificate);
  return {
    fingerprint: facts?.fingerprint ?? '',
    notBeforeMs: facts?.notBeforeMs ?? 0,
    notAfterMs: facts?.notAfterMs ?? 0,
    canSign: isKeyOf(pair.certificate, pair.key),
  };
}
