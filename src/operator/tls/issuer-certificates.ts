/** The requests to cert-manager (cert-manager.io/v1, since 1.0), and the Secrets that it answers with. */

import type { KubeObject, LiveObject } from '../../adapters/kube/kube-object.ts';
import type { IssuerReference } from '../../api/types/security-spec.ts';
import type { AppliedMetadata, AppliedObject } from '../../resources/applied-object.ts';
import type { ObjectNames } from '../../resources/names.ts';
import { isOurs } from '../objects/is-ours.ts';
import type { GivenSide } from './given-certificates.ts';
import { type LeafWish, LIFE_PER_PERIOD } from './wanted-leaves.ts';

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
 * Name of the Certificate and the Secret that cert-manager keeps for one side. Pods get another Secret, after the
 * certificate was checked.
 */
export function issuedNameOf({ cluster }: ObjectNames, side: GivenSide): string {
  return `${cluster}-${side}-issued`;
}

/** The Certificate for `wish`, with the same names and lifetime as one that the operator would issue. */
export function certificateObject(
  metadata: AppliedMetadata,
  { request }: LeafWish,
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

/** By which cert-manager marks the Secrets that it has written. */
const CERTIFICATE_NAME_ANNOTATION = 'cert-manager.io/certificate-name';

/** Whether a Secret was made for a Certificate of this cluster: by us, or by cert-manager at its request. */
export function isIssuedInto(secret: LiveObject, { cluster }: ObjectNames): boolean {
  const { name, annotations = {} } = secret.metadata;
  return isOurs(secret, cluster) || annotations[CERTIFICATE_NAME_ANNOTATION] === name;
}

/**
 * An empty Secret that cert-manager fills. It is made here, since only who makes an object may name its owner
 * without the right to delete it (admission plugin OwnerReferencesPermissionEnforcement, as in OpenShift).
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

/** `secret` with the Certificate as an owner; undefined if it is one. */
export function ownedBy(secret: LiveObject, certificate: LiveObject): KubeObject | undefined {
  const { ownerReferences = [] } = secret.metadata;
  return ownerReferences.some(({ uid }) => uid === certificate.metadata.uid)
    ? undefined
    : {
        ...secret,
        metadata: {
          ...secret.metadata,
          ownerReferences: [
            ...ownerReferences.filter(({ kind }) => kind !== CERTIFICATE.kind),
            ownerReferenceTo(certificate),
          ],
        },
      };
}

function ownerReferenceTo({ metadata: { name, uid } }: LiveObject) {
  return { apiVersion: CERTIFICATE.apiVersion, kind: CERTIFICATE.kind, name, uid };
}

/** What cert-manager says while it has not issued what is asked for now; undefined if it has, or says nothing. */
export function unreadyMessageOf({ metadata, status }: LiveObject): string | undefined {
  const conditions: unknown =
    typeof status === 'object' && status !== null && 'conditions' in status ? status.conditions : undefined;
  for (const condition of Array.isArray(conditions) ? conditions : []) {
    const isOfNow = (condition?.observedGeneration ?? metadata.generation) === metadata.generation;
    if (condition?.type === 'Ready' && typeof condition.message === 'string' && isOfNow) {
      return condition.status === 'True' ? undefined : condition.message;
    }
  }
  return undefined;
}

function secondsText(ms: number): string {
  return `${Math.round(ms / 1_000)}s`;
}
