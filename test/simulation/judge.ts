/**
 * Checks each event in the step in which it occurs. Agents act on earlier observations, so a check accepts any state
 * that was true at some time since the observation.
 */
import { broken } from './invariant.ts';
import { judgeAct, judgeCall, judgeDecision } from './judge-agent.ts';
import {
  judgeIdentity,
  judgePruning,
  judgeRecord,
  judgeSetAside,
  judgeStart,
  judgeWrite,
} from './judge-data.ts';
import { judgeChange, judgeElection } from './judge-membership.ts';
import { isCurrent } from './kubelet.ts';
import { podOfAddress, type World, type WorldFact } from './world.ts';

/**
 * Checks one event.
 * @throws {InvariantBroken}
 */
export function judgeFact(world: World, fact: WorldFact): void {
  switch (fact.kind) {
    case 'elected':
      judgeElection(world, fact.proc);
      return;
    case 'applied-elsewhere':
      if (!world.isLossAllowed) {
        broken('writesSurvive', `entry ${fact.position} was committed twice, now by m${fact.proc.ordinal}`);
      }
      return;
    case 'changed':
      judgeChange(world, fact);
      return;
    case 'started':
      judgeStart(world, fact);
      return;
    case 'joined':
      judgeIdentity(world, fact);
      return;
    case 'called':
      judgeCall(fact);
      return;
    case 'acted':
      judgeAct(world, fact);
      return;
    case 'quarantined':
      judgeSetAside(world, fact);
      return;
    case 'pruned':
      judgePruning(world, fact);
      return;
    case 'record':
      judgeRecord(world, fact);
      return;
    case 'acknowledged':
      judgeWrite(world, fact);
      return;
    case 'decided':
      judgeDecision(fact);
  }
}

/**
 * Checks the invariants that must hold after every step.
 * @throws {InvariantBroken}
 */
export function judgeState(world: World): void {
  const { record, restore } = world.kube.api;
  // During a restore, Pods with other data are restarted one at a time. `checkWrite` covers that period.
  if (record?.phase !== 'Formed' || restore !== undefined) {
    return;
  }
  for (const proc of world.etcd.procs) {
    if (proc.dir.clusterId !== record.clusterId) {
      const pod = podOfAddress(world, proc.address);
      if (pod !== undefined && isCurrent(world, pod)) {
        broken(
          'oneClusterId',
          `m${proc.ordinal} runs ${proc.dir.clusterId}, but the formed cluster is ${record.clusterId}`,
        );
      }
    }
  }
}
