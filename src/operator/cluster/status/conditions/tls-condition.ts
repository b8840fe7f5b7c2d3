/** The TLSReady condition. */

import { objectNamesOf } from '../../../../resources/object-names.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { isPlain, PLAIN, type TlsMode, tlsModeText } from '../../../../resources/tls-mode.ts';
import { isSameMode, tlsGoalOf } from '../../plan/plan-tls.ts';
import type { Reconciled, TlsResult } from '../../plan/reconcile-result.ts';
import { expiryVerdict } from './certificate-expiry.ts';
import type { Verdict } from './format-status-conditions.ts';
import { verdict } from './format-status-conditions.ts';

const PASSWORDS_UNENCRYPTED =
  'Authentication is enabled without client TLS (spec.security.auth.allowPlainText), so passwords and tokens cross the network unencrypted. The members already accept TLS: switch your clients to TLS, and then set spec.security.tls.';

/** Returns the TLSReady verdict. `tls` is undefined if the reconcile stopped before the certificates. */
export function tlsVerdict(
  observed: ObservedCluster,
  { tls: result, blocked }: Pick<Reconciled, 'tls' | 'blocked'>,
): Verdict {
  const mode = observed.statefulSet?.tls;
  if (result?.problem !== undefined) {
    return { status: 'False', ...result.problem };
  }
  const goal = tlsGoalOf(observed.cluster.spec.security);
  const now = mode ?? PLAIN;
  if (!isSameMode(now, goal)) {
    if (mode === undefined) {
      const message = `No members exist yet. They will start in TLS mode ${tlsModeText(goal)}.`;
      return verdict('False', 'TLSUnderWay', message);
    }
    const message =
      blocked === undefined
        ? switchText(now, goal, result?.isForClients === true)
        : `The change of the TLS mode from ${tlsModeText(now)} to ${tlsModeText(goal)} is on hold. ${blocked.message}`;
    return verdict('False', 'TLSUnderWay', message);
  }
  if (isPlain(goal)) {
    return verdict(
      'False',
      'PlainText',
      'TLS is not enabled in spec.security.tls. Client and peer traffic is unencrypted.',
    );
  }
  const expiring = expiryVerdict(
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

function switchText(mode: TlsMode, goal: TlsMode, isForClients: boolean): string {
  const wait = isForClients
    ? ' For three minutes, members accept both TLS and plaintext connections so that clients can switch.'
    : '';
  return `Changing the TLS mode from ${tlsModeText(mode)} to ${tlsModeText(goal)} in steps, one member at a time. The cluster keeps serving clients.${wait}`;
}

/**
 * Returns a sentence that names the Secret with the client certificate, if that Secret does not have the default name.
 */
function clientsSecretText({ cluster }: ObservedCluster, result: TlsResult | undefined): string {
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
