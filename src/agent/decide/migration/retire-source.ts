/** The cutover of a live migration: a new member takes the leadership, and removes released source members that have stopped. */
import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import { votersOf } from '../../../model/member.ts';
import type { Quorum } from '../../../model/member-list-query-result.ts';
import { ordinalListed } from '../../../model/member-names-and-urls.ts';
import { isCommitted } from '../../../model/migration/migration-record.ts';
import { isSourceMember } from '../../../model/migration/source-members.ts';
import { findQuorum } from '../membership/find-quorum-and-leader.ts';
import { removeMember } from '../membership/remove-member.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';
import { migrationOf } from './join-source.ts';
import { responds } from './leave-source.ts';

/** Returns the next step for a serving voter, or undefined if there is nothing to do. */
export function decideCutover(view: MemberView, status: EtcdStatus): Decision | undefined {
  const migration = migrationOf(view);
  const finding = findQuorum(view.voters);
  if (migration === undefined || !isCommitted(migration) || !finding.found) {
    return undefined;
  }
  const { quorum } = finding;
  if (quorum.leader.id !== status.memberId) {
    return takeLeadership(view, quorum, status);
  }
  return migration.state === 'Retiring'
    ? removeStoppedMember(view, quorum, migration.released ?? [])
    : undefined;
}

/** Only the responding voter with the lowest ordinal asks, so that the leadership moves once. */
function takeLeadership(
  { self: { names, ordinal } }: MemberView,
  { members, leader }: Quorum,
  { memberId }: EtcdStatus,
): Decision | undefined {
  const isSourceLeading = members.some((member) => member.id === leader.id && isSourceMember(names, member));
  const isFirst = !votersOf(members).some(
    (member) => responds(member) && (ordinalListed(names, member) ?? ordinal) < ordinal,
  );
  return isSourceLeading && isFirst
    ? {
        kind: 'hand-over',
        stage: 'serving',
        reason: 'TakingLeadership',
        message: `The cutover is confirmed. Taking over the leadership from source member ${leader.id}.`,
        target: memberId,
        leaderUrl: leader.clientUrl,
      }
    : undefined;
}

/**
 * Removes a member only if the user has released it and the leader's etcd no longer hears from it. A failed probe alone
 * can be a DNS outage or a restart. The watches of a member that is removed while it runs stay silent for up to 8 s, and
 * the start scripts of some charts add a removed member again.
 */
function removeStoppedMember(
  view: MemberView,
  quorum: Quorum,
  released: readonly string[],
): Decision | undefined {
  const neededMs = TIMEOUTS_MS.silentSourceMember + 2 * (view.self.etcdOptions?.heartbeatIntervalMs ?? 0);
  const stopped = quorum.members.find((member) => {
    const isReleased = member.peerUrls.some((url) => released.includes(url));
    const isQuiet = !responds(member) && (view.quietMs?.get(member.id) ?? 0) >= neededMs;
    return isReleased && isQuiet;
  });
  return (
    stopped &&
    removeMember(
      view,
      stopped.id,
      quorum,
      'SourceMemberStopped',
      `Member ${stopped.id} of the source is released, and the leader no longer hears from it. Removing it from the cluster.`,
    )
  );
}
