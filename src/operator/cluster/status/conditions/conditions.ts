/** The conditions of a cluster: each says what was seen and what to do about it. */

import type { ConditionReason, QuotedReason } from '../../../../api/condition-reasons.ts';
import { transitionTime } from '../../../../api/transition-time.ts';
import type { ClusterConditionType } from '../../../../api/types/cluster-status.ts';
import type { Condition } from '../../../../api/types/kubernetes.ts';
import { worstCondition } from '../../../../api/worst-condition.ts';
import type { Problem } from '../../../../model/problem.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../../runtime/timestamp.ts';

/** What a condition says, before the time of its last change is added. */
export type Verdict = Problem<ConditionReason | QuotedReason> & { readonly status: Condition['status'] };

export type Finding = Verdict & { readonly type: ClusterConditionType };

/** Nobody reads more; messages of etcd and the kubelet can be long. */
const MESSAGE_CHARS_MAX = 1_024;

/** The conditions for status. */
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

export function shortened(message: string): string {
  return message.length <= MESSAGE_CHARS_MAX ? message : `${message.slice(0, MESSAGE_CHARS_MAX - 1)}…`;
}

/** The message of the worst condition, for one line of `kubectl get -o wide`; empty if all is well. */
export function worstMessage(findings: readonly Finding[]): string {
  return shortened(worstCondition(findings)?.message ?? '');
}
