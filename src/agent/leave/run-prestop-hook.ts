import type { MaintenanceApi, MemberApi } from '../../adapters/etcd/member-api.ts';
import type { VolumeStore } from '../../adapters/volume/member-volume-interface.ts';
import type { Self } from '../../model/agent-observed-state.ts';
import { unknown } from '../../model/known-or-unknown-value.ts';
import type { LocalEtcd } from '../../model/local-etcd-state.ts';
import type { EtcdId } from '../../model/member.ts';
import type { VotersReport } from '../../model/member-list-query-result.ts';
import type { Volume } from '../../model/member-volume-state.ts';
import type { MigrationRecord } from '../../model/migration/migration-record.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { Log } from '../../runtime/logger.ts';
import type { MembershipCalls } from '../act/membership-calls.ts';
import type { Rules } from '../decide/decision-functions.ts';
import { leaveBudgetMs, memberListSources, staysInCluster } from '../decide/leave/decide-prestop-action.ts';
import type { LeaveRequests, LeaveVerdict, LeaveView } from '../decide/leave/prestop-decision-types.ts';
import { walOf } from '../decide/startup/volume-data-ownership.ts';
import type { KubernetesClient } from '../kubernetes/kubernetes-client-interface.ts';
import type { LocalEtcdProbe } from '../observe/local-etcd-probe.ts';
import {
  statusesOfVoters,
  surveyVoters,
  type VotersSurveyDeps,
} from '../observe/query-voters-for-membership.ts';
import { readDesiredState } from '../observe/read-desired-state.ts';
import type { PeerCheck } from './wait-for-peer-links.ts';

export type LeaveDeps = VotersSurveyDeps & {
  readonly rules: Pick<Rules, 'decideLeave' | 'isOutdated'>;
  readonly self: Self;
  readonly clock: Clock;
  readonly logger: Log;
  readonly api: KubernetesClient;
  readonly etcd: LocalEtcdProbe;
  readonly members: MemberApi;
  readonly maintenance: MaintenanceApi;
  readonly membershipCalls: MembershipCalls;
  readonly volume: Pick<VolumeStore, 'read'>;
  /** Called once a quorum has confirmed that the member is permanently removed. */
  readonly recordRemoval: (memberId: EtcdId) => Promise<void>;
  /** Returns the migration in progress. A deletion can remove the record and the permission to read it at any time. */
  readonly lastMigration?: () => MigrationRecord | undefined;
  /** Called with the first view that has a member list. */
  readonly waitForPeers?: (view: LeaveView, signal: AbortSignal) => Promise<PeerCheck>;
  /** Called with each answer of the Kubernetes API, before the hook acts on it. */
  readonly onIntent?: (intent: LeaveView['intent']) => void;
  /** The Pod's termination grace period. */
  readonly graceMs: number;
};

/** The polling interval while another member leaves first or there is no quorum. */
const POLL_MS = 20;
const POLL_MS_MAX = 100;
const RETRY_AFTER_REJECTION_MS = 500;

/** Runs the preStop hook: removes the member permanently, transfers leadership, or stays. Returns the verdict. */
export async function runPreStopHook(deps: LeaveDeps, signal: AbortSignal): Promise<LeaveVerdict> {
  const budgetMs = leaveBudgetMs(deps.graceMs);
  return deps.clock.bounded(budgetMs, signal, (bounded) => leaveWithin(deps, budgetMs, bounded));
}

async function leaveWithin(deps: LeaveDeps, budgetMs: number, bounded: AbortSignal): Promise<LeaveVerdict> {
  const calledAtMs = deps.clock.nowMs();
  let lastReport = '';
  const deadlineMs = calledAtMs + budgetMs;
  let state: HookState = {
    calledAtMs,
    deadlineMs,
    intent: NOT_QUERIED,
    handedOver: false,
    leavingSinceMs: null,
  };

  for (let pauseMs = POLL_MS; ; pauseMs = Math.min(pauseMs * 2, POLL_MS_MAX)) {
    const { view, askedAtMs } = await observeWhenPeersConnect(deps, state, bounded);
    state = stateAfter(state, view);
    const verdict = deps.rules.decideLeave(view);

    if (deps.rules.isOutdated(askedAtMs, deps.clock.nowMs())) {
      deps.logger.warn(
        { verdict: verdict.kind },
        'the agent stalled after observing the cluster, so its decision may be outdated; observing again',
      );
      continue;
    }
    const report = `${verdict.kind}: ${verdict.message}`;
    if (report !== lastReport) {
      deps.logger.info({ verdict: verdict.kind, reason: verdict.reason }, verdict.message);
      lastReport = report;
    }

    switch (verdict.kind) {
      case 'stay':
        return verdict;
      case 'already-gone':
        // The caller that removed the member may have received no response, and so may not have flushed the change.
        await deps.members.flushChanges(verdict.leaderUrl, bounded);
        await tryRecordRemoval(deps, verdict.memberId);
        return verdict;
      case 'look-again':
        await deps.clock.pause(pauseMs, bounded);
        break;
      case 'move-leader': {
        state = { ...state, handedOver: true };
        const outcome = await deps.membershipCalls.count('MoveLeader', { target: verdict.target }, () =>
          deps.members.moveLeader(verdict.leaderUrl, verdict.target, bounded),
        );
        if (outcome.kind !== 'done') {
          await deps.clock.pause(pauseMs, bounded);
        }
        break;
      }
      case 'leave': {
        const { memberId } = verdict;
        state = { ...state, leavingSinceMs: state.leavingSinceMs ?? deps.clock.nowMs() };
        const outcome = await deps.membershipCalls.count('MemberRemove', { memberId }, () =>
          deps.members.remove(verdict.voterUrl, memberId, bounded),
        );
        if (outcome.kind === 'done') {
          await tryRecordRemoval(deps, memberId);
          return verdict;
        }
        // etcd rejects the removal until its peer connections are 5 s old, so retrying sooner does not help.
        await deps.clock.pause(outcome.kind === 'refused' ? RETRY_AFTER_REJECTION_MS : pauseMs, bounded);
        break;
      }
    }
  }
}

