/** The connection Secrets of an EtcdCluster. See etcd-cluster.ts for how these types are used. */

/** Settings for a connection Secret, which holds everything that an application needs to connect. */
export interface ConnectionSecretSpec {
  /** Other key names for the entries of the Secret. */
  readonly keys?: ConnectionSecretKeys;
}

/** The key names of a connection Secret. Each name must be unique. */
export interface ConnectionSecretKeys {
  /**
   * The key of the client Service's URL.
   * @assumed endpoint
   */
  readonly endpoint?: ConnectionSecretKey;
  /**
   * The key of the members' URLs, which are separated by commas.
   * @assumed endpoints
   */
  readonly endpoints?: ConnectionSecretKey;
  /**
   * The key of the client Service's `host:port`.
   * @assumed address
   */
  readonly address?: ConnectionSecretKey;
  /**
   * The key of the members' `host:port` pairs, which are separated by commas.
   * @assumed addresses
   */
  readonly addresses?: ConnectionSecretKey;
  /**
   * The key of the user name.
   * @assumed username
   */
  readonly username?: ConnectionSecretKey;
  /**
   * The key of the password.
   * @assumed password
   */
  readonly password?: ConnectionSecretKey;
  /**
   * The key of the CA certificates that verify etcd.
   * @assumed ca.crt
   */
  readonly caCertificate?: ConnectionSecretKey;
  /**
   * The key of the client certificate.
   * @assumed tls.crt
   */
  readonly certificate?: ConnectionSecretKey;
  /**
   * The key of the client certificate's private key.
   * @assumed tls.key
   */
  readonly privateKey?: ConnectionSecretKey;
}

/**
 * The name of a key in a Secret.
 * @pattern ^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$
 * @maxLength 253
 */
export type ConnectionSecretKey = string;
