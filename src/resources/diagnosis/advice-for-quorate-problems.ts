/** The rows of the diagnosis table for problems that an agent, the operator or the plugin reports. */

import { ADOPT_ANNOTATION } from '../../api/annotations.ts';
import { AGENT_CONTAINER } from '../agent-container.ts';
import type { QuorateRow } from './diagnosis-entry-types.ts';
import {
  describeBackups,
  describeNode,
  expandVolumesForRestore,
  grantSecretsAccess,
  patchSpec,
  recover,
  renewCertificate,
  replaceMemberOr,
  restartHangingPods,
  restorePredecessor,
  resumeFromHibernation,
  runOnCluster,
  runOnPod,
  runPlugin,
  showPreviousLog,
  startOrInspectOperator,
  upgradeToTestedPatch,
} from './suggested-command-builders.ts';
import { COMPACTION_PATCH, moreMemoryPatch, moreSpacePatch } from './suggested-spec-patches.ts';

const WATCH_STATUS = runPlugin('status', '--watch');

export const QUORATE_ROWS = [
  {
    cause: 'QuorumLost',
    reasons: ['QuorumLost', 'DataLost'],
    summary: () => 'The cluster cannot accept writes: quorum is lost.',
    command: recover,
  },
  {
    cause: 'DataDamaged',
    reasons: ['DataDamaged', 'DataUnreadable'],
    summary: ({ subject }) => `${subject} cannot start: the data is damaged.`,
    command: (context, symptom) =>
      (context.cluster.status?.quorumLoss?.nextRecovery && recover(context, symptom)) ??
      showPreviousLog(context, symptom),
  },
  {
    cause: 'RecoveryRequired',
    reasons: ['TooManyVolumesEmpty', 'DataCopied'],
    command: runPlugin('recover'),
  },
  {
    cause: 'QuorumUnavailable',
    reasons: ['NoQuorum'],
    summary: () => 'The cluster cannot accept writes until a majority of its members is available again.',
    command: WATCH_STATUS,
  },
  {
    cause: 'FormationBlocked',
    reasons: ['FormationBlocked'],
    // No decision is needed while the volumes are being read. After a decision, the status says what still blocks it.
    command: (context, symptom) => {
      const { metadata, status } = context.cluster;
      return status?.phase === 'Failed' && metadata.annotations?.[ADOPT_ANNOTATION] === undefined
        ? runOnCluster('annotate', `${ADOPT_ANNOTATION}=true`)(context, symptom)
        : undefined;
    },
  },
  {
    cause: 'OutOfMemory',
    reasons: ['OutOfMemory'],
    summary: ({ subject }) => `${subject} cannot run: the container keeps running out of memory.`,
    command: patchSpec((spec) => moreMemoryPatch(spec)),
  },
  {
    cause: 'SpaceLow',
    reasons: ['SpaceLow'],
    summary: ({ subject }) => `${subject} may soon reject writes: the database is close to its quota.`,
    command: patchSpec(moreSpacePatch),
  },
  {
    cause: 'SpaceExhausted',
    reasons: ['VolumeFull', 'VolumeFilling', 'SpaceExhausted', 'WritesRefused'],
    command: patchSpec(moreSpacePatch),
  },
  { cause: 'NoSpaceForRestore', reasons: ['RestoreLacksRoom'], command: expandVolumesForRestore },
  {
    cause: 'DiskSlow',
    reasons: ['DiskSlow'],
    summary: ({ subject }) => `${subject} may respond slowly: disk write latency is high.`,
    command: describeNode,
  },
  {
    cause: 'HeartbeatsLate',
    reasons: ['HeartbeatsLate'],
    summary: ({ subject }) => `${subject} may lose leadership: etcd sends heartbeats late.`,
  },
  {
    cause: 'PeersUnreachable',
    reasons: ['PeersUnreachable', 'OwnNameUnpublished', 'PeerNotAnswering'],
    advice:
      "If this persists, check the DNS names of the members: their domain is set by the operator's --cluster-domain flag (clusterDomain in the chart values).",
  },
  { cause: 'NodeLost', reasons: ['NodeLost'], command: replaceMemberOr(describeNode) },
  { cause: 'EtcdCrashing', reasons: ['EtcdFails'], command: showPreviousLog },
  { cause: 'EtcdHung', reasons: ['EtcdHangs'], command: restartHangingPods },
  {
    cause: 'AgentsNotResponding',
    reasons: ['AgentsSilent'],
    command: runOnPod('logs', `-c ${AGENT_CONTAINER}`),
  },
  { cause: 'OperatorDown', reasons: ['OperatorSilent'], command: startOrInspectOperator },
  { cause: 'VersionHasKnownBugs', reasons: ['KnownBugs'], command: upgradeToTestedPatch },
  { cause: 'UpgradeUnsupported', reasons: ['StepNotSupported'], command: runPlugin('upgrade', '--plan') },
  { cause: 'Paused', reasons: ['Paused'], command: patchSpec(() => ({ pause: false })) },
  { cause: 'Hibernating', reasons: ['Hibernating'], command: resumeFromHibernation },
  {
    cause: 'CertificateExpiry',
    reasons: ['CertificateExpiring', 'CertificateExpired'],
    command: renewCertificate,
  },
  { cause: 'SecretsForbidden', reasons: ['SecretsForbidden'], command: grantSecretsAccess },
  {
    cause: 'SpecInvalid',
    reasons: [
      'SpecInvalid',
      'VersionUnsupported',
      'RepositoryInvalid',
      'OptionsInvalid',
      'PasswordUnusable',
      'SigningKeyUnusable',
    ],
    command: runOnCluster('edit'),
  },
  {
    cause: 'BackupFailing',
    reasons: ['BackupLate', 'BackupRetried', 'BackupFailed', 'ArchiveInterrupted'],
    command: describeBackups,
  },
  {
    cause: 'JobFailed',
    reasons: ['JobFailed'],
    command: ({ programs }, { object }) => `${programs.kubectl} logs ${object}`,
  },
  {
    cause: 'CaNotLoaded',
    reasons: ['CaNotLoaded'],
    command: ({ programs }, { object }) => `${programs.kubectl} logs ${object} -c agent`,
  },
  { cause: 'RollbackHeld', reasons: ['RollbackHeld'], command: runPlugin('status') },
  { cause: 'HistoryGrowing', reasons: ['HistoryGrowing'], command: patchSpec(() => COMPACTION_PATCH) },
  { cause: 'Superseded', reasons: ['TakenOver'], command: runPlugin('backups') },
  { cause: 'PredecessorFound', reasons: ['PredecessorBackups'], command: restorePredecessor },
  {
    cause: 'MembersUnavailable',
    reasons: [
      'EtcdHangs',
      'VotersUnhealthy',
      'MembersBusy',
      'NoMemberServes',
      'NotAsWanted',
      'VolumeUnheard',
    ],
    command: WATCH_STATUS,
  },
] as const satisfies readonly QuorateRow[];
