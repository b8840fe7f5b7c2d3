import type { ConditionReason } from '../../../api/condition-reasons.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import type { AuthOutcome } from '../../auth/auth-reconciler.ts';
import type { Expiry } from '../../tls/expiry.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import type { TlsPlan } from './plan-tls.ts';

/** A plan, with the results of applying it as far as possible. The status is derived from this value. */
export type Reconciled = ClusterPlan & {
  readonly tls?: TlsResult;
  /** Undefined if no member could be queried. */
  readonly auth?: AuthResult;
  /** The problem that stopped the reconcile, which may require manual intervention. */
  readonly problem?: Problem<ConditionReason>;
  /** What the reconcile is waiting for. */
  readonly awaited?: Problem<ConditionReason>;
};

export type TlsResult = TlsPlan & {
  /** Why the certificates do not match the spec, and what to do. */
  readonly problem: Problem<ConditionReason> | undefined;
  /** The current stage of a CA rotation, as a clause. Undefined if no rotation is in progress. */
  readonly rotation: string | undefined;
  /** The expiry of every stored certificate. */
  readonly expiries: readonly Expiry[];
};

export type AuthResult =
  | Exclude<AuthOutcome, { kind: 'unknown' | 'forbidden' | 'name-taken' }>
  | { readonly kind: 'blocked'; readonly problem: Problem<ConditionReason> };

/** Records an Event for an action of a reconcile step that would leave no other trace. */
export type Announce = (
  reason: 'WithoutBackup' | 'VolumeGivenUp' | 'ClusterRolledBack' | 'SourceNotLeft' | 'VolumeReplaced',
  message: string,
) => void;
