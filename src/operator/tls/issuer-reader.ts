/** Asks cert-manager for the certificates of members, and reads what it has issued. */

import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import { failureText } from '../../adapters/kube/outcome.ts';
import { SECRET } from '../../resources/kinds.ts';
import { asideNameOf } from '../../resources/names.ts';
import { readSecret } from '../objects/cluster-secrets.ts';
import type { CertificateSource } from './certificate-source.ts';
import type { GivenSide, GivenTexts } from './given-certificates.ts';
import {
  CERTIFICATE,
  certificateObject,
  isIssuedInto,
  issuedNameOf,
  ownedBy,
  secretToIssueInto,
  unreadyMessageOf,
} from './issuer-certificates.ts';
import { dataIn } from './secret-contents.ts';
import type { SourceAsker, SourceReaderDeps } from './source-request.ts';
import { because, secretMissing, type Unusable } from './unusable.ts';

type IssuerSource = Extract<CertificateSource, { kind: 'issuer' }>;

type Issued = {
  readonly texts: Readonly<Record<GivenSide, GivenTexts>> | Unusable;
  /** Why cert-manager will not issue the next ones, though there are some. */
  readonly problem: Unusable['problem'] | undefined;
};

/**
 * What cert-manager has issued, also while it cannot be asked for more: it renews by itself. @throws SecretsError
 */
export async function readIssued(
  deps: SourceReaderDeps,
  source: IssuerSource,
  asker: SourceAsker,
  signal: AbortSignal,
): Promise<Issued> {
  const server = await readSide(deps, source, 'server', asker, signal);
  const peer = await readSide(deps, source, 'peer', asker, signal);
  const problem = server.problem ?? peer.problem;
  if ('kind' in server.texts) {
    return { texts: server.texts, problem };
  }
  return 'kind' in peer.texts
    ? { texts: peer.texts, problem }
    : { texts: { server: server.texts, peer: peer.texts }, problem };
}

type IssuedSide = {
  readonly texts: GivenTexts | Unusable;
  readonly problem: Unusable['problem'] | undefined;
};

async function readSide(
  deps: SourceReaderDeps,
  source: IssuerSource,
  side: GivenSide,
  asker: SourceAsker,
  signal: AbortSignal,
): Promise<IssuedSide> {
  const { issuer, caSecret } = source;
  const { name, secret } = await findSecret(deps, side, asker, signal);
  const refused = asker.isHeld ? undefined : await ask(deps, source, { side, name, secret }, asker, signal);
  const issued = secret === undefined ? new Map<string, string>() : dataIn(secret);
  const { namespace } = asker;
  if ((issued.get('tls.crt') ?? '') === '') {
    return { texts: refused ?? pending(name, issuer.name, undefined), problem: undefined };
  }
  const trusted =
    caSecret === undefined ? secret : await readSecret(deps.secrets, { namespace, name: caSecret }, signal);
  if (trusted === undefined) {
    const texts = secretMissing(caSecret ?? name, namespace, 'security.tls.caSecret', 'ca.crt');
    return { texts, problem: undefined };
  }
  const texts: GivenTexts = {
    certificate: issued.get('tls.crt') ?? '',
    key: issued.get('tls.key') ?? '',
    ca: dataIn(trusted).get('ca.crt') ?? '',
    certificateFrom: `Secret ${name}`,
    caFrom: `Secret ${caSecret ?? name}`,
    remedies: {
      certificate: `cert-manager writes this Secret: see what it says with kubectl --namespace ${namespace} describe certificate ${name}.`,
      ca:
        caSecret === undefined
          ? `cert-manager writes this Secret, so put the CA of issuer ${issuer.name} into ca.crt of one of your own, and name that in spec.security.tls.caSecret beside issuerRef.`
          : `Put the CA of issuer ${issuer.name} there, in PEM.`,
    },
  };
  return { texts, problem: refused?.problem };
}

/** The Secret that cert-manager writes for one side. Whoever has another one of that name keeps it. */
async function findSecret(
  { secrets }: SourceReaderDeps,
  side: GivenSide,
  { names, namespace }: SourceAsker,
  signal: AbortSignal,
): Promise<{ readonly name: string; readonly secret: LiveObject | undefined }> {
  const usual = issuedNameOf(names, side);
  const secret = await readSecret(secrets, { namespace, name: usual }, signal);
  if (secret === undefined || isIssuedInto(secret, names)) {
    return { name: usual, secret };
  }
  const name = asideNameOf(usual);
  return { name, secret: await readSecret(secrets, { namespace, name }, signal) };
}

type Place = { readonly side: GivenSide; readonly name: string; readonly secret: LiveObject | undefined };

/** Why cert-manager does not issue; undefined if it does, or has. */
async function ask(
  deps: SourceReaderDeps,
  { issuer }: IssuerSource,
  { side, name, secret }: Place,
  { wishes, metadataOf }: SourceAsker,
  signal: AbortSignal,
): Promise<Unusable | undefined> {
  const wish = wishes.find((each) => each.name === side);
  if (wish === undefined) {
    return undefined;
  }
  const metadata = metadataOf(name);
  const outcome = await deps.writer.apply(CERTIFICATE, certificateObject(metadata, wish, issuer), signal);
  if (outcome.kind === 'not-found') {
    return because('IssuerUnavailable', NO_CERT_MANAGER);
  }
  if (outcome.kind !== 'done') {
    return because(
      'IssuerUnavailable',
      `Certificate ${name} could not be requested from cert-manager: ${failureText(outcome)}`,
    );
  }
  // cert-manager leaves its Secrets behind, unless the Certificate owns them. Where that cannot be said, they stay.
  if (secret === undefined) {
    await deps.secrets.create(SECRET, secretToIssueInto(metadata, outcome.value), signal);
  } else {
    const owned = ownedBy(secret, outcome.value);
    await (owned === undefined ? undefined : deps.secrets.update(SECRET, owned, signal));
  }
  const message = unreadyMessageOf(outcome.value);
  return message === undefined ? undefined : pending(name, issuer.name, message);
}

const NO_CERT_MANAGER =
  'spec.security.tls.issuerRef needs cert-manager, whose API (cert-manager.io/v1) this Kubernetes does not have. Install it, or use autoTLS or certificateSecret instead.';

function pending(name: string, issuer: string, message: string | undefined): Unusable {
  const said = message === undefined ? 'it gives no reason yet' : `it says: ${message}`;
  return because(
    'IssuerPending',
    `cert-manager has not issued Certificate ${name} by issuer ${issuer}; ${said}.`,
  );
}
