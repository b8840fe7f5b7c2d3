import { asExternalReason } from '../../../../api/condition-reasons.ts';
import { SETTLED } from '../../../../api/worst-condition.ts';
import { desiredSizeOf } from '../../../../cluster/desired-spec.ts';
import { formationOf } from '../../../../cluster/members/cluster-formation-state.ts';
import { firstReport, isStuck, whyPodsAreMissing } from '../../../../cluster/members/describe-pod-state.ts';
import { formatHealthGaps, healthGapsOf } from '../../../../cluster/members/find-unhealthy-members.ts';
import { servesClients } from '../../../../cluster/members/member-health.ts';
import type { ObservedCluster, ObservedPod } from '../../../../resources/read/observed-cluster.ts';
import type { ClusterPlan, Reconciled } from '../../plan/cluster-plan.ts';
import { isMigrating } from '../../plan/plan-migration.ts';
import { describeSurvey } from '../../plan/plan-preexisting-data-handling.ts';
import { volumesGrowing } from '../../plan/plan-storage-changes.ts';
import { findOutdatedVolumes } from '../../plan/plan-volume-replacement.ts';
import { failureOf } from './failed-phase-cause.ts';
import type { Verdict } from './format-status-conditions.ts';
import { verdict } from './format-status-conditions.ts';
import { describeTlsSwitch } from './tls-condition.ts';

/** Returns the Progressing condition: the change that is in progress, or what blocks it. */
export function progressingCondition(observed: ObservedCluster, plan: Reconciled): Verdict {
  const { blocked, problem, awaited } = plan;
  const failure = failureOf(observed, plan);
  if (failure !== undefined) {
    return verdict('False', failure.reason, failure.message);
  }
  if (blocked !== undefined) {
    return verdict(blocked.reason === 'Deleting' ? 'True' : 'False', blocked.reason, blocked.message);
  }
  if (problem !== undefined) {
    return verdict('False', problem.reason, problem.message);
  }
  const next =
    awaited === undefined ? nextChange(observed, plan) : verdict('True', awaited.reason, awaited.message);
  const size = desiredSizeOf(observed);
  return plan.targetSize > size && !isMigrating(observed)
    ? {
        ...next,
        message: `${next.message} The scale-down to ${size} follows the other changes; to scale down first, revert them.`,
      }
    : next;
}

/** Returns the first change that is not complete, in the order of the planner. */
function nextChange(observed: ObservedCluster, plan: Reconciled): Verdict {
  return (
    sizeBlocked(plan) ??
    scaling(observed, plan) ??
    versionBlocked(plan) ??
    rolling(plan) ??
    replacingVolumes(plan) ??
    switchingTls(observed, plan) ??
    growing(observed) ??
    withQueuedUpgrade(busy(observed), plan) ??
    wrongClusterDomain(observed) ??
    upgradeQueued(plan) ??
    verdict('False', SETTLED, `No changes are in progress.${unreplacedVolumesText(observed)}`)
  );
}

function sizeBlocked({ size: { blocked } }: ClusterPlan): Verdict | undefined {
  return blocked === undefined
    ? undefined
    : verdict(blocked.reason === 'ScaleInUnsafe' ? 'False' : 'True', blocked.reason, blocked.message);
}

function versionBlocked({ version: { blocked } }: ClusterPlan): Verdict | undefined {
  return blocked === undefined || blocked.reason === 'StepNotSupported'
    ? undefined
    : verdict(blocked.reason === 'MembersUnhealthy' ? 'False' : 'True', blocked.reason, blocked.message);
}

