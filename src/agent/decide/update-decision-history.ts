import type { Decision } from '../../model/agent-decision.ts';
import {
  type DecisionHistory,
  isLocalEtcdLeader,
  type MemberView,
} from '../../model/agent-observed-state.ts';
import { type EtcdId, isStarted } from '../../model/member.ts';
import type { ContactedMember } from '../../model/member-list-query-result.ts';
import { isCorrupt, membershipKeyOf } from './data/inconsistent-data.ts';
import { failedDefragAfter, isSpaceExhausted } from './disk-space/nospace-alarm.ts';
import { isFencedAfter } from './restore/keep-etcd-stopped-for-recovery.ts';
import { startDefragAfter, startsWithoutHashes } from './startup/defrag-at-start.ts';
import { damageOf, testStartAfter } from './startup/handle-failed-etcd-starts.ts';
import { isFirstStartAfter } from './startup/wait-while-etcd-starts.ts';

/** Returns the history of an agent that has just started. */
export function emptyHistory(nowMs: number): DecisionHistory {
  return {
    stage: 'gated',
    stageSinceMs: nowMs,
    idleSinceMs: new Map(),
    hashCheck: { membershipKey: '', verdict: 'unknown', checkedAtMs: nowMs },
    isFirstStart: false,
    replacesMember: false,
    isFenced: false,
    unhashedStart: null,
    startDefrag: null,
    requestingSinceMs: null,
    leadingSinceMs: null,
    corruptSinceMs: null,
    defragmented: new Map(),
    failedDefrag: null,
    testStart: null,
    damage: null,
  };
}

/** Returns the history after `decision` was made for `view`. */
export function updateHistory(view: MemberView, decision: Decision): DecisionHistory {
  const { history } = view;
  return {
    stage: decision.stage,
    stageSinceMs: history.stage === decision.stage ? history.stageSinceMs : view.nowMs,
    idleSinceMs: idleSince(view),
    hashCheck: history.hashCheck,
    isFirstStart: isFirstStartAfter(view, decision),
    replacesMember:
      decision.reason === 'LostIdentity' || (history.replacesMember && decision.stage !== 'serving'),
    isFenced: isFencedAfter(view, decision),
    unhashedStart: unhashedStart(view, decision),
    startDefrag: startDefragAfter(view, decision),
    requestingSinceMs:
      decision.kind === 'join-as-learner' || decision.kind === 'remove-orphan'
        ? (history.requestingSinceMs ?? view.nowMs)
        : null,
    leadingSinceMs: trueSince(view, isLocalEtcdLeader(view), history.leadingSinceMs),
    // The next alarm needs its own hash comparison, even if etcd is never observed without an alarm in between.
    corruptSinceMs:
      decision.kind === 'disarm-corrupt-alarm'
        ? null
        : trueSince(view, hasCorruptAlarm(view), history.corruptSinceMs),
    defragmented:
      view.etcd.kind === 'running' && !isSpaceExhausted(view.etcd.status) ? new Map() : history.defragmented,
    failedDefrag: failedDefragAfter(view),
    testStart: testStartAfter(view, decision),
    damage: damageOf(view) ?? null,
  };
}

/** Returns the history after the action of `decision` has succeeded. */
export function recordSuccess(history: DecisionHistory, decision: Decision): DecisionHistory {
  return decision.kind === 'defragment' && decision.compactRevision !== undefined
    ? {
        ...history,
        defragmented: new Map(history.defragmented).set(decision.clientUrl, decision.compactRevision),
      }
    : history;
}

/** Returns the history after the action of `decision` has failed. */
export function recordFailure(
  { history, etcd, nowMs }: MemberView,
  decision: Decision,
  why: string,
): DecisionHistory {
  if (decision.kind !== 'defragment' || etcd.kind !== 'running') {
    return history;
  }

  const attempts = (history.failedDefrag?.attempts ?? 0) + 1;
  const inUseBytes = etcd.status.dbSizeInUseBytes;
  return {
    ...history,
    failedDefrag: { attempts, clientUrl: decision.clientUrl, why, inUseBytes, atMs: nowMs },
  };
}

function unhashedStart(view: MemberView, decision: Decision): DecisionHistory['unhashedStart'] {
  const { etcd, history, voters } = view;
  if (etcd.kind === 'at-gate') {
    return decision.kind === 'resume' && startsWithoutHashes(view) ? { membershipKey: undefined } : null;
  }
  return history.unhashedStart === null || voters.kind !== 'linearizable'
    ? history.unhashedStart
    : { membershipKey: history.unhashedStart.membershipKey ?? membershipKeyOf(voters.members) };
}

/** Returns since when a condition has been true. The value does not change while etcd is unresponsive. */
function trueSince({ etcd, nowMs }: MemberView, isTrue: boolean, sinceMs: number | null): number | null {
  if (etcd.kind === 'unresponsive') {
    return sinceMs;
  }
  return isTrue ? (sinceMs ?? nowMs) : null;
}

function hasCorruptAlarm({ etcd }: MemberView): boolean {
  return etcd.kind === 'running' && isCorrupt(etcd.status);
}

/** Returns since when each member has been idle. Without a linearizable member list, the previous values stay. */
function idleSince(view: MemberView): ReadonlyMap<EtcdId, number> {
  if (view.voters.kind !== 'linearizable') {
    return view.history.idleSinceMs;
  }
  const since = new Map<EtcdId, number>();
  for (const member of view.voters.members) {
    if (!isStarted(member) || isUnresponsive(view, member)) {
      since.set(member.id, view.history.idleSinceMs.get(member.id) ?? view.nowMs);
    }
  }
  return since;
}

/** Only the leader's agent probes the members. To any other agent, all members appear unresponsive. */
function isUnresponsive(view: MemberView, member: ContactedMember): boolean {
  return isLocalEtcdLeader(view) && member.isLearner && member.contact.kind !== 'answers';
}
