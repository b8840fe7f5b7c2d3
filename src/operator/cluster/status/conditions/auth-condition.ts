/** The condition AuthReady. */

import type { ConditionReason } from '../../../../api/condition-reasons.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { isAuthWanted, lastAuthCondition, mayAuthBeOn } from '../../plan/auth-intent.ts';
import type { AuthResult } from '../../plan/reconcile-result.ts';
import type { Verdict } from './conditions.ts';

type AuthVerdict = Verdict & {
  /** Whether authentication is as the spec asks. */
  readonly isAsWanted: boolean;
};

const ON: ConditionReason = 'AuthEnabled';

/**
 * `result` is undefined if no member could be asked. Then the last condition stays, as long as it can still be true.
 */
export function authVerdict(observed: ObservedCluster, result: AuthResult | undefined): AuthVerdict {
  return result === undefined
    ? unasked(observed)
    : { ...verdictOf(result, observed), isAsWanted: isEnd(result) };
}

function verdictOf(result: AuthResult, observed: ObservedCluster): Verdict {
  switch (result.kind) {
    case 'off':
      return DISABLED;
    case 'on':
      return onVerdict(result);
    case 'held':
      return underWay('etcd’s authentication is turned on once every member serves clients by TLS alone.');
    case 'unfinished':
      return underWay('Users and roles are being made as the spec declares them.');
    case 'delayed':
      return { status: 'False', reason: 'AuthDelayed', message: delayedText(result.why, observed) };
    case 'blocked':
      return { status: 'False', ...result.problem };
  }
}

function isEnd(result: AuthResult): boolean {
  return result.kind === 'off' || (result.kind === 'on' && onVerdict(result).reason === ON);
}

const DISABLED: Verdict = {
  status: 'False',
  reason: 'AuthDisabled',
  message: 'spec.security.auth asks for no authentication: every client that reaches etcd may do everything.',
};

function onVerdict({ problems, rootHasNoPassword }: Extract<AuthResult, { kind: 'on' }>): Verdict {
  const [first] = problems;
  if (first !== undefined) {
    const reason = problems.find((each) => each.reason === 'SecretMissing')?.reason ?? first.reason;
    const message = `${problems.map((each) => each.message).join('; ')}. Everything else is as declared, and nobody is removed for it.`;
    return { status: 'False', reason, message };
  }
  return rootHasNoPassword
    ? {
        status: 'False',
        reason: 'RootWithoutPassword',
        message:
          'Somebody created etcd’s user root without a password, and etcd cannot add one: root can only log in by certificate. To give it the declared password, turn authentication off, delete the user, and turn it on again.',
      }
    : {
        status: 'True',
        reason: ON,
        message:
          'etcd asks clients who they are, and had the users and roles that are declared when it was last asked.',
      };
}

function delayedText(why: string, observed: ObservedCluster): string {
  return isAuthWanted(observed)
    ? `etcd’s users and roles could not be read or changed (${why}). This is tried again.`
    : `etcd’s authentication could not be turned off (${why}). This is tried again, and TLS stays on until then.`;
}

function underWay(message: string): Verdict {
  return { status: 'False', reason: 'AuthUnderWay', message };
}

function unasked(observed: ObservedCluster): AuthVerdict {
  const isWanted = isAuthWanted(observed);
  if (!isWanted && !mayAuthBeOn(observed)) {
    return { ...DISABLED, isAsWanted: true };
  }
  const last = lastAuthCondition(observed);
  const reason = LASTING.find((each) => each === last?.reason);
  if (isWanted && last !== undefined && reason !== undefined) {
    const isAsWanted = reason === ON;
    return { status: isAsWanted ? 'True' : 'False', reason, message: last.message, isAsWanted };
  }
  const message = isWanted
    ? 'etcd’s authentication is turned on once its members serve.'
    : 'etcd’s authentication is turned off once a member serves; TLS stays on until then.';
  return { ...underWay(message), isAsWanted: false };
}

/** Reasons that stay while no member can be asked. */
const LASTING: readonly ConditionReason[] = [
  ON,
  'SecretMissing',
  'PasswordUnusable',
  'RootWithoutPassword',
  'AuthDelayed',
];
