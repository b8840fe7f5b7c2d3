/**
 * Computes the complete status of a cluster in every reconcile, as a pure function of the observation and the results.
 */

import type { ClusterPhase, EtcdClusterStatus } from '../../../api/types/cluster-status.ts';
import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import {
  clusterIdOf,
  formationOf,
  generationOf,
  migrationOfCluster,
} from '../../../cluster/members/cluster-formation-state.ts';
import { firstReport } from '../../../cluster/members/describe-pod-state.ts';
import { isSettled } from '../../../cluster/members/find-unhealthy-members.ts';
import { membershipOf, previousMemberStatuses } from '../../../cluster/members/last-known-member-list.ts';
import { freshStatus, servesClients } from '../../../cluster/members/member-health.ts';
import { leaderOf, memberStatuses } from '../../../cluster/members/member-statuses.ts';
import { formatEtcdVersion } from '../../../model/etcd-version.ts';
import { serviceHostOf } from '../../../model/member-names-and-urls.ts';
import { isAgentWarningReason } from '../../../resources/diagnosis/classify-agent-reasons.ts';
import { shortened } from '../../../resources/diagnosis/sentences.ts';
import { objectNamesOf } from '../../../resources/object-names.ts';
import { restoreInEffect } from '../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../runtime/timestamp.ts';
import type { ClusterPlan, Reconciled } from '../plan/cluster-plan.ts';
import { describeMigration } from '../plan/describe-migration.ts';
import { isRollingOut } from '../plan/plan-rollout.ts';
import { versionToReplace } from '../plan/plan-version.ts';
import { lastBackupMsOf } from './conditions/backup-condition.ts';
import { servingPods } from './conditions/evaluate-all-conditions.ts';
import { failureOf } from './conditions/failed-phase-cause.ts';
import { conditionsOf, type Finding, worstMessage } from './conditions/format-status-conditions.ts';
import { quorumLossOf } from './conditions/quorum-loss.ts';

/** Operator settings, and values that are derived from the cluster's name. */
export type StatusSettings = {
  readonly clusterDomain: string;
  readonly selector: string;
  readonly clientPort: number;
};

/** Returns the status without `lastUpdateTime` (see `statusChange`). */
export function clusterStatus(
  observed: ObservedCluster,
  plan: Reconciled,
  findings: readonly Finding[],
  settings: StatusSettings,
): EtcdClusterStatus {
  const { generation: observedGeneration } = observed.cluster.metadata;
  const { id: leaderID, name: leader } = leaderOf(observed);
  const clusterID = clusterIdOf(observed);
  const generation = generationOf(observed);
  const { running, version } = plan.version;
  const message = messageOf(observed, plan, findings);
  const migration = describeMigration(observed, plan);
  const lastBackupMs = lastBackupMsOf(observed);

  return {
    phase: clusterPhase(observed, plan, findings),
    size: desiredSizeOf(observed),
    currentReplicas: observed.pods.length,
    readyReplicas: servingPods(observed).length,
    ...(leader === undefined ? {} : { leader }),
    ...(leaderID === undefined ? {} : { leaderID }),
    ...(clusterID === undefined ? {} : { clusterID }),
    clientEndpoints: clientEndpoints(observed, settings),
    members: memberStatuses(observed),
    conditions: conditionsOf(observed, findings),
    ...(findings.some(({ type, status }) => type === 'QuorumLost' && status !== 'False')
      ? { quorumLoss: quorumLossOf(observed) }
      : {}),
    ...(migration === undefined ? {} : { migration }),
    ...(observed.takeover === undefined ? {} : { takeover: observed.takeover }),
    ...(message === '' ? {} : { message }),
    ...(running === undefined ? {} : { version: `v${formatEtcdVersion(running)}` }),
    targetVersion: `v${formatEtcdVersion(version)}`,
    ...(generation === undefined ? {} : { generation }),
    selector: settings.selector,
    ...(lastBackupMs === 0 ? {} : { lastBackupTime: timestampOf(lastBackupMs) }),
    ...(observedGeneration === undefined ? {} : { observedGeneration }),
  };
}

/**
 * Returns `status.message`. In the phase `Failed`, the message is the cause of the failure, regardless of other
 * problems.
 */
function messageOf(observed: ObservedCluster, plan: Reconciled, findings: readonly Finding[]): string {
  const cause = failureOf(observed, plan) ?? plan.problem;
  if (cause !== undefined) {
    return shortened(cause.message);
  }
  // Members that restart for a restore report a missing quorum, which is expected.
  const restore = restoreInEffect(observed);
  return restore === undefined
    ? worstMessage(findings.filter(({ reason }) => reason !== 'UpgradeQueued')) ||
        shortened(earlyWarning(observed) ?? standingWarning(findings) ?? plan.upgradeQueued ?? '')
    : `EtcdRestore ${restore.name} is in state ${restore.state}. See its status for details.`;
}

/** Returns an agent's warning about a problem that does not affect the cluster yet. */
function earlyWarning(observed: ObservedCluster): string | undefined {
  const warning = observed.pods.filter((pod) =>
    isAgentWarningReason(freshStatus(observed, pod)?.decision.reason ?? ''),
  );
  return firstReport(observed, warning);
}

function standingWarning(findings: readonly Finding[]): string | undefined {
  return findings.find(({ reason }) => reason === 'PasswordsUnencrypted')?.message;
}

/** Returns the client endpoints. There are none until the StatefulSet exists. */
function clientEndpoints(
  { cluster, statefulSet, pods }: ObservedCluster,
  { clusterDomain, clientPort }: StatusSettings,
): readonly string[] {
  const { name, namespace = 'default' } = cluster.metadata;
  const host = serviceHostOf(objectNamesOf(name).clientService, namespace, clusterDomain);
  return statefulSet === undefined
    ? []
    : [
        `${[statefulSet, ...pods].some(({ tls }) => tls.client === 'tls') ? 'https' : 'http'}://${host}:${clientPort}`,
      ];
}

/**
 * Returns the phase of a cluster. Every reconcile derives the phase again, so `Failed` clears when its cause does. The
 * previous phase is used only to distinguish similar states: a member that joins for the first time (Creating, Scaling)
 * from a member that returns (Recovering), and a new problem from a lasting one. No decision depends on the phase.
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

  if (isRunning(findings) || isPausedAtRest(observed, plan)) {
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
  return isPreparing(observed, plan) ? 'Upgrading' : 'Recovering';
}

/** Returns whether Pods or volumes are about to be replaced while no member needs to recover. */
function isPreparing(observed: ObservedCluster, { rollout, volumes, isHeldBack }: ClusterPlan): boolean {
  // `unseen`: Kubernetes has not processed the last change to the StatefulSet yet.
  return rollout.kind === 'unseen' || (isSettled(observed) && (volumes.kind !== 'none' || isHeldBack));
}

/** Returns whether all members serve, and only edits that a pause holds back are left. */
function isPausedAtRest(observed: ObservedCluster, { blocked, isHeldBack }: ClusterPlan): boolean {
  return blocked !== undefined && isHeldBack && isSettled(observed) && !isScaling(observed);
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
  return isRollingOut(rollout) || versionToReplace(observed, version) !== undefined;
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
