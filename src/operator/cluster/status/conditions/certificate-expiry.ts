import type { TlsSpec } from '../../../../api/types/security-spec.ts';
import { timestampOf } from '../../../../runtime/timestamp.ts';
import type { Expiry } from '../../../tls/expiry.ts';
import type { Verdict } from './conditions.ts';

const DAY_MS = 86_400_000;
/** Reported once for each of these. Certificates that are renewed in time never come so close. */
const DAYS_TOLD = [1, 7, 30] as const;

/**
 * What to report about the certificate that expires first; undefined while it has more than 30 days. `given`: the Secret
 * of somebody's own that those of members are copied from.
 */
export function expiryVerdict(
  expiries: readonly Expiry[],
  nowMs: number,
  given?: TlsSpec['certificateSecret'],
): Verdict | undefined {
  const first = expiries.toSorted((a, b) => a.notAfterMs - b.notAfterMs)[0];
  if (first === undefined) {
    return undefined;
  }
  const leftMs = first.notAfterMs - nowMs;
  const isGiven = given !== undefined && (first.certificate === 'server' || first.certificate === 'peer');
  const what = `The ${first.certificate === 'authority' ? 'CA' : first.certificate} certificate in Secret ${isGiven ? given : first.secret}`;
  const remedy = isGiven ? 'Put a new one there; members take it up within two minutes.' : REMEDY;
  const until = timestampOf(first.notAfterMs);
  if (leftMs < 0) {
    const message = `${what} expired on ${until} and is no longer accepted. ${remedy}`;
    return { status: 'False', reason: 'CertificateExpired', message };
  }
  const days = DAYS_TOLD.find((each) => leftMs < each * DAY_MS);
  return days === undefined
    ? undefined
    : {
        status: 'True',
        reason: 'CertificateExpiring',
        message: `${what} expires on ${until}, in less than ${days === 1 ? 'a day' : `${days} days`}. ${remedy}`,
      };
}

const REMEDY =
  'If spec.security.tls names a Secret or an issuer, renew it there. Certificates of the operator are renewed if autoRotate is true.';
