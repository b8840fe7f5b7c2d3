import { schedule } from './base-world.ts';
import { isServing, write } from './etcd-calls.ts';
import type { EtcdProc } from './etcd-state.ts';
import { isCurrent } from './kubelet.ts';
import { CLIENT_NODE, canDial } from './network.ts';
import { podOfAddress, SOURCE_ORDINALS, type World } from './world.ts';

/** Starts a client that writes repeatedly to any member that it can reach. Acknowledged writes must survive. */
export function startWriter(world: World, everyMs: number): void {
  const turn = (): void => {
    if (world.writer.isOn) {
      writeOnce(world);
    }
    schedule(world, world.random.between(everyMs >> 1, everyMs * 2), 'client writes', turn);
  };
  schedule(world, everyMs, 'client writes', turn);
}

function writeOnce(world: World): void {
  const reached = world.etcd.procs.filter((proc) => isServing(proc) && isEndpoint(world, proc));
  if (reached.length > 0) {
    world.writer.attempted += 1;
    const proc = world.random.pick(reached);
    write(world, proc, () => {
      world.writer.acknowledged += 1;
      world.checkFact({ kind: 'acknowledged', proc });
    });
  }
}

/** Returns whether the client can reach `proc`. The client Service routes only to Pods that exist in the API. */
function isEndpoint(world: World, proc: EtcdProc): boolean {
  const pod = podOfAddress(world, proc.address);
  const isRouted = SOURCE_ORDINALS.includes(proc.ordinal) || (pod !== undefined && isCurrent(world, pod));
  return isRouted && canDial(world.network, CLIENT_NODE, proc.node);
}
