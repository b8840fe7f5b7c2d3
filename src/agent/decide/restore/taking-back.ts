/**
 * The way back from a restore. The data from before it lies in `quarantine/` of each volume, or still in `data/` of a
 * member that was not restarted meanwhile; where the restore is given up, it counts again. A member that was removed
 * before does not come back by that, and nothing of the restored data is deleted.
 */
import type { Decision } from '../../../model/decision.ts';
import type { FormedRecord } from '../../../model/formation-record.ts';
import type { Marker } from '../../../model/marker.ts';
import type { EtcdId } from '../../../model/member.ts';
import { type MemberView, waitedMs } from '../../../model/member-view.ts';
import type { Sibling } from '../../../model/sibling.ts';
import type { DiscardedCopy } from '../../../model/volume.ts';
import { wait } from '../because.ts';
import { isCountedOn, isNotedAsRemoved } from '../data/removed-data.ts';
import { PATIENCE_MS } from '../patience.ts';
import { markerOf, recordOf, returnOf } from '../startup/ownership.ts';

/** The volume is empty, and may hold a copy that counts again: undefined where it does not, so that the member joins. */
export function decideTakingBack(view: MemberView): Decision | undefined {
  const record = recordOf(view);
  const marker = markerOf(view);
  const copy = record?.phase === 'Formed' ? copyOf(view, record) : undefined;
  if (record?.phase !== 'Formed' || copy === undefined || isAnotherMember(marker, record)) {
    return undefined;
  }
  const { memberId, clusterId, place } = copy;
  if (view.voters.kind === 'linearizable' && !view.voters.members.some(({ id }) => id === memberId)) {
    return retire(copy);
  }
  if (isNotedAsRemoved(copy.marker, memberId) && !isCountedOn(view, memberId)) {
    return undefined;
  }
  const serving = waitForRestored(view, record);
  if (serving !== undefined) {
    return serving;
  }
  // The marker first: the data is never there without the word that it counts.
  return marker?.generation === record.generation
    ? {
        kind: 'take-back-data',
        stage: 'gated',
        reason: 'DataTakenBack',
        message: `The restore was given up, and member ${memberId} of cluster ${clusterId} counts again; moving its data back from ${place}.`,
        memberId,
        place,
      }
    : bringOver({ ...copy.marker, ...NOT_STARTED }, record, memberId);
}

/** Data that lies in `data/` since before the restore belongs to the generation that the cluster goes on as. */
export function bringMarkerOver(view: MemberView, memberId: EtcdId): Decision | undefined {
  const record = recordOf(view);
  const marker = markerOf(view);
  return returnOf(view) === undefined ||
    record?.phase !== 'Formed' ||
    marker === undefined ||
    marker.generation === record.generation
    ? undefined
    : bringOver(marker, record, memberId);
}

/** Whether the volume was last used by the restore that was given up, so that what lies in `data/` is of it. */
export function isOfGivenUpRestore(view: MemberView): boolean {
  const note = returnOf(view);
  const generation = markerOf(view)?.generation;
  return (
    note !== undefined &&
    generation !== undefined &&
    generation > note.fromGeneration &&
    generation < note.generation
  );
}

/** Beside data that is about to come back. */
const NOT_STARTED = { intent: { kind: 'none' }, released: false } as const;

function bringOver(
  { volumeId: _kept, ...fields }: Partial<Marker> & Pick<Marker, 'intent' | 'released'>,
  { clusterUid, generation, maxLearners, clusterId }: FormedRecord,
  memberId: EtcdId,
): Decision {
  return {
    kind: 'write-marker',
    stage: 'gated',
    reason: 'DataTakenBack',
    message: `The restore was given up, and member ${memberId} of cluster ${clusterId} counts again as generation ${generation}; noting it on the volume.`,
    marker: { ...fields, clusterUid, generation, maxLearners, clusterId },
  };
}

/**
 * What a restore had set aside of this cluster. It may have been an earlier restore, if the next one came before this
 * member was back from that.
 */
function copyOf(view: MemberView, { clusterId, generation }: FormedRecord): DiscardedCopy | undefined {
  const copies = view.volume.kind === 'readable' ? (view.volume.discarded ?? []) : [];
  return returnOf(view) === undefined
    ? undefined
    : copies.findLast((copy) => copy.clusterId === clusterId && copy.generation < generation);
}

/** Before the member joins anew: no later return may take its old data for that of the new member. */
function retire({ memberId, place }: DiscardedCopy): Decision {
  return {
    kind: 'set-data-aside',
    stage: 'gated',
    reason: 'RemovedData',
    message: `Member ${memberId} is no longer listed by the voters, so its data from before the restore does not come back; the member joins anew.`,
    place: `${place}/data`,
  };
}

/** Whether this volume has begun anew since the return: what it had before is the data of a member that was replaced. */
function isAnotherMember(marker: Marker | undefined, { generation }: FormedRecord): boolean {
  return marker?.generation === generation && (marker.released || marker.intent.kind !== 'none');
}

/** Both clusters would take writes for a while, and those of one are lost. */
function waitForRestored(view: MemberView, { clusterId }: FormedRecord): Decision | undefined {
  const who = whoMayServe(view, clusterId);
  return who === undefined || view.voters.kind === 'linearizable'
    ? undefined
    : wait(
        'gated',
        'RestoredDataServes',
        `The restore was given up, and ${who}; the data from before comes back once that has stopped, or both would take writes.`,
      );
}

function whoMayServe(view: MemberView, clusterId: EtcdId): string | undefined {
  const { siblings, voters } = view;
  const serving = siblings.find(
    ({ agent }) => agent.kind === 'answers' && (agent.runsCluster ?? clusterId) !== clusterId,
  );
  if (serving !== undefined) {
    return `ordinal ${serving.ordinal} still runs other data`;
  }
  if (voters.kind === 'foreign') {
    return `${voters.from} still serves other data`;
  }
  // Whoever stands still, agent or etcd, may go on where it was.
  const isEarly = waitedMs(view, 'gated') < PATIENCE_MS.restoredData;
  const still = isEarly ? siblings.find((sibling) => mayGoOn(sibling, clusterId)) : undefined;
  return still && `ordinal ${still.ordinal} does not say that it has put other data away`;
}

function mayGoOn({ agent, pod }: Sibling, clusterId: EtcdId): boolean {
  return agent.kind === 'answers'
    ? (agent.hasDataOf ?? clusterId) !== clusterId
    : !(pod.known && (pod.value.kind === 'absent' || !pod.value.running));
}
