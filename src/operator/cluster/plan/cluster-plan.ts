/** The plan for one reconcile: the desired state of a cluster's objects, and the Pod to replace. */

import type { ConditionReason } from '../../../api/condition-reasons.ts';
import { CLUSTER_RULES } from '../../../api/validation/cluster-rules.ts';
import { findViolatedRule } from '../../../api/validation/rule-definition.ts';
import { migrationOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import type { SizePlan } from '../../../cluster/scale-down.ts';
import { DEFAULT_ETCD_VERSION, parseEtcdVersion } from '../../../model/etcd-version.ts';
import { isCommitted } from '../../../model/migration/migration-record.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import { isFrozenForRestore } from '../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import type { AuthOutcome } from '../../auth/auth-reconciler.ts';
import type { Expiry } from '../../tls/certificate-reconcile-types.ts';
import { isFrozenForMigration, migrationSizeOf } from './plan-migration.ts';
import { planReplicaCount } from './plan-replica-count.ts';
import { planRollout, type RolloutPlan } from './plan-rollout.ts';
import type { TlsPlan } from './plan-tls.ts';
import { isVersionRolling, planVersion, type VersionPlan, versionToReplace } from './plan-version.ts';

export type ClusterPlan = {
  /** Why no changes are applied. If set, the rest of the plan only repeats the current state. */
  readonly blocked: Problem<ConditionReason> | undefined;
  readonly size: SizePlan;
  readonly version: VersionPlan;
  readonly rollout: RolloutPlan;
};

/** Plans one reconcile. `unbuildable` is the problem that prevents building objects from the spec, if there is one. */
export function planCluster(observed: ObservedCluster, unbuildable?: Problem<ConditionReason>): ClusterPlan {
  const blocked = whyBlocked(observed, unbuildable);
  const version = planVersion(observed);
  const rollout = planRollout(observed, version.restart);
  const whyFrozen = blocked?.message ?? whyRecordFreezes(observed);
  if (whyFrozen !== undefined) {
    return {
      blocked,
      size: { replicas: observed.statefulSet?.replicas ?? 0 },
      version: unchangedVersion(observed, version),
      rollout: withoutReplacing(rollout, whyFrozen),
    };
  }
  if (isFrozenForMigration(observed)) {
    const size = { replicas: migrationSizeOf(observed) };
    return { blocked, size, version: unchangedVersion(observed, version), rollout };
  }
  const isRevised = versionToReplace(observed, version) !== undefined;
  return {
    blocked,
    size: planReplicaCount(observed, isVersionRolling(observed)),
    version,
    // A Pod that is created now could still get the old template.
    rollout: isRevised
      ? withoutReplacing(rollout, 'Waiting for the Pod template to be updated to the new etcd version.')
      : rollout,
  };
}

/** An unreadable record might describe a restore or a migration that is in progress. */
function whyRecordFreezes(observed: ObservedCluster): string | undefined {
  if (observed.record.kind === 'unreadable') {
    return 'Waiting for the formation record to be corrected.';
  }
  return isFrozenForRestore(observed) ? 'Waiting for the restore to finish.' : undefined;
}

function withoutReplacing(rollout: RolloutPlan, message: string): RolloutPlan {
  return rollout.kind === 'replace' ? { kind: 'waiting', message } : rollout;
}

function unchangedVersion(
  { statefulSet }: ObservedCluster,
  { version, desiredVersion: desired, running }: VersionPlan,
): VersionPlan {
  return { version: statefulSet?.templateVersion ?? running ?? version, desiredVersion: desired, running };
}

/**
 * Returns why no changes are applied to the cluster, or undefined if the plan can be applied. Members keep running.
 *
 * @param unbuildable why no objects can be built from a spec that passes validation
 */
function whyBlocked(
  { cluster, statefulSet, record }: ObservedCluster,
  unbuildable: Problem<ConditionReason> | undefined,
): Problem<ConditionReason> | undefined {
  if (cluster.metadata.deletionTimestamp !== undefined) {
    return { reason: 'Deleting', message: 'The cluster is being deleted.' };
  }

  const { fault } = cluster;
  if (fault !== undefined) {
    return invalid(`${fault.field} ${fault.message}`);
  }
  // A running cluster is not blocked by a validation rule that was added after its creation.
  const rules = CLUSTER_RULES.filter(
    ({ onCreateOnly }) => onCreateOnly !== true || statefulSet === undefined,
  );
  const broken = findViolatedRule(rules, cluster);
  if (broken !== undefined) {
    return invalid(`${broken.field}: ${broken.message}`);
  }

  const { version = DEFAULT_ETCD_VERSION } = cluster.spec;
  if (parseEtcdVersion(version) === undefined) {
    return invalid(
      `spec.version: "${version}" is not a valid etcd version; use a version such as ${DEFAULT_ETCD_VERSION}`,
    );
  }

  const migration = migrationOfCluster({ record });
  if (
    migration !== undefined &&
    migration.state !== 'Aborted' &&
    cluster.spec.migration === undefined &&
    !isCommitted(migration)
  ) {
    return invalid(
      'spec.migration was removed before the cutover. Put the field back, or delete this EtcdCluster, which aborts the migration',
    );
  }

  if (unbuildable !== undefined) {
    return unbuildable;
  }
  return cluster.spec.pause === true
    ? {
        reason: 'Paused',
        message:
          'Reconciliation is paused because spec.pause is true. Set it to false to apply changes again.',
      }
    : undefined;
}

function invalid(why: string): Problem<ConditionReason> {
  return {
    reason: 'SpecInvalid',
    message: `${why}. The operator applies no changes until the spec is corrected.`,
  };
}

/** A plan, with the results of applying it as far as possible. The status is derived from this value. */
export type Reconciled = ClusterPlan & {
  readonly tls?: TlsResult;
  /** Undefined if no member could be queried. */
  readonly auth?: AuthResult | undefined;
  /** The problem that stopped the reconcile, which may require manual intervention. */
  readonly problem?: Problem<ConditionReason>;
  /** What the reconcile is waiting for. */
  readonly awaited?: Problem<ConditionReason> | undefined;
  /** Why the cluster does not have the Pod template of this operator yet. */
  readonly upgradeQueued?: string;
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
