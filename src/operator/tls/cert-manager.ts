/** Requests member certificates from cert-manager, and reads the issued certificates. */

import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import { dataIn } from '../../adapters/kube/kube-object.ts';
import type {
  KubeMetadata,
  LiveObject,
  OwnerReference,
  Secret,
} from '../../adapters/kube/kubernetes-models.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import type { ProvidedPems, ProvidedSide } from '../../adapters/pki/validate-user-certificates.ts';
import type { Condition, TemplateMetadata } from '../../api/types/kubernetes.ts';
import type { IssuerReference } from '../../api/types/security-spec.ts';
import { type DesiredLeaf, LIFE_PER_PERIOD } from '../../cluster/desired-leaves.ts';
import type { AppliedMetadata, AppliedObject } from '../../resources/applied-object-types.ts';
import { SECRET } from '../../resources/kubernetes-resource-kinds.ts';
import { isManagedForCluster } from '../../resources/labels.ts';
import { alternateSecretName, type ObjectNames } from '../../resources/object-names.ts';
import { applyOwned } from '../objects/applied-objects.ts';
import { readSecret } from '../objects/cluster-secrets.ts';
import { isOwnedBy } from '../objects/ownership.ts';
import type { CertificateDeps, CertificateSourceRequest } from './certificate-reconcile-types.ts';
import {
  type CertificateSource,
  secretMissing,
  type Unusable,
  unusableBecause,
} from './certificate-source.ts';

type IssuerSource = Extract<CertificateSource, { kind: 'issuer' }>;

type Issued = {
  readonly texts: Readonly<Record<ProvidedSide, ProvidedPems>> | Unusable;
  /** Why cert-manager will not issue new certificates, although earlier ones exist. */
  readonly problem: Unusable['problem'] | undefined;
};

/**
 * Reads the issued certificates, even if no new request can be made, because cert-manager renews them automatically.
 * @throws SecretsError
 */
export async function readIssued(
  deps: CertificateDeps,
  source: IssuerSource,
  request: CertificateSourceRequest,
  signal: AbortSignal,
): Promise<Issued> {
  const server = await readSide(deps, source, 'server', request, signal);
  const peer = await readSide(deps, source, 'peer', request, signal);
  const problem = server.problem ?? peer.problem;
  if ('kind' in server.texts) {
    return { texts: server.texts, problem };
  }
  return 'kind' in peer.texts
    ? { texts: peer.texts, problem }
    : { texts: { server: server.texts, peer: peer.texts }, problem };
}

type IssuedSide = {
  readonly texts: ProvidedPems | Unusable;
  readonly problem: Unusable['problem'] | undefined;
};

async function readSide(
  deps: CertificateDeps,
  source: IssuerSource,
  side: ProvidedSide,
  request: CertificateSourceRequest,
  signal: AbortSignal,
): Promise<IssuedSide> {
  const { issuer, caSecret } = source;
  const { name, secret } = await findSecret(deps, side, request, signal);
  const rejection = request.isRenewOnly
    ? undefined
    : await requestCertificate(deps, source, { side, name, secret }, request, signal);

  const issued = secret === undefined ? new Map<string, string>() : dataIn(secret);
  const { namespace } = request;
  if ((issued.get('tls.crt') ?? '') === '') {
    return { texts: rejection ?? pending(name, issuer.name, undefined), problem: undefined };
  }

  const trusted =
    caSecret === undefined ? secret : await readSecret(deps.secrets, { namespace, name: caSecret }, signal);
  if (trusted === undefined) {
    const texts = secretMissing(caSecret ?? name, namespace, 'security.tls.caSecret', 'ca.crt');
    return { texts, problem: undefined };
  }

  const texts: ProvidedPems = {
    certificate: issued.get('tls.crt') ?? '',
    key: issued.get('tls.key') ?? '',
    ca: dataIn(trusted).get('ca.crt') ?? '',
    certificateFrom: `Secret ${name}`,
    caFrom: `Secret ${caSecret ?? name}`,
    remedies: {
      certificate: `This Secret is managed by cert-manager. To check the Certificate, run: kubectl --namespace ${namespace} describe certificate ${name}.`,
      ca:
        caSecret === undefined
          ? `This Secret is managed by cert-manager, so store the CA of issuer ${issuer.name} in ca.crt of your own Secret. Then set spec.security.tls.caSecret to that Secret, in addition to issuerRef.`
          : `Store the CA of issuer ${issuer.name} in ca.crt, in PEM format.`,
    },
  };
  return { texts, problem: rejection?.problem };
}

