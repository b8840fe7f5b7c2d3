/** The certificate, key and trusted CAs of one side of a TLS connection, in PEM. */
export type TlsMaterial = {
  /** Includes intermediate certificates, if there are any. */
  readonly certificate: string;
  readonly key: string;
  /** The trusted CAs. */
  readonly ca: string;
};
