/** Where the members' certificates come from, and why a source cannot be used. */

import type { IssuerReference, TlsSpec } from '../../api/types/security-spec.ts';
import type { Problem } from '../../model/problem-reason-and-message.ts';

/** The issuer of member certificates. The operator always issues the certificates of agents and users. */
export type CertificateSource =
  /** The operator, with its own CA. */
  | { readonly kind: 'own' }
  /** The operator, with a user-provided CA from a Secret. */
  | { readonly kind: 'ca'; readonly caSecret: string }
  /** An external issuer, whose certificates the user provides in a Secret. */
  | { readonly kind: 'secret'; readonly certificateSecret: string; readonly caSecret: string }
  /** cert-manager. If the issuer does not provide its CAs, `caSecret` contains them. */
  | { readonly kind: 'issuer'; readonly issuer: IssuerReference; readonly caSecret: string | undefined };

/** Returns the source that the spec selects. Invalid combinations of fields are interpreted in the safest way. */
export function sourceOf({ certificateSecret, caSecret, issuerRef }: TlsSpec): CertificateSource {
  if (certificateSecret !== undefined && caSecret !== undefined) {
    return { kind: 'secret', certificateSecret, caSecret };
  }
  if (issuerRef !== undefined) {
    return { kind: 'issuer', issuer: issuerRef, caSecret };
  }
  return caSecret === undefined ? { kind: 'own' } : { kind: 'ca', caSecret };
}

/** Why the user-provided certificates cannot be used, and what to do. Members keep their current certificates. */
export type Unusable = {
  readonly kind: 'unusable';
  readonly problem: Problem<'SecretMissing' | 'CertificateUnusable' | 'IssuerUnavailable' | 'IssuerPending'>;
};

export function unusableBecause(reason: Unusable['problem']['reason'], message: string): Unusable {
  return { kind: 'unusable', problem: { reason, message } };
}

/**
 * Reports that the Secret named in the spec field `field` does not exist. `keys` lists the keys that it must contain.
 */
export function secretMissing(secret: string, namespace: string, field: string, keys: string): Unusable {
  return unusableBecause(
    'SecretMissing',
    `Secret ${secret}, referenced by spec.${field}, does not exist. Create it in namespace ${namespace} with ${keys}. Members keep their current certificates.`,
  );
}

export function certificateUnusable(why: string): Unusable {
  return unusableBecause('CertificateUnusable', `${why} Members keep their current certificates.`);
}
