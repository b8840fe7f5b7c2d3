/** Builds cert-manager Certificates (cert-manager.io/v1, since 1.0) and the Secrets that cert-manager fills. */

import type { KubeObject, LiveObject } from '../../adapters/kube/kube-object.ts';
import type { ProvidedSide } from '../../adapters/pki/validate-user-certificates.ts';
import type { IssuerReference } from '../../api/types/security-spec.ts';
import { type DesiredLeaf, LIFE_PER_PERIOD } from '../../cluster/desired-leaves.ts';
import type { AppliedMetadata, AppliedObject } from '../../resources/applied-object-types.ts';
import { isManagedForCluster } from '../../resources/labels.ts';
import type { ObjectNames } from '../../resources/object-names.ts';
import { isOwnedBy } from '../objects/ownership.ts';

export const CERTIFICATE = {
  apiVersion: 'cert-manager.io/v1',
  kind: 'Certificate',
  plural: 'certificates',
} as const;

type CertificateObject = AppliedObject & {
  readonly spec: {
    readonly secretName: string;
    readonly commonName: string;
    readonly dnsNames: readonly string[];
    readonly ipAddresses: readonly string[];
    readonly usages: readonly string[];
    readonly duration: string;
    readonly renewBefore: string;
    readonly privateKey: Readonly<Record<string, string | number>>;
    readonly issuerRef: Readonly<Record<string, string>>;
  };
};

/**
 * Returns the name of the cert-manager Certificate and Secret for one side. Pods mount a different Secret, which
 * receives the certificate after validation.
 */
export function issuedNameOf({ cluster }: ObjectNames, side: ProvidedSide): string {
  return `${cluster}-${side}-issued`;
}

/** Builds a Certificate with the same names and lifetime as a certificate that the operator would issue. */
export function certificateObject(
  metadata: AppliedMetadata,
  { request }: DesiredLeaf,
  issuer: IssuerReference,
): CertificateObject {
  const { commonName, dnsNames, ipAddresses, lifeMs } = request;
  return {
    apiVersion: CERTIFICATE.apiVersion,
    kind: CERTIFICATE.kind,
    metadata,
    spec: {
      secretName: metadata.name,
      commonName,
      dnsNames,
      ipAddresses,
      usages: ['digital signature', 'server auth', 'client auth'],
      duration: secondsText(lifeMs),
      renewBefore: secondsText(lifeMs - lifeMs / LIFE_PER_PERIOD),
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
export function isIssuedInto(secret: LiveObject, { cluster }: ObjectNames): boolean {
  const { name, annotations = {} } = secret.metadata;
  return isManagedForCluster(secret, cluster) || annotations[CERTIFICATE_NAME_ANNOTATION] === name;
}

/**
 * Builds an empty Secret for cert-manager to fill. The operator creates the Secret itself, because adding an owner
 * later requires permission to delete the object (admission plugin OwnerReferencesPermissionEnforcement, as in
 * OpenShift).
 */
export function secretToIssueInto(metadata: AppliedMetadata, certificate: LiveObject): KubeObject {
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { ...metadata, ownerReferences: [ownerReferenceTo(certificate)] },
    type: 'kubernetes.io/tls',
    data: { 'tls.crt': '', 'tls.key': '' },
  };
}

/** Returns `secret` with the Certificate as an owner, or undefined if the Certificate already owns it. */
export function withCertificateOwner(secret: LiveObject, certificate: LiveObject): KubeObject | undefined {
  const others = (secret.metadata.ownerReferences ?? []).filter(({ kind }) => kind !== CERTIFICATE.kind);
  const metadata = { ...secret.metadata, ownerReferences: [...others, ownerReferenceTo(certificate)] };
  return isOwnedBy(secret, certificate.metadata.uid) ? undefined : { ...secret, metadata };
}

function ownerReferenceTo({ metadata: { name, uid } }: LiveObject) {
  return { apiVersion: CERTIFICATE.apiVersion, kind: CERTIFICATE.kind, name, uid };
}

/**
 * Returns cert-manager's message while the current generation is not issued. Returns undefined if it is issued, or if
 * there is no message.
 */
export function unreadyMessageOf({ metadata, status }: LiveObject): string | undefined {
  const conditions: unknown =
    typeof status === 'object' && status !== null && 'conditions' in status ? status.conditions : undefined;
  for (const condition of Array.isArray(conditions) ? conditions : []) {
    const isCurrent = (condition?.observedGeneration ?? metadata.generation) === metadata.generation;
    if (condition?.type === 'Ready' && typeof condition.message === 'string' && isCurrent) {
      return condition.status === 'True' ? undefined : condition.message;
    }
  }
  return undefined;
}

function secondsText(ms: number): string {
  return `${Math.round(ms / 1_000)}s`;
}
