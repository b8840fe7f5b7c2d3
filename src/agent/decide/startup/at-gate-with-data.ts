import type { Decision } from '../../../model/decision.ts';
import type { FormationRecord, VersionedRecord } from '../../../model/formation-record.ts';
import type { MemberView } from '../../../model/member-view.ts';
import type { Wal } from '../../../model/volume.ts';
import { wait } from '../because.ts';
import { decideBlankLog } from '../data/blank-log.ts';
import { waitAsCopy } from '../data/copied-data.ts';
import { cleaningOf, decideOldLog } from '../data/old-log.ts';
import { decideRemovedData } from '../data/removed-data.ts';
import { decideRolledBack } from '../data/rolled-back.ts';
import { waitForRecovery } from '../restore/held-data.ts';
import { commitRestoredData } from '../restore/restore-steps.ts';
import { bringMarkerOver, isOfGivenUpRestore } from '../restore/taking-back.ts';
import { defragAtStart, startsWithoutHashes } from './defrag-at-start.ts';
import { decideFailedStarts, decideOldEtcd } from './failed-starts.ts';
import { markerOf, ownershipOf, recordOf, versionedRecordOf } from './ownership.ts';

/** etcd waits at the gate and the volume holds a write-ahead log. */
export function decideWithData(view: MemberView, wal: Extract<Wal, { kind: 'present' }>): Decision {
  const versioned = versionedRecordOf(view);
  switch (ownershipOf(view, wal)) {
    case 'own':
      return decideOwnData(view, wal);
    case 'foreign':
      return (
        setReplacedAside(view, wal) ??
        setAside(
          wal,
          'ForeignData',
          `The volume holds data of cluster ${wal.clusterId}, which is not this cluster's; setting it aside in quarantine/.`,
        )
      );
    case 'unclaimed':
      return versioned === undefined
        ? waitForFormation(view, wal)
        : (setDiscardedAside(view, wal) ??
            blockFormation(
              view,
              versioned,
              'ForeignData',
              `member ${wal.memberId} of cluster ${wal.clusterId}`,
            ));
    case 'unknown':
      return waitForFormation(view, wal);
  }
}

/** etcd waits at the gate and the volume holds a write-ahead log that cannot be read. */
export function decideUnreadableData(view: MemberView, wal: Extract<Wal, { kind: 'unreadable' }>): Decision {
  if (view.voters.kind === 'linearizable') {
    return setAside(
      wal,
      'DataUnreadable',
      `The write-ahead log cannot be read (${wal.why}); a quorum holds every committed entry, so it is set aside and the member joins anew.`,
    );
  }
  if (isOfGivenUpRestore(view)) {
    return setAside(
      wal,
      'ForeignData',
      `The write-ahead log cannot be read (${wal.why}) and is of a restore that was given up; setting it aside in quarantine/.`,
    );
  }
  return (
    decideUnclaimedDamage(view, wal) ??
    wait(
      'gated',
      'DataUnreadable',
      `The write-ahead log cannot be read (${wal.why}) and no quorum answers; it may be the last copy, so nothing is touched. Restore the volume or a snapshot.`,
    )
  );
}

/** Damaged data of a cluster that was never formed is nobody's to repair, so a human decides about it, too. */
function decideUnclaimedDamage(
  view: MemberView,
  wal: Extract<Wal, { kind: 'unreadable' }>,
): Decision | undefined {
  const versioned = versionedRecordOf(view);
  return versioned?.record.phase !== 'Unformed' || isBegunUnder(versioned.record, view)
    ? undefined
    : (setDiscardedAside(view, wal) ??
        blockFormation(view, versioned, 'DataUnreadable', `data that cannot be read (${wal.why})`));
}

/** This very cluster wrote to the volume, so a record that says that nothing was begun is an old one. */
function isBegunUnder(record: FormationRecord, view: MemberView): boolean {
  const marker = markerOf(view);
  return marker?.clusterUid === record.clusterUid && marker.generation === record.generation;
}

/**
 * A human has looked at a cluster that was never formed and given up whatever lies on its volumes, legible or
 * not: what cannot be read would else hold up the formation, and be set aside as foreign right after it. What
 * this very cluster itself began to write was not meant, and the record that was read is older than that.
 */
