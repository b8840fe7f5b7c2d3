/** The credentials with which the client and the API server authenticate each other. */

/** TLS options, with certificates and keys in PEM format. Node's defaults apply to missing fields. */
export type TlsIdentity = {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  /** The name to expect in the server's certificate, if it is not the URL's host. */
  readonly servername?: string;
  readonly rejectUnauthorized?: boolean;
};

export type Credentials = {
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly tls: TlsIdentity;
};

export type ApiCredentials = {
  /** Such as `https://10.96.0.1:443`. It has no trailing slash, but may have a path. */
  readonly server: string;
  /** The URL of the HTTP, HTTPS or SOCKS5 proxy to connect through. Proxy variables are never read implicitly. */
  readonly proxy?: string | undefined;
  /** The namespace of the context or of the Pod, if there is one. */
  readonly namespace: string | undefined;
  /**
   * Returns the current credentials. `after: 'refusal'` means that the server rejected the last credentials, so files
   * and plugins are read again instead of using the cache. Rejects if a file or a plugin fails, or if `signal` fires.
   */
  read(after: 'nothing' | 'refusal', signal: AbortSignal): Promise<Credentials>;
};
