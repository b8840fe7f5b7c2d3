import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { known, unknown } from '../../../../src/model/known-or-unknown-value.ts';
import {
  aMember,
  aMemberView,
  anIntent,
  aQuorum,
  aSelf,
  CLUSTER,
  dataVolume,
  emptyVolume,
  formed,
  forming,
  LONG_AT_GATE,
  memberId,
  NOW_MS,
  recorded,
  SEED_TOKEN,
  STARTING,
  unformed,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';

const UNAVAILABLE = unknown('connection refused');
const LISTED = aQuorum([aMember(0), aMember(1, { contact: { kind: 'refuses' } }), aMember(2)]);
const NOT_LISTED = aQuorum([aMember(0), aMember(2)]);

/** Returns a record with a fence for `generation`, as a recovery writes it. */
function fencedAt(generation: number): MemberView['record'] {
  const hold = { generation, by: 'uid-back', members: ['etcd-1'] };
  return known({ record: formed(), resourceVersion: '7', hold }, NOW_MS);
}

/** Returns ordinal 1 with its own data, listed as a voter. */
export function aRestart(fields: Partial<MemberView> = {}): MemberView {
  return aMemberView({ volume: dataVolume(), voters: LISTED, ...fields });
}

/** Returns a restart whose marker records that the member was removed. */
function aMarkedRemoval(fields: Partial<MemberView>): MemberView {
  return aRestart({ volume: dataVolume({ removedMember: memberId(1) }), ...fields });
}

/** Cases that vary what the gate table keeps constant: the etcd process, the desired size, and failed starts. */
export const GATE_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'keeps etcd stopped during a recovery from quorum loss',
    view: aMemberView({ volume: dataVolume(), record: fencedAt(1), voters: { kind: 'unasked' } }),
    expected: 'wait HeldForRecovery',
  },
  {
    behaviour: 'resumes if the fence is for another generation',
    view: aMemberView({ volume: dataVolume(), record: fencedAt(9), voters: { kind: 'unasked' } }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'waits for an etcd that is not running and has not requested its configuration',
    view: aMemberView({ etcd: { kind: 'absent' } }),
    expected: 'wait EtcdNotAsking',
  },
  {
    behaviour: 'waits while the gate is unusable',
    view: aMemberView({ etcd: { kind: 'gate-unusable', why: 'mkfifo is missing' } }),
    expected: 'wait GateUnusable',
  },
  {
    behaviour: 'waits for a running etcd that no longer responds',
    view: aMemberView({ etcd: { kind: 'unresponsive' } }),
    expected: 'wait EtcdUnresponsive',
  },
  {
    behaviour: 'reports an unreadable volume before an unresponsive etcd',
    view: aMemberView({ etcd: { kind: 'unresponsive' }, volume: { kind: 'unreadable', why: 'EIO' } }),
    expected: 'wait VolumeUnreadable',
  },
  {
    behaviour: 'waits for an etcd that is starting',
    view: aMemberView({ etcd: STARTING }),
    expected: 'wait EtcdStarting',
  },
  {
    behaviour: 'waits for the client port of a member that has already joined',
    view: aMemberView({ etcd: { kind: 'starting', sinceMs: NOW_MS, alive: true, hasLeader: true } }),
    expected: 'wait ClientPortShut',
  },
  {
    behaviour: 'reports a lost quorum while a restarted etcd waits for the others',
    view: aMemberView({ etcd: { kind: 'starting', sinceMs: NOW_MS, alive: true, hasLeader: false } }),
    expected: 'wait QuorumLost',
  },
  {
    behaviour: 'waits briefly for the network of a new Pod, because a restore may have replaced its data',
    view: aRestart({ intent: UNAVAILABLE, record: UNAVAILABLE, voters: { kind: 'silent', why: 'timeout' } }),
    expected: 'wait IntentUnknown',
  },
  {
    behaviour: 'starts its own data at once without the API if a quorum lists it',
    view: aRestart({ intent: UNAVAILABLE, record: UNAVAILABLE }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'starts its own data without API, record or peers',
    view: aRestart({
      etcd: LONG_AT_GATE,
      intent: UNAVAILABLE,
      record: UNAVAILABLE,
      voters: { kind: 'silent', why: 'connection refused' },
    }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'starts its own data during a scale-down, because the quorum may need it',
    view: aRestart({ intent: anIntent({ replicas: 1 }) }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'starts its own data while the set is scaled to 0',
    view: aRestart({ intent: anIntent({ replicas: 0 }), voters: { kind: 'silent', why: 'no response' } }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'does not start its data if another Pod has its name',
    view: aRestart({ intent: anIntent({ ownPod: { uid: 'pod-of-today', deleting: false } }) }),
    expected: 'wait PodSuperseded',
  },
  {
    behaviour: 'does not treat a missing Pod object as a replacement Pod',
    view: aRestart({ intent: anIntent({ ownPod: null }) }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'starts the data of a seed that was not sealed yet',
    view: aRestart({
      record: recorded(forming()),
      volume: dataVolume({ clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } }),
    }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'trusts a marker that once saw its cluster formed more than a record that says Unformed',
    view: aRestart({ record: recorded(unformed()) }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'quarantines data of an older generation',
    view: aRestart({ record: recorded(formed({ generation: 2 })) }),
    expected: 'set-data-aside ForeignData',
  },
  {
    behaviour: 'adopts data without a marker that bears the recorded cluster ID',
    view: aRestart({
      volume: {
        kind: 'readable',
        marker: { kind: 'none' },
        wal: { kind: 'present', clusterId: CLUSTER, memberId: memberId(1) },
        prunable: 0,
      },
    }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'waits on a volume that has data in several places',
    view: aMemberView({ volume: { kind: 'unreadable', why: 'a.etcd, b.etcd', holdsData: true } }),
    expected: 'wait VolumeUnreadable',
  },
  {
    behaviour: 'quarantines the data of a removed member in order to rejoin',
    view: aRestart({ voters: NOT_LISTED }),
    expected: 'set-data-aside RemovedData',
  },
  {
    behaviour: 'records the removal in the marker before it stays out of the cluster',
    view: aRestart({ voters: NOT_LISTED, intent: anIntent({ replicas: 1 }) }),
    expected: 'write-marker RemovedData',
  },
  {
    behaviour: 'records the removal in the marker while the desired size is unknown',
    view: aRestart({ voters: NOT_LISTED, intent: UNAVAILABLE }),
    expected: 'write-marker RemovedData',
  },
  {
    behaviour: 'does not start the data of a removed member while no voter responds (F17)',
    view: aMarkedRemoval({ voters: { kind: 'silent', why: 'connection refused' } }),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'does not start the data of a member that was removed while no quorum serves (F17)',
    view: aMarkedRemoval({
      voters: { kind: 'local-list', clusterId: CLUSTER, members: [aMember(0), aMember(2)], why: 'no leader' },
    }),
    expected: 'wait QuorumLost',
  },
  {
    behaviour: 'starts the data of a removed member if a voter without a quorum still lists it',
    view: aMarkedRemoval({
      voters: {
        kind: 'local-list',
        clusterId: CLUSTER,
        members: [aMember(0), aMember(1)],
        why: 'no leader',
      },
    }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'does not start the data of a removed member while the API is unavailable (F17)',
    view: aMarkedRemoval({
      intent: UNAVAILABLE,
      record: UNAVAILABLE,
      voters: { kind: 'silent', why: 'no response' },
    }),
    expected: 'wait IntentUnknown',
  },
  {
    behaviour: 'stays out with the data of a removed member, even without a quorum',
    view: aMarkedRemoval({
      intent: anIntent({ replicas: 1 }),
      voters: { kind: 'silent', why: 'no response' },
    }),
    expected: 'stay-out ScaledAway',
  },
  {
    behaviour: 'quarantines the data of a removed member when the voters confirm the removal',
    view: aMarkedRemoval({ voters: NOT_LISTED }),
    expected: 'set-data-aside RemovedData',
  },
  {
    behaviour: 'stays out after the removal is recorded',
    view: aMarkedRemoval({ voters: NOT_LISTED, intent: anIntent({ replicas: 1 }) }),
    expected: 'stay-out ScaledAway',
  },
  {
    behaviour: 'keeps the data of a recorded removal while the desired size is unknown',
    view: aMarkedRemoval({ voters: NOT_LISTED, intent: UNAVAILABLE }),
    expected: 'wait IntentUnknown',
  },
  {
    behaviour: 'clears a recorded removal if the voters still list the member',
    view: aMarkedRemoval({}),
    expected: 'write-marker OwnData',
  },
  {
    behaviour: 'starts its own data if the marker records the removal of an earlier member',
    view: aRestart({
      volume: dataVolume({ removedMember: memberId(7) }),
      voters: { kind: 'silent', why: 'no response' },
    }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'stays out with an empty volume beyond the desired size',
    view: aMemberView({ self: aSelf({ ordinal: 3 }), volume: emptyVolume() }),
    expected: 'stay-out ScaledAway',
  },
];
