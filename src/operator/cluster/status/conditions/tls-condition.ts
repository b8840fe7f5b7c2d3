/** The TLSReady condition. */

import type { TlsSpec } from '../../../../api/types/security-spec.ts';
import { objectNamesOf } from '../../../../resources/object-names.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { isPlain, type TlsMode, tlsGoalOf, tlsModeText } from '../../../../resources/tls-mode.ts';
import { timestampOf } from '../../../../runtime/timestamp.ts';
import type { Expiry } from '../../../tls/certificate-reconcile-types.ts';
import type { CertificatesResult, Reconciled } from '../../plan/cluster-plan.ts';
import { isSameMode } from '../../plan/plan-tls.ts';
import { type Verdict, verdict } from './format-status-conditions.ts';

type TlsFacts = Pick<Reconciled, 'tls' | 'certificates' | 'blocked'>;

const PASSWORDS_UNENCRYPTED =
  'Authentication is enabled without client TLS (spec.security.auth.allowPlainText), so passwords and tokens cross the network unencrypted. The members already accept TLS: switch your clients to TLS, and then set spec.security.tls.';

/** Returns the TLSReady verdict. It describes the Pods, so it is true only when no member has a weaker mode. */
export function tlsCondition(observed: ObservedCluster, plan: TlsFacts): Verdict {
  const result = plan.certificates;
  if (result?.problem !== undefined) {
    return { status: 'False', ...result.problem };
  }

  const goal = tlsGoalOf(observed.cluster.spec.security);
  const underWay = describeTlsSwitch(observed, plan);
  if (underWay !== undefined) {
    return verdict('False', 'TLSUnderWay', underWay);
  }
  if (isPlain(goal)) {
    return verdict(
      'False',
      'PlainText',
      'TLS is not enabled in spec.security.tls. Client and peer traffic is unencrypted.',
    );
  }

  const expiring = expiryCondition(
    result?.expiries ?? [],
    observed.nowMs,
    observed.cluster.spec.security?.tls?.certificateSecret,
  );
  if (expiring !== undefined) {
    return expiring;
  }

  if (goal.client === 'optional') {
    return verdict('False', 'PasswordsUnencrypted', PASSWORDS_UNENCRYPTED);
  }
  const rotation = result?.rotation;
  return rotation === undefined
    ? verdict('True', 'Encrypted', `${encryptedText(goal)}${clientsSecretText(observed, result)}`)
    : verdict('True', 'ReplacingAuthority', `${encryptedText(goal)} The CA is being rotated: ${rotation}.`);
}

/** Describes the switch to the spec's TLS mode. Returns undefined if the template and every Pod have that mode. */
export function describeTlsSwitch(
  { statefulSet, pods, cluster }: ObservedCluster,
  { tls, blocked }: TlsFacts,
): string | undefined {
  const goal = tlsGoalOf(cluster.spec.security);
  if (statefulSet === undefined && pods.length === 0) {
    return isPlain(goal)
      ? undefined
      : `No members exist yet. They will start in TLS mode ${tlsModeText(goal)}.`;
  }
  // Pods that lack the template's mode are the furthest behind.
  const behind = pods.filter((pod) => !isSameMode(pod.tls, statefulSet?.tls ?? goal));
  const mode = [...behind, ...pods, statefulSet].find((each) => each && !isSameMode(each.tls, goal))?.tls;
  if (mode === undefined) {
    return undefined;
  }

  const change = `the TLS mode from ${tlsModeText(mode)} to ${tlsModeText(goal)}`;
  const wait = tls.isForClients
    ? ' For three minutes, members accept both TLS and plaintext connections so that clients can switch.'
    : '';
  return blocked === undefined
    ? `Changing ${change} in steps, one member at a time.${wait}`
    : `The change of ${change} is on hold. ${blocked.message}`;
}

/**
 * Returns a sentence that names the Secret with the client certificate, if that Secret does not have the default name.
 */
function clientsSecretText({ cluster }: ObservedCluster, result: CertificatesResult | undefined): string {
  const { clientSecret } = objectNamesOf(cluster.metadata.name);
  const secret = result?.expiries.find(({ certificate }) => certificate === 'client')?.secret ?? clientSecret;
  return secret === clientSecret
    ? ''
    : ` The client certificate is in Secret ${secret}, because Secret ${clientSecret} does not belong to this cluster.`;
}

function encryptedText({ client, peer }: TlsMode): string {
  if (client !== 'tls') {
    return 'Peer traffic uses TLS. Client traffic is unencrypted.';
  }
  return peer === 'tls'
    ? 'Client and peer traffic use mutual TLS.'
    : 'Client traffic uses TLS. Peer traffic is unencrypted.';
}

const DAY_MS = 86_400_000;
/** An expiry is reported once at each of these thresholds. Certificates that are renewed on time never reach them. */
const WARNING_DAYS = [1, 7, 30] as const;

/**
 * Returns the verdict about the certificate that expires first, or undefined if it is valid for more than 30 days.
 *
 * @param userSecret the user-provided Secret from which the members' certificates are copied
 */
export function expiryCondition(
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
