import { assertNever } from '../../src/model/assert-never.ts';
import { schedule } from './base-world.ts';
import { exitEtcd } from './etcd-exit.ts';
import { disturb } from './etcd-state.ts';
import type { FaultOf } from './fault.ts';
import { addForeignMember } from './foreign-cluster.ts';
import type { Pod } from './kube-state.ts';
import { NODES_MAX, setCut } from './network.ts';
import type { World } from './world.ts';

/** Faults of a Pod's network connections, API access and DNS record. */
type LinkFault = FaultOf<
  | 'isolate'
  | 'deaf'
  | 'mute'
  | 'slow'
  | 'api-cut'
  | 'dns-hidden'
  | 'dns-frozen'
  | 'dns-astray'
  | 'foreign-answers'
>;

/** Applies a temporary network cut, slowdown or DNS fault. */
export function applyNetworkFault(world: World, pod: Pod, fault: LinkFault): void {
  const { network, kube, dns } = world;
  const { node, ordinal } = pod;
  const { kind } = fault;
  const until = (undo: () => void): void => schedule(world, fault.forMs, `${fault.kind} ends`, undo);
  switch (kind) {
    case 'isolate':
    case 'deaf':
    case 'mute':
      cutNode(world, node, kind, true);
      until(() => cutNode(world, node, kind, false));
      return;
    case 'slow':
      network.slow[node] = 1;
      until(() => {
        network.slow[node] = 0;
      });
      return;
    case 'api-cut':
      kube.apiCutFrom.add(node);
      until(() => kube.apiCutFrom.delete(node));
      return;
    case 'dns-hidden':
      dns.hidden.add(ordinal);
      until(() => dns.hidden.delete(ordinal));
      return;
    case 'dns-frozen':
      dns.frozen.add(ordinal);
      until(() => unfreezeDnsRecord(world, ordinal));
      return;
    case 'dns-astray':
      if (world.etcd.boots.length > 0) {
        // No check can detect a record that becomes wrong within the 0.1 s of a first start.
        return;
      }
      dns.frozen.add(ordinal);
      dns.published[ordinal] = world.kube.api.pods[fault.to]?.address;
      until(() => unfreezeDnsRecord(world, ordinal));
      return;
    case 'foreign-answers':
      pointNameAtForeignMember(world, ordinal, until);
      return;
    default:
      assertNever(kind);
  }
}

/** Makes a clone of another cluster's member respond at the name of `ordinal` (F35). */
function pointNameAtForeignMember(world: World, ordinal: number, until: (undo: () => void) => void): void {
  const foreign = addForeignMember(world, ordinal);
  world.dns.frozen.add(ordinal);
  world.dns.published[ordinal] = foreign.address;
  until(() => {
    exitEtcd(world, foreign, 0, 'the clone is gone');
    unfreezeDnsRecord(world, ordinal);
  });
}

/** Makes the DNS record of `ordinal` follow its Pod again. */
export function unfreezeDnsRecord(world: World, ordinal: number): void {
  if (world.dns.frozen.delete(ordinal)) {
    world.dns.published[ordinal] = world.kube.api.pods[ordinal]?.address;
  }
}

function cutNode(world: World, node: number, kind: 'isolate' | 'deaf' | 'mute', isCut: boolean): void {
  for (let other = 0; other < NODES_MAX; other++) {
    if (kind !== 'mute') {
      setCut(world.network, other, node, isCut, world.nowMs);
    }
    if (kind !== 'deaf') {
      setCut(world.network, node, other, isCut, world.nowMs);
    }
  }
  disturb(world);
}
