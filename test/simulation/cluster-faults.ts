import { assertNever } from '../../src/model/assert-never.ts';
import { schedule } from './base-world.ts';
import { disturb } from './etcd-state.ts';
import type { FaultOf } from './fault.ts';
import { changeApi } from './kube-api.ts';
import { CLIENT_NODE, NODES_MAX, setCut } from './network.ts';
import { NO_STANDSTILLS, type World } from './world.ts';

/** Faults that affect all members. */
type CommonFault = FaultOf<
  | 'split'
  | 'api-outage'
  | 'dns-outage'
  | 'record-deleted'
  | 'lost-answers'
  | 'stale-api'
  | 'agent-crashes'
  | 'standstills'
>;

/** Applies a temporary fault to the API, DNS, the entire network or all agents. */
export function applyClusterFault(world: World, fault: CommonFault): void {
  const { kube, dns } = world;
  const until = (undo: () => void): void => schedule(world, fault.forMs, `${fault.kind} ends`, undo);
  switch (fault.kind) {
    case 'split':
      splitNetwork(world, fault.side, true);
      until(() => splitNetwork(world, fault.side, false));
      return;
    case 'api-outage':
      kube.isApiDown = true;
      until(() => {
        kube.isApiDown = false;
      });
      return;
    case 'dns-outage':
      dns.isDown = true;
      until(() => {
        dns.isDown = false;
      });
      return;
    case 'record-deleted':
      deleteRecord(world, until);
      return;
    case 'lost-answers':
      kube.lostAnswers = fault.probability;
      until(() => {
        kube.lostAnswers = 0;
      });
      return;
    case 'stale-api':
      // A stale record may at worst delay formation. After formation, stale reads must be harmless.
      kube.staleMs = kube.api.record?.phase === 'Formed' ? fault.staleMs : 0;
      until(() => {
        kube.staleMs = 0;
      });
      return;
    case 'agent-crashes':
      world.agentCrashes = fault.probability;
      until(() => {
        world.agentCrashes = 0;
      });
      return;
    case 'standstills':
      world.standstills = { probability: fault.probability, forMs: fault.stillMs };
      until(() => {
        world.standstills = NO_STANDSTILLS;
      });
      return;
    default:
      assertNever(fault);
  }
}

/** Deletes the ConfigMap. The operator later re-creates it with the same content. */
function deleteRecord(world: World, until: (undo: () => void) => void): void {
  const { record, recordVersion, setUid } = world.kube.api;
  changeApi(world, { record: null, recordVersion: recordVersion + 1 });
  until(() => {
    if (world.kube.api.record === null && world.kube.api.setUid === setUid) {
      changeApi(world, { record, recordVersion: world.kube.api.recordVersion + 1 });
    }
  });
}

/** Splits or rejoins the network. Nodes whose bit is set in `side` are cut off from the other nodes and the clients. */
function splitNetwork(world: World, side: number, isCut: boolean): void {
  const isOnSide = (node: number): boolean => node !== CLIENT_NODE && ((side >> (node % 10)) & 1) === 1;
  for (let from = 0; from < NODES_MAX; from++) {
    for (let to = 0; to < NODES_MAX; to++) {
      if (isOnSide(from) !== isOnSide(to)) {
        setCut(world.network, from, to, isCut, world.nowMs);
      }
    }
  }
  disturb(world);
}
