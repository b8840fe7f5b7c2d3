import type { Decision } from '../../model/decision.ts';
import { type EtcdId, isStarted } from '../../model/member.ts';
import { type History, isBesideLeader, type MemberView } from '../../model/member-view.ts';
import type { ContactedMember } from '../../model/voters-report.ts';
import { isCorrupt, membershipKeyOf } from './data/differing-data.ts';
import { startDefragAfter, startsWithoutHashes } from './startup/defrag-at-start.ts';
import { isFirstStartAfter } from './startup/starting.ts';

/** What an agent remembers when it has just started. */
export function emptyHistory(nowMs: number): History {
  return {
    stage: 'gated',
    stageSinceMs: nowMs,
    idleSinceMs: new Map(),
    hashCheck: { membershipKey: '', verdict: 'unknown', checkedAtMs: nowMs },
    isFirstStart: false,
    unhashedStart: null,
    startDefrag: null,
    registeringSinceMs: null,
    leadingSinceMs: null,
    corruptSinceMs: null,
  };
}

/** The history after `decision` was taken on `view`. */
export function remember(view: MemberView, decision: Decision): History {
  const { history } = view;
  return {
    stage: decision.stage,
    stageSinceMs: history.stage === decision.stage ? history.stageSinceMs : view.nowMs,
    idleSinceMs: idleSince(view),
    hashCheck: history.hashCheck,
    isFirstStart: isFirstStartAfter(view, decision),
    unhashedStart: unhashedStart(view, decision),
    startDefrag: startDefragAfter(view, decision),
    registeringSinceMs:
      decision.kind === 'join-as-learner' ? (history.registeringSinceMs ?? view.nowMs) : null,
    leadingSinceMs: saidSince(view, isBesideLeader(view), history.leadingSinceMs),
    // The next alarm needs hashes of its own, even if etcd is never seen without one in between.
    corruptSinceMs:
      decision.kind === 'disarm-corrupt-alarm'
        ? null
        : saidSince(view, saysCorrupt(view), history.corruptSinceMs),
  };
}

function unhashedStart(view: MemberView, decision: Decision): History['unhashedStart'] {
  const { etcd, history, voters } = view;
  if (etcd.kind === 'at-gate') {
    return decision.kind === 'resume' && startsWithoutHashes(view) ? { membershipKey: undefined } : null;
  }
  return history.unhashedStart === null || voters.kind !== 'linearizable'
    ? history.unhashedStart
    : { membershipKey: history.unhashedStart.membershipKey ?? membershipKeyOf(voters.members) };
}

/** An etcd that is too busy to answer has not said otherwise. */
function saidSince({ etcd, nowMs }: MemberView, isSaid: boolean, sinceMs: number | null): number | null {
  if (etcd.kind === 'unresponsive') {
    return sinceMs;
  }
  return isSaid ? (sinceMs ?? nowMs) : null;
}

function saysCorrupt({ etcd }: MemberView): boolean {
  return etcd.kind === 'running' && isCorrupt(etcd.status);
}

/** A list that is not at hand leaves the old sightings; one that is replaces them. */
function idleSince(view: MemberView): ReadonlyMap<EtcdId, number> {
  if (view.voters.kind !== 'linearizable') {
    return view.history.idleSinceMs;
  }
  const since = new Map<EtcdId, number>();
  for (const member of view.voters.members) {
    if (!isStarted(member) || isSilentLearner(view, member)) {
      since.set(member.id, view.history.idleSinceMs.get(member.id) ?? view.nowMs);
    }
  }
  return since;
}

/** Only beside the leader are members dialled; elsewhere all look silent. */
function isSilentLearner(view: MemberView, member: ContactedMember): boolean {
  return isBesideLeader(view) && member.isLearner && member.contact.kind !== 'answers';
}
