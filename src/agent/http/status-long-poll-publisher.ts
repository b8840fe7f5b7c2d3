import { createHash } from 'node:crypto';
import type { Decision, DecisionKind } from '../../model/agent-decision.ts';
import type { MemberView, Self } from '../../model/agent-observed-state.ts';
import type { AgentStatus, AgentStatusMember } from '../../model/agent-status.ts';
import { loweredSettings } from '../../model/disk-space-budget.ts';
import { DEFAULT_ETCD_OPTIONS } from '../../model/etcd-options.ts';
import { formatEtcdVersion } from '../../model/etcd-version.ts';
import { type EtcdId, isStarted, type Member } from '../../model/member.ts';
import { clientUrlOf, memberNameOf, peerUrlOf } from '../../model/member-names-and-urls.ts';
import type { Volume } from '../../model/member-volume-state.ts';
import { isHistoryUncompacted } from '../../model/uncompacted-history.ts';
import { CONVERTS_MINOR } from '../../model/wal-v2-entry-scan-result.ts';
import { withAbortScope } from '../../runtime/abort-signals.ts';
import type { Clock } from '../../runtime/clock.ts';
import { isFormerMember } from '../decide/data/adopted-data.ts';
import { foreignPeerUrlOf, needsRebuild } from '../decide/data/detect-copied-volume.ts';
import { databaseAheadOf } from '../decide/data/detect-rolled-back-volume.ts';
import { isDisputed } from '../decide/data/inconsistent-data.ts';
import { provenanceOf } from '../decide/data/independent-witnesses.ts';
import { isMarkedAsRemoved } from '../decide/data/removed-member-data.ts';
import { isLogMarkedClean } from '../decide/data/wal-with-v2-entries.ts';
import { effectiveOptionsOf, quotaInputsOf } from '../decide/disk-space/check-quota-fits-volume.ts';
import { reportedFreeSpace } from '../decide/disk-space/low-disk-space-protection.ts';
import { mayBeMigrating, migrationOf } from '../decide/migration/join-source.ts';
import { downloadOf } from '../decide/restore/plan-download.ts';
import { damageOf, isDamageUndecided } from '../decide/startup/handle-failed-etcd-starts.ts';
import { awaitsAdoption, markerOf, recordOf } from '../decide/startup/volume-data-ownership.ts';

/** The maximum number of concurrent long polls. Only the operator and a few users are expected. */
const WAITERS_MAX = 32;

/** An iteration of the loop takes a few seconds at most, unless a call to the volume hangs. */
const REPORT_AGE_MS_MAX = 20_000;

/** These actions take minutes and have their own timeouts. The report says that they are running. */
const LONG_ACTIONS: ReadonlySet<string> = new Set<DecisionKind>(['defragment', 'take-restored-data']);
const LONG_ACTION_MS_MAX = 3_600_000;

/** Holds the agent's latest status, and the long polls that wait for the next one. */
export class StatusPublisher {
  readonly #clock: Clock;
  #content: StatusContent;
  #publishedAtMs: number;
  /** Built on demand, and cached until the next update. */
  #status: AgentStatus | undefined;
  readonly #certificates: () => AgentStatus['certificates'];
  readonly #waiters = new Set<() => void>();

  /** `certificates` is called for each new status, and returns the certificates mounted in the Pod. */
  constructor(self: Self, clock: Clock, certificates: () => AgentStatus['certificates'] = () => []) {
    this.#clock = clock;
    this.#publishedAtMs = clock.nowMs();
    this.#certificates = certificates;
    this.#content = initialStatus(self, clock);
    this.#status = { ...this.#content, etag: '0' };
  }

  get status(): AgentStatus {
    this.#status ??= { ...this.#content, etag: etagOf(this.#content) };
    return this.#status;
  }

