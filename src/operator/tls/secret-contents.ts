/** Reads and writes the content of a cluster's Secrets. */
import type { KubeObject, LiveObject } from '../../adapters/kube/kube-object.ts';
import type { KeyPair } from '../../adapters/pki/certificate.ts';
import type { StoredLeaf } from '../../adapters/pki/plan-leaf.ts';
import { certificatesIn, isKeyOf, isSignedBy, readCertificate } from '../../adapters/pki/read-certificate.ts';
import type { LeafName, Side } from '../../model/certificates.ts';
import type { AppliedMetadata } from '../../resources/applied-object.ts';
import { type ClusterCa, ownBundleOf, signerOf, trustBundleOf } from './cluster-ca.ts';

const SINCE_ANNOTATION = 'etcd.etcd.io/authority-since';
const ANSWERED_ANNOTATION = 'etcd.etcd.io/authority-answered';
const GIVEN_SINCE_ANNOTATION = 'etcd.etcd.io/given-since';
const GIVEN_WITH_OWN_ANNOTATION = 'etcd.etcd.io/given-with-own';

/** The CAs in the Secret; undefined if it has no certificate of a CA. */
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
    given:
      ca === ''
        ? undefined
        : {
            bundle: ca,
            isWithOwn: annotations[GIVEN_WITH_OWN_ANNOTATION] === 'true',
            sinceMs: timeIn(annotations[GIVEN_SINCE_ANNOTATION]),
          },
  };
}

/**
 * The CAs, from the certificates that are left. Somebody has deleted the Secret with the CA keys, and members still
 * trust the old CAs. Undefined if no certificates are left either.
 */
export function withoutKey(leaves: ReadonlyMap<LeafName, LiveObject>): ClusterCa | undefined {
  // Those of agents and users are always signed by the cluster's own CA. That of agents is the first of them, and they
  // trust no other one.
  const own = [...leaves].flatMap(([name, leaf]) => (name === 'server' || name === 'peer' ? [] : [leaf]));
  const trusted = trustedIn(own.slice(0, 1));
  const shown = own.flatMap((leaf) => pairIn(dataIn(leaf), 'tls')?.certificate ?? []);
  const signer = trusted.find((each) => shown.some((leaf) => isSignedBy(leaf, each))) ?? trusted[0];
  if (signer === undefined) {
    return undefined;
  }
  const peer = leaves.get('peer');
  const byPeers = peer === undefined ? [] : trustedIn([peer]);
  const others = byPeers.filter((each) => !trusted.includes(each));
  return {
    current: { certificate: signer, key: '' },
    next: undefined,
    previous: trusted.find((each) => each !== signer),
    sinceMs: 0,
    answered: '',
    given:
      others.length === 0
        ? undefined
        : { bundle: others.join(''), isWithOwn: byPeers.length > others.length, sinceMs: 0 },
  };
}

function trustedIn(leaves: readonly LiveObject[]): readonly string[] {
  return [...new Set(leaves.flatMap((leaf) => certificatesIn(dataIn(leaf).get('ca.crt') ?? '')))];
}

/** `ca` without the key that belongs to `givenCertificate`, since that has its own Secret. */
export function withoutKeyOf(ca: ClusterCa, givenCertificate: string | undefined): ClusterCa {
  const bare = (pair: KeyPair): KeyPair =>
    pair.certificate === givenCertificate ? { ...pair, key: '' } : pair;
  return { ...ca, current: bare(ca.current), next: ca.next === undefined ? undefined : bare(ca.next) };
}

/** The Secret with the CAs. */
export function caSecretOf(metadata: AppliedMetadata, ca: ClusterCa): KubeObject {
  const { current, next, previous, sinceMs, answered, given } = ca;
  return secretOf(
    {
      ...metadata,
      annotations: {
        ...metadata.annotations,
        [SINCE_ANNOTATION]: new Date(sinceMs).toISOString(),
        [ANSWERED_ANNOTATION]: answered,
        ...(given === undefined
          ? {}
          : {
              [GIVEN_SINCE_ANNOTATION]: new Date(given.sinceMs).toISOString(),
              [GIVEN_WITH_OWN_ANNOTATION]: String(given.isWithOwn),
            }),
      },
    },
    'Opaque',
    {
      'tls.crt': current.certificate,
      'tls.key': current.key,
      ...(next === undefined ? {} : { 'next.crt': next.certificate, 'next.key': next.key }),
      ...(previous === undefined ? {} : { 'previous.crt': previous }),
      ...(given === undefined ? {} : { 'given.crt': given.bundle }),
      'ca.crt': ownBundleOf(ca),
    },
  );
}

/** A certificate with its key and its trusted CAs, as a Secret of type kubernetes.io/tls. */
export function leafSecret(metadata: AppliedMetadata, leaf: KeyPair, trust: string): KubeObject {
  return secretOf(metadata, 'kubernetes.io/tls', {
    'tls.crt': leaf.certificate,
    'tls.key': leaf.key,
    'ca.crt': trust,
  });
}

/** A stored certificate, with the facts that a plan needs. */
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
      isSignedBy(pair.certificate, certificate),
    ),
    hasTrust: data.get('ca.crt') === trustBundleOf(ca, side),
  };
  return { pair, stored };
}

function timeIn(text: string | undefined): number {
  const ms = Date.parse(text ?? '');
  return Number.isNaN(ms) ? 0 : ms;
}

/** The certificate with its key; undefined if either is missing or they do not belong together. */
export function pairOf(secret: LiveObject | undefined): KeyPair | undefined {
  const pair = secret === undefined ? undefined : pairIn(dataIn(secret), 'tls');
  return pair !== undefined && isKeyOf(pair.certificate, pair.key) ? pair : undefined;
}

/** The texts in a Secret's data, by key. */
export function dataIn(secret: LiveObject): ReadonlyMap<string, string> {
  const { data } = secret;
  const entries = typeof data === 'object' && data !== null ? Object.entries(data) : [];
  return new Map(
    entries.flatMap(([key, value]) =>
      typeof value === 'string' ? [[key, Buffer.from(value, 'base64').toString('utf8')]] : [],
    ),
  );
}

function pairIn(data: ReadonlyMap<string, string>, name: 'tls' | 'next'): KeyPair | undefined {
  const certificate = certificatesIn(data.get(`${name}.crt`) ?? '').join('');
  return certificate === '' ? undefined : { certificate, key: data.get(`${name}.key`) ?? '' };
}

function secretOf(
  metadata: AppliedMetadata,
  type: string,
  texts: Readonly<Record<string, string>>,
): KubeObject {
  const data = Object.fromEntries(
    Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString('base64')]),
  );
  return { apiVersion: 'v1', kind: 'Secret', metadata, type, data };
}
