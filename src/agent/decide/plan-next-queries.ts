import { isLocalEtcdLeader, type MemberView } from '../../model/agent-observed-state.ts';
import type { EtcdStatus, LocalEtcd } from '../../model/local-etcd-state.ts';
import { isStarted, votersOf } from '../../model/member.ts';
import type { Marker } from '../../model/volume-identity-marker.ts';
import { decideRolledBack } from './data/detect-rolled-back-volume.ts';
import { isDisputed } from './data/inconsistent-data.ts';
import { isMarkedAsRemoved } from './data/removed-member-data.ts';
import { isLogTooOld } from './data/wal-with-v2-entries.ts';
import { isQuotaTooLarge } from './disk-space/check-quota-fits-volume.ts';
import { lacksFreeSpace } from './disk-space/low-disk-space-protection.ts';
import { isSpaceExhausted } from './disk-space/nospace-alarm.ts';
import { isListedElsewhere } from './membership/correct-peer-url.ts';
import { awaitsClientPort } from './membership/promotion.ts';
import { mayBeMigrating } from './migration/join-source.ts';
import { isSlowLeader } from './running/move-slow-leader.ts';
import { isOwnWithoutRecord, markerOf, walOf } from './startup/volume-data-ownership.ts';
import { isReceivingDatabase } from './startup/wait-while-etcd-starts.ts';
import { TIMEOUTS_MS } from './timeouts.ts';

/**
 * What the agent must query for the next view. Every query causes load, so a settled member queries only its local
 * etcd, and never the Kubernetes API.
 */
export type ObservationPlan = {
  /** The StatefulSet, the formation record and this Pod. */
  readonly api: boolean;
  /** The source of the member list: the local etcd, or the peers. */
  readonly voters: 'own' | 'peers' | 'none';
  /** The state of each listed member's peer port. */
  readonly contacts: boolean;
  /** The status of the agents in the other Pods. */
  readonly siblings: boolean;
  /** Which of the other Pods exist. This takes one API request per Pod. */
  readonly siblingPods: boolean;
  /** Whether a voter can connect to this member. */
  readonly reach: boolean;
  /** The etcd status of each voter. */
  readonly voterStatuses: boolean;
  /** The address that this Pod's DNS name resolves to. */
  readonly ownName: boolean;
  /**
   * The data belongs to this cluster and must start soon, so queries use a short timeout and their results are optional
   * (F43, F84).
   */
  readonly brief: boolean;
};

const NOTHING: ObservationPlan = {
  api: false,
  voters: 'none',
  contacts: false,
  siblings: false,
  siblingPods: false,
  reach: false,
  voterStatuses: false,
  ownName: false,
  brief: false,
};

/**
 * Returns what to query, based on the local facts in `view` (volume, etcd, WAL, history) and its last query results. If
 * `confirming` is set, everything that a destructive decision depends on is queried again.
 */
export function planNextQueries(view: MemberView, confirming: boolean): ObservationPlan {
  switch (view.etcd.kind) {
    case 'absent':
    case 'gate-unusable':
      return NOTHING;
    case 'unresponsive':
      return isSlowLeader(view) ? { ...NOTHING, voters: 'own', siblings: true } : NOTHING;
    case 'starting':
      return planWhileStarting(view, view.etcd);
    case 'at-gate':
      return planAtGate(view, confirming);
    case 'running':
      return planWhileRunning(view, view.etcd.status, confirming);
  }
}

/** A migrating member without a leader asks the source, which may have returned without this member. */
const ASK_SOURCE: ObservationPlan = { ...NOTHING, api: true, voters: 'peers', contacts: true };

function planWhileStarting(
  view: MemberView,
  etcd: Extract<LocalEtcd, { kind: 'starting' }>,
): ObservationPlan {
  if (isReceivingDatabase(view)) {
    return { ...NOTHING, voters: 'peers' };
  }
  if (!etcd.alive || etcd.hasLeader) {
    return NOTHING;
  }
  if (mayBeMigrating(view)) {
    return ASK_SOURCE;
  }
  if (view.nowMs - etcd.sinceMs < TIMEOUTS_MS.lostQuorum) {
    return NOTHING;
  }
  // With its own list, the status names the voters that etcd waits for.
  return isListedElsewhere(view)
    ? { ...NOTHING, voters: 'peers', ownName: true }
    : { ...NOTHING, voters: 'own' };
}

