import { canonicalAddress } from '../../runtime/ip-address.ts';
import type { CertificateFacts, LeafRequest } from './certificate.ts';
import { renewalMs } from './validity.ts';

/** The facts that a plan needs of a stored certificate. */
export type StoredLeaf = {
  readonly facts: CertificateFacts;
  /** Whether the stored key belongs to it. */
  readonly hasItsKey: boolean;
  /** Whether the current CA has signed it. */
  readonly isCurrent: boolean;
  /** Whether the stored CAs are the ones to trust. */
  readonly hasTrust: boolean;
};

export type LeafView = {
  readonly nowMs: number;
  /** Null: there is none. `unreadable`: what is stored is not a certificate with its key. */
  readonly stored: StoredLeaf | 'unreadable' | null;
  readonly request: LeafRequest;
  readonly isRotated: boolean;
  /** How long a certificate is used; undefined for two thirds of its lifetime. */
  readonly periodMs: number | undefined;
};

export type LeafStep =
  | {
      readonly kind: 'issue';
      readonly why: 'Missing' | 'Unreadable' | 'NamesChanged' | 'NewAuthority' | 'Expiring' | 'Expired';
    }
  /** Keeps the certificate, and stores other trusted CAs with it. */
  | { readonly kind: 'store-trust' }
  /** `againAtMs`: when to look again if nothing changes. */
  | { readonly kind: 'rest'; readonly againAtMs: number };

/** Whether a certificate has to be issued again. */
export function planLeaf({ nowMs, stored, request, isRotated, periodMs }: LeafView): LeafStep {
  if (stored === null) {
    return { kind: 'issue', why: 'Missing' };
  }
  if (stored === 'unreadable' || !stored.hasItsKey) {
    return { kind: 'issue', why: 'Unreadable' };
  }
  const { facts } = stored;
  if (!stored.isCurrent) {
    return { kind: 'issue', why: 'NewAuthority' };
  }
  if (!isFor(facts, request)) {
    return { kind: 'issue', why: 'NamesChanged' };
  }
  if (nowMs >= facts.notAfterMs) {
    // Even if rotation is off: an expired certificate is of no use.
    return { kind: 'issue', why: 'Expired' };
  }
  const renewAtMs = isRotated ? renewalOf(facts, periodMs) : facts.notAfterMs;
  if (nowMs >= renewAtMs) {
    return { kind: 'issue', why: 'Expiring' };
  }
  return stored.hasTrust ? { kind: 'rest', againAtMs: renewAtMs } : { kind: 'store-trust' };
}

function renewalOf(facts: CertificateFacts, periodMs: number | undefined): number {
  return periodMs === undefined ? renewalMs(facts) : Math.min(facts.notBeforeMs + periodMs, renewalMs(facts));
}

function isFor(facts: CertificateFacts, request: LeafRequest): boolean {
  return (
    facts.commonName === request.commonName &&
    isSame(facts.dnsNames, request.dnsNames) &&
    // An address can be written in more than one way.
    isSame(facts.ipAddresses.map(canonicalAddress), request.ipAddresses.map(canonicalAddress)) &&
    isSame(facts.usages, request.usages)
  );
}

function isSame(some: readonly string[], others: readonly string[]): boolean {
  const seen = new Set(some);
  return seen.size === new Set(others).size && others.every((other) => seen.has(other));
}
