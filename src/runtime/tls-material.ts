/** The certificate, key and trusted CAs of one side of a TLS connection, in PEM. */
export type TlsMaterial = {
  /** Includes intermediate certificates, if there are any. */
  readonly certificate: string;
  readonly key: string;
  /** The trusted CAs. */
  readonly ca: string;
};

/** The file names that Secrets of type kubernetes.io/tls and cert-manager use. */
export const TLS_FILES = { certificate: 'tls.crt', key: 'tls.key', ca: 'ca.crt' } as const;
