/** The AuthReady condition. */

import type { ConditionReason } from '../../../../api/condition-reasons.ts';
import { isAuthDesired, lastAuthCondition, mayAuthBeOn } from '../../../../cluster/desired-auth-state.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import type { AuthResult } from '../../plan/cluster-plan.ts';
import { isMigrating } from '../../plan/plan-migration.ts';
import type { Verdict } from './format-status-conditions.ts';
import { verdict } from './format-status-conditions.ts';

type AuthVerdict = Verdict & {
  /** Whether authentication matches the spec. */
  readonly matchesSpec: boolean;
};

const ON: ConditionReason = 'AuthEnabled';

/**
 * Returns the AuthReady verdict. `result` is undefined if no member could be queried; the previous condition is then
 * kept as long as it can still be true.
 */
export function authCondition(observed: ObservedCluster, result: AuthResult | undefined): AuthVerdict {
  return result === undefined
    ? verdictWithoutResult(observed)
    : { ...verdictOf(result, observed), matchesSpec: isFinalState(result) };
}

function verdictOf(result: AuthResult, observed: ObservedCluster): Verdict {
  switch (result.kind) {
    case 'off':
      return DISABLED;
    case 'on':
      return onVerdict(result);
    case 'held':
      return inProgress(
        'Authentication will be enabled when every member has been restarted with its certificates.',
      );
    case 'unfinished':
      return inProgress('Updating users and roles to match the spec.');
    case 'delayed':
      return verdict('False', 'AuthDelayed', delayedText(result.why, observed));
    case 'blocked':
      return { status: 'False', ...result.problem };
  }
}

function isFinalState(result: AuthResult): boolean {
  return result.kind === 'off' || (result.kind === 'on' && onVerdict(result).reason === ON);
}

const DISABLED: Verdict = verdict(
  'False',
  'AuthDisabled',
  'Authentication is not enabled in spec.security.auth. Every client that can connect to etcd has full access.',
);

function onVerdict({ problems, rootHasNoPassword }: Extract<AuthResult, { kind: 'on' }>): Verdict {
  const [first] = problems;
  if (first !== undefined) {
    const reason = problems.find((each) => each.reason === 'SecretMissing')?.reason ?? first.reason;
    const message = `${problems.map((each) => each.message).join('; ')}. All other users and roles match the spec, and no user is removed because of this problem.`;
    return verdict('False', reason, message);
  }
  return rootHasNoPassword
    ? verdict(
        'False',
        'RootWithoutPassword',
        'The etcd user root was created without a password, so root can authenticate only by certificate. etcd cannot add a password to such a user. To use the password from the spec, disable authentication, delete the user root, and enable authentication again.',
      )
    : verdict('True', ON, 'Authentication is enabled. Users and roles matched the spec at the last check.');
}

function delayedText(why: string, observed: ObservedCluster): string {
  return isAuthDesired(observed)
    ? `Failed to read or update the etcd users and roles (${why}). The operator keeps retrying.`
    : `Failed to disable authentication (${why}). The operator keeps retrying, and TLS stays enabled until authentication is disabled.`;
}

function inProgress(message: string): Verdict {
  return verdict('False', 'AuthUnderWay', message);
}

function verdictWithoutResult(observed: ObservedCluster): AuthVerdict {
  const isDesired = isAuthDesired(observed);
  if (!isDesired && !mayAuthBeOn(observed)) {
    return { ...DISABLED, matchesSpec: true };
  }
  if (isMigrating(observed)) {
    return {
      ...inProgress('Authentication stays as the source has it until the migration has completed.'),
      matchesSpec: false,
    };
  }
  const last = lastAuthCondition(observed);
  const reason = PERSISTENT_REASONS.find((each) => each === last?.reason);
  if (isDesired && last !== undefined && reason !== undefined) {
    const isEnabled = reason === ON;
    return { status: isEnabled ? 'True' : 'False', reason, message: last.message, matchesSpec: isEnabled };
  }
  const message = isDesired
    ? 'Authentication will be enabled when the members are serving.'
    : 'Authentication will be disabled when a member is serving. TLS stays enabled until then.';
  return { ...inProgress(message), matchesSpec: false };
}

/** Reasons that are kept while no member can be queried. */
const PERSISTENT_REASONS: readonly ConditionReason[] = [
  ON,
  'SecretMissing',
  'PasswordUnusable',
  'RootWithoutPassword',
  'AuthDelayed',
];
