/** Parses and builds Secrets that hold a certificate and its key. */

import { dataIn } from '../adapters/kube/kube-object.ts';
import type { LiveObject, Secret } from '../adapters/kube/kubernetes-models.ts';
import type { KeyPair } from '../adapters/pki/certificate-types.ts';
import { certificatesIn, isKeyOf } from '../adapters/pki/read-certificate.ts';
import type { AppliedMetadata } from '../resources/applied-object-types.ts';
import { opaqueSecret } from '../resources/connection-secret.ts';

/** Builds a Secret of type kubernetes.io/tls with a certificate, its key and its trusted CAs. */
export function leafSecret(metadata: AppliedMetadata, leaf: KeyPair, trust: string): Secret {
  return secretOf(metadata, 'kubernetes.io/tls', {
    'tls.crt': leaf.certificate,
    'tls.key': leaf.key,
    'ca.crt': trust,
  });
}

/** Returns the certificate and its key, or undefined if either is missing or they do not match. */
export function pairOf(secret: LiveObject<Secret> | undefined): KeyPair | undefined {
  const pair = secret === undefined ? undefined : pairIn(dataIn(secret), 'tls');
  return pair !== undefined && isKeyOf(pair.certificate, pair.key) ? pair : undefined;
}

export function pairIn(data: ReadonlyMap<string, string>, name: 'tls' | 'next'): KeyPair | undefined {
  const certificate = certificatesIn(data.get(`${name}.crt`) ?? '').join('');
  return certificate === '' ? undefined : { certificate, key: data.get(`${name}.key`) ?? '' };
}

export function secretOf(
  metadata: AppliedMetadata,
  type: string,
  texts: Readonly<Record<string, string>>,
): Secret {
  return { ...opaqueSecret(metadata, texts), type };
}
