/** Reads given certificates and CAs, and checks that members could use them. */

import type { KeyPair } from '../../adapters/pki/certificate.ts';
import { certificatesIn } from '../../adapters/pki/read-certificate.ts';
import { readSecret } from '../objects/cluster-secrets.ts';
import { isOurs } from '../objects/is-ours.ts';
import type { CertificateSource } from './certificate-source.ts';
import { caProblem } from './given-ca.ts';
import {
  type GivenCertificates,
  type GivenSide,
  type GivenTexts,
  inspectGiven,
  OWN_SECRETS,
} from './given-certificates.ts';
import { readIssued } from './issuer-reader.ts';
import { dataIn } from './secret-contents.ts';
import type { SourceAsker, SourceReaderDeps } from './source-request.ts';
import { certificateUnusable, secretMissing, type Unusable } from './unusable.ts';

export type Provided =
  /** Nothing is given: the operator issues everything. */
  | { readonly kind: 'own' }
  | { readonly kind: 'ca'; readonly pair: KeyPair }
  | {
      readonly kind: 'given';
      readonly certificates: GivenCertificates;
      /** Why the next ones may not come. */
      readonly problem?: Unusable['problem'] | undefined;
    }
  | Unusable;

/** What `source` gives now. @throws SecretsError if it cannot be read */
export async function readSource(
  deps: SourceReaderDeps,
  source: CertificateSource,
  asker: SourceAsker,
  signal: AbortSignal,
): Promise<Provided> {
  switch (source.kind) {
    case 'own':
      return { kind: 'own' };
    case 'ca':
      return readCa(deps, source.caSecret, asker, signal);
    case 'secret':
      return together(deps, await readSecrets(deps, source, asker, signal), asker);
    case 'issuer': {
      const issued = await readIssued(deps, source, asker, signal);
      const provided = together(deps, issued.texts, asker);
      return provided.kind === 'given' ? { ...provided, problem: issued.problem } : provided;
    }
  }
}

async function readCa(
  { secrets, nowMs }: SourceReaderDeps,
  caSecret: string,
  { namespace, names }: SourceAsker,
  signal: AbortSignal,
): Promise<Provided> {
  const secret = await readSecret(secrets, { namespace, name: caSecret }, signal);
  if (secret === undefined) {
    return secretMissing(caSecret, namespace, 'security.tls.caSecret', 'ca.crt and tls.key');
  }
  if (isOurs(secret, names.cluster)) {
    // The CA that the operator has made and renews: it has no other copy of the key.
    return { kind: 'own' };
  }
  const data = dataIn(secret);
  const certificate = certificatesIn(data.get('tls.crt') ?? data.get('ca.crt') ?? '').join('');
  const pair = { certificate, key: data.get('tls.key') ?? '' };
  const why = caProblem(pair, nowMs());
  return why === undefined ? { kind: 'ca', pair } : certificateUnusable(`Secret ${caSecret} ${why}`);
}

type Texts = Readonly<Record<GivenSide, GivenTexts>>;

async function readSecrets(
  { secrets }: SourceReaderDeps,
  { certificateSecret, caSecret }: Extract<CertificateSource, { kind: 'secret' }>,
  { namespace, names }: SourceAsker,
  signal: AbortSignal,
): Promise<Texts | Unusable> {
  const shown = await readSecret(secrets, { namespace, name: certificateSecret }, signal);
  if (shown === undefined) {
    const keys = 'tls.crt and tls.key';
    return secretMissing(certificateSecret, namespace, 'security.tls.certificateSecret', keys);
  }
  if (isOurs(shown, names.cluster)) {
    return certificateUnusable(
      `Secret ${certificateSecret} is the operator’s own, which nobody else renews. Name a Secret of yours in spec.security.tls.certificateSecret, or remove certificateSecret and caSecret, and the operator issues all certificates.`,
    );
  }
  const trusted = await readSecret(secrets, { namespace, name: caSecret }, signal);
  if (trusted === undefined) {
    return secretMissing(caSecret, namespace, 'security.tls.caSecret', 'ca.crt');
  }
  const [own, others] = [dataIn(shown), dataIn(trusted)];
  const texts = {
    certificate: own.get('tls.crt') ?? '',
    key: own.get('tls.key') ?? '',
    ca: others.get('ca.crt') ?? '',
    certificateFrom: `Secret ${certificateSecret}`,
    caFrom: `Secret ${caSecret}`,
    remedies: OWN_SECRETS,
  };
  return { server: texts, peer: texts };
}

function together(
  { nowMs }: SourceReaderDeps,
  texts: Texts | Unusable,
  { hosts }: SourceAsker,
): Exclude<Provided, { kind: 'own' | 'ca' }> {
  if ('kind' in texts) {
    return texts;
  }
  const need = { hosts, usages: ['server', 'client'] as const, nowMs: nowMs() };
  const server = inspectGiven(texts.server, need);
  if (server.kind === 'unusable') {
    return certificateUnusable(server.why);
  }
  const peer = inspectGiven(texts.peer, need);
  if (peer.kind === 'unusable') {
    return certificateUnusable(peer.why);
  }
  const ca = [...new Set(certificatesIn(server.ca + peer.ca))].join('');
  return { kind: 'given', certificates: { server: server.pair, peer: peer.pair, ca } };
}
