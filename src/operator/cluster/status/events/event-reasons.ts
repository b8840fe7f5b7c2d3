/**
 * Every reason for an Event about a cluster, with its type and meaning. The list is kept short so that users can learn
 * it.
 */
type EventMeaning = {
  readonly type: 'Normal' | 'Warning';
  /** A full sentence, for the documentation. */
  readonly meaning: string;
};

export const EVENT_REASONS = {
  PhaseChanged: { type: 'Normal', meaning: 'The phase of the cluster changed.' },
  ClusterFailed: { type: 'Warning', meaning: 'The cluster has failed and requires manual intervention.' },
  QuorumLost: { type: 'Warning', meaning: 'The cluster has lost quorum and cannot accept writes.' },
  LeaderChanged: { type: 'Normal', meaning: 'A different member became the leader.' },
  MemberJoined: { type: 'Normal', meaning: 'A member was added to the member list.' },
  MemberPromoted: { type: 'Normal', meaning: 'A learner was promoted to a voting member.' },
  MemberLeft: { type: 'Normal', meaning: 'A member was removed from the member list.' },
  MemberNeedsHuman: { type: 'Warning', meaning: 'The agent of a member requires manual intervention.' },
  MemberGivesUp: {
    type: 'Warning',
    meaning: 'An agent is quarantining data, or removing a member that did not leave on its own.',
  },
  MemberWarns: {
    type: 'Warning',
    meaning:
      'A member is serving, but its database is close to its quota, its disk is slow, or its heartbeats are late.',
  },
  ScalingStarted: { type: 'Normal', meaning: 'The size in the spec changed.' },
  ScalingHeld: { type: 'Warning', meaning: 'A scale-down is on hold because it would not be safe now.' },
  ScalingFinished: { type: 'Normal', meaning: 'The cluster reached the desired size.' },
  ObjectRefused: {
    type: 'Warning',
    meaning:
      'Kubernetes rejected an object of the cluster because of a quota, a policy or a missing RBAC permission.',
  },
  NameTaken: {
    type: 'Warning',
    meaning: 'An object that the cluster needs already exists and belongs to another owner.',
  },
  BackupLate: { type: 'Warning', meaning: 'A scheduled backup is overdue or failed its restore test.' },
  HistoryGrowing: {
    type: 'Warning',
    meaning: 'Nothing compacts the key history, which will fill the quota.',
  },
  PredecessorBackups: {
    type: 'Warning',
    meaning:
      'The backup store has backups of an earlier cluster with this name, and this cluster was not restored from them.',
  },
  TakenOver: { type: 'Warning', meaning: 'A restore with `takeOver` has replaced this cluster.' },
  VolumeGivenUp: {
    type: 'Warning',
    meaning: 'A local volume was lost with its node, and the member gets a new volume.',
  },
  VolumeReplaced: {
    type: 'Normal',
    meaning: 'A volume that does not match the spec was deleted, and the member gets a new volume.',
  },
  SourceNotLeft: {
    type: 'Warning',
    meaning:
      'A migrating cluster was deleted with the annotation `etcd.etcd.io/abandon-source`, and its members may still be listed in the source.',
  },
  ClusterRolledBack: {
    type: 'Warning',
    meaning:
      'The volumes of all members were rolled back to the same raft index, and the cluster continues from there.',
  },
  WithoutBackup: {
    type: 'Warning',
    meaning: 'An upgrade or a deletion continued although its safety backup could not be taken.',
  },
  UpgradeStarted: { type: 'Normal', meaning: 'A different etcd version is being rolled out.' },
  UpgradeBlocked: {
    type: 'Warning',
    meaning: 'The change from the current etcd version to the desired version is not supported.',
  },
  UpgradeFinished: { type: 'Normal', meaning: 'All members are running the version that was rolled out.' },
  VersionHasKnownBugs: {
    type: 'Warning',
    meaning: 'The etcd version has a serious bug that is fixed in a newer patch release.',
  },
  TLSUnderWay: { type: 'Normal', meaning: 'The members are switching to or from TLS in steps.' },
  Encrypted: { type: 'Normal', meaning: 'All members use TLS as the spec requests.' },
  ReplacingAuthority: { type: 'Normal', meaning: 'The CA is being rotated.' },
  SecretsForbidden: {
    type: 'Warning',
    meaning: 'The operator is not permitted to access Secrets in the namespace.',
  },
  SecretMissing: {
    type: 'Warning',
    meaning: 'A Secret that the spec refers to does not exist or lacks a required key.',
  },
  CertificateUnusable: {
    type: 'Warning',
    meaning: 'A user-provided certificate cannot be used. The members keep their current certificate.',
  },
  IssuerUnavailable: {
    type: 'Warning',
    meaning: 'The issuer cannot be used, because cert-manager is not installed or rejected the request.',
  },
  CertificateExpiring: {
    type: 'Warning',
    meaning: 'A certificate expires in less than 30 days, 7 days or 1 day and has not been renewed.',
  },
  CertificateExpired: { type: 'Warning', meaning: 'A certificate has expired and is no longer accepted.' },
  AuthEnabled: { type: 'Normal', meaning: 'Authentication was enabled in etcd.' },
  AuthDisabled: { type: 'Warning', meaning: 'Authentication was disabled in etcd.' },
  AuthChanged: {
    type: 'Normal',
    meaning: 'Users or roles were changed in etcd to match the spec. The message names them.',
  },
  PasswordUnusable: { type: 'Warning', meaning: 'A Secret contains a password that etcd cannot use.' },
} as const satisfies Record<string, EventMeaning>;

export type EventReason = keyof typeof EVENT_REASONS;
