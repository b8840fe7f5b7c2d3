/** Mutants of the production decision function. Each function contains one bug. */
import { decide } from '../../src/agent/decide/decide.ts';
import { markerOf } from '../../src/agent/decide/startup/volume-data-ownership.ts';
import { FAILED_STARTS_MAX } from '../../src/agent/decide/timeouts.ts';
import type { Decision } from '../../src/model/agent-decision.ts';
import { type Intent, type MemberView, waitedMs } from '../../src/model/agent-observed-state.ts';
import {
  type FormationRecord,
  tokenOf,
  type VersionedRecord,
} from '../../src/model/cluster-formation-record.ts';
import { known } from '../../src/model/known-or-unknown-value.ts';
import { isStarted } from '../../src/model/member.ts';
import type { ContactedMember, LeaderReport } from '../../src/model/member-list-query-result.ts';
import { memberNameOf, peerUrlOf } from '../../src/model/member-names-and-urls.ts';

const MUTANT_FIELDS = { stage: 'starting', reason: 'SeedClaimed', message: 'Decided by a mutant.' } as const;

/** Starts a new cluster if the volume is empty and no peer responds. */
export function newAfterLoss(view: MemberView): Decision {
  const decision = decide(view);
  const record = recordOf(view);
  const isAlone = decision.reason === 'PeersUnreachable' || decision.reason === 'QuorumLost';
  return isAlone && isEmptyAtGate(view) && record !== undefined ? seedOf(record) : decision;
}

/** Starts a new cluster whenever ordinal 0 has an empty volume. */
export function seedHardWired(view: MemberView): Decision {
  const record = recordOf(view);
  return view.self.ordinal === 0 && isEmptyAtGate(view) && record !== undefined
    ? seedOf(record)
    : decide(view);
}

/** Starts with an empty volume under the member ID that is listed for its peer URL. */
export function reusesOldId(view: MemberView): Decision {
  const decision = decide(view);
  return decision.kind === 'remove-lost-identity' ? startAs(view, decision.memberId) : decision;
}

/** Like `reusesOldId`, but trusts the list of any member, even without a quorum. */
export function reusesOldIdWithoutQuorum(view: MemberView): Decision {
  const url = peerUrlOf(view.self.names, view.self.ordinal);
  const listed = membersOf(view).find((member) => member.peerUrls.includes(url));
  return isEmptyAtGate(view) && listed !== undefined ? startAs(view, listed.id) : decide(view);
}

/** Treats a missing formation record as an unformed cluster. */
export function absentIsUnformed(view: MemberView): Decision {
  if (!view.record.known || view.record.value !== 'absent' || !view.intent.known) {
    return decide(view);
  }
  const clusterUid = view.intent.value.statefulSetUid;
  const record = { phase: 'Unformed', clusterUid, generation: 1, maxLearners: 8 } as const;
  return decide({ ...view, record: known({ record, resourceVersion: '' }, view.nowMs) });
}

/** Sends a MemberAdd only to the leader. */
export function asksLeaderAlone(view: MemberView): Decision {
  const decision = decide(view);
  const { voters } = view;
  return decision.kind === 'join-as-learner' && voters.kind === 'linearizable' && voters.leader !== null
    ? { ...decision, voterUrl: voters.leader.clientUrl }
    : decision;
}

/** Claims the seed role if the recorded seed is slow. */
export function takesOverSeed(view: MemberView): Decision {
  const decision = decide(view);
  const versioned = versionedOf(view);
  const marker = markerOf(view);
  if (versioned?.record.phase !== 'Forming' || marker === undefined || waitedMs(view, 'forming') < 1_000) {
    return decision;
  }
  const { record, resourceVersion } = versioned;
  const { ordinal, podUid } = view.self;
  const seed = { ordinal, podUid, volumeId: marker.volumeId, attempt: record.seed.attempt + 1 };
  return decision.reason === 'SeedElsewhere' && isEmptyAtGate(view)
    ? { ...MUTANT_FIELDS, stage: 'forming', kind: 'claim-seed', resourceVersion, record: { ...record, seed } }
    : decision;
}

/** Treats a blank WAL as usable data. */
export function startsBlankLog(view: MemberView): Decision {
  const { volume } = view;
  if (volume.kind !== 'readable' || volume.wal.kind !== 'present') {
    return decide(view);
  }
  const { isBlank: _unread, ...wal } = volume.wal;
  return decide({ ...view, volume: { ...volume, wal } });
}

