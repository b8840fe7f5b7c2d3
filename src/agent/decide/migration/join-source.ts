/**
 * How members join the source of a live migration. Until the user confirms the cutover, they join in the order of their
 * ordinals, and only so many become voters that the source keeps a majority on its own.
 */

import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import { parseEtcdVersion } from '../../../model/etcd-version.ts';
import { learnersOf, quorumOf, votersOf } from '../../../model/member.ts';
import type { Quorum } from '../../../model/member-list-query-result.ts';
import { memberNameOf, ordinalListed, peerUrlOf } from '../../../model/member-names-and-urls.ts';
import type { MigrationRecord } from '../../../model/migration/migration-record.ts';
import {
  isCommitted,
  joiningMinorOf,
  migrationInEffect,
  votersBeforeCutover,
} from '../../../model/migration/migration-record.ts';
import { isSourceMember } from '../../../model/migration/source-members.ts';
import { wait } from '../build-decisions.ts';
import { removeMember } from '../membership/remove-member.ts';
import { versionedRecordOf } from '../startup/volume-data-ownership.ts';

export function migrationOf(view: Pick<MemberView, 'record'>): MigrationRecord | undefined {
  return migrationInEffect(versionedRecordOf(view));
}

/** Returns whether a live migration runs, or may run because the record has not been read. */
export function mayBeMigrating(view: MemberView): boolean {
  return versionedRecordOf(view) === undefined
    ? view.self.isMigrating === true
    : migrationOf(view) !== undefined;
}

/** Returns a wait while the source must not be changed yet. */
export function waitForPreparation(view: MemberView): Decision | undefined {
  const state = migrationOf(view)?.state;
  return state === 'Checking' || state === 'BackingUp'
    ? wait(
        'gated',
        'MigrationPreparing',
        'Waiting for the operator to check and back up the source of the migration. This member joins afterward.',
      )
    : undefined;
}

/** Replaces a decision that would bring a member with the wrong etcd version into contact with the source. */
export function guardVersion(view: MemberView, decision: Decision): Decision {
  const migration = migrationOf(view);
  if (migration === undefined || !['resume', 'start-joined', 'join-as-learner'].includes(decision.kind)) {
    return decision;
  }
  const listed = 'members' in view.voters ? view.voters.members : [];
  const running = listed.flatMap(({ contact, ...member }) =>
    contact.kind === 'answers' && isSourceMember(view.self.names, member)
      ? (parseEtcdVersion(contact.etcdVersion)?.minor ?? [])
      : [],
  );
  const own = view.self.etcdVersion.minor;
  const other = [migration.minor, ...running].find((minor) => minor !== 0 && joiningMinorOf(minor) !== own);
  return other === undefined
    ? decision
    : wait(
        'gated',
        'MigrationVersionWrong',
        `This Pod has etcd 3.${own}, but the source of the migration runs 3.${other}, which requires 3.${joiningMinorOf(other)}. etcd is not started, because it could damage the source.`,
      );
}

/** Returns the decision for a member that is not listed yet, or undefined if it may register. */
export function waitForMigrationTurn(view: MemberView, quorum: Quorum): Decision | undefined {
  const migration = migrationOf(view);
  const { names, ordinal } = view.self;
  if (migration === undefined || isCommitted(migration)) {
    return undefined;
  }

  if (ordinal > votersBeforeCutover(migration)) {
    return wait(
      'gated',
      'MigrationTurn',
      'This member joins after the cutover of the migration is confirmed.',
    );
  }

  const voting = votersOf(quorum.members).map((member) => ordinalListed(names, member));
  const ahead = Array.from({ length: ordinal }, (_, lower) => lower).find((lower) => !voting.includes(lower));
  if (ahead !== undefined) {
    return wait(
      'gated',
      'MigrationTurn',
      `Waiting for ${memberNameOf(names, ahead)} to become a voter, because members join the source one at a time.`,
    );
  }

  const behind = learnersOf(quorum.members).find((member) => (ordinalListed(names, member) ?? 0) > ordinal);
  return (
    behind && {
      ...removeMember(
        view,
        behind.id,
        quorum,
        'MigrationTurn',
        `This member must rejoin as a learner, but the source allows only one learner. Removing the waiting learner ${behind.id} to make room; it is added again later.`,
      ),
      stage: 'gated',
    }
  );
}

/** Returns whether a learner depends on the source to prove that it is reachable, because no new voter may exist. */
export function needsSourceContact(view: MemberView): boolean {
  const migration = migrationOf(view);
  return migration !== undefined && migration.state !== 'Retiring';
}

/** Waits until the source has connected to this learner. The learner's own connections do not prove that it can. */
export function waitUntilSourceConnects(view: MemberView): Decision | undefined {
  return hasInboundStreams(view)
    ? undefined
    : wait(
        'promoting',
        'SourceCannotReachMe',
        `This learner has caught up, but no member of the source has connected to ${peerUrlOf(view.self.names, view.self.ordinal)} yet. The source must be able to resolve that name and to reach that port.`,
      );
}

/** Each etcd member keeps two raft streams open to each peer. A single connection can be a failing TLS handshake. */
const STREAMS_PER_PEER = 2;

/** Returns whether a member without an agent has connected to this learner. */
export function hasInboundStreams(view: MemberView): boolean {
  return (view.sourceConnections ?? 0) >= STREAMS_PER_PEER;
}

/** Returns a wait if this learner's vote could cost the source its majority before the user has confirmed. */
export function waitForCutover(view: MemberView, { members }: Quorum): Decision | undefined {
  const { names, ordinal, isMigrating } = view.self;
  const voters = votersOf(members);
  const source = voters.filter((member) => isSourceMember(names, member)).length;
  if (isMigrating && source > 0 && versionedRecordOf(view) === undefined) {
    return wait(
      'promoting',
      'FormationUnknown',
      'This learner is not promoted until the state of the migration can be read from the Kubernetes API.',
    );
  }
  const migration = migrationOf(view);
  const keepsMajority =
    migration !== undefined &&
    ordinal < votersBeforeCutover(migration) &&
    source >= quorumOf(voters.length + 1);
  return migration === undefined || isCommitted(migration) || keepsMajority
    ? undefined
    : wait(
        'promoting',
        'CutoverAwaited',
        'This learner has caught up. It is promoted when the cutover is confirmed, so that the source keeps a majority until then.',
      );
}
