import type {
  ClusterConditionType,
  EtcdClusterStatus,
  MemberStatus,
} from '../../../../api/types/cluster-status.ts';
import type { Condition } from '../../../../api/types/kubernetes.ts';
import { isLearner } from '../../../../cluster/members/last-known-member-list.ts';
import { findCondition } from '../../../../cluster/status-conditions.ts';
import type { AuthChange } from '../../../../model/etcd-auth.ts';
import {
  isAgentWarningReason,
  isDestructiveReason,
  needsManualIntervention,
} from '../../../../resources/diagnosis/classify-agent-reasons.ts';
import { EVENT_REASONS, type EventReason } from './event-reasons.ts';

/** An Event to record about the cluster. */
export type ClusterEvent = {
  readonly type: 'Normal' | 'Warning';
  readonly reason: EventReason;
  readonly message: string;
};

type Transition = { readonly before: EtcdClusterStatus | undefined; readonly after: EtcdClusterStatus };

/**
 * Returns the Events for the transition between two statuses. Record them only after `after` has been written, or they
 * would be reported twice. Changes to messages or counters alone produce no Event, and neither do the intermediate
 * steps of a joining member.
 */
export function clusterEvents(
  before: EtcdClusterStatus | undefined,
  after: EtcdClusterStatus,
): readonly ClusterEvent[] {
  const sources = [
    sizeEvents,
    versionEvents,
    membershipEvents,
    leaderEvents,
    conditionEvents,
    tlsEvents,
    phaseEvents,
  ];
  return sources.flatMap((eventsOf) => eventsOf({ before, after }));
}

function sizeEvents({ before, after }: Transition): readonly ClusterEvent[] {
  return before?.size === undefined || before.size === after.size
    ? []
    : [event('ScalingStarted', `Desired size changed from ${before.size} to ${after.size}.`)];
}

function versionEvents({ before, after }: Transition): readonly ClusterEvent[] {
  const { version, targetVersion } = after;
  const isStarted = before?.targetVersion !== undefined && before.targetVersion !== targetVersion;
  const isFinished = before?.version !== undefined && before.version !== version && version === targetVersion;
  const change = `Changing the etcd version from ${before?.targetVersion} to ${targetVersion}.`;
  return [
    ...(isStarted ? [event('UpgradeStarted', change)] : []),
    ...(isFinished ? [event('UpgradeFinished', `All members are running etcd ${version}.`)] : []),
  ];
}

/**
 * Returns the Events about members. Returns none without a previous status, because every member would appear to be
 * new.
 */
function membershipEvents({ before, after }: Transition): readonly ClusterEvent[] {
  if (before?.members === undefined) {
    return [];
  }
  const rows = after.members ?? [];
  // Entries from before the cluster had an ID describe its seed. Entries of another cluster were never members of this
  // one.
  const isSameCluster = before.clusterID !== undefined && before.clusterID === after.clusterID;
  return [
    ...before.members
      .filter((row) => isSameCluster && row.id !== undefined && !isListedIn(rows, row))
      .map(({ id, name }) => event('MemberLeft', `Member ${id} (${name}) was removed from the member list.`)),
    ...rows.flatMap((row) => memberEvents(before.members ?? [], row)),
    ...joinEvents(isSameCluster ? before.members : [], rows, after.clusterID),
  ];
}

function isListedIn(list: readonly MemberStatus[], { id }: MemberStatus): boolean {
  return list.some((row) => row.id === id);
}

/**
 * Returns the MemberJoined Events. Returns none while the cluster is forming: an operator that starts at that point
 * cannot know whether the entries in the status are old or new, and would report the seed twice.
 */
function joinEvents(
  before: readonly MemberStatus[],
  rows: readonly MemberStatus[],
  clusterID: string | undefined,
): readonly ClusterEvent[] {
  return rows
    .filter((row) => clusterID !== undefined && row.id !== undefined && !isListedIn(before, row))
    .map(({ id, name, role }) =>
      event(
        'MemberJoined',
        `Member ${id} (${name}) was added to the member list${role === undefined ? '' : ` with role ${role}`}.`,
      ),
    );
}

function memberEvents(before: readonly MemberStatus[], row: MemberStatus): readonly ClusterEvent[] {
  const { id, name, reason } = row;
  const last = id === undefined ? undefined : before.find((each) => each.id === id);
  const lastReason = before.find((each) => each.name === name)?.reason;
  const detail = `${name}: ${reason}: ${row.message ?? ''}`;
  const isChanged = reason !== undefined && reason !== lastReason;
  return [
    ...(isLearner(last) && isVoting(row)
      ? [event('MemberPromoted', `Member ${id} (${name}) was promoted to a voting member.`)]
      : []),
    ...(isChanged && needsManualIntervention(reason) ? [event('MemberNeedsHuman', detail)] : []),
    ...(isChanged && isDestructiveReason(reason) ? [event('MemberGivesUp', detail)] : []),
    ...(isChanged && isAgentWarningReason(reason) ? [event('MemberWarns', detail)] : []),
  ];
}

function isVoting({ role }: MemberStatus): boolean {
  return role === 'Voter' || role === 'Leader';
}

/**
 * Returns the LeaderChanged Event. A period without a leader produces no Event, and neither does a new cluster's first
 * leader.
 */