  /** Why the status must not be served, if the loop has stopped publishing. */
  get staleness(): string | undefined {
    const ageMs = this.#clock.nowMs() - this.#publishedAtMs;
    return ageMs > (LONG_ACTIONS.has(this.#content.decision.kind) ? LONG_ACTION_MS_MAX : REPORT_AGE_MS_MAX)
      ? `the agent has not completed an observation for ${Math.round(ageMs / 1_000)} s; check whether its volume hangs`
      : undefined;
  }

  /** Whether `waitForChange` returns immediately, because too many requests are waiting. */
  get isFull(): boolean {
    return this.#waiters.size >= WAITERS_MAX;
  }

  /** Publishes the decision made for `view`. `sinceMs` is when the decision was first made. */
  publish(view: MemberView, decision: Decision, sinceMs: number): void {
    const etag = this.#waiters.size === 0 ? undefined : this.status.etag;
    const before = { ...this.#content, certificates: this.#certificates() };
    this.#content = statusOf(view, decision, sinceMs, before, this.#clock);
    this.#status = undefined;
    this.#publishedAtMs = this.#clock.nowMs();
    if (etag !== undefined && this.status.etag !== etag) {
      for (const notify of this.#waiters) {
        notify();
      }
      this.#waiters.clear();
    }
  }

  /** Returns the status as soon as its ETag differs from `etag`, or the current status after `waitMs`. */
  async waitForChange(etag: string, waitMs: number, signal: AbortSignal): Promise<AgentStatus> {
    if (this.status.etag !== etag || this.isFull) {
      return this.status;
    }
    await withAbortScope(signal, async (scope, stop) => {
      const notify = (): void => stop();
      this.#waiters.add(notify);
      await this.#clock.pause(waitMs, scope);
      this.#waiters.delete(notify);
    });
    return this.status;
  }
}

/** A status without its ETag. */
type StatusContent = Omit<AgentStatus, 'etag'>;

function identityOf({
  names,
  ordinal,
  podUid,
  canStopEtcd,
}: Self): Pick<
  AgentStatus,
  'name' | 'ordinal' | 'podUid' | 'peerUrl' | 'clientUrl' | 'canRestore' | 'canStopEtcd'
> {
  return {
    name: memberNameOf(names, ordinal),
    ordinal,
    podUid,
    peerUrl: peerUrlOf(names, ordinal),
    clientUrl: clientUrlOf(names, ordinal),
    canRestore: true,
    ...(canStopEtcd && { canStopEtcd }),
  };
}

function initialStatus(self: Self, clock: Clock): StatusContent {
  const now = clock.timestamp();
  return {
    observedAt: now,
    ...identityOf(self),
    decision: {
      kind: 'wait',
      reason: 'EtcdNotAsking',
      message: 'The agent has just started.',
      stage: 'gated',
      since: now,
    },
    etcd: etcdStatusOf(undefined, self),
    download: {},
    formation: null,
    replicas: null,
    volumeId: null,
    hasData: false,
    data: null,
    generation: null,
    certificates: [],
    members: [],
    ...(self.isMigrating ? { areMembersConfirmed: false } : {}),
  };
}

function statusOf(
  view: MemberView,
  decision: Decision,
  sinceMs: number,
  before: StatusContent,
  clock: Clock,
): StatusContent {
  const { kind, reason, message, stage } = decision;
  const marker = markerOf(view);
  const same =
    before.decision.kind === kind && before.decision.reason === reason && before.decision.message === message;
  const since = same ? before.decision.since : toTimestamp(sinceMs, clock);
  const record = recordOf(view);
  const room = reportedFreeSpace(view);
  const etcd = etcdStatusOf(view, view.self);
  const data = dataOf(view);

  return {
    ...identityOf(view.self),
    certificates: before.certificates,
    observedAt: clock.timestamp(),
    decision: { kind, reason, message, stage, since },
    etcd,
    ...(isUncompacted(view, etcd) ? { isUncompacted: true } : {}),
    formation: record?.phase ?? before.formation,
    replicas: view.intent.known ? view.intent.value.replicas : before.replicas,
    volumeId: marker?.volumeId ?? null,
    hasData: holdsData(view.volume),
    isEmpty: view.volume.kind === 'readable' && view.volume.wal.kind === 'none',
    data,
    ...(isRemoved(view, data) ? { isRemoved: true } : {}),
    generation: record?.generation ?? marker?.generation ?? before.generation,
    download: { ...downloadOf(view), ...(view.downloadError && { error: view.downloadError }) },
    ...logOf(view),
    ...(isDamageUndecided(view, decision) ? {} : lastEntryOf(view)),
    ...dataFaultsOf(view, decision),
    ...provenanceOf(view),
    ...(needsRebuild(view) ? { isCopy: true } : {}),
    ...migrationFactsOf(view),
    ...(room === undefined ? {} : { room }),
    ...loweredSettingsOf(view, before),
    ...(view.diskPace === undefined ? {} : { diskPace: view.diskPace }),
    members: membersOf(view) ?? before.members,
  };
}

/** A source that has lost its data does not list this member either, but then the data must count as a survivor. */
function isRemoved(view: MemberView, data: AgentStatus['data']): boolean {
  return (
    data !== null &&
    (isMarkedAsRemoved(markerOf(view), data.memberId) || isFormerMember(view, data.memberId)) &&
    migrationOf(view)?.lost === undefined
  );
}

/** Converts a monotonic time to a wall-clock timestamp. */
function toTimestamp(atMs: number, clock: Clock): string {
  return new Date(Date.parse(clock.timestamp()) - (clock.nowMs() - atMs)).toISOString();
}

/** Returns whether the volume has data. A volume with data in several directories is unreadable, but not empty. */
function holdsData(volume: Volume): boolean {
  return volume.kind === 'readable' ? volume.wal.kind !== 'none' : volume.holdsData === true;
}

function dataOf(view: MemberView): AgentStatus['data'] {
  const { volume } = view;
  if (volume.kind !== 'readable' || volume.wal.kind !== 'present') {
    return null;
  }
  const { wal } = volume;
  const marker = markerOf(view);
  return {
    clusterId: wal.clusterId,
    memberId: wal.memberId,
    generation: marker?.generation ?? null,
    maxLearners: marker?.maxLearners ?? null,
    ...(volume.hasUnmanagedAuth ? { hasUnmanagedAuth: true } : {}),
    ...(foreignPeerUrlOf(view) === undefined ? {} : { foreignPeers: volume.peers?.size ?? 0 }),
    ...(volume.peers !== undefined && awaitsAdoption(view) ? { members: [...volume.peers.keys()] } : {}),
  };
}

function logOf(view: MemberView): Pick<AgentStatus, 'log'> {
  const { log, self } = view;
  if (log.kind === 'read' && log.lastV2Index !== null) {
    return { log: 'old' };
  }
  return self.etcdVersion.minor >= CONVERTS_MINOR && isLogMarkedClean(view, markerOf(view))
    ? { log: 'clean' }
    : {};
}

function isUncompacted({ keyHistory, self }: MemberView, etcd: AgentStatus['etcd']): boolean {
  const { revision = '0', dbSizeInUseBytes: inUseBytes = 0, quotaBytes = self.quotaBytes } = etcd;
  return (
    keyHistory !== undefined &&
    isHistoryUncompacted(keyHistory, { revision: Number(revision), inUseBytes, quotaBytes })
  );
}

/** etcd keeps the settings that it was started with, even if its volume grows. */
function loweredSettingsOf(view: MemberView, before: StatusContent): Pick<AgentStatus, 'loweredSettings'> {
  const { etcdOptions = DEFAULT_ETCD_OPTIONS, etcdVersion } = view.self;
  const space = quotaInputsOf(view);
  const isFixed = view.etcd.kind !== 'at-gate' && before.etcd.state !== 'absent';
  const lowered =
    isFixed || space === undefined
      ? (before.loweredSettings ?? [])
      : loweredSettings(etcdOptions, effectiveOptionsOf(view), etcdVersion.minor);
  return lowered.length === 0 ? {} : { loweredSettings: lowered };
}

function dataFaultsOf(
  view: MemberView,
  { reason }: Decision,
): Pick<AgentStatus, 'damage' | 'rolledBackFrom' | 'databaseTerm' | 'isDisputed'> {
  const { wal, databaseTerm = -1n } = view.volume.kind === 'readable' ? view.volume : {};
  const walError = wal?.kind === 'unreadable' ? wal.why : 'the WAL is blank';
  const damage = reason === 'DataUnreadable' ? walError : damageOf(view);
  const ahead = databaseAheadOf(view);
  return {
    ...(damage !== undefined && { damage }),
    ...(ahead !== undefined && { rolledBackFrom: String(ahead) }),
    ...(ahead !== undefined && databaseTerm > 0n && { databaseTerm: String(databaseTerm) }),
    ...(view.etcd.kind === 'at-gate' && isDisputed(view) && { isDisputed: true }),
  };
}

function lastEntryOf({ logEnd }: MemberView): Pick<AgentStatus, 'lastEntry'> {
  if (logEnd === undefined) {
    return {};
  }
  return {
    lastEntry: 'unreadable' in logEnd ? logEnd : { term: String(logEnd.term), index: String(logEnd.index) },
  };
}

function etcdStatusOf(view: MemberView | undefined, self: Self): AgentStatus['etcd'] {
  const running = view?.etcd.kind === 'running' ? view.etcd.status : undefined;
  return {
    // etcd serves its status from memory, even if its disk hangs.
    state: running && view?.isDiskStalled ? 'unresponsive' : (view?.etcd.kind ?? 'absent'),
    memberId: running?.memberId ?? null,
    clusterId: running?.clusterId ?? null,
    leaderId: running?.leaderId ?? null,
    isLearner: running?.isLearner ?? false,
    version: running?.version ?? formatEtcdVersion(self.etcdVersion),
    raftTerm: String(running?.raftTerm ?? 0n),
    raftIndex: String(running?.raftIndex ?? 0n),
    raftAppliedIndex: String(running?.raftAppliedIndex ?? 0n),
    ...(running?.revision === undefined ? {} : { revision: String(running.revision) }),
    dbSizeBytes: running?.dbSizeBytes ?? 0,
    dbSizeInUseBytes: running?.dbSizeInUseBytes ?? 0,
    quotaBytes: (view && reportedFreeSpace(view)?.quotaBytes) ?? self.quotaBytes,
    errors: [...(running?.errors ?? [])],
  };
}

/**
 * Computes the ETag. Raft indexes and sizes are excluded: they change constantly, and would end every long poll on each
 * observation.
 */
function etagOf({ room: _room, diskPace: _diskPace, ...status }: StatusContent): string {
  const { raftTerm, raftIndex, raftAppliedIndex, revision, dbSizeBytes, dbSizeInUseBytes, ...etcd } =
    status.etcd;
  const stable = JSON.stringify({ ...status, observedAt: '', etcd });
  return createHash('sha256').update(stable).digest('hex').slice(0, ETAG_CHARACTERS);
}

const ETAG_CHARACTERS = 16;

// The member list in the agent's status, from which the operator decides a migration.

function membersOf(view: MemberView): AgentStatusMember[] | undefined {
  const { voters } = view;
  if (!('members' in voters)) {
    return undefined;
  }
  const leaderId = voters.kind === 'linearizable' ? voters.leader?.id : undefined;
  return voters.members.map((member) => ({
    id: member.id,
    name: member.name,
    peerUrl: member.peerUrls[0] ?? '',
    clientUrl: member.clientUrls[0] ?? '',
    role: roleOf(member, leaderId),
    ...(isConfirmed(view) ? { responds: member.contact.kind === 'answers' } : {}),
  }));
}

function roleOf(member: Member, leaderId: EtcdId | undefined): AgentStatusMember['role'] {
  if (!isStarted(member)) {
    return 'Unstarted';
  }
  if (member.isLearner) {
    return 'Learner';
  }
  return member.id === leaderId ? 'Leader' : 'Voter';
}

function migrationFactsOf(view: MemberView): Pick<AgentStatus, 'source' | 'areMembersConfirmed'> {
  return {
    ...(view.source && { source: { endpoints: migrationOf(view)?.endpoints ?? [], report: view.source } }),
    ...((view.self.isMigrating || mayBeMigrating(view)) && { areMembersConfirmed: isConfirmed(view) }),
  };
}

/** Without the record, the agent cannot mark the members of the source. */
function isConfirmed(view: MemberView): boolean {
  return view.voters.kind === 'linearizable' && migrationOf(view) !== undefined;
}
