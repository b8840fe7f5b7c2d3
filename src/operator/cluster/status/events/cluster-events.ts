import type {
  ClusterConditionType,
  EtcdClusterStatus,
  MemberStatus,
} from '../../../../api/types/cluster-status.ts';
import type { Condition } from '../../../../api/types/kubernetes.ts';
import { givesUp, needsHuman, warns } from '../../../../resources/diagnosis/attention.ts';
import { EVENT_REASONS, type EventReason } from './event-reasons.ts';

/** An Event to record about the cluster. */
export type ClusterEvent = {
  readonly type: 'Normal' | 'Warning';
  readonly reason: EventReason;
  readonly message: string;
};

/**
 * What happened between the last status and the next one. To be recorded only after the next one was written, or it
 * would be reported twice. Changes of messages and figures alone are no Events, nor are the steps of a member that
 * joins.
 */
export function clusterEvents(
  before: EtcdClusterStatus | undefined,
  after: EtcdClusterStatus,
): readonly ClusterEvent[] {
  return [
    ...ofSize(before, after),
    ...ofVersion(before, after),
    ...ofMembers(before, after),
    ...ofLeader(before, after),
    ...ofConditions(before, after),
    ...ofEncryption(before, after),
    ...ofPhase(before, after),
  ];
}

function ofSize(before: EtcdClusterStatus | undefined, after: EtcdClusterStatus): readonly ClusterEvent[] {
  return before?.size === undefined || before.size === after.size
    ? []
    : [event('ScalingStarted', `Size ${after.size} is wanted, after ${before.size}.`)];
}

function ofVersion(before: EtcdClusterStatus | undefined, after: EtcdClusterStatus): readonly ClusterEvent[] {
  const { version, targetVersion } = after;
  const isStarted = before?.targetVersion !== undefined && before.targetVersion !== targetVersion;
  const isFinished = before?.version !== undefined && before.version !== version && version === targetVersion;
  return [
    ...(isStarted
      ? [event('UpgradeStarted', `Rolling out ${targetVersion}, after ${before.targetVersion}.`)]
      : []),
    ...(isFinished ? [event('UpgradeFinished', `Every member runs ${version}.`)] : []),
  ];
}

/** Without a last status, every member would seem to have just joined. */
function ofMembers(before: EtcdClusterStatus | undefined, after: EtcdClusterStatus): readonly ClusterEvent[] {
  if (before?.members === undefined) {
    return [];
  }
  const rows = after.members ?? [];
  // Rows from before the cluster had an ID describe its seed; rows of another cluster never were members of this one.
  const isSameCluster = before.clusterID !== undefined && before.clusterID === after.clusterID;
  return [
    ...before.members
      .filter((row) => isSameCluster && row.id !== undefined && !isListedIn(rows, row))
      .map(({ id, name }) => event('MemberLeft', `Member ${id} (${name}) is no longer listed.`)),
    ...rows.flatMap((row) => ofMember(before.members ?? [], row)),
    ...joined(isSameCluster ? before.members : [], rows, after.clusterID),
  ];
}

function isListedIn(list: readonly MemberStatus[], { id }: MemberStatus): boolean {
  return list.some((row) => row.id === id);
}

/**
 * While a cluster is forming, nobody has joined it. An operator that starts at that moment could not tell whether the
 * rows in status are old or new, and would report the seed twice.
 */
function joined(
  before: readonly MemberStatus[],
  rows: readonly MemberStatus[],
  clusterID: string | undefined,
): readonly ClusterEvent[] {
  return rows
    .filter((row) => clusterID !== undefined && row.id !== undefined && !isListedIn(before, row))
    .map(({ id, name, role }) =>
      event('MemberJoined', `Member ${id} (${name}) is listed now${role === undefined ? '' : `: ${role}`}.`),
    );
}

function ofMember(before: readonly MemberStatus[], row: MemberStatus): readonly ClusterEvent[] {
  const { id, name, reason } = row;
  const last = id === undefined ? undefined : before.find((each) => each.id === id);
  const lastReason = before.find((each) => each.name === name)?.reason;
  const said = `${name}: ${reason}: ${row.message ?? ''}`;
  const isNews = reason !== undefined && reason !== lastReason;
  return [
    ...(isLearning(last) && isVoting(row)
      ? [event('MemberPromoted', `Member ${id} (${name}) votes now.`)]
      : []),
    ...(isNews && needsHuman(reason) ? [event('MemberNeedsHuman', said)] : []),
    ...(isNews && givesUp(reason) ? [event('MemberGivesUp', said)] : []),
    ...(isNews && warns(reason) ? [event('MemberWarns', said)] : []),
  ];
}

function isLearning(row: MemberStatus | undefined): boolean {
  return row?.role === 'Learner' || row?.role === 'Unstarted';
}