function leaderEvents({ before, after }: Transition): readonly ClusterEvent[] {
  const { leaderID, leader = 'a member without a Pod' } = after;
  const hadMembers = before?.members?.some(({ id }) => id !== undefined) === true;
  if (!hadMembers || leaderID === undefined || leaderID === before?.leaderID) {
    return [];
  }
  const from = before?.leaderID === undefined ? '' : ` from ${before.leader ?? before.leaderID}`;
  return [event('LeaderChanged', `Leader changed${from} to ${leader} (${leaderID}).`)];
}

/** The condition changes that are reported as Events. */
const CONDITION_EVENTS: readonly {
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
  { type: 'Superseded', is: ({ status }) => status === 'True', reason: 'TakenOver' },
  { type: 'QuorumConcentrated', is: ({ status }) => status === 'True', reason: 'SharedFailureDomain' },
  { type: 'CompactionNeeded', is: ({ status }) => status === 'True', reason: 'HistoryGrowing' },
  { type: 'UpgradeBlocked', is: ({ reason }) => reason === 'KnownBugs', reason: 'VersionHasKnownBugs' },
];

function conditionEvents({ before, after }: Transition): readonly ClusterEvent[] {
  return CONDITION_EVENTS.flatMap(({ type, is, reason }) => {
    const now = findCondition(after, type);
    const last = findCondition(before, type);
    return now !== undefined && is(now) && (last === undefined || !is(last))
      ? [event(reason, now.message)]
      : [];
  });
}

/** Reasons of the TLSReady condition that are reported as Events with the same reason. */
const TLS_EVENT_REASONS = [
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

/**
 * Returns the TLS Events. An expiring certificate is reported again when its message changes, at 30, 7 and 1 days left.
 */
function tlsEvents({ before, after }: Transition): readonly ClusterEvent[] {
  const [last, now] = [before, after].map((each) => findCondition(each, 'TLSReady'));
  const reason = TLS_EVENT_REASONS.find((each) => each === now?.reason);
  const isChanged =
    last?.reason !== now?.reason || (reason === 'CertificateExpiring' && last?.message !== now?.message);
  return reason === undefined || now === undefined || !isChanged ? [] : [event(reason, now.message)];
}

function phaseEvents({ before, after }: Transition): readonly ClusterEvent[] {
  const [last, now] = [before?.phase, after.phase];
  if (now === undefined || last === now) {
    return [];
  }
  if (now === 'Failed') {
    return [
      event('ClusterFailed', after.message ?? 'The cluster has failed and requires manual intervention.'),
    ];
  }
  const isAlreadyReported =
    (now === 'Scaling' && sizeEvents({ before, after }).length > 0) ||
    (now === 'Upgrading' && versionEvents({ before, after }).length > 0);
  if (isAlreadyReported) {
    return [];
  }
  if (last === 'Scaling' && (now === 'Running' || now === 'Stopped')) {
    return [event('ScalingFinished', `Scaled the cluster to size ${after.size}.`)];
  }
  return [
    event('PhaseChanged', last === undefined ? `Phase is ${now}.` : `Phase changed from ${last} to ${now}.`),
  ];
}

/** Creates an Event with the type that belongs to its reason. */
export function event(reason: EventReason, message: string): ClusterEvent {
  return { type: EVENT_REASONS[reason], reason, message };
}

/** Further names are only counted. The spec has the full list. */
const NAMES_MAX = 8;
/** The longest name that the spec allows. Users that were created outside of the operator may have longer names. */
const NAME_CHARS_MAX = 64;

/** Returns the Events for these changes. The messages contain user and role names, but never a password. */
export function authEvents(changes: readonly AuthChange[]): readonly ClusterEvent[] {
  const kinds = new Set(changes.map(({ kind }) => kind));
  const users = changes.flatMap((each) => ('user' in each ? namedChange(each.user, each) : []));
  const roles = changes.flatMap((each) =>
    'role' in each && !('user' in each) ? namedChange(each.role, each) : [],
  );
  const sentences = [...sentencesOf('Users', users), ...sentencesOf('Roles', roles)];
  return [
    ...(sentences.length === 0 ? [] : [event('AuthChanged', sentences.join(' '))]),
    ...(kinds.has('enable') ? [event('AuthEnabled', 'Authentication is enabled.')] : []),
    ...(kinds.has('disable') ? [event('AuthDisabled', 'Authentication is disabled.')] : []),
  ];
}

type NamedChange = { readonly name: string; readonly action: 'added' | 'removed' | 'changed' };

function namedChange(name: string, { kind }: AuthChange): NamedChange {
  if (kind.startsWith('add-')) {
    return { name, action: 'added' };
  }
  return { name, action: kind.startsWith('delete-') ? 'removed' : 'changed' };
}

/**
 * Summarizes the changes. An added user is not also reported as changed. A user that was removed and added again is
 * reported as changed.
 */
function sentencesOf(what: string, entries: readonly NamedChange[]): readonly string[] {
  const byName = new Map<string, NamedChange['action']>();
  for (const { name, action } of entries) {
    const before = byName.get(name);
    byName.set(name, before === 'removed' && action !== 'removed' ? 'changed' : (before ?? action));
  }
  return (['added', 'removed', 'changed'] as const).flatMap((action) => {
    const names = [...byName].filter(([, each]) => each === action).map(([name]) => name);
    return names.length === 0 ? [] : [`${what} ${action}: ${listOf(names)}.`];
  });
}

function listOf(names: readonly string[]): string {
  const named = names.slice(0, NAMES_MAX).map((name) => name.slice(0, NAME_CHARS_MAX));
  const more = names.length - named.length;
  return more === 0 ? named.join(', ') : `${named.join(', ')} and ${more} more`;
}
