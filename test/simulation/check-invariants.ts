/**
 * Checks each event in the step in which it occurs. Agents act on earlier observations, so a check accepts any state
 * that was true at some time since the observation.
 */

import { checkAction, checkCall, checkDecision } from './check-agent.ts';
import {
  checkIdentity,
  checkPruning,
  checkQuarantine,
  checkRecord,
  checkStart,
  checkWrite,
} from './check-data.ts';
import { checkElection, checkMembershipChange } from './check-membership.ts';
import { reportViolation } from './invariant.ts';
import { isCurrent } from './kubelet.ts';
import { podOfAddress, type World, type WorldFact } from './world.ts';

/**
 * Checks one event.
 * @throws {InvariantBroken}
 */
export function checkFact(world: World, fact: WorldFact): void {
  switch (fact.kind) {
    case 'elected':
      checkElection(world, fact.proc);
      return;
    case 'applied-elsewhere':
      if (!world.isLossAllowed) {
        reportViolation(
          'writesSurvive',
          `entry ${fact.position} was committed twice, now by m${fact.proc.ordinal}`,
        );
      }
      return;
    case 'changed':
      checkMembershipChange(world, fact);
      return;
    case 'started':
      checkStart(world, fact);
      return;
    case 'joined':
      checkIdentity(world, fact);
      return;
    case 'called':
      checkCall(fact);
      return;
    case 'acted':
      checkAction(world, fact);
      return;
    case 'quarantined':
      checkQuarantine(world, fact);
      return;
    case 'pruned':
      checkPruning(world, fact);
      return;
    case 'record':
      checkRecord(world, fact);
      return;
    case 'acknowledged':
      checkWrite(world, fact);
      return;
    case 'decided':
      checkDecision(fact);
  }
}

/**
 * Checks the invariants that must hold after every step.
 * @throws {InvariantBroken}
 */
export function checkState(world: World): void {
  const { record, restore } = world.kube.api;
  // During a restore, Pods with other data are restarted one at a time. `checkWrite` covers that period.
  if (record?.phase !== 'Formed' || restore !== undefined) {
    return;
  }
  for (const proc of world.etcd.procs) {
    if (proc.dir.clusterId !== record.clusterId) {
      const pod = podOfAddress(world, proc.address);
      if (pod !== undefined && isCurrent(world, pod)) {
        reportViolation(
          'oneClusterId',
          `m${proc.ordinal} runs ${proc.dir.clusterId}, but the formed cluster is ${record.clusterId}`,
        );
      }
    }
  }
}
