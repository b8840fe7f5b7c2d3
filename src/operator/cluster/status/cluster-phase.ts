import type { ClusterPhase } from '../../../api/types/cluster-status.ts';
import { restoreInEffect } from '../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { formationOf, generationOf } from '../members/formation.ts';
import { servesClients } from '../members/member-health.ts';
import { membershipOf, rememberedRows } from '../members/membership.ts';
import type { ClusterPlan } from '../plan/cluster-plan.ts';
import { isRollingOut } from '../plan/plan-rollout.ts';
import { wantedSize } from '../plan/plan-size.ts';
import { isSameVersion, isVersionRolling } from '../plan/plan-version.ts';
import type { Reconciled } from '../plan/reconcile-result.ts';
import type { Finding } from './conditions/conditions.ts';
import { failureOf } from './conditions/failure.ts';

/**
 * The phase of a cluster. Each reconcile derives it anew, so that `Failed` ends with its cause. The last phase is
 * only used to tell similar states apart: a member that joins for the first time (Creating, Scaling) and one that
 * comes back (Recovering). Nothing is decided by the phase.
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
  if (wantedSize(observed) === 0) {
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
  // Kubernetes has not seen the last change of the StatefulSet yet, and the size is as wanted.
  return plan.rollout.kind === 'unseen' ? 'Upgrading' : 'Recovering';
}

/** Whether every member is as the spec asks. Users and roles have their own condition. */
function isRunning(findings: readonly Finding[]): boolean {
  const [ready, auth] = (['Ready', 'AuthReady'] as const).map((type) =>
    findings.find((finding) => finding.type === type),
  );
  return ready?.status === 'True' || (ready !== undefined && ready.reason === auth?.reason);
}

/** Whether Pods are being replaced to get the current template. */
function isUpgrading(observed: ObservedCluster, { version, rollout }: ClusterPlan): boolean {
  const template = observed.statefulSet?.templateVersion;
  return (
    isRollingOut(rollout) ||
    isVersionRolling(observed) ||
    (template !== undefined && !isSameVersion(template, version.version))
  );
}

/** Whether the size differs from the spec, or was changed and not all members have joined or left since. */
function isScaling(observed: ObservedCluster): boolean {
  const { status } = observed.cluster;
  const size = wantedSize(observed);
  const isSurplus = ({ ordinal }: { readonly ordinal: number | undefined }): boolean =>
    ordinal !== undefined && ordinal >= size;
  return (
    size !== observed.statefulSet?.replicas ||
    size !== status?.size ||
    observed.pods.some(isSurplus) ||
    membershipOf(observed).members.some(isSurplus) ||
    status.phase === 'Stopped' ||
    (status.phase === 'Scaling' && !hasLostOne(observed))
  );
}

/** Whether a member that served when status was last written no longer does; that is a failure, not scaling. */
function hasLostOne(observed: ObservedCluster): boolean {
  const served = rememberedRows(observed).filter(({ ready }) => ready === true);
  return served.some(
    ({ name }) => !observed.pods.some((pod) => pod.name === name && servesClients(observed, pod)),
  );
}
