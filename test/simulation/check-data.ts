/** Checks which data etcd starts with, and which data is quarantined (invariants 1, 2, 3, 6, 7 and 9). */
import { tokenOf } from '../../src/model/cluster-formation-record.ts';
import type { EtcdId } from '../../src/model/member.ts';
import { clusterIdOf, memberIdOf, memberOf } from './etcd-log.ts';
import { isVoter, truthOf } from './etcd-state.ts';
import { hadQuorum, wasAlive } from './ground-truth.ts';
import { reportViolation } from './invariant.ts';
import { wasEver } from './kube-api.ts';
import type { ApiState } from './kube-state.ts';
import { type FactOf, peerUrl, type World } from './world.ts';

/** Checks a start of etcd through the gate. */
export function checkStart(world: World, fact: FactOf<'started'>): void {
  const { pod, how, view, evidence } = fact;
  const { data } = pod.volume;
  if (data !== null && pod.agent?.sawFence) {
    reportViolation('quorumLostNoChange', `m${pod.ordinal} starts data that a recovery is about to compare`);
  }
  if (how === 'seed' && data === null) {
    checkSeed(world, fact);
  }
  if (data === null) {
    return;
  }
  checkOwnership(fact);
  const { voters } = view;
  if (voters.kind === 'linearizable' && !voters.members.some((member) => member.id === data.memberId)) {
    reportViolation(
      'noForeignStart',
      `m${pod.ordinal} starts ${data.memberId}, which the voters do not list`,
    );
  }
  const formed = world.kube.api.record?.phase === 'Formed' ? world.kube.api.record : undefined;
  const isForeign = formed !== undefined && formed.clusterId !== data.clusterId;
  if (
    isForeign &&
    view.record.known &&
    !wasEver(
      world,
      evidence.sinceMs,
      ({ record }) => record?.phase !== 'Formed' || record.clusterId === data.clusterId,
    )
  ) {
    reportViolation(
      'noForeignStart',
      `m${pod.ordinal} starts data of ${data.clusterId}, but the formed cluster is ${formed.clusterId}`,
    );
  }
}

/**
 * Checks that the data is in the data directory, and that the record or the marker assigns it to this cluster (F18).
 */
function checkOwnership({ pod, view }: FactOf<'started'>): void {
  const { volume, clusterUid, ordinal } = pod;
  const record = view.record.known && view.record.value !== 'absent' ? view.record.value.record : undefined;
  const isDecided = record?.phase === 'Formed' || record?.phase === 'Forming';
  if (!isDecided && volume.marker?.clusterUid !== clusterUid) {
    reportViolation(
      'noForeignStart',
      `m${ordinal} starts the data of a deleted cluster, record ${record?.phase}`,
    );
  }
  if (volume.place !== undefined) {
    reportViolation(
      'noEmptyUnderOldId',
      `m${ordinal} starts etcd without its data, which is at ${volume.place}`,
    );
  }
}

function checkSeed(world: World, { pod, token, evidence }: FactOf<'started'>): void {
  const isRecorded = wasEver(world, evidence.sinceMs, ({ record }) => {
    return (
      record?.phase === 'Forming' &&
      record.seed.ordinal === pod.ordinal &&
      record.seed.volumeId === pod.volume.marker?.volumeId &&
      tokenOf(record, record.seed.attempt) === token
    );
  });
  if (!isRecorded || world.kube.api.record?.phase === 'Formed') {
    reportViolation(
      'newOnlyBySeed',
      `m${pod.ordinal} starts a new cluster under ${token}; record: ${phaseOf(world)}`,
    );
  }
}

function phaseOf(world: World): string {
  return JSON.stringify(world.kube.api.record);
}

/**
 * Checks that a listed ID runs only on its first data directory. A removed ID may start once more on a new directory if
 * a lagging peer returns an old list of equal length; that process then exits.
 */
export function checkIdentity(world: World, { pod, dir }: FactOf<'joined'>): void {
  const { ranOn, membership } = truthOf(world, dir.clusterId);
  if (ranOn.get(dir.memberId) !== dir.key && memberOf(membership, dir.memberId) !== undefined) {
    reportViolation(
      'noEmptyUnderOldId',
      `m${pod.ordinal} runs ${dir.memberId} on a directory that is not its own`,
    );
  }
}

/** Checks that only one cluster accepts writes after a rollback. Acknowledged writes to the other would be lost. */
export function checkWrite({ kube }: World, { proc }: FactOf<'acknowledged'>): void {
  const { record, dataReturn } = kube.api;
  if (dataReturn === undefined || record?.phase !== 'Formed') {
    return;
  }
  const { clusterId } = proc.dir;
  if (clusterId === record.clusterId) {
    kube.hasWrittenSinceRollback = true;
  } else if (kube.hasWrittenSinceRollback) {
    reportViolation(
      'oneClusterId',
      `m${proc.ordinal} acknowledges a write for ${clusterId} while ${record.clusterId} also accepts writes`,
    );
  }
}

