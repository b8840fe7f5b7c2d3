/**
 * Delays the restart of a voter while the other voters depend on it to reach each other, and finds those that can lead
 * them afterward.
 */

import type { Self } from '../../model/agent-observed-state.ts';
import { isOwnPodStaying } from '../../model/agent-observed-state.ts';
import { votersOf } from '../../model/member.ts';
import { memberNameOf, ordinalOfMember } from '../../model/member-names-and-urls.ts';
import { findUnconnectedPair } from '../../model/peer-links.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { Log } from '../../runtime/logger.ts';
import type { LeaveView } from '../decide/leave/prestop-decision-types.ts';
import type { LinkedVoter, SiblingSurveyDeps } from '../observe/query-other-pods.ts';
import { queryLinks } from '../observe/query-other-pods.ts';

export type PeerLinksDeps = SiblingSurveyDeps & {
  readonly self: Self;
  readonly clock: Clock;
  readonly logger: Log;
};

/** A wait outdates the view. */
export type PeerCheck = Pick<LeaveView, 'failedCallers'> & { readonly hasWaited: boolean };

type OtherVoters = {
  readonly ordinals: readonly number[];
  readonly linked: readonly LinkedVoter[];
  readonly stopping: readonly number[];
};

/** DNS caches usually keep an old address for 30 s. */
const WAIT_MS_MAX = 40_000;
const POLL_MS = 250;

/** Waits for at most two thirds of the hook's time. */
export async function waitForPeerLinks(
  deps: PeerLinksDeps,
  view: LeaveView,
  signal: AbortSignal,
): Promise<PeerCheck> {
  const { self, clock, logger } = deps;
  const { intent, etcd, voters, calledAtMs, deadlineMs } = view;
  if (
    !intent.known ||
    voters.kind !== 'linearizable' ||
    isOwnPodStaying(intent.value, self) ||
    intent.value.statefulSetDeleting
  ) {
    return { hasWaited: false };
  }

  const ordinals = votersOf(voters.members)
    .flatMap((member) => ordinalOfMember(self.names, member) ?? [])
    .filter((ordinal) => ordinal < intent.value.replicas);
  const others = ordinals.filter((ordinal) => ordinal !== self.ordinal);
  const restarts = ordinals.includes(self.ordinal);
  const leads = etcd.kind === 'running' && etcd.status.leaderId === etcd.status.memberId;
  if (others.length < 2 || !(restarts || leads)) {
    return { hasWaited: false };
  }

  let found = await queryOthers(deps, others, signal);
  const pair = restarts ? findUnconnectedPair(found.linked) : undefined;
  if (pair === undefined) {
    const failedCallers = leads ? await countFailedCallers(deps, found, signal) : undefined;
    return { hasWaited: false, failedCallers };
  }

  logger.info(
    { reason: 'PeersUnreachable' },
    `Waiting for ${pair} to connect to each other before this member stops.`,
  );
  const untilMs = calledAtMs + Math.min(WAIT_MS_MAX, ((deadlineMs - calledAtMs) * 2) / 3);
  do {
    await clock.pause(POLL_MS, signal);
    found = await queryOthers(deps, others, signal);
  } while (clock.nowMs() < untilMs && !signal.aborted && findUnconnectedPair(found.linked) !== undefined);
  return { hasWaited: true, failedCallers: await countFailedCallers(deps, found, signal) };
}

async function queryOthers(
  deps: PeerLinksDeps,
  ordinals: readonly number[],
  signal: AbortSignal,
): Promise<OtherVoters> {
  const reports = await Promise.all(ordinals.map((ordinal) => queryLinks(deps, ordinal, signal)));
  return {
    ordinals,
    linked: reports.filter((report) => typeof report === 'object'),
    stopping: ordinals.filter((_, index) => reports[index] === 'stopping'),
  };
}

/**
 * Asks each voter to connect to the peer URL of the others, because a raft connection proves only one direction. A
 * timeout is a failure, because an old address usually does not respond at all.
 * A stopping Pod counts as unreachable from every voter.
 */
async function countFailedCallers(
  { agents, names, logger }: PeerLinksDeps,
  { ordinals, linked, stopping }: OtherVoters,
  signal: AbortSignal,
): Promise<ReadonlyMap<number, number>> {
  const counts = ordinals.map(async (target) => {
    if (stopping.includes(target)) {
      return [target, ordinals.length] as const;
    }

    const others = linked.filter(({ ordinal }) => ordinal !== target);
    const answers = await Promise.all(others.map(({ address }) => agents.canReach(address, target, signal)));
    const failed = others.filter((_, index) => !answers[index]).map(({ name }) => name);
    if (failed.length > 0) {
      logger.info(`${failed.join(', ')} did not confirm a connection to ${memberNameOf(names, target)}.`);
    }
    return [target, failed.length] as const;
  });
  return new Map(await Promise.all(counts));
}
