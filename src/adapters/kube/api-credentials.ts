/** How we prove to the API server who we are, and how it proves to us who it is. */

/** For TLS, as PEM texts; Node's defaults apply to fields that are missing. */
export type TlsIdentity = {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  /** The name to expect in the server's certificate, if it is not the URL's host. */
  readonly servername?: string;
  readonly rejectUnauthorized?: boolean;
};

export type Credentials = {
  readonly headers: Readonly<Record<string, string>>;
  readonly tls: TlsIdentity;
};

export type ApiCredentials = {
  /** Such as `https://10.96.0.1:443`, without a slash at the end; it may have a path. */
  readonly server: string;
  /** The namespace of the context or of the Pod, if there is one. */
  readonly namespace: string | undefined;
  /**
   * The current credentials. `after: 'refusal'` says that the last ones were not accepted, so files and plugins are
   * read again instead of using what is remembered. Rejects if a file or a plugin fails, or if `signal` fires.
   */
  read(after: 'nothing' | 'refusal', signal: AbortSignal): Promise<Credentials>;
};
