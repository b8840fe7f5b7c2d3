import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { FormationRecord, VersionedRecord } from '../../../model/cluster-formation-record.ts';
import type { Wal } from '../../../model/member-volume-state.ts';
import { wait } from '../build-decisions.ts';
import { rebuildSourceOf, waitAsFormerMember, waitForRebuild } from '../data/adopted-data.ts';
import { foreignPeerUrlOf, waitAsCopy } from '../data/detect-copied-volume.ts';
import { databaseAheadOf, decideRolledBack } from '../data/detect-rolled-back-volume.ts';
import { commitLastRemoval, decideRemovedData } from '../data/removed-member-data.ts';
import { decideOldLog, logCleanupOptions } from '../data/wal-with-v2-entries.ts';
import { decideWalWithoutCommits } from '../data/wal-without-commits.ts';
import { waitForFirstRecord, waitForRecovery } from '../restore/keep-etcd-stopped-for-recovery.ts';
import { holdsRolledBackRestore, updateMarkerAfterRollback } from '../restore/restore-rollback.ts';
import { commitRestoredData } from '../restore/switch-to-restored-data.ts';
import { defragAtStart, startsWithoutHashes } from './defrag-at-start.ts';
import { decideFailedStarts, decideOldEtcd, waitIfFreshCopyFailed } from './handle-failed-etcd-starts.ts';
import { markerOf, ownershipOf, recordOf, versionedRecordOf } from './volume-data-ownership.ts';

/** Returns the decision if etcd waits at the gate and the volume holds a WAL. */
export function decideWithData(view: MemberView, wal: Extract<Wal, { kind: 'present' }>): Decision {
  const versioned = versionedRecordOf(view);
  switch (ownershipOf(view, wal)) {
    case 'own':
      return decideOwnData(view, wal);
    case 'foreign':
      return (
        quarantineReplacedData(view, wal) ??
        quarantine(
          wal,
          'ForeignData',
          `The volume holds data of another cluster, or data that a restore or recovery has superseded (cluster ID ${wal.clusterId}). Moving the data to quarantine/.`,
        )
      );
    case 'unclaimed':
      return versioned === undefined
        ? waitForFormation(view, wal)
        : (quarantineDiscardedData(view, wal) ??
            blockFormation(
              view,
              versioned,
              'ForeignData',
              `member ${wal.memberId} of cluster ${wal.clusterId}`,
            ));
    case 'unknown':
      return waitForRecovery(view) ?? waitForFormation(view, wal);
  }
}

/** Returns the decision if etcd waits at the gate and the volume holds an unreadable WAL. */
export function decideUnreadableData(view: MemberView, wal: Extract<Wal, { kind: 'unreadable' }>): Decision {
  if (view.voters.kind === 'linearizable') {
    return quarantine(
      wal,
      'DataUnreadable',
      `The WAL cannot be read (${wal.why}). A quorum of the other members has all committed entries, so this member's data is quarantined and the member rejoins as a new member.`,
    );
  }
  if (holdsRolledBackRestore(view)) {
    return quarantine(
      wal,
      'ForeignData',
      `The WAL cannot be read (${wal.why}), and it belongs to a restore that was rolled back. Moving the data to quarantine/.`,
    );
  }
  return (
    decideUnclaimedDamage(view, wal) ??
    wait(
      'gated',
      'DataUnreadable',
      `The WAL cannot be read (${wal.why}), and no quorum is available. The data is not changed, because it may be the last copy. Restore the volume or a snapshot.`,
    )
  );
}

/**
 * Handles damaged data in a cluster that was never formed. No member can replace such data, so the user must decide
 * about it.
 */
function decideUnclaimedDamage(
  view: MemberView,
  wal: Extract<Wal, { kind: 'unreadable' }>,
): Decision | undefined {
  const versioned = versionedRecordOf(view);
  return versioned?.record.phase !== 'Unformed' || wasWrittenUnder(versioned.record, view)
    ? undefined
    : (quarantineDiscardedData(view, wal) ??
        blockFormation(view, versioned, 'DataUnreadable', `data that cannot be read (${wal.why})`));
}

