/** What each state of a migration waits for. Every sentence is a statement about the confirmed member list. */

import { quorumOf, votersOf } from '../member.ts';
import type { ConfirmedMember, MigrationFacts, MigrationWait, NewMember } from './migration-facts.ts';
import { silentIn, sourceIn } from './migration-facts.ts';
import type { MigrationRecord } from './migration-record.ts';
import { votersBeforeCutover } from './migration-record.ts';

/** An agent acts on an observation that is at most 4 s old, and etcd answers or drops the call within seconds. */
const STALE_AGENT_MS = 15_000;

const UNCONFIRMED = 'Waiting for a quorum to confirm the member list.';

/** Returns the first member that is not listed, or does not serve, in the role that it has during the pause. */
export function notJoined(migration: MigrationRecord, facts: MigrationFacts): MigrationWait | undefined {
  const { members, listed } = facts;
  // The manager of the source can have removed members since the checks.
  const source = listed === undefined ? migration.members : votersOf(sourceIn(listed));
  const voters = Math.min(votersBeforeCutover(migration), votersBeforeCutover({ members: source }));
  const missing = members
    .slice(0, voters + 1)
    .find(
      (member, ordinal) =>
        !votes(facts, member, ordinal) && !(ordinal === voters && isReadyLearner(facts, member, ordinal)),
    );
  return (
    missing && {
      reason: 'MembersJoining',
      message: `Waiting for ${missing.name} to join the source. ${missing.report}`,
    }
  );
}

function votes({ listed = [] }: MigrationFacts, { state }: NewMember, ordinal: number): boolean {
  return state === 'voter' && votersOf(listed).some((member) => member.ordinal === ordinal);
}

function isReadyLearner({ listed = [] }: MigrationFacts, { state }: NewMember, ordinal: number): boolean {
  return state === 'ready-learner' && listed.some((member) => member.ordinal === ordinal);
}

function firstNonVoter(facts: MigrationFacts): NewMember | undefined {
  return facts.members.find((member, ordinal) => !votes(facts, member, ordinal));
}

export function pausedWait({ listed }: MigrationFacts): MigrationWait {
  if (listed === undefined) {
    return { reason: 'SourceUnchecked', message: `${UNCONFIRMED} Check that the source is running.` };
  }
  const voters = votersOf(listed);
  const source = sourceIn(voters);
  const silent = silentIn(source);
  const health = silent.length === 0 ? '' : ` ${notResponding(silent)}`;
  if (source.length === voters.length) {
    return {
      reason: 'ConfirmationAwaited',
      message: `The first new member has caught up as a learner, which serves no clients.${health} Confirm the cutover, and then move your clients before you stop the source.`,
    };
  }
  return {
    reason: 'ConfirmationAwaited',
    message: `The new members serve clients${majorityClause(source, voters.length)}.${health} Move your clients, and then confirm the cutover.`,
  };
}

function majorityClause(source: readonly ConfirmedMember[], voters: number): string {
  if (source.some(({ responds }) => responds === undefined)) {
    return '';
  }
  const responding = source.length - silentIn(source).length;
  return responding >= quorumOf(voters)
    ? ', and the source still has a majority on its own'
    : `, and the quorum depends on them: only ${responding} of the ${voters} voters are responding members of the source`;
}

function notResponding(silent: readonly ConfirmedMember[]): string {
  const names = silent.map(({ name }) => name).join(', ');
  return silent.length === 1
    ? `The source member ${names} does not respond.`
    : `The source members ${names} do not respond.`;
}

export function notCutOver(facts: MigrationFacts): MigrationWait | undefined {
  const missing = firstNonVoter(facts);
  if (missing !== undefined) {
    return {
      reason: 'CuttingOver',
      message: `Waiting for ${missing.name} to become a voting member. ${missing.report}`,
    };
  }
  return facts.listed?.some(({ isLeader, ordinal }) => isLeader && ordinal !== undefined)
    ? undefined
    : { reason: 'CuttingOver', message: 'Waiting for a new member to take over the leadership.' };
}

/** Names the next source member to stop: the last by name, as a StatefulSet does. */
export function retiringWait(facts: MigrationFacts): MigrationWait {
  const { listed, released, isDeleting } = facts;
  const wait = (message: string, more = {}): MigrationWait => ({
    reason: 'SourceMemberRuns',
    message,
    ...more,
  });

  const source = sourceIn(listed ?? []).toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const next = source.at(-1);
  if (next === undefined) {
    return wait(
      `${UNCONFIRMED} If you stopped several members of the source at once, start them again on their data.`,
    );
  }

  const silent = silentIn(source);
  const stopped = silent.find(({ name }) => released.includes(name));
  if (stopped !== undefined) {
    return wait(
      `The source member ${stopped.name} is released and does not respond. It is removed when the leader has stopped hearing from it.`,
    );
  }
  const other = silent.at(-1);
  if (other !== undefined) {
    return wait(
      `${notResponding(silent)} A member is not removed until you release it. Start ${other.name} again, or release it if it has stopped permanently.`,
      // The member that was named stays named, so that an interrupted procedure can continue.
      {
        memberToRelease: other.name,
        ...(silent.length === 1 && other === next && { memberToStop: next.name }),
      },
    );
  }

  const unhealthy = firstNonVoter(facts);
  if (unhealthy !== undefined) {
    return wait(
      `Waiting for ${unhealthy.name} to serve. Do not stop a member of the source until then. ${unhealthy.report}`,
    );
  }

  if (isDeleting) {
    return wait(`The source still has these members: ${source.map(({ name }) => name).join(', ')}.`);
  }
  return released.includes(next.name)
    ? wait(`Stop the source member ${next.name}, and only that member. It is removed after it has stopped.`, {
        memberToStop: next.name,
      })
    : wait(`Release the source member ${next.name}, and stop only that member.`, {
        memberToStop: next.name,
        memberToRelease: next.name,
      });
}

/** An agent that has not seen the abort could still add its member, so the list alone does not end an abort. */
export function notOut({ since }: MigrationRecord, facts: MigrationFacts): MigrationWait | undefined {
  const { members, listed, nowMs } = facts;
  const wait = (message: string): MigrationWait => ({ reason: 'MembersLeaving', message });
  const mayAct = nowMs - Date.parse(since) < STALE_AGENT_MS;
  const pending =
    members.find(({ state }) => state !== 'out' && (state !== 'unreported' || mayAct)) ??
    (members.some(({ state }) => state === 'out') ? undefined : members[0]);
  if (listed !== undefined && sourceIn(listed).length === 0) {
    return wait('The member list has no member of the source, so the new members cannot leave.');
  }
  if (pending !== undefined) {
    return wait(
      `Waiting for ${pending.name} to confirm that the source lists no new member. ${pending.report}`,
    );
  }
  const own = listed?.find(({ ordinal }) => ordinal !== undefined);
  if (own !== undefined) {
    return wait(`Waiting for ${own.name} to be removed from the source.`);
  }
  return listed === undefined ? wait(UNCONFIRMED) : undefined;
}
