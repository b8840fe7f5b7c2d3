/** Delays the restart of a voter while the other voters depend on it to reach each other. */

import type { Self } from '../../model/agent-observed-state.ts';
import { isOwnPodStaying } from '../../model/agent-observed-state.ts';
import { votersOf } from '../../model/member.ts';
import { ordinalOfMember } from '../../model/member-names-and-urls.ts';
import { findUnconnectedPair } from '../../model/peer-links.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { Log } from '../../runtime/logger.ts';
import type { LeaveView } from '../decide/leave/prestop-decision-types.ts';
import type { SiblingSurveyDeps } from '../observe/query-other-pods.ts';
import { queryLinks } from '../observe/query-other-pods.ts';

export type PeerLinksDeps = SiblingSurveyDeps & {
  readonly self: Self;
  readonly clock: Clock;
  readonly logger: Log;
};

/** DNS caches usually keep an old address for 30 s. */
const WAIT_MS_MAX = 40_000;
const POLL_MS = 250;

/** Waits for at most two thirds of the hook's time. Returns whether it has waited, which outdates the view. */
export async function waitForPeerLinks(
  deps: PeerLinksDeps,
  view: LeaveView,
  signal: AbortSignal,
): Promise<boolean> {
  const { self, clock, logger } = deps;
  const { intent, voters, calledAtMs, deadlineMs } = view;
  if (
    !intent.known ||
    voters.kind !== 'linearizable' ||
    isOwnPodStaying(intent.value, self) ||
    intent.value.statefulSetDeleting
  ) {
    return false;
  }

  const ordinals = votersOf(voters.members)
    .flatMap((member) => ordinalOfMember(self.names, member) ?? [])
    .filter((ordinal) => ordinal < intent.value.replicas);
  const others = ordinals.filter((ordinal) => ordinal !== self.ordinal);
  const findPair = async () =>
    findUnconnectedPair(await Promise.all(others.map((ordinal) => queryLinks(deps, ordinal, signal))));
  const pair = ordinals.includes(self.ordinal) && others.length > 1 ? await findPair() : undefined;
  if (pair === undefined) {
    return false;
  }

  logger.info(
    { reason: 'PeersUnreachable' },
    `Waiting for ${pair} to connect to each other before this member stops.`,
  );
  const untilMs = calledAtMs + Math.min(WAIT_MS_MAX, ((deadlineMs - calledAtMs) * 2) / 3);
  do {
    await clock.pause(POLL_MS, signal);
  } while (clock.nowMs() < untilMs && !signal.aborted && (await findPair()) !== undefined);
  return true;
}
