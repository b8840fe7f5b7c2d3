/** Reads user-provided certificates and CAs, and checks that members can use them. */

import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { KeyPair } from '../../adapters/pki/certificate-types.ts';
import {
  certificatesIn,
  isKeyOf,
  readCertificate,
  withSignerFirst,
} from '../../adapters/pki/read-certificate.ts';
import {
  type ProvidedCertificates,
  type ProvidedPems,
  type ProvidedSide,
  USER_SECRET_REMEDIES,
  validateProvidedCertificate,
} from '../../adapters/pki/validate-user-certificates.ts';
import { isValidAt, validityText } from '../../adapters/pki/validity.ts';
import { isManagedForCluster } from '../../resources/labels.ts';
import { readSecret } from '../objects/cluster-secrets.ts';
import { readIssued } from './cert-manager.ts';
import type { CertificateDeps, CertificateSourceRequest } from './certificate-reconcile-types.ts';
import type { CertificateSource } from './certificate-source.ts';
import { certificateUnusable, secretMissing, type Unusable } from './certificate-source.ts';

export type CertificateSourceResult =
  /** Nothing is provided, so the operator issues everything. */
  | { readonly kind: 'own' }
  | { readonly kind: 'ca'; readonly pair: KeyPair }
  | {
      readonly kind: 'given';
      readonly certificates: ProvidedCertificates;
      /** Why these certificates may not be renewed. */
      readonly problem?: Unusable['problem'] | undefined;
    }
  | Unusable;

/** Reads the current contents of `source`. @throws SecretsError if they cannot be read */
export async function readUserCertificates(
  deps: CertificateDeps,
  source: CertificateSource,
  request: CertificateSourceRequest,
  signal: AbortSignal,
): Promise<CertificateSourceResult> {
  switch (source.kind) {
    case 'own':
      return { kind: 'own' };
    case 'ca':
      return readCa(deps, source.caSecret, request, signal);
    case 'secret':
      return validateBothSides(deps, await readSecrets(deps, source, request, signal), request);
    case 'issuer': {
      const issued = await readIssued(deps, source, request, signal);
      const sourceResult = validateBothSides(deps, issued.texts, request);
      return sourceResult.kind === 'given' ? { ...sourceResult, problem: issued.problem } : sourceResult;
    }
  }
}

async function readCa(
  { secrets, nowMs }: CertificateDeps,
  caSecret: string,
  { namespace, names }: CertificateSourceRequest,
  signal: AbortSignal,
): Promise<CertificateSourceResult> {
  const secret = await readSecret(secrets, { namespace, name: caSecret }, signal);
  if (secret === undefined) {
    return secretMissing(caSecret, namespace, 'security.tls.caSecret', 'ca.crt and tls.key');
  }
  if (isManagedForCluster(secret, names.cluster)) {
    // This is the CA that the operator created and renews. The Secret holds the only copy of its key.
    return { kind: 'own' };
  }
  const data = dataIn(secret);
  const key = data.get('tls.key') ?? '';
  const pair = {
    certificate: withSignerFirst({ certificate: data.get('tls.crt') ?? data.get('ca.crt') ?? '', key }),
    key,
  };
  const why = caProblem(pair, nowMs());
  return why === undefined ? { kind: 'ca', pair } : certificateUnusable(`Secret ${caSecret} ${why}`);
}

type PemsBySide = Readonly<Record<ProvidedSide, ProvidedPems>>;

async function readSecrets(
  { secrets }: CertificateDeps,
  { certificateSecret, caSecret }: Extract<CertificateSource, { kind: 'secret' }>,
  { namespace, names }: CertificateSourceRequest,
  signal: AbortSignal,
): Promise<PemsBySide | Unusable> {
  const leafSecret = await readSecret(secrets, { namespace, name: certificateSecret }, signal);
  if (leafSecret === undefined) {
    const keys = 'tls.crt and tls.key';
    return secretMissing(certificateSecret, namespace, 'security.tls.certificateSecret', keys);
  }
  if (isManagedForCluster(leafSecret, names.cluster)) {
    return certificateUnusable(
      `spec.security.tls.certificateSecret refers to the operator’s own Secret ${certificateSecret}, so its certificate would never be renewed. Set the field to a Secret that you manage, or remove certificateSecret and caSecret to let the operator issue all certificates.`,
    );
  }

  const trusted = await readSecret(secrets, { namespace, name: caSecret }, signal);
  if (trusted === undefined) {
    return secretMissing(caSecret, namespace, 'security.tls.caSecret', 'ca.crt');
  }

  const [leafData, caData] = [dataIn(leafSecret), dataIn(trusted)];
  const texts = {
    certificate: leafData.get('tls.crt') ?? '',
    key: leafData.get('tls.key') ?? '',
    ca: caData.get('ca.crt') ?? '',
    certificateFrom: `Secret ${certificateSecret}`,
    caFrom: `Secret ${caSecret}`,
    remedies: USER_SECRET_REMEDIES,
  };
  return { server: texts, peer: texts };
}

function validateBothSides(
  { nowMs }: CertificateDeps,
  texts: PemsBySide | Unusable,
  { hosts }: CertificateSourceRequest,
): Exclude<CertificateSourceResult, { kind: 'own' | 'ca' }> {
  if ('kind' in texts) {
    return texts;
  }
  const requirements = { hosts, usages: ['server', 'client'] as const, nowMs: nowMs() };
  const server = validateProvidedCertificate(texts.server, requirements);
  if (server.kind === 'unusable') {
    return certificateUnusable(server.why);
  }
  const peer = validateProvidedCertificate(texts.peer, requirements);
  if (peer.kind === 'unusable') {
    return certificateUnusable(peer.why);
  }
  const ca = [...new Set(certificatesIn(server.ca + peer.ca))].join('');
  return { kind: 'given', certificates: { server: server.pair, peer: peer.pair, ca } };
}

/**
 * Returns why the operator cannot sign with a user-provided CA and what to do, or undefined if it can sign. The text
 * continues a sentence that starts with the name of the Secret. An intermediate CA can be trusted without its chain.
 */
function caProblem(pair: KeyPair, nowMs: number): string | undefined {
  const facts = readCertificate(pair.certificate);
  if (facts === undefined) {
    return 'has no certificate in ca.crt. Store the CA certificate in ca.crt, in PEM format, and its key in tls.key.';
  }
  if (/ENCRYPTED( PRIVATE KEY-----)?$/m.test(pair.key)) {
    return 'has an encrypted key in tls.key. Decrypt the key with `openssl pkey -in ca.key -out tls.key`, and store the result.';
  }
  if (!isKeyOf(pair.certificate, pair.key)) {
    return 'has no key in tls.key that matches the CA, so the operator cannot sign certificates. Add the key, or set certificateSecret in addition to caSecret.';
  }
  if (!facts.isCa) {
    return 'contains a certificate that is not a CA (basic constraints). Store a CA certificate in this Secret.';
  }
  return isValidAt(facts, nowMs)
    ? undefined
    : `contains a CA that is valid only ${validityText(facts)}. Replace it with a CA that is currently valid.`;
}
