/** The settings for JSON Web Tokens. See etcd-cluster.ts for how these types are used. */
import type { LocalReference } from './kubernetes.ts';

/** JSON Web Tokens (JWTs), which stay valid when members restart. */
export interface JwtSpec {
  /**
   * The Secret with the key that signs the tokens. etcd reads the key only at startup. To replace the key, name another
   * Secret here, which restarts the members.
   */
  readonly signingKeySecret: SigningKeyReference;
  /**
   * The signing method. `RS` and `PS` need an RSA key, and `ES` needs an ECDSA key with the curve P-256, P-384 or P-521
   * respectively, in PEM format. `HS` uses the bytes of the key as they are.
   * @assumed RS256
   */
  readonly signMethod?: SignMethod;
  /**
   * How long a token is valid, such as `10m` or `1h30m`.
   * @assumed 5m
   * @pattern ^[1-9][0-9]{0,5}[smh]([0-9]{1,2}[sm]){0,2}$
   * @maxLength 13
   */
  readonly ttl?: string;
}

/** A signing method that all supported versions of etcd have. */
export type SignMethod =
  | 'RS256'
  | 'RS384'
  | 'RS512'
  | 'PS256'
  | 'PS384'
  | 'PS512'
  | 'ES256'
  | 'ES384'
  | 'ES512'
  | 'HS256'
  | 'HS384'
  | 'HS512';

/** A signing key in a Secret in the same namespace. */
export interface SigningKeyReference extends LocalReference {
  /**
   * The entry of the Secret that has the signing key.
   * @assumed jwt-token.pem
   * @pattern ^[-._a-zA-Z0-9]+$
   * @maxLength 253
   */
  readonly key?: string;
}
