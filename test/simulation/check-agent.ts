/** Checks an agent's calls, confirmations and reported status (invariants 5, 6, 11 and 12). */
import { CONFIRMED_KINDS, isSameDecision } from '../../src/model/agent-decision.ts';
import { reportViolation } from './invariant.ts';
import type { FactOf, World } from './world.ts';

/** An observation takes up to 3 s. Deciding and starting the action take almost no time. */
export const VIEW_AGE_MS_MAX = 5_000;
/** A leaving member transfers leadership to a remaining voter. Only a partition or a crash makes it do so again. */
const LEADER_TRANSFERS_MAX = 8;

/** Checks that the agent reads the member list again between two calls, and so never repeats a call blindly. */
export function checkCall({ agent, call, evidence }: FactOf<'called'>): void {
  if (evidence.observation === agent.lastCallObservation) {
    reportViolation('quorumKept', `${evidence.who} made a second call (${call.kind}) after one observation`);
  }
  agent.lastCallObservation = evidence.observation;
  if (call.kind === 'move-leader') {
    agent.leaderTransfers += 1;
    if (agent.leaderTransfers > LEADER_TRANSFERS_MAX) {
      reportViolation(
        'converges',
        `${evidence.who} moved the leader ${agent.leaderTransfers} times during shutdown`,
      );
    }
  }
}

/**
 * Checks that an action that destroys data or claims a role was confirmed by a second observation, and that no agent
 * acts on an observation from before a pause (F66).
 */
export function checkAction(world: World, { agent, grounds, isHook }: FactOf<'acted'>): void {
  const { who, reason, askedAtMs } = grounds;
  const ageMs = world.nowMs - askedAtMs;
  if (ageMs > VIEW_AGE_MS_MAX) {
    reportViolation('noLastCopyLost', `${who} acted (${reason}) on an observation that is ${ageMs} ms old`);
  }
  const { decision, decisionBefore: before } = agent;
  if (isHook || decision === undefined || !CONFIRMED_KINDS.has(decision.kind)) {
    return;
  }
  if (before === undefined || !isSameDecision(before, decision)) {
    reportViolation('noLastCopyLost', `${who} applied ${decision.kind} without a second observation`);
  }
}

/** Checks that a member that is reported as serving is running, is a voter and has a leader. */
export function checkDecision({ view, decision, agent }: FactOf<'decided'>): void {
  if (decision.kind === 'settled') {
    const { etcd } = view;
    const isVoting = etcd.kind === 'running' && !etcd.status.isLearner && etcd.status.leaderId !== null;
    if (!isVoting) {
      reportViolation('statusObserved', `m${agent.pod.ordinal} wrongly reports that it serves`);
    }
  }
}