/**
 * Finds the Secret that cert-manager writes for one side. If another owner has taken its name, the fallback name is
 * used.
 */
async function findSecret(
  { secrets }: CertificateDeps,
  side: ProvidedSide,
  { names, namespace }: CertificateSourceRequest,
  signal: AbortSignal,
): Promise<{ readonly name: string; readonly secret: LiveObject<Secret> | undefined }> {
  const usual = issuedNameOf(names, side);
  const secret = await readSecret(secrets, { namespace, name: usual }, signal);
  if (secret === undefined || isIssuedInto(secret, names)) {
    return { name: usual, secret };
  }
  const name = alternateSecretName(usual);
  return { name, secret: await readSecret(secrets, { namespace, name }, signal) };
}

type TargetSecret = {
  readonly side: ProvidedSide;
  readonly name: string;
  readonly secret: LiveObject<Secret> | undefined;
};

/** Applies the Certificate. Returns why it is not issued, or undefined if there is no problem. */
async function requestCertificate(
  deps: CertificateDeps,
  { issuer }: IssuerSource,
  { side, name, secret }: TargetSecret,
  { desiredLeaves, metadataOf, commonMetadata }: CertificateSourceRequest,
  signal: AbortSignal,
): Promise<Unusable | undefined> {
  const leaf = desiredLeaves.find((each) => each.name === side);
  if (leaf === undefined) {
    return undefined;
  }

  const metadata = metadataOf(name);
  const outcome = await applyOwned(
    { ...deps, reader: deps.secrets },
    CERTIFICATE,
    certificateObject(metadata, leaf, issuer, commonMetadata),
    signal,
  );
  if (outcome.kind === 'not-found') {
    return unusableBecause('IssuerUnavailable', NO_CERT_MANAGER);
  }
  if (outcome.kind !== 'done') {
    return unusableBecause(
      'IssuerUnavailable',
      `Failed to request Certificate ${name} from cert-manager: ${failureText(outcome)}`,
    );
  }

  // cert-manager leaves a Secret behind unless the Certificate owns it. If the owner cannot be set, the Secret remains.
  if (secret === undefined) {
    await deps.secrets.create(SECRET, secretToIssueInto(metadata, outcome.value), signal);
  } else {
    const owned = withCertificateOwner(secret, outcome.value);
    await (owned === undefined ? undefined : deps.secrets.update(SECRET, owned, signal));
  }

  const message = unreadyMessageOf(outcome.value);
  return message === undefined ? undefined : pending(name, issuer.name, message);
}

const NO_CERT_MANAGER =
  'spec.security.tls.issuerRef requires cert-manager, but this Kubernetes cluster does not serve the cert-manager.io/v1 API. Install cert-manager, or use autoTLS or certificateSecret instead.';

function pending(name: string, issuer: string, message: string | undefined): Unusable {
  const detail = message === undefined ? 'no reason is reported yet' : `cert-manager reports: ${message}`;
  return unusableBecause(
    'IssuerPending',
    `Waiting for cert-manager to issue Certificate ${name} with issuer ${issuer}; ${detail}.`,
  );
}

// Builds cert-manager Certificates (cert-manager.io/v1, since 1.0) and the Secrets that cert-manager fills.

const CERTIFICATE: ResourceType<CertificateObject> = {
  apiVersion: 'cert-manager.io/v1',
  kind: 'Certificate',
  plural: 'certificates',
};

type CertificateObject = AppliedObject & {
  readonly spec: {
    readonly secretName: string;
    readonly secretTemplate?: TemplateMetadata;
    readonly commonName: string;
    readonly dnsNames: readonly string[];
    readonly ipAddresses: readonly string[];
    readonly usages: readonly string[];
    readonly duration: string;
    readonly renewBefore: string;
    readonly privateKey: Readonly<Record<string, string | number>>;
    readonly issuerRef: Readonly<Record<string, string>>;
  };
  readonly status?: { readonly conditions?: readonly Partial<Condition>[] };
};

