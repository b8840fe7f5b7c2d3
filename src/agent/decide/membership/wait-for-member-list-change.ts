/**
 * Keeps membership changes and first starts from overlapping. At its first start, etcd compares its configured member
 * list with the list of its peers, and exits if they differ (F25). That costs a container backoff of 10 s, and the
 * member's identity.
 *
 * Any observation can be stale by the time an agent acts. Both agents therefore announce their action in their status
 * before their last observation, so at least one of them sees the other. Changes have priority: a first start waits for
 * all joining siblings, but a joining member waits only for announced starts.
 */
import type { Decision } from '../../../model/agent-decision.ts';
import { type MemberView, waitedMs } from '../../../model/agent-observed-state.ts';
import { isStarted } from '../../../model/member.ts';
import type { ContactedMember, Quorum } from '../../../model/member-list-query-result.ts';
import { isListedAs, memberNameOf } from '../../../model/member-names-and-urls.ts';
import type { Sibling } from '../../../model/peer-pod-state.ts';
import { wait } from '../build-decisions.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';

/**
 * Returns a wait for a first start if a sibling is about to change the member list, or has changed it since the list
 * was read.
 */
export function waitForListChange(view: MemberView, quorum: Quorum): Decision | undefined {
  const isListed = listedIn(view, quorum);
  const waited = waitedMs(view, 'registered');
  const ahead = view.siblings.filter(
    (sibling) =>
      (waited < TIMEOUTS_MS.change && changesList(sibling, isListed(sibling.ordinal))) ||
      (waited < TIMEOUTS_MS.lateAgent && !isListed(sibling.ordinal) && isLate(sibling)),
  );
  return ahead.length > 0
    ? wait(
        'registered',
        'StartTurn',
        `Waiting for ${ahead.map((sibling) => memberNameOf(view.self.names, sibling.ordinal)).join(', ')} to register with the cluster before starting etcd. The member list must not change while a new member starts for the first time.`,
      )
    : undefined;
}

/** Returns whether another desired member may still register, in which case a first start must be announced. */
export function maySiblingRegister(view: MemberView, quorum: Quorum): boolean {
  const isListed = listedIn(view, quorum);
  const desiredSize = view.intent.known ? view.intent.value.replicas : Number.POSITIVE_INFINITY;
  return (
    view.siblings.some(({ ordinal }) => ordinal < desiredSize && !isListed(ordinal)) || !view.intent.known
  );
}

/** Returns a wait for a membership change if a sibling's etcd is starting, or is about to start, for the first time. */
export function waitForFirstStarts(view: MemberView, quorum: Quorum): Decision | undefined {
  const waited = waitedMs(view, 'joining');
  const starting = quorum.members.filter((member) => {
    const sibling = siblingOf(view, member);
    return (
      member.isLearner &&
      !isStarted(member) &&
      member.contact.kind !== 'answers' &&
      sibling !== undefined &&
      ((waited < TIMEOUTS_MS.start && starts(sibling)) || (waited < TIMEOUTS_MS.lateAgent && isLate(sibling)))
    );
  });
  return starting.length > 0
    ? wait(
        'joining',
        'JoinTurn',
        `Waiting for new learners to start before changing the member list: ${starting.map((member) => member.id).join(', ')}. The list must not change while a new member starts for the first time.`,
      )
    : undefined;
}

function listedIn({ self }: MemberView, { members }: Quorum): (ordinal: number) => boolean {
  return (ordinal) => members.some((member) => isListedAs(self.names, ordinal, member));
}

function siblingOf(view: MemberView, member: ContactedMember): Sibling | undefined {
  return view.siblings.find(({ ordinal }) => isListedAs(view.self.names, ordinal, member));
}

/**
 * Returns whether a sibling is changing the member list. A joining sibling that is already listed has lost its identity
 * or has just registered. A sibling that reports `registered` but is not listed registered after the list was read.
 */
function changesList({ agent }: Sibling, isListed: boolean): boolean {
  if (agent.kind !== 'answers') {
    return false;
  }
  return isListed
    ? agent.stage === 'joining' && agent.decides !== 'join-as-learner'
    : agent.stage === 'joining' || agent.stage === 'registered';
}

/** Returns whether the sibling's etcd is starting, or is about to start. */
export function starts({ agent }: Sibling): boolean {
  return agent.kind === 'answers' && (agent.decides === 'start-joined' || agent.stage === 'starting');
}

export function isLate({ agent }: Sibling): boolean {
  return agent.kind === 'silent' && agent.late === true;
}