/** Returns whether this cluster and generation wrote to the volume. In that case, an Unformed record is stale. */
function wasWrittenUnder(record: FormationRecord, view: MemberView): boolean {
  const marker = markerOf(view);
  return marker?.clusterUid === record.clusterUid && marker.generation === record.generation;
}

/**
 * Quarantines the data if the user or a restore has discarded the data of an unformed cluster. This includes unreadable
 * data, which would otherwise block the formation and then be quarantined as foreign. It excludes data that this
 * cluster wrote, because the record that was read is then stale.
 */
function quarantineDiscardedData(view: MemberView, wal: ExistingWal): Decision | undefined {
  const record = recordOf(view);
  if (record?.phase !== 'Unformed' || record.discarding !== true || wasWrittenUnder(record, view)) {
    return undefined;
  }
  const description = wal.kind === 'present' ? `data of cluster ${wal.clusterId}` : 'unreadable data';
  const why =
    versionedRecordOf(view)?.restore === undefined ? 'the user has discarded' : 'a restore replaces';
  return quarantine(
    wal,
    'DataDiscarded',
    `The volume holds ${description}, which ${why}. Moving the data to quarantine/.`,
    record.generation,
  );
}

/**
 * Quarantines data from before a restore if the member returns after the restored cluster has started to form. The data
 * is treated like that of the other members.
 */
function quarantineReplacedData(
  view: MemberView,
  wal: Extract<Wal, { kind: 'present' }>,
): Decision | undefined {
  const { record, restore } = versionedRecordOf(view) ?? {};
  const marker = markerOf(view);
  // Without a marker, the origin is unknown. During a rollback, the cluster ID shows whether this is the right data.
  const isFromBefore =
    marker === undefined ||
    (marker.clusterUid === record?.clusterUid &&
      marker.generation < record.generation &&
      marker.clusterId === wal.clusterId);
  return record !== undefined && restore?.generation === record.generation && isFromBefore
    ? quarantine(
        wal,
        'DataDiscarded',
        `The volume holds data of cluster ${wal.clusterId} from before the restore. Moving the data to quarantine/.`,
        record.generation,
      )
    : undefined;
}

type ExistingWal = Exclude<Wal, { kind: 'none' }>;

function decideOwnData(view: MemberView, wal: Extract<Wal, { kind: 'present' }>): Decision {
  const unusable =
    waitIfFreshCopyFailed(view, wal) ??
    decideRemovedData(view, wal) ??
    waitAsFormerMember(view, wal.memberId) ??
    decideWalWithoutCommits(view, wal);
  if (unusable !== undefined) {
    return unusable;
  }
  return (
    // A recovery reads the data from `data/`.
    ((foreignPeerUrlOf(view) ?? rebuildSourceOf(view)) === undefined
      ? undefined
      : moveIntoDataDirectory(wal)) ??
    installPendingSnapshot(view) ??
    waitForRecovery(view) ??
    updateMarkerAfterRollback(view, wal.memberId) ??
    waitAsCopy(view) ??
    waitForRebuild(view) ??
    decideOldEtcd(view) ??
    moveIntoDataDirectory(wal) ??
    decideRolledBack(view) ??
    decideOldLog(view, wal) ??
    decideFailedStarts(view, wal) ??
    commitLastRemoval(view, wal.memberId) ??
    commitRestoredData(view, wal) ??
    waitForFirstRecord(view) ??
    resume(view, wal)
  );
}

