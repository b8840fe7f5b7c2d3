import type { MaintenanceApi, MemberApi } from '../../adapters/etcd/member-api.ts';
import type { VolumeStore } from '../../adapters/volume/volume-store.ts';
import { unknown } from '../../model/known.ts';
import type { LocalEtcd } from '../../model/local-etcd.ts';
import type { EtcdId } from '../../model/member.ts';
import type { Self } from '../../model/member-view.ts';
import type { Volume } from '../../model/volume.ts';
import type { VotersReport } from '../../model/voters-report.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { Log } from '../../runtime/logger.ts';
import type { MembershipCalls } from '../act/membership-calls.ts';
import { leaveBudgetMs } from '../decide/leave/decide-leave.ts';
import type { LeaveAsked, LeaveVerdict, LeaveView } from '../decide/leave/leave-verdict.ts';
import { whoListsMembers } from '../decide/leave/who-lists-members.ts';
import type { Rules } from '../decide/rules.ts';
import type { ClusterApi } from '../kubernetes/cluster-api.ts';
import type { LocalEtcdProbe } from '../observe/local-etcd-probe.ts';
import { readIntent } from '../observe/read-intent.ts';
import { statusesOfVoters } from '../observe/voter-statuses.ts';
import { surveyVoters, type VotersSurveyDeps } from '../observe/voters-survey.ts';

export type LeaveDeps = VotersSurveyDeps & {
  readonly rules: Pick<Rules, 'decideLeave' | 'isOutdated'>;
  readonly self: Self;
  readonly clock: Clock;
  readonly logger: Log;
  readonly api: ClusterApi;
  readonly etcd: LocalEtcdProbe;
  readonly members: MemberApi;
  readonly maintenance: MaintenanceApi;
  readonly membershipCalls: MembershipCalls;
  readonly volume: Pick<VolumeStore, 'read'>;
  /** Called once a quorum has said that the member is gone for good. */
  readonly noteRemoved: (memberId: EtcdId) => Promise<void>;
  /** The Pod's termination grace period. */
  readonly graceMs: number;
};

/** Between two looks while a sibling leaves first or a quorum is missing. */
const LOOK_AGAIN_MS = 20;
const LOOK_AGAIN_MS_MAX = 100;
const REFUSED_MS = 500;

/** The preStop hook: leaves for good, hands over leadership, or stays, and says which. */
export async function leave(deps: LeaveDeps, signal: AbortSignal): Promise<LeaveVerdict> {
  const budgetMs = leaveBudgetMs(deps.graceMs);
  return deps.clock.bounded(budgetMs, signal, (bounded) => leaveWithin(deps, budgetMs, bounded));
}

async function leaveWithin(deps: LeaveDeps, budgetMs: number, bounded: AbortSignal): Promise<LeaveVerdict> {
  const calledAtMs = deps.clock.nowMs();
  let said = '';
  const deadlineMs = calledAtMs + budgetMs;
  let memory: Memory = { calledAtMs, deadlineMs, intent: UNASKED, handedOver: false, leavingSinceMs: null };
  for (let pauseMs = LOOK_AGAIN_MS; ; pauseMs = Math.min(pauseMs * 2, LOOK_AGAIN_MS_MAX)) {
    const askedAtMs = deps.clock.nowMs();
    const view = await look(deps, memory, bounded);
    memory = { ...memory, intent: view.intent };
    const verdict = deps.rules.decideLeave(view);
    if (deps.rules.isOutdated(askedAtMs, deps.clock.nowMs())) {
      deps.logger.warn(
        { verdict: verdict.kind },
        'the agent stood still after it had looked, and looks again',
      );
      continue;
    }
    const report = `${verdict.kind}: ${verdict.message}`;
    if (report !== said) {
      deps.logger.info({ verdict: verdict.kind, reason: verdict.reason }, verdict.message);
      said = report;
    }
    switch (verdict.kind) {
      case 'stay':
        return verdict;
      case 'already-gone':
        // Whoever removed it may have had no answer, and so not have cared for that.
        await deps.members.flushChanges(verdict.leaderUrl, bounded);
        await noteSafely(deps, verdict.memberId);
        return verdict;
      case 'look-again':
        await deps.clock.pause(pauseMs, bounded);
        break;
      case 'move-leader': {
        memory = { ...memory, handedOver: true };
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
        memory = { ...memory, leavingSinceMs: memory.leavingSinceMs ?? deps.clock.nowMs() };
        const outcome = await deps.membershipCalls.count('MemberRemove', { memberId }, () =>
          deps.members.remove(verdict.voterUrl, memberId, bounded),
        );
        if (outcome.kind === 'done') {
          await noteSafely(deps, memberId);
          return verdict;
        }
        // etcd refuses until its connections are 5 s old; asking more often changes nothing.
        await deps.clock.pause(outcome.kind === 'refused' ? REFUSED_MS : pauseMs, bounded);
        break;
      }
    }
  }
}

