import { emptyHistory } from '../../src/agent/decide/update-decision-history.ts';
import type { Stage } from '../../src/model/agent-decision.ts';
import type { DecisionHistory, Intent, MemberView, Self } from '../../src/model/agent-observed-state.ts';
import type { FormationRecord, VersionedRecord } from '../../src/model/cluster-formation-record.ts';
import { tokenOf } from '../../src/model/cluster-formation-record.ts';
import { type Known, known } from '../../src/model/known-or-unknown-value.ts';
import type { EtcdStatus, LocalEtcd } from '../../src/model/local-etcd-state.ts';
import { type EtcdId, etcdIdOfHex } from '../../src/model/member.ts';
import type { ContactedMember, PeerContact, VotersReport } from '../../src/model/member-list-query-result.ts';
import {
  type ClusterNames,
  clientUrlOf,
  memberNameOf,
  peerUrlOf,
} from '../../src/model/member-names-and-urls.ts';
import type { Volume } from '../../src/model/member-volume-state.ts';
import type { Sibling } from '../../src/model/peer-pod-state.ts';
import type { RestoredDataLocation } from '../../src/model/restored-data-location.ts';
import type { Marker } from '../../src/model/volume-identity-marker.ts';

export const NAMES: ClusterNames = {
  cluster: 'demo',
  namespace: 'default',
  service: 'demo-peer',
  clusterDomain: 'cluster.local',
  hostTemplate: '{fqdn}',
  peerScheme: 'http',
  clientScheme: 'http',
  peerPort: 2380,
  clientPort: 2379,
};

export const UID = 'uid-1';
export const CLUSTER = id('c1');
export const FOREIGN_CLUSTER = id('cf');
export const VOLUME_ID = 'volume-1';
export const NOW_MS = 1_000_000;

/** Returns the etcd ID with these hexadecimal digits. */
export function id(hex: string): EtcdId {
  const value = etcdIdOfHex(hex);
  if (value === undefined) {
    throw new Error(`"${hex}" is not an etcd ID`);
  }
  return value;
}

/** Returns the member ID that the tests use for `ordinal`. */
export function memberId(ordinal: number): EtcdId {
  return id(`a${ordinal}`);
}

export function aSelf(fields: Partial<Self> = {}): Self {
  return {
    names: NAMES,
    ordinal: 1,
    podUid: 'pod-1',
    etcdVersion: { major: 3, minor: 6, patch: 16 },
    quotaBytes: 2 * 1024 ** 3,
    comparesHashes: true,
    ...fields,
  };
}

export function aMarker(fields: Partial<Marker> = {}): Marker {
  return {
    volumeId: VOLUME_ID,
    clusterUid: UID,
    generation: 1,
    maxLearners: 8,
    clusterId: CLUSTER,
    intent: { kind: 'none' },
    released: false,
    ...fields,
  };
}

const BASE = { clusterUid: UID, generation: 1, maxLearners: 8 };

export function unformed(): FormationRecord {
  return { ...BASE, phase: 'Unformed' };
}

/** Returns a record in which a user has allowed old data to be quarantined. */
export function discarding(): FormationRecord {
  return { ...BASE, phase: 'Unformed', discarding: true };
}

export function formed(
  fields: { maxLearners?: number; generation?: number; clusterUid?: string } = {},
): FormationRecord {
  return { ...BASE, ...fields, phase: 'Formed', clusterId: CLUSTER };
}

export function forming(
  seed: { ordinal?: number; volumeId?: string; attempt?: number } = {},
): FormationRecord {
  return {
    ...BASE,
    phase: 'Forming',
    seed: { ordinal: 1, podUid: 'pod-1', volumeId: VOLUME_ID, attempt: 1, ...seed },
  };
}

export function blocked(): FormationRecord {
  return { ...BASE, phase: 'Blocked', reason: 'ForeignData', message: 'Foreign data was found.' };
}

/** The source from which the seed fetches its data during a restore. */
export const RESTORE: RestoredDataLocation = {
  generation: 1,
  url: 'http://10.1.2.3:2384',
  listSha256: 'a'.repeat(64),
};

export const SEED_TOKEN = tokenOf(unformed(), 1);

export function recorded(record: FormationRecord, restore?: RestoredDataLocation): Known<VersionedRecord> {
  return known({ record, resourceVersion: '7', ...(restore === undefined ? {} : { restore }) }, NOW_MS);
}

export function anIntent(fields: Partial<Intent> = {}): Known<Intent> {
  return known(
    {
      statefulSetUid: UID,
      replicas: 3,
      statefulSetDeleting: false,
      ownPod: { uid: 'pod-1', deleting: false },
      ...fields,
    },
    NOW_MS,
  );
}

const ANSWERS: PeerContact = { kind: 'answers', etcdVersion: '3.6.16' };

/** Returns a member of `ordinal`. By default, it is a started voter that responds. */
export function aMember(ordinal: number, fields: Partial<ContactedMember> = {}): ContactedMember {
  return {
    id: memberId(ordinal),
    name: memberNameOf(NAMES, ordinal),
    peerUrls: [peerUrlOf(NAMES, ordinal)],
    clientUrls: [clientUrlOf(NAMES, ordinal)],
    isLearner: false,
    contact: ANSWERS,
    ...fields,
  };
}

