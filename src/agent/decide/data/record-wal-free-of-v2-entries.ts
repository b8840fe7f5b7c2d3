import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import type { Marker } from '../../../model/volume-identity-marker.ts';
import { CONVERTS_MINOR, UNREADABLE_SINCE_MINOR } from '../../../model/wal-v2-entry-scan-result.ts';
import { markerOf } from '../startup/volume-data-ownership.ts';

/**
 * Returns the decision to record in the marker that the WAL needs no further scan under this minor version, if that is
 * proven.
 */
export function markLogClean(view: MemberView, status: EtcdStatus): Decision | undefined {
  const marker = markerOf(view);
  const { minor } = view.self.etcdVersion;
  if (marker?.released !== true || isLogMarkedClean(view, marker) || !isProvenClean(view)) {
    return undefined;
  }
  const { volumeId: _volumeId, ...fields } = marker;
  return {
    kind: 'write-marker',
    stage: 'serving',
    reason: 'LogClean',
    message: `The WAL of member ${status.memberId} is compatible with etcd 3.7. Recording this in the marker file on the volume.`,
    marker: { ...fields, logCleanFor: minor },
  };
}

/**
 * Returns whether the WAL is proven to be clean. A running 3.7 has already read its WAL. Under 3.6, no v2 request can
 * arrive after this member has applied cluster version 3.6, so a scan after that point is proof.
 */
function isProvenClean({ self, log, clusterMinor }: MemberView): boolean {
  const { minor } = self.etcdVersion;
  return (
    minor >= UNREADABLE_SINCE_MINOR ||
    (minor === CONVERTS_MINOR &&
      (clusterMinor ?? 0) >= minor &&
      log.kind === 'read' &&
      log.lastV2Index === null)
  );
}

/** Returns whether the marker records that the WAL needs no further scan under this minor version. */
export function isLogMarkedClean(view: MemberView, marker: Marker | undefined): boolean {
  return (marker?.logCleanFor ?? 0) >= view.self.etcdVersion.minor;
}

/**
 * Returns whether a running 3.6 voter still has to record that its WAL is clean. That needs another scan, because 3.5
 * members may have sent entries since the start. Under 3.7, etcd would not run on such a WAL.
 */
export function needsCleanLogMark(view: MemberView): boolean {
  const marker = markerOf(view);
  return (
    view.self.etcdVersion.minor === CONVERTS_MINOR &&
    view.etcd.kind === 'running' &&
    !view.etcd.status.isLearner &&
    marker?.released === true &&
    !isLogMarkedClean(view, marker)
  );
}