function planWhileRunning(view: MemberView, status: EtcdStatus, confirming: boolean): ObservationPlan {
  const plan = status.isLearner ? planForLearner() : planForVoter(view, confirming);
  if (!mayBeMigrating(view)) {
    return awaitsClientPort(view) ? NOTHING : plan;
  }
  return !status.isLearner && status.leaderId === null ? ASK_SOURCE : { ...plan, api: true, contacts: true };
}

/**
 * Returns whether the next view may reuse recent answers of the API server. Only a member that is forming or joining
 * observes often enough to benefit. Existing data is always started on fresh answers, because a restore may fence it.
 */
export function mayReuseApiAnswers({ etcd, volume, history }: MemberView): boolean {
  return etcd.kind === 'at-gate'
    ? volume.kind === 'readable' && volume.wal.kind === 'none'
    : history.stage !== 'serving' && history.stage !== 'out';
}

function planAtGate(view: MemberView, confirming: boolean): ObservationPlan {
  const brief = !confirming && !mayBeMigrating(view) && mayStartImmediately(view);
  return {
    api: true,
    voters: 'peers',
    contacts: !brief,
    siblings: !brief,
    siblingPods: !brief,
    reach: false,
    voterStatuses: !brief && isQuotaTooLarge(view),
    ownName: !brief,
    brief,
  };
}

function planForLearner(): ObservationPlan {
  return { ...NOTHING, api: true, voters: 'peers', siblings: true, siblingPods: true, reach: true };
}

function planForVoter(view: MemberView, confirming: boolean): ObservationPlan {
  const marker = markerOf(view);
  const isMarkerCurrent =
    marker?.released === true &&
    marker.clusterId !== null &&
    marker.clusterUid === expectedMarkerUid(view, marker);
  const leads = isLocalEtcdLeader(view);
  const hasSpaceAlarm = leads && view.etcd.kind === 'running' && isSpaceExhausted(view.etcd.status);
  const api =
    !isMarkerCurrent || confirming || (leads && (isUnsettled(view) || view.history.failedDefrag !== null));
  return {
    ...NOTHING,
    api,
    voters: 'own',
    contacts: leads,
    siblings:
      hasSpaceAlarm ||
      lacksFreeSpace(view) ||
      isSlowLeader(view) ||
      (leads && view.history.hashCheck.odd !== undefined),
    siblingPods: leads && api,
    voterStatuses: hasSpaceAlarm,
    ownName: isListedElsewhere(view),
  };
}

/** Returns the cluster UID that the marker should have: the record's UID or, before the record is read, the Pod's. */
function expectedMarkerUid({ record, self }: MemberView, marker: Marker): string {
  const recorded = record.known && record.value !== 'absent' ? record.value.record.clusterUid : undefined;
  return recorded ?? self.clusterUid ?? marker.clusterUid ?? '';
}

/**
 * Returns whether the member list has an unresponsive member, an unstarted member or a learner. Only then does the
 * leader's agent query the API.
 */
function isUnsettled(view: MemberView): boolean {
  if (view.voters.kind !== 'linearizable') {
    return false;
  }
  const { members } = view.voters;
  return (
    members.some((member) => member.contact.kind !== 'answers' && !isSelf(view, member.id)) ||
    members.some((member) => !isStarted(member)) ||
    votersOf(members).length !== members.length
  );
}

function isSelf(view: MemberView, memberId: string): boolean {
  return view.etcd.kind === 'running' && view.etcd.status.memberId === memberId;
}

/**
 * Returns whether own data may start without waiting for queries. It may not if it is fenced, if the volume casts
 * doubt on it, or if a start has failed, as the start of a removed member does.
 */
function mayStartImmediately(view: MemberView): boolean {
  const wal = walOf(view);
  const marker = markerOf(view);
  return (
    wal?.kind === 'present' &&
    marker !== undefined &&
    isOwnWithoutRecord(view, marker, wal) &&
    wal.isBlank !== true &&
    !isMarkedAsRemoved(marker, wal.memberId) &&
    !view.history.isFenced &&
    !isDisputed(view) &&
    !isLogTooOld(view) &&
    decideRolledBack(view) === undefined &&
    view.etcd.kind === 'at-gate' &&
    view.etcd.failedStarts === 0
  );
}
