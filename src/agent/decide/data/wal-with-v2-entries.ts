/**
 * Handles a WAL that contains v2 requests. etcd 3.5 writes some internal requests in the v2 format: one to publish the
 * member at each start, and one for each change of the cluster version. 3.6 converts them, but 3.7 panics on the first
 * one that it replays or receives. A snapshot makes them obsolete, but 3.6 writes a snapshot only every 10,000 entries,
 * so a quiet cluster could keep them indefinitely.
 */

import type { Decision, DecisionOf } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import { type EtcdVersion, parseEtcdVersion } from '../../../model/etcd-version.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import { isStarted } from '../../../model/member.ts';
import type { Wal } from '../../../model/member-volume-state.ts';
import type { Marker } from '../../../model/volume-identity-marker.ts';
import {
  CONVERTS_MINOR,
  type LogTail,
  UNREADABLE_SINCE_MINOR,
} from '../../../model/wal-v2-entry-scan-result.ts';
import { wait, writeMarker } from '../build-decisions.ts';
import { findQuorum } from '../membership/find-quorum-and-leader.ts';
import { markerOf } from '../startup/volume-data-ownership.ts';

/**
 * A 3.6 leader keeps its raft log in memory since its start, and sends all of it to a new member unless it has made an
 * in-memory snapshot. It makes one after 100 entries (`memorySnapshotCount`, 3.6.0 to 3.7.3). Measured: a new 3.7
 * member crashed when the leader had 8 entries, and started when the leader had 118.
 */
const LEADER_INDEX_MIN = 200n;

/**
 * Returns whether the WAL must be scanned before etcd starts. After it is marked clean, it is not scanned again under
 * this minor version.
 */
export function needsLogScan(view: MemberView): boolean {
  const { volume, self } = view;
  return (
    self.etcdVersion.minor >= CONVERTS_MINOR &&
    view.etcd.kind === 'at-gate' &&
    volume.kind === 'readable' &&
    volume.wal.kind === 'present' &&
    volume.wal.place === undefined &&
    !isLogMarkedClean(view, markerOf(view))
  );
}

/** Returns whether the WAL contains requests that this etcd version cannot read. */
export function isLogTooOld(view: MemberView): boolean {
  return view.self.etcdVersion.minor >= UNREADABLE_SINCE_MINOR && lastV2IndexOf(view.log) !== null;
}

/** Returns the decision for own data whose WAL would crash this etcd version, or undefined if etcd may start. */
export function decideOldLog(view: MemberView, wal: Extract<Wal, { kind: 'present' }>): Decision | undefined {
  if (!isLogTooOld(view)) {
    return undefined;
  }
  const marker = markerOf(view);
  if (marker?.logCleanFor !== undefined) {
    return clearCleanMark(marker);
  }
  const found = `etcd 3.${view.self.etcdVersion.minor} cannot read the WAL of member ${wal.memberId}: it contains v2 requests written by etcd 3.5, up to index ${lastV2IndexOf(view.log)}`;
  return canRejoin(view, wal)
    ? {
        kind: 'set-data-aside',
        stage: 'gated',
        reason: 'DataTooOld',
        message: `${found}. The other members have a quorum, so the data is quarantined and the member rejoins as a new member.`,
      }
    : wait(
        'gated',
        'DataTooOld',
        `${found}. etcd is not started, and the data is not changed. Set the version back to 3.6, which cleans the WAL when it starts, and then upgrade again.`,
      );
}

/** Removes an incorrect `logCleanFor` from the marker, so that the WAL is scanned again under 3.6. */
function clearCleanMark({ logCleanFor: _wrong, ...marker }: Marker): Decision {
  const message =
    'The marker file on the volume records the WAL as compatible with etcd 3.7, but the WAL contains v2 requests. Correcting the marker.';
  return writeMarker(marker, 'gated', 'DataTooOld', message);
}

/**
 * Returns whether this member can safely rejoin as a new member, which gets its data from the leader. 3.7 cannot join
 * 3.5 members, and must not replay the entries of a 3.6 leader whose in-memory log dates from before its upgrade. A
 * member that does not respond could be either.
 */
function canRejoin(view: MemberView, wal: Extract<Wal, { kind: 'present' }>): boolean {
  const finding = findQuorum(view.voters);
  if (!finding.found) {
    return false;
  }
  const { members, leader } = finding.quorum;
  const others = members.filter((member) => member.id !== wal.memberId && isStarted(member));
  const leaderMinor = versionOf(others.find((member) => member.id === leader.id))?.minor ?? 0;
  return (
    others.every((member) => (versionOf(member)?.minor ?? 0) >= CONVERTS_MINOR) &&
    (leaderMinor >= UNREADABLE_SINCE_MINOR ||
      (leaderMinor === CONVERTS_MINOR && leader.raftIndex >= LEADER_INDEX_MIN))
  );
}

type Contacted = Extract<MemberView['voters'], { kind: 'linearizable' }>['members'][number];

function versionOf(member: Contacted | undefined): EtcdVersion | undefined {
  return member?.contact.kind === 'answers' ? parseEtcdVersion(member.contact.etcdVersion) : undefined;
}

/**
 * Returns the `snapshotCount` that makes etcd 3.6 write a snapshot directly after it has replayed a WAL with v2
 * requests. etcd writes one when it has applied more than this number of entries since the last
 * (`shouldSnapshotToDisk`). A higher value would delay the snapshot, and a lower value would cause needless snapshots
 * until the next start.
 */
export function logCleanupOptions(view: MemberView): Pick<DecisionOf<'resume'>, 'snapshotCount'> {
  const { log, self } = view;
  if (self.etcdVersion.minor !== CONVERTS_MINOR || log.kind !== 'read' || log.lastV2Index === null) {
    return {};
  }
  return { snapshotCount: Math.max(1, Number(log.entries) - 1) };
}

function lastV2IndexOf(log: LogTail): bigint | null {
  return log.kind === 'read' ? log.lastV2Index : null;
}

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
  const message = `The WAL of member ${status.memberId} is compatible with etcd 3.7. Recording this in the marker file on the volume.`;
  return writeMarker({ ...marker, logCleanFor: minor }, 'serving', 'LogClean', message);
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
