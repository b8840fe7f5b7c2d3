/**
 * Delays the restart of a voter while the other voters depend on it to reach each other, and finds those that can lead
 * them afterward.
 */

import type { Self } from '../../model/agent-observed-state.ts';
import { isOwnPodStaying } from '../../model/agent-observed-state.ts';
import { votersOf } from '../../model/member.ts';
import { ordinalOfMember } from '../../model/member-names-and-urls.ts';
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

  const queryOthers = async () =>
    (await Promise.all(others.map((ordinal) => queryLinks(deps, ordinal, signal)))).filter(
      (voter) => voter !== undefined,
    );
  let linked = await queryOthers();
  const pair = restarts ? findUnconnectedPair(linked) : undefined;
  if (pair === undefined) {
    const failedCallers = leads ? await countFailedCallers(deps, linked, others, signal) : undefined;
    return { hasWaited: false, failedCallers };
  }

  logger.info(
    { reason: 'PeersUnreachable' },
    `Waiting for ${pair} to connect to each other before this member stops.`,
  );
  const untilMs = calledAtMs + Math.min(WAIT_MS_MAX, ((deadlineMs - calledAtMs) * 2) / 3);
  do {
    await clock.pause(POLL_MS, signal);
    linked = await queryOthers();
  } while (clock.nowMs() < untilMs && !signal.aborted && findUnconnectedPair(linked) !== undefined);
  return { hasWaited: true, failedCallers: await countFailedCallers(deps, linked, others, signal) };
}

/** Asks each caller to connect to the peer URL of each target. A raft connection proves only one direction. */
async function countFailedCallers(
  { agents, logger }: PeerLinksDeps,
  callers: readonly LinkedVoter[],
  targets: readonly number[],
  signal: AbortSignal,
): Promise<ReadonlyMap<number, number>> {
  const counts = targets.map(async (target) => {
    const others = callers.filter(({ ordinal }) => ordinal !== target);
    const answers = await Promise.all(others.map(({ address }) => agents.canReach(address, target, signal)));
    const failed = others.filter((_, index) => !answers[index]).map(({ name }) => name);
    if (failed.length > 0) {
      logger.info(
        { reason: 'PeersUnreachable' },
        `${failed.join(', ')} cannot connect to the member with ordinal ${target}.`,
      );
    }
    return [target, failed.length] as const;
  });
  return new Map(await Promise.all(counts));
}
