/** Decides which clusters are reconciled first when many are waiting, as after a restart or during a mass rollout. */

import type { Priority } from '../../adapters/controller-runtime/queue/work-queue.ts';
import type { MemberStatus } from '../../api/types/cluster-status.ts';
import { isStuck } from '../../cluster/members/describe-pod-state.ts';
import {
  freshStatus,
  isAgentUnresponsive,
  reportsServing,
  servesClients,
} from '../../cluster/members/member-health.ts';
import type { ObservedCluster, ObservedPod } from '../../resources/read/observed-cluster.ts';

/** A stuck member, or a failed member that the status still shows as ready, is urgent. */
export function reconcilePriorityOf(observed: ObservedCluster | undefined): Priority {
  if (observed === undefined) {
    return 'normal';
  }
  const { cluster, pods, statefulSet } = observed;
  const { status, metadata } = cluster;
  const hasFailed = ({ name, ready }: MemberStatus): boolean =>
    ready === true &&
    isFailing(
      observed,
      pods.find((pod) => pod.name === name),
    );
  if (pods.some((pod) => isStuck(observed, pod)) || status?.members?.some(hasFailed) === true) {
    return 'urgent';
  }
  const isUnchanged =
    status?.phase === 'Running' &&
    status.observedGeneration === metadata.generation &&
    metadata.deletionTimestamp === undefined &&
    statefulSet?.appliedBy?.hasTurn !== true;
  return isUnchanged ? 'routine' : 'normal';
}

function isFailing(observed: ObservedCluster, pod: ObservedPod | undefined): boolean {
  const report = freshStatus(observed, pod);
  return (
    pod === undefined ||
    !servesClients(observed, pod) ||
    isAgentUnresponsive(observed, pod) ||
    (report !== undefined && !reportsServing(observed, report))
  );
}