export function anUnstartedLearner(ordinal: number, fields: Partial<ContactedMember> = {}): ContactedMember {
  return aMember(ordinal, {
    name: '',
    clientUrls: [],
    isLearner: true,
    contact: { kind: 'refuses' },
    ...fields,
  });
}

/** Returns a quorum that lists `members`. The first member is the leader. */
export function aQuorum(
  members: readonly ContactedMember[],
  fields: Partial<Extract<VotersReport, { kind: 'linearizable' }>> = {},
): Extract<VotersReport, { kind: 'linearizable' }> {
  const [leader] = members;
  return {
    kind: 'linearizable',
    clusterId: CLUSTER,
    members,
    leader:
      leader === undefined
        ? null
        : { id: leader.id, clientUrl: leader.clientUrls[0] ?? '', raftIndex: 100n, raftTerm: 2n },
    observedAtMs: NOW_MS,
    ...fields,
  };
}

/** Returns another running Pod. By default, its agent does not respond. */
export function aSibling(ordinal: number, fields: Partial<Sibling> = {}): Sibling {
  return {
    ordinal,
    pod: known(
      { kind: 'present', podUid: `pod-${ordinal}`, address: '', running: true, deleting: false },
      NOW_MS,
    ),
    agent: { kind: 'silent' },
    ...fields,
  };
}

export function anAnsweringAgent(
  fields: Partial<Extract<Sibling['agent'], { kind: 'answers' }>> = {},
): Sibling['agent'] {
  return {
    kind: 'answers',
    stage: 'serving',
    decides: 'settled',
    hasData: false,
    isEmpty: false,
    etcdVersion: '3.6.16',
    canReachMe: true,
    ...fields,
  };
}

/** Returns another running Pod whose agent reports an empty volume. */
export function anEmptySibling(ordinal: number, fields: Partial<Sibling> = {}): Sibling {
  return aSibling(ordinal, { agent: anAnsweringAgent({ stage: 'forming', isEmpty: true }), ...fields });
}

/** Returns a volume without data, and with a marker that has these fields. */
export function emptyVolume(marker: Partial<Marker> = {}): Volume {
  return {
    kind: 'readable',
    marker: { kind: 'present', marker: aMarker(marker) },
    wal: { kind: 'none' },
    prunable: 0,
  };
}

/** Returns a volume with the data of ordinal 1, and the marker of a member that has served. */
export function dataVolume(marker: Partial<Marker> = {}, clusterId: EtcdId = CLUSTER): Volume {
  return {
    kind: 'readable',
    marker: { kind: 'present', marker: aMarker({ released: true, ...marker }) },
    wal: { kind: 'present', clusterId, memberId: memberId(1) },
    prunable: 0,
  };
}

/** Returns the history of a member that has been in `stage` for `waitedMs`. */
export function aHistory(stage: Stage, waitedMs = 0, fields: Partial<DecisionHistory> = {}): DecisionHistory {
  return { ...emptyHistory(NOW_MS), stage, stageSinceMs: NOW_MS - waitedMs, ...fields };
}

export const AT_GATE: LocalEtcd = { kind: 'at-gate', sinceMs: NOW_MS, failedStarts: 0 };

/** The agent has given up waiting for its first read of the record. */
export const LONG_AT_GATE: LocalEtcd = { kind: 'at-gate', sinceMs: NOW_MS - 10_000, failedStarts: 0 };

export const STARTING: LocalEtcd = { kind: 'starting', sinceMs: NOW_MS, alive: false, hasLeader: false };

export function running(status: Partial<EtcdStatus> = {}): LocalEtcd {
  return {
    kind: 'running',
    sinceMs: NOW_MS,
    status: {
      clusterId: CLUSTER,
      memberId: memberId(1),
      isLearner: false,
      leaderId: memberId(0),
      version: '3.6.16',
      raftTerm: 2n,
      raftIndex: 100n,
      raftAppliedIndex: 100n,
      dbSizeBytes: 20_480,
      dbSizeInUseBytes: 16_384,
      errors: [],
      ...status,
    },
  };
}

/**
 * Returns the view of ordinal 1 in a formed cluster of three. etcd waits at the gate, and the volume has a marker but
 * no data. The other two members respond, and do not list ordinal 1.
 */
export function aMemberView(fields: Partial<MemberView> = {}): MemberView {
  return {
    nowMs: NOW_MS,
    askedAtMs: NOW_MS,
    self: aSelf(),
    certificates: { kind: 'unused' },
    volume: {
      kind: 'readable',
      marker: { kind: 'present', marker: aMarker() },
      wal: { kind: 'none' },
      prunable: 0,
    },
    etcd: AT_GATE,
    intent: anIntent(),
    record: recorded(formed()),
    voters: aQuorum([aMember(0), aMember(2)]),
    ownName: 'published',
    siblings: [aSibling(0), aSibling(2)],
    log: { kind: 'unread' },
    clusterMinor: null,
    voterStatuses: new Map(),
    history: emptyHistory(NOW_MS),
    ...fields,
  };
}