/**
 * Returns the name of the cert-manager Certificate and Secret for one side. Pods mount a different Secret, which
 * receives the certificate after validation.
 */
function issuedNameOf({ cluster }: ObjectNames, side: ProvidedSide): string {
  return `${cluster}-${side}-issued`;
}

/** A renewed CA reaches a Secret only with a new certificate. By default, cert-manager renews a CA 30 days before it expires. */
const RENEWAL_MS_MAX = 15 * 24 * 3_600_000;

/** Builds a Certificate with the same names and lifetime as a certificate that the operator would issue. */
export function certificateObject(
  metadata: AppliedMetadata,
  { request }: DesiredLeaf,
  issuer: IssuerReference,
  secretTemplate?: TemplateMetadata,
): CertificateObject {
  const { commonName, dnsNames, ipAddresses, lifeMs } = request;
  return {
    apiVersion: CERTIFICATE.apiVersion,
    kind: CERTIFICATE.kind,
    metadata,
    spec: {
      secretName: metadata.name,
      ...(secretTemplate && { secretTemplate }),
      commonName,
      dnsNames,
      ipAddresses,
      usages: ['digital signature', 'server auth', 'client auth'],
      duration: secondsText(lifeMs),
      renewBefore: secondsText(lifeMs - Math.min(lifeMs / LIFE_PER_PERIOD, RENEWAL_MS_MAX)),
      privateKey: { algorithm: 'ECDSA', size: 256, encoding: 'PKCS8', rotationPolicy: 'Always' },
      issuerRef: {
        name: issuer.name,
        kind: issuer.kind ?? 'Issuer',
        group: issuer.group ?? 'cert-manager.io',
      },
    },
  };
}

/** cert-manager sets this annotation on the Secrets that it has written. */
const CERTIFICATE_NAME_ANNOTATION = 'cert-manager.io/certificate-name';

/** Returns whether the operator or cert-manager created the Secret for a Certificate of this cluster. */
function isIssuedInto(secret: LiveObject<Secret>, { cluster }: ObjectNames): boolean {
  const { name, annotations = {} } = secret.metadata;
  return isManagedForCluster(secret, cluster) || annotations[CERTIFICATE_NAME_ANNOTATION] === name;
}

/** Builds an empty Secret for cert-manager to fill, so that the Secret has its owner from the start. */
function secretToIssueInto(metadata: AppliedMetadata, certificate: LiveObject): Secret {
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { ...metadata, ownerReferences: [ownerReferenceTo(certificate)] },
    type: 'kubernetes.io/tls',
    data: { 'tls.crt': '', 'tls.key': '' },
  };
}

/** Returns `secret` with the Certificate as an owner, or undefined if the Certificate already owns it. */
function withCertificateOwner(secret: LiveObject<Secret>, certificate: LiveObject): Secret | undefined {
  const others = (secret.metadata.ownerReferences ?? []).filter(({ kind }) => kind !== CERTIFICATE.kind);
  const metadata: KubeMetadata = {
    ...secret.metadata,
    ownerReferences: [...others, ownerReferenceTo(certificate)],
  };
  return isOwnedBy(secret, certificate.metadata.uid) ? undefined : { ...secret, metadata };
}

function ownerReferenceTo({ metadata: { name, uid } }: LiveObject): OwnerReference {
  return { apiVersion: CERTIFICATE.apiVersion, kind: CERTIFICATE.kind, name, uid };
}

/**
 * Returns cert-manager's message while the current generation is not issued. Returns undefined if it is issued, or if
 * there is no message.
 */
function unreadyMessageOf({ metadata, status }: CertificateObject): string | undefined {
  for (const condition of status?.conditions ?? []) {
    const isCurrent = (condition.observedGeneration ?? metadata.generation) === metadata.generation;
    if (condition.type === 'Ready' && typeof condition.message === 'string' && isCurrent) {
      return condition.status === 'True' ? undefined : condition.message;
    }
  }
  return undefined;
}

function secondsText(ms: number): string {
  return `${Math.round(ms / 1_000)}s`;
}
