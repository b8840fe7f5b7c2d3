import { assertNever } from '../../src/model/assert-never.ts';
import { recordAppliedIndexes } from './applied-indexes.ts';
import { schedule, writeTrace } from './base-world.ts';
import { applyClusterFault } from './cluster-faults.ts';
import { describeFault, type Fault, type FaultOf } from './fault.ts';
import { fenceAndRelease } from './fence-and-release.ts';
import type { Pod } from './kube-state.ts';
import { applyNetworkFault } from './network-faults.ts';
import { recreate } from './old-data.ts';
import { applyProcessFault } from './process-faults.ts';
import { mayLoseDisk } from './recovery.ts';
import { restoreAndRollBack } from './restore-and-roll-back.ts';
import { deletePod, deleteSet, forceDeletePod, replaceVolume, setReplicas } from './stateful-set.ts';
import { applyVolumeFault } from './volume-faults.ts';
import type { World } from './world.ts';

/** Schedules `fault`. With `guardsDisks`, a disk is lost only if a majority keeps its data. */
export function scheduleFault(world: World, fault: Fault, guardsDisks: boolean): void {
  schedule(world, fault.atMs, `fault ${fault.kind}`, () => {
    if (world.isHealed) {
      return;
    }
    writeTrace(world, () => `*** ${describeFault(fault).trim()}`);
    recordAppliedIndexes(world);
    apply(world, fault, guardsDisks);
  });
}

function apply(world: World, fault: Fault, guardsDisks: boolean): void {
  switch (fault.kind) {
    case 'scale':
      setReplicas(world, fault.replicas);
      return;
    case 'delete-set':
      deleteSet(world);
      return;
    case 'recreate':
      recreate(world, fault.record);
      return;
    case 'restore':
      restoreAndRollBack(world, fault.forMs);
      return;
    case 'hold':
      fenceAndRelease(world, fault.forMs);
      return;
    case 'delete-all-pods':
      for (const pod of world.kube.pods.slice()) {
        deletePod(world, pod.ordinal);
      }
      return;
    case 'split':
    case 'api-outage':
    case 'dns-outage':
    case 'record-deleted':
    case 'lost-answers':
    case 'stale-api':
    case 'agent-crashes':
    case 'standstills':
      applyClusterFault(world, fault);
      return;
    default:
      applyToPod(world, fault, guardsDisks);
  }
}

function applyToPod(
  world: World,
  fault: Extract<Fault, { readonly ordinal: number }>,
  guardsDisks: boolean,
): void {
  const pod = world.kube.pods.find((candidate) => candidate.ordinal === fault.ordinal);
  if (pod === undefined) {
    return;
  }
  switch (fault.kind) {
    case 'kill-etcd':
    case 'kill-agent':
    case 'kill-leader':
    case 'crash-node':
    case 'pause-etcd':
    case 'pause-agent':
    case 'inactive-peer':
    case 'starve-etcd':
    case 'break-setup':
      applyProcessFault(world, pod, fault);
      return;
    case 'delete-pod':
      deletePod(world, pod.ordinal);
      return;
    case 'force-delete':
      forceDelete(world, pod, fault, guardsDisks);
      return;
    case 'lose-disk':
    case 'damage-data':
    case 'damage-marker':
    case 'unreadable-volume':
    case 'roll-back-disk':
      applyVolumeFault(world, pod, fault, guardsDisks);
      return;
    case 'isolate':
    case 'deaf':
    case 'mute':
    case 'slow':
    case 'api-cut':
    case 'dns-hidden':
    case 'dns-frozen':
    case 'dns-astray':
    case 'foreign-answers':
      applyNetworkFault(world, pod, fault);
      return;
    default:
      assertNever(fault);
  }
}

function forceDelete(world: World, pod: Pod, fault: FaultOf<'force-delete'>, guardsDisks: boolean): void {
  if (fault.volume === 'lost') {
    if (guardsDisks && !mayLoseDisk(world, pod.ordinal)) {
      return;
    }
    replaceVolume(world, pod.ordinal);
  }
  world.kube.isVolumeShared = fault.volume === 'shared';
  forceDeletePod(world, pod.ordinal, fault.forMs);
}