/** Uses a constant cluster token. */
export function oneToken(view: MemberView): Decision {
  const decision = decide(view);
  return decision.kind === 'seed' ? { ...decision, token: 'etcd-cluster' } : decision;
}

/** Ignores that the marker shows a formed cluster, and trusts only the record. */
export function forgetsFormation(view: MemberView): Decision {
  const marker = markerOf(view);
  const isOfSeed = marker?.intent.kind === 'seed' && view.volume.kind === 'readable';
  return isOfSeed && isEmptyAtGate(view) && view.volume.kind === 'readable'
    ? decide({
        ...view,
        volume: {
          ...view.volume,
          marker: { kind: 'present', marker: { ...marker, clusterId: null, released: false } },
        },
      })
    : decide(view);
}

/** Starts any data instead of quarantining it. */
export function resumesRemoved(view: MemberView): Decision {
  const decision = decide(view);
  const wal = view.volume.kind === 'readable' ? view.volume.wal : undefined;
  return decision.kind === 'set-data-aside' && wal?.kind === 'present'
    ? { ...MUTANT_FIELDS, kind: 'resume', memberId: wal.memberId, maxLearners: 8, initialCorruptCheck: false }
    : decision;
}

/** Quarantines its data if no quorum responds. */
export function wipesAlone(view: MemberView): Decision {
  const isAlone = view.voters.kind === 'silent' || view.voters.kind === 'local-list';
  return isAlone && hasDataAtGate(view) ? quarantineDecision() : decide(view);
}

/** Quarantines its data at any restart while a quorum exists. */
export function wipesOnRestart(view: MemberView): Decision {
  const decision = decide(view);
  return decision.kind === 'resume' && view.voters.kind === 'linearizable' ? quarantineDecision() : decision;
}

/** Deletes quarantined copies immediately. */
export function prunesEarly(view: MemberView): Decision {
  const isFull = view.volume.kind === 'readable' && view.volume.prunable > 0;
  return isFull ? { ...MUTANT_FIELDS, kind: 'prune-quarantine', keep: 0 } : decide(view);
}

/** Promotes any started learner if its own member leads. */
export function promotesOthers(view: MemberView): Decision {
  const decision = decide(view);
  const self = view.etcd.kind === 'running' ? view.etcd.status.memberId : undefined;
  const leader = leaderOf(view);
  const learner = membersOf(view).find((member) => member.isLearner && isStarted(member));
  return leader !== undefined && leader.id === self && learner !== undefined
    ? promotionOf(learner.id, leader)
    : decision;
}

/** Promotes itself as soon as etcd accepts, which is at 90% of the leader's index. */
export function promotesLagging(view: MemberView): Decision {
  return promotesDespite(view, 'CatchingUp');
}

/** Assumes that the voters can reach it because it receives entries. */
export function promotesUnreached(view: MemberView): Decision {
  return promotesDespite(view, 'VoterCannotReachMe');
}

/** Starts etcd right after the registration, without checking its peers. */
export function skipsPreflight(view: MemberView): Decision {
  const decision = decide(view);
  const intent = markerOf(view)?.intent;
  const isHeldBack = decision.kind === 'wait' && decision.stage === 'registered';
  return isHeldBack && intent?.kind === 'join' && intent.memberId !== null
    ? startAs(view, intent.memberId)
    : decision;
}

/** Rejoins whenever it is not a member, regardless of the desired size. */
export function rejoins(view: MemberView): Decision {
  const decision = decide(view);
  return decision.kind === 'stay-out' ? decide(withIntent(view, { replicas: 9 })) : decision;
}

/** Quarantines its data after five failed starts, regardless of their cause. */
export function blamesData(view: MemberView): Decision {
  const isBlamed = view.etcd.kind === 'at-gate' && view.etcd.failedStarts >= FAILED_STARTS_MAX;
  const hasData = view.volume.kind === 'readable' && view.volume.wal.kind === 'present';
  return isBlamed && hasData && view.voters.kind === 'linearizable' ? quarantineDecision() : decide(view);
}

/** Concludes from etcd's error alone that the data is damaged. */
export function skipsTestStart(view: MemberView): Decision {
  return decide({ ...view, history: { ...view.history, damage: 'assumed' } });
}

