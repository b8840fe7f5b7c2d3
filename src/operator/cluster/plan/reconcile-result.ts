import type { ConditionReason } from '../../../api/condition-reasons.ts';
import type { Problem } from '../../../model/problem.ts';
import type { AuthEnd } from '../../auth/auth-keeper.ts';
import type { Expiry } from '../../tls/expiry.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import type { TlsPlan } from './plan-tls.ts';

/** A plan, and what came of carrying it out, as far as that went. Status is derived from it. */
export type Reconciled = ClusterPlan & {
  readonly tls?: TlsResult;
  /** Undefined if no member could be asked. */
  readonly auth?: AuthResult;
  /** What stopped the reconcile and may need a human. */
  readonly problem?: Problem<ConditionReason>;
  /** What the reconcile waits for before it goes on. */
  readonly awaited?: Problem<ConditionReason>;
};

export type TlsResult = TlsPlan & {
  /** Why the certificates are not as wanted, and what to do. */
  readonly problem: Problem<ConditionReason> | undefined;
  /** What the replacement of a CA waits for, in a clause; undefined if none is under way. */
  readonly rotation: string | undefined;
  /** Of every stored certificate. */
  readonly expiries: readonly Expiry[];
};

export type AuthResult =
  | Exclude<AuthEnd, { kind: 'unknown' | 'forbidden' | 'name-taken' }>
  | { readonly kind: 'blocked'; readonly problem: Problem<ConditionReason> };

/** Hears, in a sentence, of what a step has done and what nobody could see afterwards; it becomes an Event. */
export type Announce = (
  reason: 'WithoutBackup' | 'VolumeGivenUp' | 'ClusterRolledBack',
  message: string,
) => void;
