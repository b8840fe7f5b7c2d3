import type { VolumeStore } from '../../adapters/volume/member-volume-interface.ts';
import type { EtcdId } from '../../model/member.ts';

/**
 * Returns a function that records in the volume marker that a member was removed from the cluster. Call it only after a
 * quorum has confirmed the removal, because the next start trusts the marker. `onWritten` is called after a write.
 * @throws {VolumeUnwritableError}
 */
export function createRemovalRecorder(
  volume: VolumeStore,
  onWritten: () => void,
  signal: AbortSignal,
): (memberId: EtcdId) => Promise<void> {
  return async (memberId) => {
    const found = await volume.read(signal);
    if (found.kind !== 'readable' || found.marker.kind !== 'present') {
      return;
    }
    const { volumeId: _volumeId, ...fields } = found.marker.marker;
    await volume.writeMarker({ ...fields, removedMember: memberId });
    onWritten();
  };
}