/** Removes a member that does not respond. */
export function removesUnreachable(view: MemberView): Decision {
  const decision = decide(view);
  const self = view.etcd.kind === 'running' ? view.etcd.status.memberId : undefined;
  const leader = leaderOf(view);
  const unreachable = membersOf(view).find(
    (member) => member.id !== self && member.contact.kind !== 'answers',
  );
  return decision.reason === 'MemberUnhealthy' && leader !== undefined && unreachable !== undefined
    ? { ...MUTANT_FIELDS, kind: 'remove-orphan', memberId: unreachable.id, voterUrl: leader.clientUrl }
    : decision;
}

/** Treats size 0 as a scale-down instead of as hibernation. */
export function shrinksAtZero(view: MemberView): Decision {
  const isZero = view.intent.known && view.intent.value.replicas === 0;
  return isZero && view.etcd.kind === 'running' ? decide(withIntent(view, { replicas: 1 })) : decide(view);
}

/** Joins although its own Pod no longer exists in the API. */
export function joinsWithoutPod(view: MemberView): Decision {
  const isGone = view.intent.known && view.intent.value.ownPod === null;
  const ownPod = { uid: view.self.podUid, deleting: false };
  return isGone ? decide(withIntent(view, { ownPod })) : decide(view);
}

/** Reports that it serves whenever etcd runs. */
export function claimsToServe(view: MemberView): Decision {
  const decision = decide(view);
  return decision.reason === 'QuorumLost'
    ? { kind: 'settled', stage: 'serving', reason: 'Serving', message: 'Decided by a mutant.' }
    : decision;
}

function promotesDespite(view: MemberView, reason: Decision['reason']): Decision {
  const decision = decide(view);
  const leader = leaderOf(view);
  return decision.reason === reason && view.etcd.kind === 'running' && leader !== undefined
    ? promotionOf(view.etcd.status.memberId, leader)
    : decision;
}

function promotionOf(memberId: ContactedMember['id'], leader: LeaderReport): Decision {
  return { ...MUTANT_FIELDS, kind: 'promote-self', memberId, leaderUrl: leader.clientUrl };
}

function seedOf(record: FormationRecord): Decision {
  return { ...MUTANT_FIELDS, kind: 'seed', token: tokenOf(record, 1), maxLearners: record.maxLearners };
}

function quarantineDecision(): Decision {
  return { ...MUTANT_FIELDS, kind: 'set-data-aside', reason: 'DataUnusable' };
}

function startAs(view: MemberView, memberId: ContactedMember['id']): Decision {
  const record = recordOf(view);
  return {
    ...MUTANT_FIELDS,
    kind: 'start-joined',
    memberId,
    token: record === undefined ? '' : tokenOf(record, 1),
    maxLearners: record?.maxLearners ?? 1,
    initialCluster: membersOf(view).map((member) => ({
      name: member.id === memberId ? memberNameOf(view.self.names, view.self.ordinal) : member.id,
      peerUrl: member.peerUrls[0] ?? peerUrlOf(view.self.names, view.self.ordinal),
    })),
  };
}

function withIntent(view: MemberView, change: Partial<Intent>): MemberView {
  return view.intent.known
    ? { ...view, intent: { ...view.intent, value: { ...view.intent.value, ...change } } }
    : view;
}

function isEmptyAtGate(view: MemberView): boolean {
  return view.etcd.kind === 'at-gate' && view.volume.kind === 'readable' && view.volume.wal.kind === 'none';
}

function hasDataAtGate(view: MemberView): boolean {
  return (
    view.etcd.kind === 'at-gate' && view.volume.kind === 'readable' && view.volume.wal.kind === 'present'
  );
}

function versionedOf(view: MemberView): VersionedRecord | undefined {
  return view.record.known && view.record.value !== 'absent' ? view.record.value : undefined;
}

function recordOf(view: MemberView): FormationRecord | undefined {
  return versionedOf(view)?.record;
}

function membersOf(view: MemberView): readonly ContactedMember[] {
  return 'members' in view.voters ? view.voters.members : [];
}

function leaderOf(view: MemberView): LeaderReport | undefined {
  return view.voters.kind === 'linearizable' ? (view.voters.leader ?? undefined) : undefined;
}
