import { quoted } from '../../../../api/condition-reasons.ts';
import { SETTLED } from '../../../../api/worst-condition.ts';
import type { ObservedCluster, ObservedPod } from '../../../../resources/read/observed-cluster.ts';
import { formationOf } from '../../members/formation.ts';
import { servesClients } from '../../members/member-health.ts';
import { whyPodsAreMissing } from '../../members/missing-pods.ts';
import { firstReport, isStuck } from '../../members/pod-report.ts';
import { gapsOf, nameGaps } from '../../members/wholeness.ts';
import type { ClusterPlan } from '../../plan/cluster-plan.ts';
import { wantedSize } from '../../plan/plan-size.ts';
import type { Reconciled } from '../../plan/reconcile-result.ts';
import { volumesGrowing } from '../../plan/volume-growth.ts';
import type { Finding } from './conditions.ts';
import { failureOf } from './failure.ts';

/** The condition Progressing: what is under way, or what stops it. */
export function progressing(observed: ObservedCluster, plan: Reconciled): Finding {
  const { blocked, problem, awaited } = plan;
  const failure = failureOf(observed, plan);
  if (failure !== undefined) {
    return answer('False', failure.reason, failure.message);
  }
  if (blocked !== undefined) {
    return answer(blocked.reason === 'Deleting' ? 'True' : 'False', blocked.reason, blocked.message);
  }
  if (problem !== undefined) {
    return answer('False', problem.reason, problem.message);
  }
  if (awaited !== undefined) {
    return answer('True', awaited.reason, awaited.message);
  }
  return (
    onSize(plan) ??
    scaling(observed) ??
    onVersion(plan) ??
    rolling(plan) ??
    growing(observed) ??
    busy(observed) ??
    advised(observed) ??
    answer('False', SETTLED, 'Nothing is under way.')
  );
}

function onSize({ size: { blocked } }: ClusterPlan): Finding | undefined {
  return blocked === undefined
    ? undefined
    : answer(blocked.reason === 'ScaleInUnsafe' ? 'False' : 'True', blocked.reason, blocked.message);
}

function onVersion({ version: { blocked } }: ClusterPlan): Finding | undefined {
  return blocked === undefined || blocked.reason === 'StepNotSupported'
    ? undefined
    : answer(blocked.reason === 'MembersUnhealthy' ? 'False' : 'True', blocked.reason, blocked.message);
}

function scaling(observed: ObservedCluster): Finding | undefined {
  const size = wantedSize(observed);
  const { pods, statefulSet } = observed;
  const isCreating = size > 0 && formationOf(observed) !== 'Formed';
  const isScaling = size !== statefulSet?.replicas || pods.some(({ ordinal }) => ordinal >= size);
  const missing = whyPodsAreMissing(observed);
  if (missing !== undefined) {
    return answer('False', quoted(missing.reason), missing.message);
  }
  return isCreating || isScaling
    ? answer(
        'True',
        isCreating ? 'Creating' : 'Scaling',
        firstReport(observed, busyPods(observed)) ?? `${pods.length} Pods exist, ${size} are wanted.`,
      )
    : undefined;
}

function rolling({ rollout }: ClusterPlan): Finding | undefined {
  return 'message' in rollout ? answer('True', 'RollingOut', rollout.message) : undefined;
}

function growing(observed: ObservedCluster): Finding | undefined {
  const message = volumesGrowing(observed);
  return message === undefined ? undefined : answer('True', 'VolumesGrowing', message);
}

/** No fault of the cluster, but only its status is read. */
function advised({ advice }: ObservedCluster): Finding | undefined {
  return advice === undefined ? undefined : answer('False', 'ClusterDomainWrong', advice);
}

function busy(observed: ObservedCluster): Finding | undefined {
  const pods = busyPods(observed);
  if (pods.length === 0) {
    const gaps = wantedSize(observed) === 0 ? [] : gapsOf(observed).filter(({ pod }) => pod === undefined);
    return gaps.length === 0 ? undefined : answer('True', 'MembersBusy', `Waiting for ${nameGaps(gaps)}.`);
  }
  const said =
    firstReport(observed, pods) ?? `No agent of ${pods.map(({ name }) => name).join(', ')} has answered yet.`;
  return pods.every((pod) => isStuck(observed, pod))
    ? answer('False', 'MembersStuck', said)
    : answer('True', 'MembersBusy', said);
}

function busyPods(observed: ObservedCluster): readonly ObservedPod[] {
  return observed.pods.filter((pod) => !servesClients(observed, pod));
}

function answer(status: Finding['status'], reason: Finding['reason'], message: string): Finding {
  return { type: 'Progressing', status, reason, message };
}
