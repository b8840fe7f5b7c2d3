/**
 * Every reason of an Event about a cluster, with its type and its meaning. They are few, so that people can know
 * them.
 */
type EventMeaning = {
  readonly type: 'Normal' | 'Warning';
  /** A sentence. */
  readonly meaning: string;
};

export const EVENT_REASONS = {
  PhaseChanged: { type: 'Normal', meaning: 'The phase has changed.' },
  ClusterFailed: { type: 'Warning', meaning: 'The cluster cannot go on until a human acts.' },
  QuorumLost: { type: 'Warning', meaning: 'No quorum of the voters answers, so nothing can be written.' },
  LeaderChanged: { type: 'Normal', meaning: 'Another member leads now.' },
  MemberJoined: { type: 'Normal', meaning: 'A member was added to the member list.' },
  MemberPromoted: { type: 'Normal', meaning: 'A learner has become a voter.' },
  MemberLeft: { type: 'Normal', meaning: 'A member was removed from the member list.' },
  MemberNeedsHuman: { type: 'Warning', meaning: 'The agent of a member waits for a human.' },
  MemberGivesUp: {
    type: 'Warning',
    meaning: 'An agent sets data aside or removes a member that did not leave by itself.',
  },
  MemberWarns: {
    type: 'Warning',
    meaning:
      'A member serves, but its database is close to its quota, its disk is slow, or its heartbeats are late.',
  },
  ScalingStarted: { type: 'Normal', meaning: 'The size in the spec has changed.' },
  ScalingHeld: { type: 'Warning', meaning: 'The cluster does not shrink, since that would not be safe now.' },
  ScalingFinished: { type: 'Normal', meaning: 'The cluster has the wanted size.' },
  ObjectRefused: {
    type: 'Warning',
    meaning: 'Kubernetes refuses an object of the cluster: a quota, a policy or a missing right.',
  },
  NameTaken: {
    type: 'Warning',
    meaning: 'An object that the cluster needs exists already and belongs to somebody else.',
  },
  BackupLate: { type: 'Warning', meaning: 'A backup that was due is missing, or could not be restored.' },
  PredecessorBackups: {
    type: 'Warning',
    meaning:
      'The store has backups of an earlier cluster of this name, and this cluster was not restored from them.',
  },
  VolumeGivenUp: {
    type: 'Warning',
    meaning: 'A local volume was lost with its node, so that its member gets another one.',
  },
  ClusterRolledBack: {
    type: 'Warning',
    meaning: 'The volumes of all members were rolled back to the same entry, and they go on from there.',
  },
  WithoutBackup: {
    type: 'Warning',
    meaning: 'A backup that was to be made first was not; what waited for it went on.',
  },
  UpgradeStarted: { type: 'Normal', meaning: 'Another version is being rolled out.' },
  UpgradeBlocked: { type: 'Warning', meaning: 'The cluster cannot go from its version to the wanted one.' },
  UpgradeFinished: { type: 'Normal', meaning: 'Every member runs the version that was rolled out.' },
  VersionHasKnownBugs: {
    type: 'Warning',
    meaning: 'The version has a serious bug that a newer patch fixes.',
  },
  TLSUnderWay: { type: 'Normal', meaning: 'Members change to TLS, or back to plain text, in steps.' },
  Encrypted: { type: 'Normal', meaning: 'Every member uses TLS as the spec asks.' },
  ReplacingAuthority: { type: 'Normal', meaning: 'The CA is being replaced.' },
  SecretsForbidden: { type: 'Warning', meaning: 'The operator has no access to Secrets in the namespace.' },
  SecretMissing: {
    type: 'Warning',
    meaning: 'A Secret that the spec names is missing, or lacks a key.',
  },
  CertificateUnusable: {
    type: 'Warning',
    meaning: 'A given certificate cannot be used; members keep the one they have.',
  },
  IssuerUnavailable: {
    type: 'Warning',
    meaning: 'The issuer cannot be used: cert-manager is not installed, or refuses the request.',
  },
  CertificateExpiring: {
    type: 'Warning',
    meaning: 'A certificate expires in less than 30, 7 or 1 days and was not renewed.',
  },
  CertificateExpired: { type: 'Warning', meaning: 'A certificate has expired and is no longer accepted.' },
  AuthEnabled: { type: 'Normal', meaning: 'From now on etcd asks clients who they are.' },
  AuthDisabled: { type: 'Warning', meaning: 'From now on etcd does not ask clients who they are.' },
  AuthChanged: {
    type: 'Normal',
    meaning: 'Users or roles of etcd were changed as declared; the message names them.',
  },
  PasswordUnusable: { type: 'Warning', meaning: 'A Secret has a password that etcd cannot use.' },
} as const satisfies Record<string, EventMeaning>;

export type EventReason = keyof typeof EVENT_REASONS;
