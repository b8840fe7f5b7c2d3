import type { ClusterPhase } from '../../../api/types/cluster-status.ts';
import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import {
  formationOf,
  generationOf,
  migrationOfCluster,
} from '../../../cluster/members/cluster-formation-state.ts';
import { isSettled } from '../../../cluster/members/find-unhealthy-members.ts';
import { membershipOf, previousMemberStatuses } from '../../../cluster/members/last-known-member-list.ts';
import { servesClients } from '../../../cluster/members/member-health.ts';
import { restoreInEffect } from '../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import type { ClusterPlan } from '../plan/cluster-plan.ts';
import { isRollingOut } from '../plan/plan-rollout.ts';
import { isVersionRolling, versionToReplace } from '../plan/plan-version.ts';
import { planVolumeReplacement } from '../plan/plan-volume-replacement.ts';
import type { Reconciled } from '../plan/reconcile-result.ts';
import { failureOf } from './conditions/failed-phase-cause.ts';
import type { Finding } from './conditions/format-status-conditions.ts';

/**
 * Returns the phase of a cluster. Every reconcile derives the phase again, so `Failed` clears when its cause does. The
 * previous phase is used only to distinguish similar states: a member that joins for the first time (Creating, Scaling)
 * from a member that returns (Recovering). No decision depends on the phase.
 */
export function clusterPhase(
  observed: ObservedCluster,
  plan: Reconciled,
  findings: readonly Finding[],
): ClusterPhase {
  if (observed.cluster.metadata.deletionTimestamp !== undefined) {
    return 'Deleting';
  }
  if (failureOf(observed, plan) !== undefined) {
    return 'Failed';
  }
  if (restoreInEffect(observed) !== undefined) {
    return 'Restoring';
  }
  if (migrationOfCluster(observed) !== undefined) {
    return 'Migrating';
  }
  if (desiredSizeOf(observed) === 0) {
    return observed.pods.length === 0 && plan.size.replicas === 0 ? 'Stopped' : 'Scaling';
  }
  if (formationOf(observed) !== 'Formed') {
    return 'Creating';
  }
  if (isRunning(findings)) {
    return 'Running';
  }
  if (isUpgrading(observed, plan)) {
    return 'Upgrading';
  }
  const before = observed.cluster.status?.phase ?? 'Creating';
  if (before === 'Creating' && (generationOf(observed) ?? 1) === 1) {
    return 'Creating';
  }
  if (isScaling(observed)) {
    return 'Scaling';
  }
  // `unseen`: Kubernetes has not processed the last change to the StatefulSet yet, and the size matches the spec.
  return plan.rollout.kind === 'unseen' || isPreparingNewVolumes(observed) ? 'Upgrading' : 'Recovering';
}

/** Returns whether volumes are about to be replaced while no member needs to recover. */
function isPreparingNewVolumes(observed: ObservedCluster): boolean {
  return isSettled(observed) && planVolumeReplacement(observed).kind !== 'none';
}

/** Returns whether every member matches the spec. Users and roles have their own condition. */
function isRunning(findings: readonly Finding[]): boolean {
  const [ready, auth] = (['Ready', 'AuthReady'] as const).map((type) =>
    findings.find((finding) => finding.type === type),
  );
  return ready?.status === 'True' || (ready !== undefined && ready.reason === auth?.reason);
}

/** Returns whether Pods are being replaced to get the current template. */
function isUpgrading(observed: ObservedCluster, { version, rollout }: ClusterPlan): boolean {
  return (
    isRollingOut(rollout) || isVersionRolling(observed) || versionToReplace(observed, version) !== undefined
  );
}

/** Returns whether the size differs from the spec, or members are still joining or leaving after a size change. */
function isScaling(observed: ObservedCluster): boolean {
  const { status } = observed.cluster;
  const size = desiredSizeOf(observed);
  const isSurplus = ({ ordinal }: { readonly ordinal: number | undefined }): boolean =>
    ordinal !== undefined && ordinal >= size;
  return (
    size !== observed.statefulSet?.replicas ||
    size !== status?.size ||
    observed.pods.some(isSurplus) ||
    membershipOf(observed).members.some(isSurplus) ||
    status.phase === 'Stopped' ||
    (status.phase === 'Scaling' && !hasLostMember(observed))
  );
}

/** Returns whether a member has stopped serving since the last status. That is a failure, not scaling. */
function hasLostMember(observed: ObservedCluster): boolean {
  const served = previousMemberStatuses(observed).filter(({ ready }) => ready === true);
  return served.some(
    ({ name }) => !observed.pods.some((pod) => pod.name === name && servesClients(observed, pod)),
  );
}
