import { agentRole, agentRoleBinding } from './agent-role.ts';
import type { AppliedObject } from './applied-object.ts';
import { optionsConfigMap } from './config-map.ts';
import { disruptionBudget } from './disruption-budget.ts';
import { defragCronJob } from './maintenance/defrag-cron-job.ts';
import { wantsDefrag } from './maintenance/defrag-wish.ts';
import { networkPolicy } from './network-policy.ts';
import type { Blueprint } from './resolved-spec.ts';
import { serviceAccount } from './service-account.ts';
import { clientService, peerService } from './services.ts';
import { type SetWish, statefulSet } from './stateful-set.ts';

/**
 * Every object of a cluster that each reconcile applies. The order makes sure that every object finds what it needs;
 * the StatefulSet is last. The formation record is not included (see `formationConfigMap`).
 */
export function clusterObjects(blueprint: Blueprint, wish: SetWish): readonly AppliedObject[] {
  return [
    serviceAccount(blueprint),
    agentRole(blueprint),
    agentRoleBinding(blueprint),
    // Only an operator would keep it up to date.
    ...(blueprint.ownerUid === undefined ? [] : [optionsConfigMap(blueprint)]),
    peerService(blueprint),
    clientService(blueprint),
    disruptionBudget(blueprint),
    ...(wantsNetworkPolicy(blueprint) ? [networkPolicy(blueprint)] : []),
    ...(wantsDefrag(blueprint) ? [defragCronJob(blueprint)] : []),
    statefulSet(blueprint, wish),
  ];
}

/** Objects that this cluster does not need and others do. They are deleted if they are ours. */
export function surplusObjects(blueprint: Blueprint): readonly AppliedObject[] {
  return [
    ...(wantsNetworkPolicy(blueprint) ? [] : [networkPolicy(blueprint)]),
    ...(wantsDefrag(blueprint) ? [] : [defragCronJob(blueprint)]),
  ];
}

function wantsNetworkPolicy({ spec }: Blueprint): boolean {
  return spec.security?.networkPolicy === true;
}
