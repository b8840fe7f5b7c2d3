/** Whether the members of a cluster use TLS, and which CAs they trust. */
import type { EtcdSide } from '../model/certificates.ts';
import { asideNameOf } from './names.ts';

/** `both` and `prepared` are on the way to TLS and back; see ADR 0012. */
export type TlsMode = {
  /** What clients may use: plain text, both, or TLS. */
  readonly client: 'plain' | 'both' | 'tls';
  /** `prepared`: members accept plain text, and have the certificates that members with TLS ask for. */
  readonly peer: 'plain' | 'prepared' | 'tls';
  /** Usual names of Secrets that belong to somebody else: Pods mount ours, which have other names. */
  readonly aside?: readonly string[];
};

export type ResolvedTls = TlsMode & {
  /** SHA-256 of the CAs that members trust on each side, as hex. When it changes, members restart. */
  readonly trust: Readonly<Record<EtcdSide, string>>;
  /**
   * Whether all members' certificates have the one common name that we give, so that no other certificate opens the
   * peer port.
   */
  readonly isPeerNamed: boolean;
};

/** An annotation on Pods with the mode that they were created for. */
export const TLS_ANNOTATION = 'etcd.etcd.io/tls';

export const PLAIN: TlsMode = { client: 'plain', peer: 'plain' };

/** Whether neither side is encrypted, nor on its way there. */
export function isPlain({ client, peer }: TlsMode): boolean {
  return client === 'plain' && peer === 'plain';
}

/** `mode` as people read it. */
export function tlsModeText({ client, peer }: TlsMode): string {
  return `client=${client},peer=${peer}`;
}

/** The value of the annotation for `mode`. */
export function tlsAnnotationOf(mode: TlsMode): string {
  const { aside = [] } = mode;
  return `${tlsModeText(mode)}${aside.length === 0 ? '' : `,aside=${aside.join('+')}`}`;
}

/** The mode in the annotation `text`; plain text if there is none. */
export function tlsModeIn(text: string | undefined): TlsMode {
  const client = /\bclient=(both|tls)\b/.exec(text ?? '')?.[1] ?? 'plain';
  const peer = /\bpeer=(prepared|tls)\b/.exec(text ?? '')?.[1] ?? 'plain';
  const aside = /\baside=([^,]+)/.exec(text ?? '')?.[1]?.split('+');
  return {
    client: client as TlsMode['client'],
    peer: peer as TlsMode['peer'],
    ...(aside === undefined ? {} : { aside }),
  };
}

/** What the Secret that is usually called `name` is called where members are of this mode. */
export function mountedSecretOf(name: string, { aside = [] }: TlsMode): string {
  return aside.includes(name) ? asideNameOf(name) : name;
}