function setDiscardedAside(view: MemberView, wal: HeldData): Decision | undefined {
  const record = recordOf(view);
  if (record?.phase !== 'Unformed' || record.discarding !== true || isBegunUnder(record, view)) {
    return undefined;
  }
  const whose = wal.kind === 'present' ? `data of cluster ${wal.clusterId}` : 'data that cannot be read';
  const why = versionedRecordOf(view)?.restore === undefined ? 'a human has discarded' : 'a restore replaces';
  return setAside(
    wal,
    'DataDiscarded',
    `The volume holds ${whose}, which ${why}; setting it aside in quarantine/.`,
    record.generation,
  );
}

/** A member may come late, when the restored cluster forms already: what it has is as discarded as that of the others. */
function setReplacedAside(view: MemberView, wal: Extract<Wal, { kind: 'present' }>): Decision | undefined {
  const { record, restore } = versionedRecordOf(view) ?? {};
  const marker = markerOf(view);
  // Without a marker nobody knows; should it be wanted back, its cluster ID says whether it is meant.
  const isFromBefore =
    marker === undefined ||
    (marker.clusterUid === record?.clusterUid &&
      marker.generation < record.generation &&
      marker.clusterId === wal.clusterId);
  return record !== undefined && restore?.generation === record.generation && isFromBefore
    ? setAside(
        wal,
        'DataDiscarded',
        `The volume holds data of cluster ${wal.clusterId} from before the restore; setting it aside in quarantine/.`,
        record.generation,
      )
    : undefined;
}

type HeldData = Exclude<Wal, { kind: 'none' }>;

function decideOwnData(view: MemberView, wal: Extract<Wal, { kind: 'present' }>): Decision {
  const unfit = decideRemovedData(view, wal) ?? decideBlankLog(view, wal);
  if (unfit !== undefined) {
    return unfit;
  }
  return (
    waitForRecovery(view) ??
    bringMarkerOver(view, wal.memberId) ??
    waitAsCopy(view) ??
    decideOldEtcd(view) ??
    takeIn(wal) ??
    decideRolledBack(view) ??
    decideOldLog(view, wal) ??
    decideFailedStarts(view, wal) ??
    commitRestoredData(view, wal) ??
    resume(view, wal)
  );
}

function takeIn({ memberId, clusterId, place }: Extract<Wal, { kind: 'present' }>): Decision | undefined {
  return place === undefined
    ? undefined
    : {
        kind: 'take-in-data',
        stage: 'gated',
        reason: 'PlainData',
        message: `Member ${memberId} of cluster ${clusterId} lies in ${place} on the volume, as a plain etcd left it; moving it to data/.`,
        memberId,
        place,
      };
}

function resume(view: MemberView, { memberId, clusterId }: Extract<Wal, { kind: 'present' }>): Decision {
  const cleaning = cleaningOf(view);
  const defrag = defragAtStart(view);
  const how =
    cleaning.snapshotCount === undefined
      ? ''
      : `, with a snapshot after ${cleaning.snapshotCount} entries, since its log still holds requests of etcd 3.5 that 3.7 could not read`;
  return {
    kind: 'resume',
    stage: 'starting',
    reason: 'OwnData',
    message: `The volume holds member ${memberId} of cluster ${clusterId}; starting it${how}.`,
    memberId,
    maxLearners: maxLearnersFor(view),
    initialCorruptCheck: view.voters.kind === 'linearizable' && !startsWithoutHashes(view),
    ...cleaning,
    ...defrag,
  };
}

/** The record's limit, else the one noted on the volume; clusters that never noted one are adopted and have 1. */
function maxLearnersFor(view: MemberView): number {
  const record = recordOf(view);
  return record?.maxLearners ?? markerOf(view)?.maxLearners ?? 1;
}

function setAside(
  { place }: HeldData,
  reason: 'ForeignData' | 'DataDiscarded' | 'DataUnreadable',
  message: string,
  generation?: number,
): Decision {
  const where = place === undefined ? {} : { place };
  const forWhich = generation === undefined ? {} : { generation };
  return { kind: 'set-data-aside', stage: 'gated', reason, message, ...where, ...forWhich };
}

/** The record that was read said Unformed, or nothing would count as unclaimed. */
function blockFormation(
  view: MemberView,
  { record, resourceVersion }: VersionedRecord,
  reason: 'ForeignData' | 'DataUnreadable',
  found: string,
): Decision {
  const message =
    `Volume of ordinal ${view.self.ordinal} holds ${found}, ` +
    'but this cluster was never formed. Adopt the data or discard it; nothing starts until then.';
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
  const why = view.record.known ? 'the formation record is absent' : view.record.why;
  return wait(
    'gated',
    'FormationUnknown',
    `The volume holds data of cluster ${wal.clusterId} that nothing ties to this cluster, and ${why}.`,
  );
}