/** What one call of the hook keeps between its looks. */
type Memory = LeaveAsked & Pick<LeaveView, 'calledAtMs' | 'deadlineMs' | 'intent'>;

const UNASKED = unknown('the API was not asked');

/** The member has left whether that can be noted or not; without the note the next start has to find it out. */
async function noteSafely(deps: LeaveDeps, memberId: EtcdId): Promise<void> {
  try {
    await deps.noteRemoved(memberId);
  } catch (error) {
    deps.logger.warn({ err: error, memberId }, `the removal could not be noted: ${errorText(error)}`);
  }
}

async function look(deps: LeaveDeps, memory: Memory, signal: AbortSignal): Promise<LeaveView> {
  // At once, so that an API which is silent does not make what the voters say too old to act on.
  const [intent, seen] = await Promise.all([
    readIntent(deps, signal),
    lookAtCluster(deps, memory.leavingSinceMs !== null, signal),
  ]);
  return {
    ...memory,
    ...seen,
    nowMs: deps.clock.nowMs(),
    self: deps.self,
    intent: intent.known || !memory.intent.known ? intent : memory.intent,
  };
}

async function lookAtCluster(
  deps: LeaveDeps,
  isLeaving: boolean,
  signal: AbortSignal,
): Promise<Pick<LeaveView, 'etcd' | 'volume' | 'voters' | 'raftIndexes'>> {
  const [etcd, volume] = await Promise.all([deps.etcd.look(signal), deps.volume.read(signal)]);
  const voters = await askVoters(deps, etcd, volume, isLeaving, signal);
  return { etcd, volume, voters, raftIndexes: await raftIndexesOf(deps, voters, signal) };
}

async function askVoters(
  deps: LeaveDeps,
  etcd: LocalEtcd,
  volume: Volume,
  isLeaving: boolean,
  signal: AbortSignal,
): Promise<VotersReport> {
  const ordinals = whoListsMembers(deps.self.ordinal, etcd, isLeaving);
  const wal = volume.kind === 'readable' ? volume.wal : undefined;
  const clusterIdOnDisk = wal?.kind === 'present' ? wal.clusterId : null;
  const clusterId = etcd.kind === 'running' ? etcd.status.clusterId : clusterIdOnDisk;
  return clusterId === null || ordinals.length === 0
    ? { kind: 'unasked' }
    : surveyVoters(deps, { ordinals, clusterId, contacts: true }, signal);
}

/** How far each voter has come, for choosing who leads next; those that do not answer are left out. */
async function raftIndexesOf(
  deps: LeaveDeps,
  voters: VotersReport,
  signal: AbortSignal,
): Promise<ReadonlyMap<EtcdId, bigint>> {
  const statuses = await statusesOfVoters(deps, voters, signal);
  return new Map([...statuses].map(([id, status]) => [id, status.raftIndex]));
}
