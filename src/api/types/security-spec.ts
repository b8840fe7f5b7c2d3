/** The security settings of an EtcdCluster. See etcd-cluster.ts for how these types are used. */
import type { ConnectionSecretSpec } from './connection-secret-spec.ts';
import type { JwtSpec } from './jwt-spec.ts';
import type { LocalReference, SubdomainName } from './kubernetes.ts';
import type { TimeSpan } from './times.ts';

/** TLS, etcd authentication and network access settings. */
export interface SecuritySpec {
  /** TLS settings. If not set, traffic is not encrypted, and the TLSReady condition reports that TLS is disabled. */
  readonly tls?: TlsSpec;
  /** etcd authentication and role-based access control: users, roles and permissions. */
  readonly auth?: AuthSpec;
  /**
   * Creates NetworkPolicies that allow the connections of the members and of the cluster's Jobs, also in a namespace
   * that denies traffic by default. Only members can reach the peer port. Only members, the operator and the restore
   * Jobs can reach the agent API. The client and metrics ports stay open, and Jobs can connect to any destination.
   * @default false
   */
  readonly networkPolicy?: boolean;
}

/** TLS for traffic between clients, members, agents and the operator. */
export interface TlsSpec {
  /**
   * Whether to use mutual TLS, which encrypts traffic and authenticates both ends.
   * @default true
   */
  readonly enabled?: boolean;
  /**
   * Whether to use TLS for client traffic.
   * @assumed the value of `enabled`
   */
  readonly clientTLSEnabled?: boolean;
  /**
   * Whether to use TLS for peer traffic between members.
   * @assumed the value of `enabled`
   */
  readonly peerTLSEnabled?: boolean;
  /**
   * Whether the operator issues and renews all certificates.
   * @assumed true unless `certificateSecret` or `issuerRef` is set
   */
  readonly autoTLS?: boolean;
  /**
   * The name of a Secret with a user-provided certificate (`tls.crt`) and key (`tls.key`), as an alternative to
   * `autoTLS`. Requires `caSecret`. All members use this certificate for both client and peer traffic, so the
   * certificate must cover the members' DNS names under the headless Service. An updated Secret is loaded within a
   * minute, provided that the members can use the new certificate and key.
   */
  readonly certificateSecret?: SubdomainName;
  /**
   * The name of a Secret with `ca.crt`. If `certificateSecret` or `issuerRef` is set, this Secret holds the CAs that
   * signed the certificates. If neither field is set, this Secret must also contain `tls.key`, and the operator issues
   * certificates from this CA.
   */
  readonly caSecret?: SubdomainName;
  /** A cert-manager issuer that signs the members' certificates, as an alternative to `autoTLS`. */
  readonly issuerRef?: IssuerReference;
  /**
   * Additional subject alternative names (SANs) for the server certificates that etcd presents to clients: DNS names,
   * wildcard names that start with `*.`, and IPv4 or IPv6 addresses.
   * @listSet
   * @maxItems 64
   */
  readonly extraSANs?: readonly SubjectName[];
  /**
   * Whether to renew certificates from the operator or from a cert-manager issuer before they expire.
   * @default true
   */
  readonly autoRotate?: boolean;
  /**
   * How often certificates are renewed, such as `720h`.
   * @assumed two thirds of the certificate lifetime
   */
  readonly rotationPeriod?: TimeSpan;
}

/**
 * A DNS name or an IP address in a certificate.
 * @minLength 1
 * @maxLength 253
 */
export type SubjectName = string;

/** A reference to a cert-manager issuer. */
export interface IssuerReference {
  /** The name of the issuer. */
  readonly name: SubdomainName;
  /**
   * The kind of the issuer: `Issuer`, `ClusterIssuer`, or the kind of an external issuer in `group`.
   * @default "Issuer"
   * @pattern ^[A-Z][A-Za-z0-9]*$
   * @maxLength 63
   */
  readonly kind?: string;
  /**
   * The API group of the issuer. Set it for an external issuer.
   * @default "cert-manager.io"
   */
  readonly group?: SubdomainName;
}

