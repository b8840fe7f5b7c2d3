/** The condition TLSReady. */

import { objectNamesOf } from '../../../../resources/names.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { isPlain, PLAIN, type TlsMode, tlsModeText } from '../../../../resources/tls-mode.ts';
import { tlsGoalOf } from '../../plan/plan-tls.ts';
import type { Reconciled, TlsResult } from '../../plan/reconcile-result.ts';
import { expiryVerdict } from './certificate-expiry.ts';
import type { Verdict } from './conditions.ts';

/** `tls` is undefined if the reconcile ended before the certificates. */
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
  if (now.client !== goal.client || now.peer !== goal.peer) {
    if (mode === undefined) {
      const message = `There are no members yet; they will start with ${tlsModeText(goal)}.`;
      return { status: 'False', reason: 'TLSUnderWay', message };
    }
    return blocked === undefined
      ? underWay(now, goal, result?.isForClients === true)
      : { status: 'False', reason: 'TLSUnderWay', message: heldText(now, goal, blocked.message) };
  }
  if (isPlain(goal)) {
    return {
      status: 'False',
      reason: 'PlainText',
      message: 'spec.security.tls asks for no encryption: clients and members speak in plain text.',
    };
  }
  const expiring = expiryVerdict(
    result?.expiries ?? [],
    observed.nowMs,
    observed.cluster.spec.security?.tls?.certificateSecret,
  );
  if (expiring !== undefined) {
    return expiring;
  }
  const rotation = result?.rotation;
  return rotation === undefined
    ? {
        status: 'True',
        reason: 'Encrypted',
        message: `${encryptedText(goal)}${clientsSecretText(observed, result)}`,
      }
    : {
        status: 'True',
        reason: 'ReplacingAuthority',
        message: `${encryptedText(goal)} Its CA is being replaced: ${rotation}.`,
      };
}

function underWay(mode: TlsMode, goal: TlsMode, isForClients: boolean): Verdict {
  const wait = isForClients
    ? ' For three minutes clients may use TLS or plain text, so that they can switch.'
    : '';
  const message = `Members change from ${tlsModeText(mode)} to ${tlsModeText(goal)}, one at a time and in steps. Clients are served all the time.${wait}`;
  return { status: 'False', reason: 'TLSUnderWay', message };
}

function heldText(mode: TlsMode, goal: TlsMode, why: string): string {
  return `Members are to change from ${tlsModeText(mode)} to ${tlsModeText(goal)}. ${why}`;
}

/** Where clients find their certificate, if that is not where it usually is. */
function clientsSecretText({ cluster }: ObservedCluster, result: TlsResult | undefined): string {
  const { clientSecret } = objectNamesOf(cluster.metadata.name);
  const secret = result?.expiries.find(({ certificate }) => certificate === 'client')?.secret ?? clientSecret;
  return secret === clientSecret
    ? ''
    : ` That of clients is in Secret ${secret}, since ${clientSecret} belongs to somebody else.`;
}

function encryptedText({ client, peer }: TlsMode): string {
  if (client !== 'tls') {
    return 'Members speak TLS to each other, clients plain text.';
  }
  return peer === 'tls'
    ? 'Clients and members use TLS, with certificates on both ends.'
    : 'Clients speak TLS; members speak plain text to each other.';
}
