/** Types that describe certificates. */

/** A certificate and its private key, both in PEM format. The key is PKCS #8. */
export type KeyPair = { readonly certificate: string; readonly key: string };

export type Usage = 'server' | 'client';

/** The subject, usages and lifetime of a certificate to issue. */
export type LeafRequest = {
  /** At most 64 characters (X.520). With etcd authentication, this is the user name. Empty for no common name. */
  readonly commonName: string;
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
  readonly usages: readonly Usage[];
  readonly lifeMs: number;
};

/** The facts that are read from a certificate. */
export type CertificateFacts = {
  readonly commonName: string;
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
  readonly usages: readonly Usage[];
  /** Whether it may sign other certificates (basic constraints). */
  readonly isCa: boolean;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** The SHA-256 of the certificate's DER encoding, in lowercase hex. */
  readonly fingerprint: string;
};