function isVoting({ role }: MemberStatus): boolean {
  return role === 'Voter' || role === 'Leader';
}

/** A moment without a leader is no Event, nor is the first leader of a new cluster. */
function ofLeader(before: EtcdClusterStatus | undefined, after: EtcdClusterStatus): readonly ClusterEvent[] {
  const { leaderID, leader = 'a member without a Pod' } = after;
  const hadMembers = before?.members?.some(({ id }) => id !== undefined) === true;
  if (!hadMembers || leaderID === undefined || leaderID === before?.leaderID) {
    return [];
  }
  const predecessor = before?.leaderID === undefined ? '' : `, after ${before.leader ?? before.leaderID}`;
  return [event('LeaderChanged', `${leader} (${leaderID}) leads${predecessor}.`)];
}

/** Conditions whose change is reported as an Event. */
const TELLING: readonly {
  readonly type: ClusterConditionType;
  readonly is: (condition: Condition) => boolean;
  readonly reason: EventReason;
}[] = [
  { type: 'QuorumLost', is: ({ status }) => status === 'True', reason: 'QuorumLost' },
  { type: 'Progressing', is: ({ reason }) => reason === 'ScaleInUnsafe', reason: 'ScalingHeld' },
  { type: 'Progressing', is: ({ reason }) => reason === 'ObjectRefused', reason: 'ObjectRefused' },
  { type: 'Progressing', is: ({ reason }) => reason === 'NameTaken', reason: 'NameTaken' },
  { type: 'AuthReady', is: ({ reason }) => reason === 'SecretMissing', reason: 'SecretMissing' },
  { type: 'AuthReady', is: ({ reason }) => reason === 'PasswordUnusable', reason: 'PasswordUnusable' },
  { type: 'UpgradeBlocked', is: ({ status }) => status === 'True', reason: 'UpgradeBlocked' },
  { type: 'BackupReady', is: ({ status }) => status === 'False', reason: 'BackupLate' },
  { type: 'PredecessorFound', is: ({ status }) => status === 'True', reason: 'PredecessorBackups' },
  { type: 'UpgradeBlocked', is: ({ reason }) => reason === 'KnownBugs', reason: 'VersionHasKnownBugs' },
];

function ofConditions(
  before: EtcdClusterStatus | undefined,
  after: EtcdClusterStatus,
): readonly ClusterEvent[] {
  return TELLING.flatMap(({ type, is, reason }) => {
    const now = after.conditions?.find((condition) => condition.type === type);
    const last = before?.conditions?.find((condition) => condition.type === type);
    return now !== undefined && is(now) && (last === undefined || !is(last))
      ? [event(reason, now.message)]
      : [];
  });
}

/** Reasons of the condition TLSReady that are reported as Events with the same reason. */
const TOLD_OF_TLS = [
  'TLSUnderWay',
  'Encrypted',
  'ReplacingAuthority',
  'SecretsForbidden',
  'SecretMissing',
  'CertificateUnusable',
  'IssuerUnavailable',
  'CertificateExpiring',
  'CertificateExpired',
] as const satisfies readonly EventReason[];

/** An expiring certificate is reported again when its message changes, with 30, 7 and 1 days left. */
function ofEncryption(
  before: EtcdClusterStatus | undefined,
  after: EtcdClusterStatus,
): readonly ClusterEvent[] {
  const [last, now] = [before, after].map((each) =>
    each?.conditions?.find(({ type }) => type === 'TLSReady'),
  );
  const reason = TOLD_OF_TLS.find((each) => each === now?.reason);
  const isNews =
    last?.reason !== now?.reason || (reason === 'CertificateExpiring' && last?.message !== now?.message);
  return reason === undefined || now === undefined || !isNews ? [] : [event(reason, now.message)];
}

function ofPhase(before: EtcdClusterStatus | undefined, after: EtcdClusterStatus): readonly ClusterEvent[] {
  const [last, now] = [before?.phase, after.phase];
  if (now === undefined || last === now) {
    return [];
  }
  if (now === 'Failed') {
    return [event('ClusterFailed', after.message ?? 'The cluster cannot go on.')];
  }
  const isSaid =
    (now === 'Scaling' && ofSize(before, after).length > 0) ||
    (now === 'Upgrading' && ofVersion(before, after).length > 0);
  if (isSaid) {
    return [];
  }
  if (last === 'Scaling' && (now === 'Running' || now === 'Stopped')) {
    return [event('ScalingFinished', `The cluster has size ${after.size}.`)];
  }
  return [event('PhaseChanged', last === undefined ? `${now}.` : `${last}, now ${now}.`)];
}

/** An Event, with the type that belongs to its reason. */
export function event(reason: EventReason, message: string): ClusterEvent {
  return { type: EVENT_REASONS[reason].type, reason, message };
}
