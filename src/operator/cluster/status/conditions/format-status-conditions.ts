/** The conditions of a cluster. Each message describes what was observed and what to do about it. */

import type { ConditionReason, ExternalReason } from '../../../../api/condition-reasons.ts';
import type { ClusterConditionType } from '../../../../api/types/cluster-status.ts';
import type { Condition } from '../../../../api/types/kubernetes.ts';
import { worstCondition } from '../../../../api/worst-condition.ts';
import { stampCondition } from '../../../../cluster/status-conditions.ts';
import type { Problem } from '../../../../model/problem-reason-and-message.ts';
import { shortened } from '../../../../resources/diagnosis/sentences.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';

/** The status, reason and message of a condition, without its transition time. */
export type Verdict = Problem<ConditionReason | ExternalReason> & { readonly status: Condition['status'] };

export type Finding = Verdict & { readonly type: ClusterConditionType };

/** Builds a verdict from its parts. */
export function verdict(status: Verdict['status'], reason: Verdict['reason'], message: string): Verdict {
  return { status, reason, message };
}

/** Converts findings to `status.conditions`. */
export function conditionsOf(
  { cluster, nowMs }: ObservedCluster,
  findings: readonly Finding[],
): readonly Condition[] {
  const before = { generation: cluster.metadata.generation, status: cluster.status };
  return findings.map((each) => stampCondition(before, { ...each, message: shortened(each.message) }, nowMs));
}

/**
 * Returns the message of the most severe condition, for `kubectl get -o wide`. Returns an empty string if all is well.
 */
export function worstMessage(findings: readonly Finding[]): string {
  return shortened(worstCondition(findings)?.message ?? '');
}