function installPendingSnapshot(view: MemberView): Decision | undefined {
  const file = view.volume.kind === 'readable' ? view.volume.pendingSnapshot : undefined;
  // The WAL must have everything that the replaced file has applied.
  const isCovered =
    view.logEnd !== undefined && 'index' in view.logEnd && databaseAheadOf(view) === undefined;
  return file === undefined || !isCovered
    ? undefined
    : {
        kind: 'install-snapshot',
        stage: 'gated',
        reason: 'OwnData',
        message: `etcd had received the snapshot ${file}, but the file has not replaced the database, as happens after a power cut. Installing the snapshot before etcd starts.`,
        file,
      };
}

function moveIntoDataDirectory({
  memberId,
  clusterId,
  place,
}: Extract<Wal, { kind: 'present' }>): Decision | undefined {
  return place === undefined
    ? undefined
    : {
        kind: 'take-in-data',
        stage: 'gated',
        reason: 'PlainData',
        message: `Found the data of member ${memberId} of cluster ${clusterId} in the directory "${place}" of the volume, where an unmanaged etcd stored it. Moving the data to data/.`,
        memberId,
        place,
      };
}

function resume(view: MemberView, { memberId, clusterId }: Extract<Wal, { kind: 'present' }>): Decision {
  const cleaning = logCleanupOptions(view);
  const defrag = defragAtStart(view);
  const how =
    cleaning.snapshotCount === undefined
      ? ''
      : ` Its WAL contains v2 requests from etcd 3.5 that etcd 3.7 cannot read, so etcd writes a snapshot after ${cleaning.snapshotCount} entries.`;
  return {
    kind: 'resume',
    stage: 'starting',
    reason: 'OwnData',
    message: `Starting etcd with the existing data of member ${memberId} of cluster ${clusterId}.${how}`,
    memberId,
    maxLearners: maxLearnersFor(view),
    initialCorruptCheck: view.voters.kind === 'linearizable' && !startsWithoutHashes(view),
    ...cleaning,
    ...defrag,
  };
}

/**
 * Returns the learner limit from the record, or else from the marker. A cluster without either was adopted and has the
 * limit 1.
 */
function maxLearnersFor(view: MemberView): number {
  const record = recordOf(view);
  return record?.maxLearners ?? markerOf(view)?.maxLearners ?? 1;
}

function quarantine(
  { place }: ExistingWal,
  reason: 'ForeignData' | 'DataDiscarded' | 'DataUnreadable',
  message: string,
  generation?: number,
): Decision {
  const where = place === undefined ? {} : { place };
  const forWhich = generation === undefined ? {} : { generation };
  return { kind: 'set-data-aside', stage: 'gated', reason, message, ...where, ...forWhich };
}

/**
 * Returns the decision to block the formation. The record that was read is Unformed, because only then is data
 * unclaimed.
 */
function blockFormation(
  view: MemberView,
  { record, resourceVersion }: VersionedRecord,
  reason: 'ForeignData' | 'DataUnreadable',
  found: string,
): Decision {
  const message =
    `Volume of ordinal ${view.self.ordinal} holds ${found}, ` +
    'but this cluster was never formed. Adopt the data or discard it, as the EtcdCluster status explains; no member starts until then.';
  return {
    kind: 'block-formation',
    stage: 'gated',
    reason,
    message,
    resourceVersion,
    record: {
      phase: 'Blocked',
      clusterUid: record.clusterUid,
      generation: record.generation,
      maxLearners: record.maxLearners,
      reason: 'ForeignData',
      message,
    },
  };
}

function waitForFormation(view: MemberView, wal: Extract<Wal, { kind: 'present' }>): Decision {
  const record = recordOf(view);
  if (record?.phase === 'Blocked') {
    return wait('gated', 'FormationBlocked', record.message);
  }
  const why = view.record.known ? 'the formation record does not exist' : view.record.why;
  return wait(
    'gated',
    'FormationUnknown',
    `Cannot verify that the data on the volume (cluster ${wal.clusterId}) belongs to this cluster: ${why}. etcd is not started until the formation record (ConfigMap ${view.self.names.cluster}-formation) can be read.`,
  );
}
