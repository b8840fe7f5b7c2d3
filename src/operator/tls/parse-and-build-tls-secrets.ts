/** Parses and builds the contents of a cluster's certificate Secrets. */

import type { KubeObject, LiveObject } from '../../adapters/kube/kube-object.ts';
import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { KeyPair } from '../../adapters/pki/certificate-types.ts';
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
import { type ClusterCa, ownBundleOf, signerOf, trustBundleOf } from './cluster-ca.ts';

const SINCE_ANNOTATION = 'etcd.etcd.io/authority-since';
const ANSWERED_ANNOTATION = 'etcd.etcd.io/authority-answered';
const PROVIDED_SINCE_ANNOTATION = 'etcd.etcd.io/given-since';
const PROVIDED_WITH_OWN_ANNOTATION = 'etcd.etcd.io/given-with-own';

/** Returns the CAs in the Secret, or undefined if it contains no CA certificate. */
export function readCa(secret: LiveObject): ClusterCa | undefined {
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
export function recoverCaFromLeaves(leaves: ReadonlyMap<LeafName, LiveObject>): ClusterCa | undefined {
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

function trustedIn(leaves: readonly LiveObject[]): readonly string[] {
  return [...new Set(leaves.flatMap((leaf) => certificatesIn(dataIn(leaf).get('ca.crt') ?? '')))];
}

/** Returns `ca` without the key of `providedCertificate`, because that key is stored in the user's Secret. */
export function withoutKeyOf(ca: ClusterCa, providedCertificate: string | undefined): ClusterCa {
  const bare = (pair: KeyPair): KeyPair =>
    pair.certificate === providedCertificate ? { ...pair, key: '' } : pair;
  return { ...ca, current: bare(ca.current), next: ca.next === undefined ? undefined : bare(ca.next) };
}

/** Builds the Secret that stores the CAs. */
export function caSecretOf(metadata: AppliedMetadata, ca: ClusterCa): KubeObject {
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
  secret: LiveObject,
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
