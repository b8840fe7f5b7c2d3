import { recordAppliedIndexes } from './applied-indexes.ts';
import { schedule } from './base-world.ts';
import type { DataDir } from './etcd-log.ts';
import type { FaultOf } from './fault.ts';
import type { Pod, Volume } from './kube-state.ts';
import { killEtcd, killPod } from './kubelet.ts';
import { mayLoseDisk } from './recovery.ts';
import { forceDeletePod, replaceVolume } from './stateful-set.ts';
import type { World } from './world.ts';

/** Faults of a Pod's volume. */
type VolumeFault = FaultOf<
  'lose-disk' | 'damage-data' | 'damage-marker' | 'unreadable-volume' | 'roll-back-disk'
>;

/** Applies a volume fault. With `guardsDisks`, data is lost only if a majority keeps its data. */
export function applyVolumeFault(world: World, pod: Pod, fault: VolumeFault, guardsDisks: boolean): void {
  const { volume } = pod;
  switch (fault.kind) {
    case 'lose-disk':
      if (!guardsDisks || mayLoseDisk(world, pod.ordinal)) {
        loseDisk(world, pod, fault.how);
      }
      return;
    case 'damage-data':
      if (volume.data !== null && (!guardsDisks || mayLoseDisk(world, pod.ordinal))) {
        volume.data.damage = fault.damage;
        clearCleanMark(volume, fault.damage);
        killEtcd(world, pod, 'its data is damaged');
      }
      return;
    case 'damage-marker':
      if (world.kube.api.record?.phase === 'Formed') {
        volume.isMarkerDamaged = volume.marker !== null;
        volume.marker = null;
      }
      return;
    case 'unreadable-volume':
      volume.isReadable = false;
      killEtcd(world, pod, 'its volume cannot be read');
      schedule(world, fault.forMs, 'volume is readable', () => {
        volume.isReadable = true;
      });
      return;
    case 'roll-back-disk':
      rollBack(world, pod, fault);
  }
}

/**
 * Removes the marker's clean mark for `too-old` damage, because a WAL that was marked as clean never becomes old again.
 */
function clearCleanMark(volume: Volume, damage: FaultOf<'damage-data'>['damage']): void {
  if (damage === 'too-old' && volume.marker !== null) {
    const { logCleanFor: _noted, ...marker } = volume.marker;
    volume.marker = marker;
  }
}

function loseDisk(world: World, pod: Pod, how: FaultOf<'lose-disk'>['how']): void {
  if (how === 'new-volume') {
    replaceVolume(world, pod.ordinal);
    forceDeletePod(world, pod.ordinal, 0);
    killPod(world, pod);
    return;
  }
  pod.volume.data = null;
  if (how === 'wiped') {
    pod.volume.marker = null;
    pod.volume.isMarkerDamaged = false;
  }
  killEtcd(world, pod, 'its disk is lost');
}

/** Copies the data now, and replaces the volume's data with that copy after `forMs`. */
function rollBack(world: World, pod: Pod, { forMs, isRecorded }: FaultOf<'roll-back-disk'>): void {
  const { data } = pod.volume;
  if (data === null) {
    return;
  }
  const copy: DataDir = { ...data, log: data.log.slice() };
  schedule(world, forMs, 'disk is rolled back', () => {
    if (!world.isHealed && pod.volume.data?.key === copy.key && pod.stage === 'running') {
      if (isRecorded) {
        recordAppliedIndexes(world);
        copy.damage = 'rolled-back';
      } else {
        world.isLossAllowed = true;
      }
      pod.volume.data = copy;
      killEtcd(world, pod, 'its disk is rolled back');
    }
  });
}
