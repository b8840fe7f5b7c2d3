import type { IssuerReference, TlsSpec } from '../../api/types/security-spec.ts';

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
