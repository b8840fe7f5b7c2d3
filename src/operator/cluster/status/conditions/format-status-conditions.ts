/** The conditions of a cluster. Each message describes what was observed and what to do about it. */

import type { ConditionReason, ExternalReason } from '../../../../api/condition-reasons.ts';
import { transitionTime } from '../../../../api/transition-time.ts';
import type { ClusterConditionType } from '../../../../api/types/cluster-status.ts';
import type { Condition } from '../../../../api/types/kubernetes.ts';
import { worstCondition } from '../../../../api/worst-condition.ts';
import type { Problem } from '../../../../model/problem-reason-and-message.ts';
import { shortened } from '../../../../resources/diagnosis/sentences.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../../runtime/timestamp.ts';

/** The status, reason and message of a condition, without its transition time. */
export type Verdict = Problem<ConditionReason | ExternalReason> & { readonly status: Condition['status'] };

export type Finding = Verdict & { readonly type: ClusterConditionType };

/** Converts findings to `status.conditions`. */
export function conditionsOf(observed: ObservedCluster, findings: readonly Finding[]): readonly Condition[] {
  const before = observed.cluster.status?.conditions;
  const now = timestampOf(observed.nowMs);
  const { generation } = observed.cluster.metadata;
  return findings.map((finding) => ({
    ...finding,
    message: shortened(finding.message),
    lastTransitionTime: transitionTime(before, finding, now),
    ...(generation === undefined ? {} : { observedGeneration: generation }),
  }));
}

/**
 * Returns the message of the most severe condition, for `kubectl get -o wide`. Returns an empty string if all is well.
 */
export function worstMessage(findings: readonly Finding[]): string {
  return shortened(worstCondition(findings)?.message ?? '');
}
