/**
 * The agent's part in the rollback of a restore. The previous data is in `quarantine/` on each volume, or still in
 * `data/` if the member was not restarted, and becomes valid again. A rollback does not bring back a member that was
 * removed earlier, and does not delete the restored data.
 */
import type { Decision } from '../../../model/agent-decision.ts';
import { type MemberView, waitedMs } from '../../../model/agent-observed-state.ts';
import type { FormedRecord } from '../../../model/cluster-formation-record.ts';
import type { EtcdId } from '../../../model/member.ts';
import { memberNameOf } from '../../../model/member-names-and-urls.ts';
import type { DiscardedCopy } from '../../../model/member-volume-state.ts';
import type { Sibling } from '../../../model/peer-pod-state.ts';
import type { Marker } from '../../../model/volume-identity-marker.ts';
import { wait } from '../build-decisions.ts';
import { isMarkedAsRemoved, isStillListedLocally } from '../data/removed-member-data.ts';
import { markerOf, recordOf, restoreRollbackOf } from '../startup/volume-data-ownership.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';

/**
 * Returns the next rollback step for an empty volume, or undefined if it has no valid quarantined copy and the member
 * must join.
 */
export function decideRestoreRollback(view: MemberView): Decision | undefined {
  const record = recordOf(view);
  const marker = markerOf(view);
  const copy = record?.phase === 'Formed' ? copyOf(view, record) : undefined;
  if (record?.phase !== 'Formed' || copy === undefined || isAnotherMember(marker, record)) {
    return undefined;
  }

  const { memberId, clusterId, place } = copy;
  if (view.voters.kind === 'linearizable' && !view.voters.members.some(({ id }) => id === memberId)) {
    return invalidateCopy(copy);
  }
  if (isMarkedAsRemoved(copy.marker, memberId) && !isStillListedLocally(view, memberId)) {
    return undefined;
  }
  const serving = waitForRestored(view, record);
  if (serving !== undefined) {
    return serving;
  }

  // The marker is written first, so that the data is never in place without a marker that makes it valid.
  return marker?.generation === record.generation
    ? {
        kind: 'take-back-data',
        stage: 'gated',
        reason: 'DataTakenBack',
        message: `The restore was rolled back. Member ${memberId} of cluster ${clusterId} resumes with its previous data; moving the data back from ${place}.`,
        memberId,
        place,
      }
    : writeRollbackMarker({ ...copy.marker, ...NOT_STARTED }, record, memberId);
}

/** Returns the decision to update the marker to the current generation if the previous data never left `data/`. */
export function updateMarkerAfterRollback(view: MemberView, memberId: EtcdId): Decision | undefined {
  const record = recordOf(view);
  const marker = markerOf(view);
  return restoreRollbackOf(view) === undefined ||
    record?.phase !== 'Formed' ||
    marker === undefined ||
    marker.generation === record.generation
    ? undefined
    : writeRollbackMarker(marker, record, memberId);
}

/** Returns whether the rolled-back restore was the last to use the volume, so that `data/` holds restored data. */
export function holdsRolledBackRestore(view: MemberView): boolean {
  const rollback = restoreRollbackOf(view);
  const generation = markerOf(view)?.generation;
  return (
    rollback !== undefined &&
    generation !== undefined &&
    generation > rollback.fromGeneration &&
    generation < rollback.generation
  );
}

/** The marker fields for data that is about to be moved back. */
const NOT_STARTED = { intent: { kind: 'none' }, released: false } as const;

function writeRollbackMarker(
  { volumeId: _volumeId, ...fields }: Partial<Marker> & Pick<Marker, 'intent' | 'released'>,
  { clusterUid, generation, maxLearners, clusterId }: FormedRecord,
  memberId: EtcdId,
): Decision {
  return {
    kind: 'write-marker',
    stage: 'gated',
    reason: 'DataTakenBack',
    message: `The restore was rolled back. Member ${memberId} resumes with its previous data (cluster ${clusterId}, generation ${generation}); updating the marker file on the volume.`,
    marker: { ...fields, clusterUid, generation, maxLearners, clusterId },
  };
}

/**
 * Returns the copy of this cluster's data that a restore quarantined. It can be from an earlier restore, if the next
 * restore started before this member had rolled back.
 */
function copyOf(view: MemberView, { clusterId, generation }: FormedRecord): DiscardedCopy | undefined {
  const copies = view.volume.kind === 'readable' ? (view.volume.discarded ?? []) : [];
  return restoreRollbackOf(view) === undefined
    ? undefined
    : copies.findLast((copy) => copy.clusterId === clusterId && copy.generation < generation);
}

/**
 * Invalidates the copy before the member rejoins, so that a later rollback cannot mistake it for the data of the new
 * member.
 */
function invalidateCopy({ memberId, place }: DiscardedCopy): Decision {
  return {
    kind: 'set-data-aside',
    stage: 'gated',
    reason: 'RemovedData',
    message: `Member ${memberId} has been removed from the cluster, so its data from before the restore is not used. Rejoining as a new member.`,
    place: `${place}/data`,
  };
}

/**
 * Returns whether the volume has been used for a new member since the rollback. Its previous data then belongs to a
 * replaced member.
 */
function isAnotherMember(marker: Marker | undefined, { generation }: FormedRecord): boolean {
  return marker?.generation === generation && (marker.released || marker.intent.kind !== 'none');
}

/**
 * Waits until no member serves the restored data. Otherwise both clusters would accept writes, and the writes to one
 * would be lost.
 */
function waitForRestored(view: MemberView, { clusterId }: FormedRecord): Decision | undefined {
  const conflict = describeConflictingMember(view, clusterId);
  return conflict === undefined || view.voters.kind === 'linearizable'
    ? undefined
    : wait(
        'gated',
        'RestoredDataServes',
        `The restore was rolled back, but ${conflict}. Waiting before resuming with the previous data, so that two clusters never accept writes at the same time.`,
      );
}

function describeConflictingMember(view: MemberView, clusterId: EtcdId): string | undefined {
  const { siblings, voters } = view;
  const serving = siblings.find(
    ({ agent }) => agent.kind === 'answers' && (agent.runsCluster ?? clusterId) !== clusterId,
  );
  if (serving !== undefined) {
    return `${memberNameOf(view.self.names, serving.ordinal)} still runs on the data of another cluster`;
  }
  if (voters.kind === 'foreign') {
    return `${voters.from} still serves the data of another cluster`;
  }
  // A frozen agent or etcd can continue at any time.
  const isEarly = waitedMs(view, 'gated') < TIMEOUTS_MS.restoredData;
  const unconfirmed = isEarly ? siblings.find((sibling) => mayServeOtherData(sibling, clusterId)) : undefined;
  return (
    unconfirmed &&
    `${memberNameOf(view.self.names, unconfirmed.ordinal)} has not confirmed that it quarantined the restored data`
  );
}

function mayServeOtherData({ agent, pod }: Sibling, clusterId: EtcdId): boolean {
  return agent.kind === 'answers'
    ? (agent.hasDataOf ?? clusterId) !== clusterId
    : !(pod.known && (pod.value.kind === 'absent' || !pod.value.running));
}