/** The state that one call of the hook keeps between observations. */
type HookState = LeaveRequests &
  Pick<LeaveView, 'calledAtMs' | 'deadlineMs' | 'intent' | 'isNamespaceDeleting' | 'failedCallers'> & {
    readonly hasCheckedPeers?: boolean;
  };

function stateAfter(
  state: HookState,
  { calledAtMs, intent, voters, isNamespaceDeleting, failedCallers }: LeaveView,
): HookState {
  const hasCheckedPeers = state.hasCheckedPeers || (intent.known && voters.kind === 'linearizable');
  return {
    ...state,
    calledAtMs,
    intent,
    hasCheckedPeers,
    failedCallers,
    isNamespaceDeleting: isNamespaceDeleting === true,
  };
}

async function observeWhenPeersConnect(
  deps: LeaveDeps,
  state: HookState,
  signal: AbortSignal,
): Promise<{ readonly view: LeaveView; readonly askedAtMs: number }> {
  const askedAtMs = deps.clock.nowMs();
  const observed = await buildLeaveView(deps, state, signal);
  const check = state.hasCheckedPeers ? undefined : await deps.waitForPeers?.(observed, signal);
  const view = { ...observed, failedCallers: check?.failedCallers ?? state.failedCallers };
  // The search for a new leader counts from the end of the wait.
  return check?.hasWaited
    ? observeWhenPeersConnect(deps, { ...stateAfter(state, view), calledAtMs: deps.clock.nowMs() }, signal)
    : { view, askedAtMs };
}

const NOT_QUERIED = unknown('the Kubernetes API was not queried');

/**
 * Records the removal, and only logs a failure. The member is removed either way; without the record, the next start
 * has to detect the removal.
 */
async function tryRecordRemoval(deps: LeaveDeps, memberId: EtcdId): Promise<void> {
  try {
    await deps.recordRemoval(memberId);
  } catch (error) {
    deps.logger.warn(
      { err: error, memberId },
      `failed to record the member's removal on the volume: ${errorText(error)}`,
    );
  }
}

async function buildLeaveView(deps: LeaveDeps, state: HookState, signal: AbortSignal): Promise<LeaveView> {
  // Query both in parallel, so that an unresponsive API does not make the voters' responses too old to act on.
  const pendingIntent = readDesiredState(deps, signal);
  void pendingIntent.then(deps.onIntent);
  const migration = deps.lastMigration?.();
  const [intent, observed, namespace] = await Promise.all([
    pendingIntent,
    observeCluster(deps, pendingIntent, { isLeaving: state.leavingSinceMs !== null, migration }, signal),
    migration && deps.api.isNamespaceDeleting(signal),
  ]);
  return {
    ...state,
    ...observed,
    migration,
    ...(namespace?.known && state.isNamespaceDeleting !== true && { isNamespaceDeleting: namespace.value }),
    nowMs: deps.clock.nowMs(),
    self: deps.self,
    intent: intent.known || !state.intent.known ? intent : state.intent,
  };
}

type Situation = Pick<LeaveView, 'migration'> & { readonly isLeaving: boolean };

async function observeCluster(
  deps: LeaveDeps,
  intent: Promise<LeaveView['intent']>,
  situation: Situation,
  signal: AbortSignal,
): Promise<Pick<LeaveView, 'etcd' | 'volume' | 'voters' | 'raftIndexes'>> {
  const [etcd, volume] = await Promise.all([deps.etcd.observe(signal), deps.volume.read(signal)]);
  // Without a leader, the query would time out, and a member that stays has no leadership to transfer.
  const isLeaderless = etcd.kind === 'running' && etcd.status.leaderId === null;
  if (isLeaderless && situation.migration === undefined && staysInCluster(deps.self, await intent)) {
    return { etcd, volume, voters: { kind: 'unasked' }, raftIndexes: new Map() };
  }
  const voters = await queryVoters(deps, etcd, volume, situation, signal);
  return { etcd, volume, voters, raftIndexes: await raftIndexesOf(deps, voters, signal) };
}

async function queryVoters(
  deps: LeaveDeps,
  etcd: LocalEtcd,
  volume: Volume,
  { isLeaving, migration }: Situation,
  signal: AbortSignal,
): Promise<VotersReport> {
  const { ordinal } = deps.self;
  const all = memberListSources(
    ordinal,
    etcd,
    isLeaving || (migration !== undefined && etcd.kind !== 'running'),
  );
  // The source is queried only instead of the local etcd.
  const ordinals = migration !== undefined && all.length > 1 ? all.filter((other) => other !== ordinal) : all;
  const wal = walOf({ volume });
  const clusterIdOnDisk = wal?.kind === 'present' ? wal.clusterId : null;
  const clusterId = etcd.kind === 'running' ? etcd.status.clusterId : clusterIdOnDisk;
  return clusterId === null || ordinals.length === 0
    ? { kind: 'unasked' }
    : surveyVoters(deps, { ordinals, clusterId, contacts: true, migration }, signal);
}

/** Returns each responding voter's raft index, which is used to choose the next leader. */
async function raftIndexesOf(
  deps: LeaveDeps,
  voters: VotersReport,
  signal: AbortSignal,
): Promise<ReadonlyMap<EtcdId, bigint>> {
  const statuses = await statusesOfVoters(deps, voters, false, signal);
  return new Map([...statuses].map(([id, status]) => [id, status.raftIndex]));
}
