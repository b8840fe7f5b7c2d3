import { FAILED_STARTS_MAX } from '../../../../src/agent/decide/timeouts.ts';
import type { MemberView, Self } from '../../../../src/model/agent-observed-state.ts';
import type {
  ContactedMember,
  PeerContact,
  VotersReport,
} from '../../../../src/model/member-list-query-result.ts';
import type { LogTail } from '../../../../src/model/wal-v2-entry-scan-result.ts';
import {
  aMember,
  aMemberView,
  anUnstartedLearner,
  aQuorum,
  aSelf,
  CLUSTER,
  dataVolume,
  memberId,
  NOW_MS,
  running,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';

export const OLD_LOG: LogTail = { kind: 'read', entries: 12n, lastIndex: 12n, lastV2Index: 4n };
export const CLEAN_LOG: LogTail = { kind: 'read', entries: 2n, lastIndex: 12n, lastV2Index: null };
const UNKNOWN_LOG: LogTail = { kind: 'unknown', why: 'a record is garbled' };

export function selfOf(minor: number): Self {
  return aSelf({ etcdVersion: { major: 3, minor, patch: 9 } });
}

function answers(etcdVersion: string): { readonly contact: PeerContact } {
  return { contact: { kind: 'answers', etcdVersion } };
}

/** Returns the member list of a quorum that ordinal 0 leads, while this member is down. */
function quorumOf(
  leader: Partial<ContactedMember>,
  other: Partial<ContactedMember> = answers('3.6.16'),
  raftIndex = 1_000n,
): VotersReport {
  const members = [aMember(0, leader), aMember(1, { contact: { kind: 'refuses' } }), aMember(2, other)];
  const report = aQuorum(members);
  return { ...report, leader: report.leader === null ? null : { ...report.leader, raftIndex } };
}

/** Returns ordinal 1 at the gate with etcd 3.`minor` and its own data, whose WAL has v2 requests. */
export function anOldLog(minor: number, fields: Partial<MemberView> = {}): MemberView {
  const voters = quorumOf(answers('3.7.3'));
  return aMemberView({ self: selfOf(minor), volume: dataVolume(), log: OLD_LOG, voters, ...fields });
}

/** Returns ordinal 1 as a serving voter with etcd 3.`minor`, whose WAL is not marked clean. */
export function anUnmarkedVoter(minor: number, fields: Partial<MemberView> = {}): MemberView {
  return aMemberView({
    self: selfOf(minor),
    volume: dataVolume(),
    etcd: running(),
    voters: aQuorum([aMember(0), aMember(1), aMember(2)]),
    ...fields,
  });
}

const WAITS = 'wait DataTooOld';
const RESUMES = 'resume OwnData';

export const OLD_LOG_CASES: readonly DecisionCase[] = [
  { behaviour: '3.5 starts on a log that it wrote itself', view: anOldLog(5), expected: RESUMES },
  { behaviour: '3.6 starts on an old log, which it converts', view: anOldLog(6), expected: RESUMES },
  {
    behaviour: '3.6 starts on an old log alone as well',
    view: anOldLog(6, { voters: { kind: 'silent', why: 'no response' } }),
    expected: RESUMES,
  },
  {
    behaviour: '3.7 starts on a log without old requests',
    view: anOldLog(7, { log: CLEAN_LOG }),
    expected: RESUMES,
  },
  {
    behaviour: '3.7 starts on a WAL that the agent cannot read, and lets etcd check it',
    view: anOldLog(7, { log: UNKNOWN_LOG }),
    expected: RESUMES,
  },
  {
    behaviour: '3.7 quarantines an old log if the leader runs 3.7',
    view: anOldLog(7),
    expected: 'set-data-aside DataTooOld',
  },
  {
    behaviour: 'a later etcd version behaves like 3.7',
    view: anOldLog(8),
    expected: 'set-data-aside DataTooOld',
  },
  {
    behaviour: '3.7 quarantines an old log if a 3.6 leader has compacted its in-memory log',
    view: anOldLog(7, { voters: quorumOf(answers('3.6.16'), answers('3.6.16'), 200n) }),
    expected: 'set-data-aside DataTooOld',
  },
  {
    behaviour: '3.7 waits with an old log while a leader of 3.6 would send the same requests again',
    view: anOldLog(7, { voters: quorumOf(answers('3.6.16'), answers('3.7.3'), 199n) }),
    expected: WAITS,
  },
  {
    behaviour: '3.7 waits with an old log among members of 3.5, which it may not join',
    view: anOldLog(7, { voters: quorumOf(answers('3.5.35'), answers('3.5.35')) }),
    expected: WAITS,
  },
  {
    behaviour: '3.7 waits with an old log while the leader’s version is not known',
    view: anOldLog(7, { voters: quorumOf({ contact: { kind: 'silent' } }) }),
    expected: WAITS,
  },
  {
    behaviour: '3.7 waits with an old log while another member does not answer',
    view: anOldLog(7, { voters: quorumOf(answers('3.7.3'), { contact: { kind: 'refuses' } }) }),
    expected: WAITS,
  },
  {
    behaviour: '3.7 does not wait with an old log for a learner that never started',
    view: anOldLog(7, {
      voters: aQuorum([aMember(0, answers('3.7.3')), aMember(1), aMember(2), anUnstartedLearner(3)]),
    }),
    expected: 'set-data-aside DataTooOld',
  },
  {
    behaviour: '3.7 waits with an old log during an election',
    view: anOldLog(7, { voters: aQuorum([aMember(0), aMember(1)], { leader: null }) }),
    expected: WAITS,
  },
  {
    behaviour: '3.7 waits with an old log while no quorum serves',
    view: anOldLog(7, {
      voters: { kind: 'local-list', clusterId: CLUSTER, members: [aMember(0)], why: 'no leader' },
    }),
    expected: WAITS,
  },
  {
    behaviour: '3.7 waits with an old log alone',
    view: anOldLog(7, { voters: { kind: 'silent', why: 'no response' } }),
    expected: WAITS,
  },
  {
    behaviour: '3.7 corrects a marker that wrongly records the log as clean',
    view: anOldLog(7, { volume: dataVolume({ logCleanFor: 6 }) }),
    expected: 'write-marker DataTooOld',
  },
  {
    behaviour: '3.7 rejoins as a new member if the member with the old log was removed',
    view: anOldLog(7, { voters: aQuorum([aMember(0), aMember(2)]) }),
    expected: 'set-data-aside RemovedData',
  },
  {
    behaviour: '3.7 reports the old log as the cause of failed starts',
    view: anOldLog(7, { etcd: { kind: 'at-gate', sinceMs: NOW_MS, failedStarts: FAILED_STARTS_MAX } }),
    expected: 'set-data-aside DataTooOld',
  },
  {
    behaviour: '3.7 moves the data of an unmanaged etcd into place before it checks the log',
    view: anOldLog(7, {
      volume: {
        kind: 'readable',
        marker: { kind: 'none' },
        wal: { kind: 'present', clusterId: CLUSTER, memberId: memberId(1), place: 'default.etcd' },
        prunable: 0,
      },
    }),
    expected: 'take-in-data PlainData',
  },
  {
    behaviour: 'a 3.6 voter marks a clean log when the cluster version is 3.6',
    view: anUnmarkedVoter(6, { log: CLEAN_LOG, clusterMinor: 6 }),
    expected: 'write-marker LogClean',
  },
  {
    behaviour: 'a 3.6 voter does not mark the log while 3.5 members may add to it',
    view: anUnmarkedVoter(6, { log: CLEAN_LOG, clusterMinor: 5 }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'a 3.6 voter does not mark the log while the cluster version is unknown',
    view: anUnmarkedVoter(6, { log: CLEAN_LOG }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'a 3.6 voter does not mark an old log',
    view: anUnmarkedVoter(6, { log: OLD_LOG, clusterMinor: 6 }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'a 3.6 voter does not mark a log that could not be read',
    view: anUnmarkedVoter(6, { log: UNKNOWN_LOG, clusterMinor: 6 }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'a 3.7 voter marks its log as clean',
    view: anUnmarkedVoter(7),
    expected: 'write-marker LogClean',
  },
  {
    behaviour: 'a 3.7 voter marks the log again if it was marked for 3.6',
    view: anUnmarkedVoter(7, { volume: dataVolume({ logCleanFor: 6 }) }),
    expected: 'write-marker LogClean',
  },
  {
    behaviour: 'a 3.5 voter does not mark the log',
    view: anUnmarkedVoter(5, { log: CLEAN_LOG, clusterMinor: 6 }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'a 3.6 voter that previously ran 3.7 keeps the mark for 3.7',
    view: anUnmarkedVoter(6, { volume: dataVolume({ logCleanFor: 7 }), log: CLEAN_LOG, clusterMinor: 6 }),
    expected: 'settled Serving',
  },
];
