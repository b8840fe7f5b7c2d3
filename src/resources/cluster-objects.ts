import { agentRole, agentRoleBinding, serviceAccount } from './agent-role.ts';
import type { AppliedObject } from './applied-object-types.ts';
import { optionsConfigMap } from './config-map.ts';
import { disruptionBudget } from './disruption-budget.ts';
import { defragCronJob } from './maintenance/defrag-cron-job.ts';
import { isDefragScheduled } from './maintenance/defrag-settings.ts';
import { networkPolicies } from './network-policy.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { clientService, peerService } from './services.ts';
import { type StatefulSetOptions, statefulSet } from './stateful-set.ts';

/**
 * Returns the objects of a cluster that every reconciliation applies, in dependency order, with the StatefulSet last.
 * The formation record is not included (see `formationConfigMap`).
 */
export function clusterObjects(
  resolved: ResolvedSpec,
  options: StatefulSetOptions,
): readonly AppliedObject[] {
  return [...supportingObjects(resolved, options.replicas), statefulSet(resolved, options)];
}

/** Returns the same objects without the StatefulSet. */
export function supportingObjects(resolved: ResolvedSpec, replicas: number): readonly AppliedObject[] {
  return [
    serviceAccount(resolved),
    agentRole(resolved),
    agentRoleBinding(resolved),
    // Without an operator, nothing would keep this ConfigMap up to date.
    ...(resolved.ownerUid === undefined ? [] : [optionsConfigMap(resolved)]),
    peerService(resolved),
    clientService(resolved),
    disruptionBudget(resolved, replicas),
    ...(isNetworkPolicyEnabled(resolved) ? networkPolicies(resolved) : []),
    ...(isDefragScheduled(resolved) ? [defragCronJob(resolved)] : []),
  ];
}

/** Returns the optional objects that this cluster does not need. The operator deletes them if it owns them. */
export function surplusObjects(resolved: ResolvedSpec): readonly AppliedObject[] {
  return [
    ...(isNetworkPolicyEnabled(resolved) ? [] : networkPolicies(resolved)),
    ...(isDefragScheduled(resolved) ? [] : [defragCronJob(resolved)]),
  ];
}

function isNetworkPolicyEnabled({ spec }: ResolvedSpec): boolean {
  return spec.security?.networkPolicy === true;
}
