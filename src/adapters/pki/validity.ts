import { timestampOf } from '../../runtime/timestamp.ts';
import type { CertificateFacts } from './certificate-types.ts';

type Validity = Pick<CertificateFacts, 'notBeforeMs' | 'notAfterMs'>;

/** Node clocks differ slightly, and a certificate must be valid on all nodes immediately. */
export const BACKDATED_MS = 5 * 60_000;

/** Returns whether a certificate is valid at `nowMs`. Both bounds are inclusive, as in etcd (Go, crypto/x509). */
export function isValidAt({ notBeforeMs, notAfterMs }: Validity, nowMs: number): boolean {
  return nowMs >= notBeforeMs && nowMs <= notAfterMs;
}

/** Formats the validity period, such as `from 2026-05-01T12:00:00Z to 2026-07-30T12:00:00Z`. */
export function validityText({ notBeforeMs, notAfterMs }: Validity): string {
  return `from ${timestampOf(notBeforeMs)} to ${timestampOf(notAfterMs)}`;
}

/** Returns when to renew a certificate: after two thirds of its lifetime, so that a third is left if renewals fail. */
export function renewalMs({ notBeforeMs, notAfterMs }: Validity): number {
  return notBeforeMs + (notAfterMs - notBeforeMs) * LIFE_SHARE;
}

const LIFE_SHARE = 2 / 3;
