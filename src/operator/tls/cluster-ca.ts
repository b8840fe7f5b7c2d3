/** The CAs of one cluster: its own CA, which the operator signs with, and user-provided CAs. */

import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { LiveObject, Secret } from '../../adapters/kube/kubernetes-models.ts';
import type { CertificateFacts, KeyPair } from '../../adapters/pki/certificate-types.ts';
import type { StoredLeaf } from '../../adapters/pki/plan-certificate-renewal.ts';
import {
  certificatesIn,
  isCompleteChainOf,
  isKeyOf,
  isSignedBy,
  readCertificate,
} from '../../adapters/pki/read-certificate.ts';
import { pairIn, secretOf } from '../../cluster/tls-secrets.ts';
import type { LeafName, Side } from '../../model/mounted-certificate-state.ts';
import type { AppliedMetadata } from '../../resources/applied-object-types.ts';
import type { CaFacts, StoredCa } from './plan-ca-rotation.ts';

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

// Parses and builds the contents of a cluster's certificate Secrets.

const SINCE_ANNOTATION = 'etcd.etcd.io/authority-since';
const ANSWERED_ANNOTATION = 'etcd.etcd.io/authority-answered';
const PROVIDED_SINCE_ANNOTATION = 'etcd.etcd.io/given-since';
const PROVIDED_WITH_OWN_ANNOTATION = 'etcd.etcd.io/given-with-own';

/** Returns the CAs in the Secret, or undefined if it contains no CA certificate. */
export function readCa(secret: LiveObject<Secret>): ClusterCa | undefined {
  const data = dataIn(secret);
  const current = pairIn(data, 'tls');
  if (current === undefined) {
    return undefined;
  }
  const { annotations = {} } = secret.metadata;
  const ca = certificatesIn(data.get('given.crt') ?? '').join('');
  return {
    current,
    next: pairIn(data, 'next'),
    previous: certificatesIn(data.get('previous.crt') ?? '').join('') || undefined,
    sinceMs: timeIn(annotations[SINCE_ANNOTATION]),
    answered: annotations[ANSWERED_ANNOTATION] ?? '',
    provided:
      ca === ''
        ? undefined
        : {
            bundle: ca,
            isWithOwn: annotations[PROVIDED_WITH_OWN_ANNOTATION] === 'true',
            sinceMs: timeIn(annotations[PROVIDED_SINCE_ANNOTATION]),
          },
  };
}

/**
 * Reconstructs the CAs, without keys, from the remaining leaf Secrets. This is needed if the CA Secret was deleted
 * while members still trust the old CAs. Returns undefined if no leaf Secrets remain either.
 */
export function recoverCaFromLeaves(
  leaves: ReadonlyMap<LeafName, LiveObject<Secret>>,
): ClusterCa | undefined {
  // Agent and user certificates are always signed by the cluster's own CA. The agent Secret comes first, and trusts no
  // other CA.
  const own = [...leaves].flatMap(([name, leaf]) => (name === 'server' || name === 'peer' ? [] : [leaf]));
  const trusted = trustedIn(own.slice(0, 1));
  const certificates = own.flatMap((leaf) => pairIn(dataIn(leaf), 'tls')?.certificate ?? []);
  const signer = trusted.find((each) => certificates.some((leaf) => isSignedBy(leaf, each))) ?? trusted[0];
  if (signer === undefined) {
    return undefined;
  }
  const peer = leaves.get('peer');
  const byPeers = peer === undefined ? [] : trustedIn([peer]);
  const external = byPeers.filter((each) => !trusted.includes(each));
  return {
    current: { certificate: signer, key: '' },
    next: undefined,
    previous: trusted.find((each) => each !== signer),
    sinceMs: 0,
    answered: '',
    provided:
      external.length === 0
        ? undefined
        : { bundle: external.join(''), isWithOwn: byPeers.length > external.length, sinceMs: 0 },
  };
}

function trustedIn(leaves: readonly LiveObject<Secret>[]): readonly string[] {
  return [...new Set(leaves.flatMap((leaf) => certificatesIn(dataIn(leaf).get('ca.crt') ?? '')))];
}

/** Returns `ca` without the key of `providedCertificate`, because that key is stored in the user's Secret. */
export function withoutKeyOf(ca: ClusterCa, providedCertificate: string | undefined): ClusterCa {
  const bare = (pair: KeyPair): KeyPair =>
    pair.certificate === providedCertificate ? { ...pair, key: '' } : pair;
  return { ...ca, current: bare(ca.current), next: ca.next === undefined ? undefined : bare(ca.next) };
}

/** Builds the Secret that stores the CAs. */
export function caSecretOf(metadata: AppliedMetadata, ca: ClusterCa): Secret {
  const { current, next, previous, sinceMs, answered, provided } = ca;
  return secretOf(
    {
      ...metadata,
      annotations: {
        ...metadata.annotations,
        [SINCE_ANNOTATION]: new Date(sinceMs).toISOString(),
        [ANSWERED_ANNOTATION]: answered,
        ...(provided === undefined
          ? {}
          : {
              [PROVIDED_SINCE_ANNOTATION]: new Date(provided.sinceMs).toISOString(),
              [PROVIDED_WITH_OWN_ANNOTATION]: String(provided.isWithOwn),
            }),
      },
    },
    'Opaque',
    {
      'tls.crt': current.certificate,
      'tls.key': current.key,
      ...(next === undefined ? {} : { 'next.crt': next.certificate, 'next.key': next.key }),
      ...(previous === undefined ? {} : { 'previous.crt': previous }),
      ...(provided === undefined ? {} : { 'given.crt': provided.bundle }),
      'ca.crt': ownBundleOf(ca),
    },
  );
}

/** Reads a stored certificate, and the facts that are needed to plan its renewal. */
export function readLeaf(
  secret: LiveObject<Secret>,
  ca: ClusterCa,
  side: Side,
): { readonly pair: KeyPair; readonly stored: StoredLeaf } | undefined {
  const data = dataIn(secret);
  const pair = pairIn(data, 'tls');
  const facts = pair === undefined ? undefined : readCertificate(pair.certificate);
  if (pair === undefined || facts === undefined) {
    return undefined;
  }
  const stored: StoredLeaf = {
    facts,
    hasItsKey: isKeyOf(pair.certificate, pair.key),
    isCurrent: [ca.current, signerOf(ca)].some(({ certificate }) =>
      isCompleteChainOf(pair.certificate, certificate),
    ),
    hasTrust: data.get('ca.crt') === trustBundleOf(ca, side),
  };
  return { pair, stored };
}

function timeIn(text: string | undefined): number {
  return Date.parse(text ?? '') || 0;
}
