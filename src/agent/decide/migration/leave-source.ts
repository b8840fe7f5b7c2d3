/** Removes the members of this cluster from the source of a live migration, one at a time. */
import type { Decision, Stage } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import { votersOf } from '../../../model/member.ts';
import type { ContactedMember, Quorum } from '../../../model/member-list-query-result.ts';
import { ORDINAL_MAX, ordinalListed } from '../../../model/member-names-and-urls.ts';
import { isSourceMember } from '../../../model/migration/source-members.ts';
import { wait } from '../build-decisions.ts';
import { findQuorum } from '../membership/find-quorum-and-leader.ts';
import { keepsQuorumWithout, removeMember } from '../membership/remove-member.ts';
import { migrationOf } from './join-source.ts';

/**
 * Returns the next step of an abort, or undefined if the migration is not being aborted. Every agent takes these steps
 * for all members, so that the abort finishes as long as one agent runs.
 */
export function decideAbort(view: MemberView, stage: Stage): Decision | undefined {
  const { state, members } = migrationOf(view) ?? {};
  if (state !== 'Aborting' && state !== 'Aborted') {
    return undefined;
  }
  if (members?.length === 0) {
    return wait(stage, 'MigrationAborted', 'The migration was aborted before the source was changed.');
  }
  const finding = findQuorum(view.voters);
  return {
    ...(finding.found ? leaveSource(view, finding.quorum, 'The migration is being aborted.') : finding.wait),
    stage,
  };
}

/** Removes one of our voters before the cutover, if the manager of the source has removed a member. See `votersBeforeCutover`. */
export function returnMajority(view: MemberView): Decision | undefined {
  const state = migrationOf(view)?.state;
  const finding = findQuorum(view.voters);
  if ((state !== 'Joining' && state !== 'Paused') || !finding.found) {
    return undefined;
  }
  const members = votersOf(finding.quorum.members);
  const ordinals = members.map((member) => ordinalListed(view.self.names, member));
  const allowed = ordinals.filter((ordinal) => ordinal === undefined).length - 1;
  if (!ordinals.some((ordinal) => ordinal !== undefined && ordinal >= allowed)) {
    return undefined;
  }
  const decision = leaveSource(
    view,
    { ...finding.quorum, members },
    'The source has fewer members now, and must keep its majority.',
  );
  return decision.kind === 'wait' ? undefined : { ...decision, stage: 'serving' };
}

function leaveSource(view: MemberView, quorum: Quorum, why: string): Decision {
  const { names } = view.self;
  const own = quorum.members.filter((member) => !isSourceMember(names, member));
  const rank = (member: ContactedMember): number =>
    (member.isLearner || !responds(member) ? ORDINAL_MAX + 1 : 0) + (ordinalListed(names, member) ?? 0);
  const [next] = own.toSorted((a, b) => rank(b) - rank(a));
  if (next === undefined) {
    return wait(
      'gated',
      'MigrationAborted',
      'The migration was aborted, and the source lists no member of this cluster.',
    );
  }

  const target = votersOf(quorum.members).find((member) => isSourceMember(names, member) && responds(member));
  if (target === undefined || !keepsQuorumWithout(quorum, next.id)) {
    return wait(
      'gated',
      'LeavingSource',
      `Member ${next.id} cannot leave yet, because too few members of the source respond to keep a quorum. Start the members of the source.`,
    );
  }

  if (own.some(({ id }) => id === quorum.leader.id)) {
    const message = `${why} Transferring the leadership to ${target.name}.`;
    return {
      kind: 'hand-over',
      stage: 'gated',
      reason: 'LeavingSource',
      message,
      target: target.id,
      leaderUrl: quorum.leader.clientUrl,
    };
  }
  return removeMember(
    view,
    next.id,
    quorum,
    'LeavingSource',
    `${why} Removing member ${next.id} from the source.`,
  );
}

export function responds({ contact }: ContactedMember): boolean {
  return contact.kind === 'answers';
}
