import type { TlsSpec } from '../../../../api/types/security-spec.ts';
import { timestampOf } from '../../../../runtime/timestamp.ts';
import type { Expiry } from '../../../tls/expiry.ts';
import type { Verdict } from './format-status-conditions.ts';
import { verdict } from './format-status-conditions.ts';

const DAY_MS = 86_400_000;
/** An expiry is reported once at each of these thresholds. Certificates that are renewed on time never reach them. */
const WARNING_DAYS = [1, 7, 30] as const;

/**
 * Returns the verdict about the certificate that expires first, or undefined if it is valid for more than 30 days.
 *
 * @param userSecret the user-provided Secret from which the members' certificates are copied
 */
export function expiryVerdict(
  expiries: readonly Expiry[],
  nowMs: number,
  userSecret?: TlsSpec['certificateSecret'],
): Verdict | undefined {
  const first = expiries.toSorted((a, b) => a.notAfterMs - b.notAfterMs)[0];
  if (first === undefined) {
    return undefined;
  }
  const leftMs = first.notAfterMs - nowMs;
  const isUserProvided =
    userSecret !== undefined && (first.certificate === 'server' || first.certificate === 'peer');
  const what = `The ${first.certificate === 'authority' ? 'CA' : first.certificate} certificate in Secret ${isUserProvided ? userSecret : first.secret}`;
  const remedy = isUserProvided
    ? 'Store a new certificate in that Secret; members reload it within two minutes.'
    : REMEDY;
  const until = timestampOf(first.notAfterMs);
  if (leftMs < 0) {
    const message = `${what} expired on ${until} and is no longer accepted. ${remedy}`;
    return verdict('False', 'CertificateExpired', message);
  }
  const days = WARNING_DAYS.find((each) => leftMs < each * DAY_MS);
  return days === undefined
    ? undefined
    : verdict(
        'True',
        'CertificateExpiring',
        `${what} expires on ${until}, in less than ${days === 1 ? 'a day' : `${days} days`}. ${remedy}`,
      );
}

const REMEDY =
  'If spec.security.tls names a Secret or an issuer, renew the certificate there. The operator renews its own certificates if autoRotate is true.';
