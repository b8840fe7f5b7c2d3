import { agentRole, agentRoleBinding } from './agent-role.ts';
import type { AppliedObject } from './applied-object.ts';
import { optionsConfigMap } from './config-map.ts';
import { disruptionBudget } from './disruption-budget.ts';
import { defragCronJob } from './maintenance/defrag-cron-job.ts';
import { wantsDefrag } from './maintenance/defrag-wish.ts';
import { networkPolicy } from './network-policy.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { serviceAccount } from './service-account.ts';
import { clientService, peerService } from './services.ts';
import { type SetWish, statefulSet } from './stateful-set.ts';

/**
 * Every object of a cluster that each reconcile applies. The order makes sure that every object finds what it needs;
 * the StatefulSet is last. The formation record is not included (see `formationConfigMap`).
 */
export function clusterObjects(resolved: ResolvedSpec, wish: SetWish): readonly AppliedObject[] {
  return [
    serviceAccount(resolved),
    agentRole(resolved),
    agentRoleBinding(resolved),
    // Only an operator would keep it up to date.
    ...(resolved.ownerUid === undefined ? [] : [optionsConfigMap(resolved)]),
    peerService(resolved),
    clientService(resolved),
    disruptionBudget(resolved),
    ...(wantsNetworkPolicy(resolved) ? [networkPolicy(resolved)] : []),
    ...(wantsDefrag(resolved) ? [defragCronJob(resolved)] : []),
    statefulSet(resolved, wish),
  ];
}

/** Objects that this cluster does not need and others do. They are deleted if they are ours. */
export function surplusObjects(resolved: ResolvedSpec): readonly AppliedObject[] {
  return [
    ...(wantsNetworkPolicy(resolved) ? [] : [networkPolicy(resolved)]),
    ...(wantsDefrag(resolved) ? [] : [defragCronJob(resolved)]),
  ];
}

function wantsNetworkPolicy({ spec }: ResolvedSpec): boolean {
  return spec.security?.networkPolicy === true;
}