/** Checks a move of data to quarantine. */
export function checkQuarantine(
  world: World,
  { pod, data, evidence }: FactOf<'quarantined' | 'pruned'>,
): void {
  const { record } = world.kube.api;
  const cluster = truthOf(world, data.clusterId);
  const isOfRecord =
    record?.phase === 'Formed'
      ? record.clusterId === data.clusterId
      : record?.phase === 'Forming' && seedClusterOf(record) === data.clusterId;
  const isListed = memberOf(cluster.membership, data.memberId) !== undefined;
  if (!hadQuorum(world, cluster, evidence.sinceMs) && !wasEver(world, evidence.sinceMs, mayQuarantine)) {
    reportViolation(
      'noLastCopyLost',
      `m${pod.ordinal} quarantined ${data.memberId} before the user decided about it`,
    );
  }
  // Data that is discarded for a restore just as the restore is rolled back is moved back with all other data.
  const isComingBack = pod.volume.discarded.some((copy) => copy.data === data);
  // The seed's disk can be rolled back to a blank WAL after the seed has listed itself, and before the cluster is formed.
  const isBlankSeed = record?.phase === 'Forming' && data.log.length === 0;
  if (!isOfRecord || !isListed || pod.volume.isMarkerDamaged || isComingBack || isBlankSeed) {
    return;
  }
  if (!hadQuorum(world, cluster, evidence.sinceMs)) {
    reportViolation(
      'quorumLostNoChange',
      `m${pod.ordinal} quarantined ${data.memberId} without a quorum (${evidence.reason})`,
    );
  }
  if (data.damage === 'none' && !world.isLossAllowed) {
    reportViolation(
      hadOutsideCause(world) ? 'outsideCauseCostsNothing' : 'noLastCopyLost',
      `m${pod.ordinal} quarantined intact data of member ${data.memberId} (${evidence.reason})`,
    );
  }
}

/** A cause in another Pod counts too, because the loss must not spread. */
function hadOutsideCause({ kube }: World): boolean {
  return kube.brokenSetups.length > 0 || kube.starvedUntilMs.size > 0;
}

/** Returns whether formation has begun or the user discards the data. Until then, unexpected data must stay (F18). */
function mayQuarantine({ record }: ApiState): boolean {
  switch (record?.phase) {
    case 'Formed':
    case 'Forming':
      return true;
    case 'Unformed':
      return record.discarding === true;
    default:
      return false;
  }
}

/** Checks that a quarantined copy is deleted only if the member is a voter of the same cluster, with newer data. */
export function checkPruning(world: World, { pod, data, evidence }: FactOf<'quarantined' | 'pruned'>): void {
  const { record } = world.kube.api;
  const cluster = truthOf(world, data.clusterId);
  const own = pod.volume.data;
  const isVoting = own !== null && isVoter(cluster.membership, own.memberId);
  const isFormed = record?.phase === 'Formed' && record.clusterId === data.clusterId;
  if (!isFormed || !isVoting || !wasAlive(world, cluster, own.memberId, evidence.sinceMs)) {
    reportViolation(
      'noLastCopyLost',
      `m${pod.ordinal} deleted a copy of ${data.memberId} although it is not a healthy voter`,
    );
  }
}

type Forming = Extract<NonNullable<World['kube']['api']['record']>, { phase: 'Forming' }>;

function seedClusterOf(record: Forming): EtcdId {
  const { ordinal, attempt } = record.seed;
  return clusterIdOf(memberIdOf(peerUrl(ordinal), tokenOf(record, attempt)));
}

/** Checks a change of the formation record. */
export function checkRecord(world: World, { before, after, evidence }: FactOf<'record'>): void {
  const seen = `${before?.phase} -> ${after.phase} by ${evidence.who}`;
  if (before === null) {
    reportViolation('oneClusterId', `a missing record was written by ${evidence.who}: ${after.phase}`);
  }
  if (before.phase === 'Formed' || before.phase === 'Blocked') {
    reportViolation('oneClusterId', seen);
  }
  if (before.phase === 'Unformed' && after.phase === 'Forming' && before.discarding !== true) {
    checkSeedClaim(world, seen);
  }
  if (before.phase === 'Forming' && after.phase === 'Forming') {
    const data = world.kube.volumes[before.seed.ordinal]?.data;
    const isLeft = data?.clusterId === seedClusterOf(before) && data.damage === 'none';
    if (before.seed.ordinal !== after.seed.ordinal || isLeft) {
      reportViolation(
        'newOnlyBySeed',
        `${seen}, but the first seed still has its ${isLeft ? 'data' : 'turn'}`,
      );
    }
  }
  if (after.phase === 'Formed' && (before.phase !== 'Forming' || seedClusterOf(before) !== after.clusterId)) {
    reportViolation('oneClusterId', `${seen}: sealed ${after.clusterId}`);
  }
}

/**
 * Checks that a new cluster does not replace data that the user has not decided about, even if its Pod is late (F18).
 */
function checkSeedClaim({ kube }: World, seen: string): void {
  const ordinal = kube.volumes.findIndex((volume) => volume?.data != null);
  if (ordinal !== -1 && ordinal < kube.api.replicas) {
    reportViolation(
      'noLastCopyLost',
      `${seen}, while the volume of m${ordinal} holds data that the user has not decided about`,
    );
  }
}
