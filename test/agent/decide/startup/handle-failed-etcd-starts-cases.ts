import { FAILED_STARTS_MAX, FREE_BYTES_MIN, TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { TEST_START_PORT } from '../../../../src/model/etcd-termination.ts';
import type { LocalEtcd } from '../../../../src/model/local-etcd-state.ts';
import type { PeerContact } from '../../../../src/model/member-list-query-result.ts';
import type { Volume } from '../../../../src/model/member-volume-state.ts';
import type { ContainerTermination } from '../../../../src/model/peer-pod-state.ts';
import {
  aHistory,
  aMember,
  aMemberView,
  anIntent,
  aQuorum,
  dataVolume,
  emptyVolume,
  memberId,
  NOW_MS,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aVoter } from '../running/decide-while-etcd-runs-cases.ts';
import { aRestart } from './gate-cases.ts';

function afterFailedStarts(failedStarts: number): LocalEtcd {
  return { kind: 'at-gate', sinceMs: NOW_MS, failedStarts };
}

const DAMAGED: ContainerTermination = {
  exitCode: 1,
  reason: 'Error',
  words: '{"level":"fatal","msg":"discovery failed","error":"walpb: crc mismatch"}',
};
const TOO_OLD: ContainerTermination = {
  exitCode: 1,
  reason: 'Error',
  words: '{"level":"fatal","msg":"discovery failed","error":"version \\"3.7.0\\" is not supported"}',
};

function endedWith(etcdEnd: ContainerTermination): MemberView['intent'] {
  return anIntent({ ownPod: { uid: 'pod-1', deleting: false, etcdEnd } });
}

const TEST_PASSED = { ...DAMAGED, words: `listen tcp: address ${TEST_START_PORT}: invalid port` };

/** Returns the view `starts` starts after the first failed start, the first of which was a test start. */
function afterTest(starts: number, end: ContainerTermination, fields: Partial<MemberView> = {}): MemberView {
  const testStart = { failedStarts: 1, words: 'the first error', hasPassed: starts > 1 };
  const history = aHistory('gated', 0, { testStart });
  return aRestart({ etcd: afterFailedStarts(1 + starts), intent: endedWith(end), history, ...fields });
}

const DAMAGED_WITHOUT_TERMINATION: Partial<MemberView> = {
  etcd: afterFailedStarts(4),
  intent: anIntent({ ownPod: { uid: 'pod-1', deleting: false } }),
  history: aHistory('gated', 0, { damage: 'exit status 1: walpb: crc mismatch' }),
};

/** Each of these causes can spare an empty directory, and so pass the test start. */
const OUTSIDE_CAUSES = [
  ['memory', { exitCode: 137, reason: 'OOMKilled', words: '' }, 'wait OutOfMemory'],
  ['a probe', { exitCode: 137, reason: 'Error', words: '' }, 'wait EtcdFails'],
  ['permissions', { ...DAMAGED, words: 'open db: permission denied' }, 'wait EtcdFails'],
  ['a cipher suite', { ...DAMAGED, words: '{"level":"fatal","msg":"listener failed"}' }, 'wait EtcdFails'],
  ['a listener', { ...DAMAGED, words: 'panic: send on closed channel' }, 'wait EtcdFails'],
  ['the version', TOO_OLD, 'wait EtcdTooOld'],
] as const;

/** Returns a member list in which the others run 3.7 and report this cluster minor version. */
function ofNewerCluster(clusterMinor: number): MemberView['voters'] {
  const contact: PeerContact = { kind: 'answers', etcdVersion: '3.7.3', clusterMinor };
  return aQuorum([
    aMember(0, { contact }),
    aMember(1, { contact: { kind: 'refuses' } }),
    aMember(2, { contact }),
  ]);
}

function dataOnVolumeWith(freeBytes: number): Volume {
  const volume = dataVolume();
  const space = { sizeBytes: 10 * 1024 ** 3, freeBytes, leftBytes: freeBytes, databaseBytes: 0 };
  return volume.kind === 'readable' ? { ...volume, space } : volume;
}

export const FAILED_STARTS_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'starts again while the number of failed starts is below the limit',
    view: aRestart({ etcd: afterFailedStarts(FAILED_STARTS_MAX - 1) }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'does not start disputed data in a new Pod',
    view: aRestart({ volume: dataVolume({ disputedMember: memberId(1) }) }),
    expected: 'compare-hashes HashesUnverified',
  },
  {
    behaviour: 'does not start disputed data without a quorum',
    view: aRestart({
      volume: dataVolume({ disputedMember: memberId(1) }),
      voters: { kind: 'silent', why: 'no response' },
      history: aHistory('gated', TIMEOUTS_MS.lostQuorum),
    }),
    expected: 'wait QuorumLost',
  },
  {
    behaviour: 'tests an empty directory after a failed start',
    view: aRestart({ etcd: afterFailedStarts(1), intent: endedWith(DAMAGED) }),
    expected: 'test-start EtcdStarting',
  },
  {
    behaviour: 'starts on the data again after the test has passed',
    view: afterTest(1, TEST_PASSED),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'waits while the Pod still reports the exit of the test',
    view: afterTest(2, TEST_PASSED),
    expected: 'wait EtcdStarting',
  },
  {
    behaviour: 'records the damage before it quarantines the data',
    view: afterTest(2, DAMAGED),
    expected: 'write-marker DataUnusable',
  },
  {
    behaviour: 'quarantines data that fails before and after a passed test, if the others have a quorum',
    view: afterTest(2, DAMAGED, { volume: dataVolume({ damagedMember: memberId(1) }) }),
    expected: 'set-data-aside DataUnusable',
  },
  {
    behaviour: 'does not replace a fresh copy that fails too',
    view: afterTest(2, DAMAGED, { volume: dataVolume({ damagedMember: memberId(7) }) }),
    expected: 'wait DataDamaged',
  },
  {
    behaviour: 'allows another replacement after the fresh copy has served',
    view: aVoter({ volume: dataVolume({ damagedMember: memberId(7) }) }),
    expected: 'write-marker Serving',
  },
  {
    behaviour: 'keeps damaged data while no quorum answers: it may be the last copy',
    view: afterTest(2, DAMAGED, { voters: { kind: 'silent', why: 'no response' } }),
    expected: 'wait DataDamaged',
  },
  {
    behaviour: 'still reports the damage after the kubelet has dropped the last termination from the Pod',
    view: aRestart({ ...DAMAGED_WITHOUT_TERMINATION, voters: { kind: 'silent', why: 'no response' } }),
    expected: 'wait DataDamaged',
  },
  {
    behaviour: 'does not quarantine data after a start that failed for an unknown reason: it may be repaired',
    view: aRestart(DAMAGED_WITHOUT_TERMINATION),
    expected: 'resume OwnData',
  },
  ...OUTSIDE_CAUSES.slice(0, -1).map(([cause, end]) => ({
    behaviour: `starts again if the start after a passed test fails due to ${cause}`,
    view: afterTest(2, end),
    expected: 'resume OwnData' as const,
  })),
  ...OUTSIDE_CAUSES.map(([cause, end, expected]) => ({
    behaviour: `does not blame the data for a failure that is due to ${cause}`,
    view: afterTest(FAILED_STARTS_MAX, end),
    expected,
  })),
  {
    behaviour: 'attributes OOM-killed starts to memory, and never to the data',
    view: aRestart({
      etcd: afterFailedStarts(FAILED_STARTS_MAX),
      intent: endedWith({ exitCode: 137, reason: 'OOMKilled', words: '' }),
    }),
    expected: 'wait OutOfMemory',
  },
  {
    behaviour: 'never counts starts against the data that fail for an unknown reason',
    view: aRestart({ etcd: afterFailedStarts(100) }),
    expected: 'wait EtcdFails',
  },
  {
    behaviour: 'never counts starts against the data that fail for a wrong option',
    view: afterTest(1, { ...DAMAGED, words: 'flag provided but not defined: -x' }),
    expected: 'wait EtcdFails',
  },
  {
    behaviour: 'retries later if the failure was not caused by the data',
    view: aRestart({
      etcd: afterFailedStarts(100),
      nowMs: NOW_MS + TIMEOUTS_MS.failedStart,
    }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'reports immediately that its etcd is older than the data, and keeps the data',
    view: aRestart({ etcd: afterFailedStarts(1), intent: endedWith(TOO_OLD) }),
    expected: 'wait EtcdTooOld',
  },
  {
    behaviour: 'starts no etcd that is older than its cluster',
    view: aRestart({ voters: ofNewerCluster(7) }),
    expected: 'wait EtcdTooOld',
  },
  {
    behaviour: 'neither joins nor removes a member if the cluster is newer than its etcd',
    view: aMemberView({ volume: emptyVolume(), voters: ofNewerCluster(7) }),
    expected: 'wait EtcdTooOld',
  },
  {
    behaviour: 'starts the last etcd of the older minor version during an upgrade',
    view: aRestart({ voters: ofNewerCluster(6) }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'attributes failed starts to a port in use, and never to the data',
    view: aRestart({
      etcd: {
        kind: 'at-gate',
        sinceMs: NOW_MS,
        failedStarts: FAILED_STARTS_MAX,
        takenPort: '127.80.0.11:2379',
      },
    }),
    expected: 'wait PortTaken',
  },
  {
    behaviour: 'does not start etcd with unusable certificates, and does not fall back to plain text (F79)',
    view: aMemberView({ certificates: { kind: 'unusable', why: 'tls.key is not the key of tls.crt' } }),
    expected: 'wait CertificatesUnusable',
  },
  {
    behaviour: 'leaves a running etcd alone if its certificates become unusable (F79)',
    view: aVoter({ certificates: { kind: 'unusable', why: 'ca.crt is gone' } }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'attributes failed starts to a full volume, and never to the data',
    view: aRestart({
      etcd: afterFailedStarts(FAILED_STARTS_MAX),
      volume: dataOnVolumeWith(FREE_BYTES_MIN - 1),
    }),
    expected: 'wait VolumeFull',
  },
  {
    behaviour: 'starts on a volume with little space as long as no start has failed',
    view: aRestart({ volume: dataOnVolumeWith(0) }),
    expected: 'resume OwnData',
  },
];