function scaling(observed: ObservedCluster, { targetSize: size }: ClusterPlan): Verdict | undefined {
  const { pods, statefulSet } = observed;
  const isCreating = size > 0 && formationOf(observed) !== 'Formed';
  const isScaling = size !== statefulSet?.replicas || pods.some(({ ordinal }) => ordinal >= size);
  const missing = whyPodsAreMissing(observed);
  if (missing !== undefined) {
    return verdict('False', asExternalReason(missing.reason), missing.message);
  }
  const survey = describeSurvey(observed);
  if (isCreating && survey !== undefined) {
    return verdict('True', 'SurveyingVolumes', survey);
  }
  return isCreating || isScaling
    ? verdict(
        'True',
        isCreating ? 'Creating' : 'Scaling',
        firstReport(observed, busyPods(observed)) ??
          `Waiting for the cluster to reach the desired size (Pods: ${pods.length} current, ${size} desired).`,
      )
    : undefined;
}

function rolling({ rollout }: ClusterPlan): Verdict | undefined {
  return 'message' in rollout ? verdict('True', 'RollingOut', rollout.message) : undefined;
}

function upgradeQueued({ upgradeQueued: message }: Reconciled): Verdict | undefined {
  return message === undefined ? undefined : verdict('True', 'UpgradeQueued', message);
}

function withQueuedUpgrade(
  busy: Verdict | undefined,
  { upgradeQueued: queued }: Reconciled,
): Verdict | undefined {
  return busy === undefined || queued === undefined
    ? busy
    : { ...busy, message: `${busy.message} ${queued}` };
}

function switchingTls(observed: ObservedCluster, plan: Reconciled): Verdict | undefined {
  const isServing = plan.targetSize > 0 && healthGapsOf(observed).length === 0;
  const message = isServing ? describeTlsSwitch(observed, plan) : undefined;
  return message === undefined ? undefined : verdict('True', 'TLSUnderWay', message);
}

function replacingVolumes({ volumes: next }: ClusterPlan): Verdict | undefined {
  if (next.kind === 'none' || next.kind === 'create') {
    return undefined;
  }
  return next.kind === 'unsafe'
    ? verdict('False', 'VolumeReplacementUnsafe', next.message)
    : verdict(
        'True',
        'ReplacingVolumes',
        'message' in next ? next.message : `Replacing the volume of ${next.pod.name}.`,
      );
}

/** Volumes that hold data stay as they are after a revert that also removes `updateStrategy`. */
function unreplacedVolumesText(observed: ObservedCluster): string {
  const { cluster } = observed;
  const spec = { ...cluster.spec, storage: { ...cluster.spec.storage, updateStrategy: 'Replace' as const } };
  return findOutdatedVolumes({ ...observed, cluster: { ...cluster, spec } }).length === 0
    ? ''
    : ' Some volumes have another StorageClass or a larger size than spec.storage requests. To replace them, set spec.storage.updateStrategy to Replace.';
}

function growing(observed: ObservedCluster): Verdict | undefined {
  const message = volumesGrowing(observed);
  return message === undefined ? undefined : verdict('True', 'VolumesGrowing', message);
}

/**
 * Reports a wrong cluster domain setting. This is an operator problem, but users read the cluster status, not the
 * operator's log.
 */
function wrongClusterDomain({ advice }: ObservedCluster): Verdict | undefined {
  return advice === undefined ? undefined : verdict('False', 'ClusterDomainWrong', advice);
}

function busy(observed: ObservedCluster): Verdict | undefined {
  const pods = busyPods(observed);
  if (pods.length === 0) {
    const gaps =
      desiredSizeOf(observed) === 0 ? [] : healthGapsOf(observed).filter(({ pod }) => pod === undefined);
    return gaps.length === 0
      ? undefined
      : verdict('True', 'MembersBusy', `Waiting for ${formatHealthGaps(gaps)}.`);
  }
  const detail =
    firstReport(observed, pods) ??
    `Waiting for the first response from the agent${pods.length === 1 ? '' : 's'} of ${pods.map(({ name }) => name).join(', ')}.`;
  return pods.every((pod) => isStuck(observed, pod))
    ? verdict('False', 'MembersStuck', detail)
    : verdict('True', 'MembersBusy', detail);
}

function busyPods(observed: ObservedCluster): readonly ObservedPod[] {
  return observed.pods.filter((pod) => !servesClients(observed, pod));
}
