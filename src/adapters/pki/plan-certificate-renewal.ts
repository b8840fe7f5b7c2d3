import { canonicalAddress } from '../../runtime/ip-address.ts';
import type { CertificateFacts, LeafRequest } from './certificate-types.ts';
import { BACKDATED_MS, renewalMs } from './validity.ts';

/** The facts about a stored certificate that are needed to plan its renewal. */
export type StoredLeaf = {
  readonly facts: CertificateFacts;
  /** Whether the stored key matches the certificate. */
  readonly hasItsKey: boolean;
  /** Whether the current CA signed the certificate, and its chain is complete and valid. */
  readonly isCurrent: boolean;
  /** Whether the stored trust bundle is up to date. */
  readonly hasTrust: boolean;
};

export type LeafView = {
  readonly nowMs: number;
  /** Null if nothing is stored. `unreadable` if the stored data is not a certificate with its key. */
  readonly stored: StoredLeaf | 'unreadable' | null;
  readonly request: LeafRequest;
  readonly isRotated: boolean;
  /** How long a certificate is used. Undefined means two thirds of its lifetime. */
  readonly periodMs: number | undefined;
};

export type LeafStep =
  | {
      readonly kind: 'issue';
      readonly why: 'Missing' | 'Unreadable' | 'NamesChanged' | 'NewAuthority' | 'Expiring' | 'Expired';
    }
  /** Keep the certificate, and update the trust bundle that is stored with it. */
  | { readonly kind: 'store-trust' }
  /** Nothing to do. `againAtMs` is when to check again if nothing changes. */
  | { readonly kind: 'rest'; readonly againAtMs: number };

/** Decides whether a certificate must be reissued. */
export function planCertificateRenewal({ nowMs, stored, request, isRotated, periodMs }: LeafView): LeafStep {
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
  if (!matchesRequest(facts, request)) {
    return { kind: 'issue', why: 'NamesChanged' };
  }
  if (nowMs >= facts.notAfterMs) {
    // An expired certificate is useless, so it is reissued even if rotation is disabled.
    return { kind: 'issue', why: 'Expired' };
  }
  const renewAtMs = isRotated ? renewalOf(facts, periodMs) : facts.notAfterMs;
  if (nowMs >= renewAtMs) {
    return { kind: 'issue', why: 'Expiring' };
  }
  return stored.hasTrust ? { kind: 'rest', againAtMs: renewAtMs } : { kind: 'store-trust' };
}

function renewalOf(facts: CertificateFacts, periodMs: number | undefined): number {
  const issuedMs = facts.notBeforeMs + BACKDATED_MS;
  return periodMs === undefined ? renewalMs(facts) : Math.min(issuedMs + periodMs, renewalMs(facts));
}

function matchesRequest(facts: CertificateFacts, request: LeafRequest): boolean {
  return (
    facts.commonName === request.commonName &&
    isSameSet(facts.dnsNames, request.dnsNames) &&
    // The same IP address can be written in more than one way.
    isSameSet(facts.ipAddresses.map(canonicalAddress), request.ipAddresses.map(canonicalAddress)) &&
    isSameSet(facts.usages, request.usages)
  );
}

function isSameSet(some: readonly string[], others: readonly string[]): boolean {
  const seen = new Set(some);
  return seen.size === new Set(others).size && others.every((other) => seen.has(other));
}
