/**
 * The one planner of a cluster (ADR 0025). It returns the next whole configuration from the record of what has run, the
 * observations and the spec. Changes reach the members in this order:
 *
 *  1. A repair, or a return to what last ran. Neither waits.
 *  2. The resumption from hibernation, on the version that last ran.
 *  3. Scaling, to at least three members.
 *  4. The Pod template, with the version and the next TLS mode.
 *  5. The replacement of volumes.
 *  6. A scale-down below three members, after which no member can be taken down safely.
 *
 * A part that must wait keeps its applied value, and so does what depends on it. All other parts are applied.
 */

import type { ConditionReason } from '../../../api/condition-reasons.ts';
import type { EtcdClusterSpec } from '../../../api/types/etcd-cluster.ts';
import { CLUSTER_RULES } from '../../../api/validation/cluster-rules.ts';
import { findViolatedRule } from '../../../api/validation/rule-definition.ts';
import { mayHavePendingAccessEdit } from '../../../cluster/desired-auth-state.ts';
import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import { formationOf, migrationOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import { isSettled } from '../../../cluster/members/find-unhealthy-members.ts';
import type { SizePlan } from '../../../cluster/scale-down.ts';
import { DEFAULT_ETCD_VERSION, parseEtcdVersion } from '../../../model/etcd-version.ts';
import { FAULT_TOLERANT_VOTERS_MIN } from '../../../model/member.ts';
import { isCommitted } from '../../../model/migration/migration-record.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import type { Configuration } from '../../../resources/configuration-record.ts';
import { isFrozenForRestore, workloadOf } from '../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { tlsGoalOf } from '../../../resources/tls-mode.ts';
import type { AuthOutcome } from '../../auth/auth-reconciler.ts';
import type { Expiry } from '../../tls/certificate-reconcile-types.ts';
import {
  appliedConfigurationOf,
  haveSamePods,
  volumeBytesOf,
  withPodsOf,
  withSpec,
  withStorageOf,
  withVersion,
} from './configuration.ts';
import { isFrozenForMigration, migrationSizeOf } from './plan-migration.ts';
import { planReplicaCount } from './plan-replica-count.ts';
import {
  holdRollout,
  isRollingOut,
  planRollout,
  planRolloutDuringRestore,
  type RolloutPlan,
} from './plan-rollout.ts';
import { planTls, type TlsPlan, tlsViewOf } from './plan-tls.ts';
import { planVersion, type VersionPlan } from './plan-version.ts';
import {
  isReplacementDue,
  planVolumeReplacement,
  type VolumeReplacement,
  whyDataDoesNotFit,
} from './plan-volume-replacement.ts';

export type ClusterPlan = {
  /** Why no changes are applied. If set, the configuration is the applied one. */
  readonly blocked: Problem<ConditionReason> | undefined;
  /** What the objects are built from. The other fields explain it, or name the next member to take down. */
  readonly configuration: Configuration;
  /** The last configuration with which all members served. */
  readonly served: Configuration | undefined;
  /** Whether the spec requests other Pods than the template has, apart from a version that cannot be reached. */
  readonly isHeldBack: boolean;
  /** Whether the StatefulSet must stay exactly as it is, even if the operator or a CA has changed. */
  readonly keepsStatefulSet: boolean;
  /** Whether users, passwords and the keys of the connection Secrets must stay as they are, because their goal is unknown. */
  readonly keepsAccess: boolean;
  /** The size to reach now. It is larger than the spec's size while a scale-down waits for other changes. */
  readonly targetSize: number;
  readonly size: SizePlan;
  readonly version: VersionPlan;
  readonly tls: TlsPlan;
  readonly rollout: RolloutPlan;
  readonly volumes: VolumeReplacement;
};

/** Why a part cannot be applied, if only a request can find that out. */
export type Obstacles = {
  /** No objects can be built from the spec. */
  readonly spec?: Problem<ConditionReason> | undefined;
  /** A Pod could not start with the new template, or Kubernetes has rejected the template. */
  readonly template?: Problem<ConditionReason> | undefined;
  /** The first certificates are not available. */
  readonly tls?: Problem<ConditionReason> | undefined;
  /** The safety backup before an upgrade has not finished. */
  readonly version?: Problem<'BackingUp'> | undefined;
};

/** What the stages of one plan share. */
type Planning = {
  readonly observed: ObservedCluster;
  readonly obstacles: Obstacles;
  readonly applied: Configuration;
  readonly served: Configuration | undefined;
  /** The Pods that the spec requests in the end. */
  readonly desired: Configuration;
  /** The applied version, and what the spec requests. */
  readonly version: VersionPlan;
};

export function planCluster(observed: ObservedCluster, obstacles: Obstacles = {}): ClusterPlan {
  const planning = startPlanning(observed, obstacles);
  const blocked = whyBlocked(observed, obstacles.spec);
  if (blocked !== undefined || observed.record.kind === 'unreadable') {
    // An unreadable record might describe a restore or a migration that is in progress.
    const why = blocked?.message ?? 'Waiting for the formation record to be corrected.';
    return {
      ...planWithoutChange(planning, planning.applied.spec, holdRollout(planRollout(observed), why)),
      blocked,
      keepsAccess: blocked !== undefined && mayHavePendingAccessEdit(observed),
    };
  }
  return isFrozenForRestore(observed) ? planDuringRestore(planning) : planChanges(planning);
}

function startPlanning(observed: ObservedCluster, obstacles: Obstacles): Planning {
  const { statefulSet, cluster } = observed;
  const { version: next, desiredVersion, running, blocked } = planVersion(observed);
  const unreachable = blocked?.reason === 'StepNotSupported' ? { blocked } : undefined;
  const version = {
    version: workloadOf(observed)?.templateVersion ?? running ?? next,
    desiredVersion,
    running,
    ...unreachable,
  };
  const recorded = statefulSet?.configurations;
  return {
    observed,
    obstacles,
    version,
    applied: appliedConfigurationOf(observed, version.version),
    served: observed.pods.length > 0 && isSettled(observed) ? recorded?.applied : recorded?.served,
    desired: {
      spec: withVersion(observed, unreachable ? next : desiredVersion),
      tls: tlsGoalOf(cluster.spec.security),
    },
  };
}

/** Returns a plan that keeps the size, the version, the TLS mode and the volumes. */
function planWithoutChange(
  { observed, applied, served, desired, version }: Planning,
  spec: EtcdClusterSpec,
  rollout: RolloutPlan,
): ClusterPlan {
  const replicas = workloadOf(observed)?.replicas ?? 0;
  const configuration = { spec: { ...spec, size: replicas }, tls: applied.tls };
  return {
    blocked: undefined,
    configuration,
    served,
    isHeldBack: !haveSamePods(configuration, desired),
    keepsStatefulSet: true,
    keepsAccess: false,
    targetSize: desiredSizeOf(observed),
    size: { replicas },
    version,
    tls: { mode: applied.tls, goal: tlsGoalOf(spec.security), isForClients: false },
    rollout,
    volumes: { kind: 'none' },
  };
}

/**
 * While a restore has stopped the members, other changes could delete the data for its rollback. Only a repair of the
 * template, or a return to what last ran, reaches the Pods.
 */
function planDuringRestore(planning: Planning): ClusterPlan {
  const { observed, obstacles, applied, served, version } = planning;
  const { statefulSet, pods } = observed;
  const spec = withStorageOf(withVersion(observed, version.version), applied.spec);

  const next = { spec, tls: applied.tls };
  const isStuck = [statefulSet, ...pods].some((each) => each?.problem !== undefined);
  const isReturn = served !== undefined && haveSamePods(next, served) && !haveSamePods(next, applied);
  const isCorrection = (isStuck || isReturn) && obstacles.template === undefined;

  const rollout = planRolloutDuringRestore(observed);
  const plan = planWithoutChange(planning, isCorrection ? spec : withPodsOf(spec, applied.spec), rollout);
  return { ...plan, keepsStatefulSet: statefulSet !== undefined && !isCorrection };
}

function planChanges(planning: Planning): ClusterPlan {
  const { observed, obstacles, applied, served, desired } = planning;
  const { statefulSet, cluster } = observed;

  const unfit = formationOf(observed) === 'Formed' ? whyDataDoesNotFit(observed) : undefined;
  const isShrinking = volumeBytesOf(cluster.spec) < volumeBytesOf(applied.spec);
  const withStorage = (spec: EtcdClusterSpec): EtcdClusterSpec =>
    unfit !== undefined && isShrinking ? withStorageOf(spec, applied.spec) : spec;
  const replacement = planVolumeReplacement(withSpec(observed, withStorage(cluster.spec)));

  const hasOtherChanges =
    unfit !== undefined ||
    isReplacementDue(observed, replacement) ||
    (served !== undefined && !haveSamePods(desired, served));
  const targetSize = planTargetSize(observed, hasOtherChanges);
  const goal = withSpec(observed, withStorage({ ...cluster.spec, size: targetSize }));

  const version = planNextVersion(planning, goal);
  const tls = planNextTlsMode(planning);
  const size = isFrozenForMigration(observed)
    ? { replicas: targetSize }
    : planReplicaCount(goal, version.version);
  const spec = {
    ...withVersion(goal, version.version),
    size: size.replicas,
  };
  const configuration = { spec: obstacles.template ? withPodsOf(spec, applied.spec) : spec, tls: tls.mode };

  const rollout = planNextPod(planning, configuration, version);
  const isApplied = haveSamePods(configuration, applied);
  const isBusy =
    isRollingOut(rollout) ||
    version.blocked?.reason === 'BackingUp' ||
    [size.replicas, statefulSet?.replicas].some((replicas) => replicas !== targetSize);
  const isRebuildable = isApplied && (obstacles.template ?? obstacles.tls) === undefined;
  return {
    blocked: undefined,
    configuration,
    served,
    isHeldBack: !isApplied || !haveSamePods(configuration, { ...desired, spec: withStorage(desired.spec) }),
    // Without a record, the applied template cannot be built again.
    keepsStatefulSet:
      obstacles.template !== undefined &&
      statefulSet !== undefined &&
      statefulSet.configurations === undefined,
    keepsAccess: false,
    targetSize,
    size,
    version,
    tls,
    rollout,
    volumes: orderVolumes(replacement, targetSize === 0 ? undefined : unfit, { isBusy, isRebuildable }),
  };
}

function planTargetSize(observed: ObservedCluster, hasOtherChanges: boolean): number {
  if (isFrozenForMigration(observed)) {
    return migrationSizeOf(observed);
  }
  const size = desiredSizeOf(observed);
  const isTolerant = (observed.statefulSet?.replicas ?? 0) >= FAULT_TOLERANT_VOTERS_MIN;
  return size > 0 && isTolerant && hasOtherChanges && formationOf(observed) === 'Formed'
    ? Math.max(size, FAULT_TOLERANT_VOTERS_MIN)
    : size;
}

function planNextVersion(
  { obstacles, applied, served, version }: Planning,
  goal: ObservedCluster,
): VersionPlan {
  if (isFrozenForMigration(goal) || obstacles.template !== undefined) {
    return version;
  }
  const withoutVersion = ({ spec: { version: _, image: __, ...spec }, tls }: Configuration) => ({
    spec,
    tls,
  });
  const next = planVersion(
    goal,
    served === undefined || haveSamePods(withoutVersion(applied), withoutVersion(served)),
  );
  return obstacles.version !== undefined && next.version.minor > version.version.minor
    ? { ...version, blocked: obstacles.version }
    : next;
}

function planNextTlsMode({ observed, obstacles, applied, served }: Planning): TlsPlan {
  const next = planTls(tlsViewOf(observed, served?.tls));
  return (obstacles.tls ?? obstacles.template) === undefined ? next : { ...next, mode: applied.tls };
}

function planNextPod(
  { observed, obstacles, applied }: Planning,
  next: Configuration,
  version: VersionPlan,
): RolloutPlan {
  const rollout = planRollout(observed, version.restart);
  if (obstacles.template !== undefined) {
    return holdRollout(rollout, obstacles.template.message);
  }
  if (!haveSamePods(next, applied)) {
    // A Pod that is created now could still get the old template.
    return holdRollout(rollout, 'Waiting for the Pod template to be updated.');
  }
  // The members restart only once for an edit that also upgrades them.
  return version.blocked?.reason === 'BackingUp'
    ? holdRollout(rollout, version.blocked.message, ({ ready }) => !ready)
    : rollout;
}

/**
 * A replacement waits for scaling and for the template, unless it gives a member without a usable volume a new one. The
 * StatefulSet is deleted with its record, so that always waits until the spec alone is enough to create it again.
 */
function orderVolumes(
  next: VolumeReplacement,
  unfit: string | undefined,
  { isBusy, isRebuildable }: { readonly isBusy: boolean; readonly isRebuildable: boolean },
): VolumeReplacement {
  const isRepair = 'isRepair' in next ? next.isRepair : next.kind === 'create' || next.kind === 'release';
  if (unfit !== undefined && (!isRepair || next.kind === 'template')) {
    return { kind: 'unsafe', message: unfit };
  }
  const message = 'Not all volumes match spec.storage yet; waiting for the size and the Pod template.';
  const mustWait = (isBusy && !isRepair) || !isRebuildable;
  return mustWait && (next.kind === 'template' || next.kind === 'check')
    ? { kind: 'waiting', message }
    : next;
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
  /** Undefined if the cluster needs no certificates. */
  readonly certificates?: CertificatesResult | undefined;
  /** Undefined if no member could be queried. */
  readonly auth?: AuthResult | undefined;
  /** The problem that stopped the reconcile, which may require manual intervention. */
  readonly problem?: Problem<ConditionReason>;
  /** Whether reconciles have failed for longer than a temporary error lasts. */
  readonly isLasting?: boolean;
  /** What the reconcile is waiting for. */
  readonly awaited?: Problem<ConditionReason> | undefined;
  /** Why the cluster does not have the Pod template of this operator yet. */
  readonly upgradeQueued?: string;
};

export type CertificatesResult = {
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
