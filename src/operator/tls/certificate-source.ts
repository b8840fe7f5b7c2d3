import type { IssuerReference, TlsSpec } from '../../api/types/security-spec.ts';

/** Who issues the certificates of members. Those of agents and users are always issued by the operator. */
export type CertificateSource =
  /** The operator, with its own CA. */
  | { readonly kind: 'own' }
  /** The operator, with a CA from a Secret. */
  | { readonly kind: 'ca'; readonly caSecret: string }
  /** Somebody else, who stores them in a Secret. */
  | { readonly kind: 'secret'; readonly certificateSecret: string; readonly caSecret: string }
  /** cert-manager. `caSecret` has its CAs if the issuer does not provide them. */
  | { readonly kind: 'issuer'; readonly issuer: IssuerReference; readonly caSecret: string | undefined };

/** The source that a spec names. Combinations that the rules forbid are read in the safest way. */
export function sourceOf({ certificateSecret, caSecret, issuerRef }: TlsSpec): CertificateSource {
  if (certificateSecret !== undefined && caSecret !== undefined) {
    return { kind: 'secret', certificateSecret, caSecret };
  }
  if (issuerRef !== undefined) {
    return { kind: 'issuer', issuer: issuerRef, caSecret };
  }
  return caSecret === undefined ? { kind: 'own' } : { kind: 'ca', caSecret };
}