/** etcd authentication and role-based access control. */
export interface AuthSpec {
  /**
   * Whether etcd requires clients to authenticate. While authentication is enabled, the operator enforces `users` and
   * `roles`, and reverts manual changes to them within a minute. Disabling authentication does not delete users or
   * roles.
   * @default false
   */
  readonly enabled?: boolean;
  /**
   * Allows authentication without client TLS. Passwords and tokens then cross the network unencrypted, and the TLSReady
   * condition shows a warning. Use this field only until existing clients have switched to TLS.
   * @assumed false
   */
  readonly allowPlainText?: boolean;
  /**
   * What to do with users and roles that are not listed in `users` and `roles`, regardless of how they were created.
   * `Remove` deletes them within a minute. `Keep` leaves them unchanged.
   * @default "Remove"
   */
  readonly unmanaged?: 'Remove' | 'Keep';
  /**
   * The Secret with the password of the etcd root user. If not set, the operator generates a password and stores it in
   * the Secret `NAME-root`, unless `keepRootPassword` is true.
   */
  readonly rootPasswordSecret?: PasswordReference;
  /**
   * Leaves the existing root user as it is, with its current password or without one, instead of generating a
   * password. Cannot be combined with `rootPasswordSecret`.
   * @assumed false
   */
  readonly keepRootPassword?: boolean;
  /**
   * Makes etcd issue JSON Web Tokens to clients that authenticate with a password. If not set, etcd issues simple
   * tokens, which a member forgets when it restarts. Cannot be combined with `auth-token` in `spec.etcd.extraArgs`.
   */
  readonly jwt?: JwtSpec;
  /**
   * The etcd users, in addition to root.
   * @listMapKey name
   * @maxItems 64
   */
  readonly users?: readonly AuthUser[];
  /**
   * The etcd roles that can be granted to users.
   * @listMapKey name
   * @maxItems 64
   */
  readonly roles?: readonly AuthRole[];
}

/** A password in a Secret in the same namespace. */
export interface PasswordReference extends LocalReference {
  /**
   * The key of the password in the Secret.
   * @assumed password
   * @pattern ^[-._a-zA-Z0-9]+$
   * @maxLength 253
   */
  readonly key?: string;
}

/** An etcd user. */
export interface AuthUser {
  /**
   * The name of the user. It is also the common name (CN) of the user's client certificate.
   * @minLength 1
   * @maxLength 64
   */
  readonly name: string;
  /**
   * The Secret with the user's password in the key `password`. The value is used verbatim and can be up to 72 bytes
   * long. If not set, the user has no password and authenticates only with a client certificate, which the operator
   * issues and stores in the Secret `NAME-user-USER-tls`.
   */
  readonly passwordSecret?: LocalReference;
  /**
   * The roles granted to the user: roles defined in `security.auth.roles`, or etcd's built-in `root` role.
   * @listSet
   * @maxItems 16
   */
  readonly roles?: readonly RoleName[];
  /**
   * Settings for the Secret `NAME-user-USER-connection`.
   * @assumed the value of `spec.connectionSecret`
   */
  readonly connectionSecret?: ConnectionSecretSpec;
}

/**
 * The name of an etcd role.
 * @minLength 1
 * @maxLength 64
 */
export type RoleName = string;

/** An etcd role. */
export interface AuthRole {
  /** The name of the role. */
  readonly name: RoleName;
  /**
   * The permissions that the role grants.
   * @maxItems 64
   */
  readonly permissions?: readonly AuthPermission[];
}

/** A permission for one key or key prefix. */
export interface AuthPermission {
  /** The type of access to grant. */
  readonly access: 'Read' | 'Write' | 'ReadWrite';
  /**
   * The key or key prefix. It can be empty only if `prefix` is true, which matches all keys.
   * @maxLength 1024
   */
  readonly key: string;
  /**
   * If true, the permission applies to all keys that start with `key`.
   * @default false
   */
  readonly prefix?: boolean;
}
