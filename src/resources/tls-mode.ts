/** Whether the members of a cluster use TLS, and which CAs they trust. */

import type { SecuritySpec } from '../api/types/security-spec.ts';
import { isClientTlsOn, isPeerTlsOn } from '../api/validation/security-rules.ts';
import type { EtcdSide } from '../model/mounted-certificate-state.ts';
import { alternateSecretName } from './object-names.ts';

/** `both` and `prepared` are intermediate modes for enabling and disabling TLS; see ADR 0012. */
export type TlsMode = {
  /**
   * The protocols that clients can use: plain text, both, or TLS. `optional` is the permanent mode for authentication
   * without TLS: clients can use both, and agents and Jobs use TLS, because they authenticate with a certificate.
   */
  readonly client: 'plain' | 'both' | 'optional' | 'tls';
  /** With `prepared`, members accept plain text, and already have the certificates that TLS peers require. */
  readonly peer: 'plain' | 'prepared' | 'tls';
  /**
   * The usual Secret names that are taken by Secrets of other owners. Pods mount the operator's alternate Secrets
   * instead.
   */
  readonly aside?: readonly string[];
};

export type ResolvedTls = TlsMode & {
  /** The SHA-256 of the trusted client CAs and peer CAs, in hexadecimal. Members restart when it changes. */
  readonly trust: Readonly<Record<EtcdSide, string>>;
  /**
   * Whether all peer certificates have the operator's common name, so that the peer port can reject other certificates.
   */
  readonly isPeerNamed: boolean;
};

/** On a Pod: the TLS mode that the Pod was created for. */
export const TLS_ANNOTATION = 'etcd.etcd.io/tls';

export const PLAIN: TlsMode = { client: 'plain', peer: 'plain' };

/** Returns whether both client and peer traffic are plain text, with no transition in progress. */
export function isPlain({ client, peer }: TlsMode): boolean {
  return client === 'plain' && peer === 'plain';
}

/** Formats a mode for users. */
export function tlsModeText({ client, peer }: TlsMode): string {
  return `client=${client},peer=${peer}`;
}

/** Returns the value of the annotation for `mode`. */
export function tlsAnnotationOf(mode: TlsMode): string {
  const { aside = [] } = mode;
  return `${tlsModeText(mode)}${aside.length === 0 ? '' : `,aside=${aside.join('+')}`}`;
}

/** Parses the mode from the annotation value `text`. A missing annotation means plain text. */
export function tlsModeIn(text: string | undefined): TlsMode {
  const client = /\bclient=(both|optional|tls)\b/.exec(text ?? '')?.[1] ?? 'plain';
  const peer = /\bpeer=(prepared|tls)\b/.exec(text ?? '')?.[1] ?? 'plain';
  const aside = /\baside=([^,]+)/.exec(text ?? '')?.[1]?.split('+');
  return {
    client: client as TlsMode['client'],
    peer: peer as TlsMode['peer'],
    ...(aside === undefined ? {} : { aside }),
  };
}

/** Returns the name of the Secret that Pods in this mode mount in place of the usual name `name`. */
export function mountedSecretOf(name: string, { aside = [] }: TlsMode): string {
  return aside.includes(name) ? alternateSecretName(name) : name;
}

/** Returns the mode that the spec requests. */
export function tlsGoalOf(security: SecuritySpec | undefined): TlsMode {
  const withoutTls = security?.auth?.enabled === true ? 'optional' : 'plain';
  return {
    client: isClientTlsOn(security) ? 'tls' : withoutTls,
    peer: isPeerTlsOn(security) ? 'tls' : 'plain',
  };
}
