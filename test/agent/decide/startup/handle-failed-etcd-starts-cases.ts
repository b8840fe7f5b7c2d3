import { FAILED_STARTS_MAX, FREE_BYTES_MIN, TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import type { LocalEtcd } from '../../../../src/model/local-etcd-state.ts';
import type { PeerContact } from '../../../../src/model/member-list-query-result.ts';
import type { Volume } from '../../../../src/model/member-volume-state.ts';
import type { ContainerTermination } from '../../../../src/model/peer-pod-state.ts';
import {
  aMember,
  aMemberView,
  anIntent,
  aQuorum,
  dataVolume,
  emptyVolume,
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
    behaviour: 'quarantines data that etcd reports as damaged at every start, if the others have a quorum',
    view: aRestart({ etcd: afterFailedStarts(FAILED_STARTS_MAX), intent: endedWith(DAMAGED) }),
    expected: 'set-data-aside DataUnusable',
  },
  {
    behaviour: 'keeps data that etcd calls damaged while no quorum answers: it may be the last copy',
    view: aRestart({
      etcd: afterFailedStarts(100),
      intent: endedWith(DAMAGED),
      voters: { kind: 'silent', why: 'no response' },
    }),
    expected: 'resume OwnData',
  },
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
    view: aRestart({
      etcd: afterFailedStarts(100),
      intent: endedWith({ exitCode: 1, reason: 'Error', words: 'flag provided but not defined: -x' }),
    }),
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
