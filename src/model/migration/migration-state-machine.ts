/** Decides the next state of a live migration, or what the current state waits for. Pure. */

import type { FormationRecord } from '../cluster-formation-record.ts';
import { minorsOf } from './check-source.ts';
import type { MigrationRecord, MigrationState, SourceMember } from './migration-record.ts';
import { votersBeforeCutover } from './migration-record.ts';
import type { SurveyedSource } from './source-report.ts';
import { statusesIn } from './source-report.ts';

export type MigrationReason =
  | 'SourceUnchecked'
  | 'SourceUnfit'
  | 'BackingUp'
  | 'BackupMissing'
  | 'MembersJoining'
  | 'ConfirmationAwaited'
  | 'CuttingOver'
  | 'SourceMemberRuns'
  | 'MembersLeaving'
  | 'MigrationAborted'
  | 'MigrationCompleted';

export type MigrationWait = { readonly reason: MigrationReason; readonly message: string };

/** One desired member of the new cluster, as its agent reports it. */
export type NewMember = {
  readonly name: string;
  /** `ready-learner` has caught up and waits for the cutover. `out` has seen that no new member is listed. */
  readonly state: 'unreported' | 'empty' | 'joining' | 'ready-learner' | 'voter' | 'out';
  readonly isLeader: boolean;
  /** Whether its volume has data of a member that is not known to be a learner. */
  readonly mayHaveVoted: boolean;
  /** What the agent is doing, or why it has not reported. */
  readonly report: string;
};

export type MigrationFacts = {
  readonly nowMs: number;
  readonly request: 'Join' | 'CutOver' | 'Abort';
  readonly endpoints: readonly string[];
  readonly formation: FormationRecord;
  readonly members: readonly NewMember[];
  /** The source members that a serving new voter lists. Undefined if no new voter serves. */
  readonly listedSource: readonly SourceMember[] | undefined;
  /** The etcd minor version of the new members. */
  readonly minor: number;
  /** The result of the checks from every new Pod. */
  readonly source: { readonly passed: SurveyedSource } | MigrationWait;
  /** Undefined if the backup is complete or is not requested. */
  readonly backup: MigrationWait | undefined;
};

export type MigrationStep =
  | { readonly kind: 'wait'; readonly awaited: MigrationWait }
  | { readonly kind: 'write'; readonly migration: MigrationRecord; readonly formation: FormationRecord };

/** An agent acts on an observation that is at most 4 s old, and etcd answers or drops the call within seconds. */
const STALE_AGENT_MS = 15_000;

export function nextMigrationStep(migration: MigrationRecord, facts: MigrationFacts): MigrationStep {
  const enter = (state: MigrationState): MigrationStep => write(migration, facts, { state });
  const isAborted = facts.request === 'Abort';
  switch (migration.state) {
    case 'Checking':
      return facts.members.some(({ mayHaveVoted }) => mayHaveVoted)
        ? resume(migration, facts)
        : check(migration, facts);
    case 'BackingUp':
      return isAborted ? enter('Aborted') : (waitFor(facts.backup) ?? enter('Joining'));
    case 'Joining':
      return isAborted ? enter('Aborting') : (waitFor(notJoined(migration, facts)) ?? enter('Paused'));
    case 'Paused':
      return isAborted ? enter('Aborting') : awaitConfirmation(migration, facts);
    case 'CuttingOver':
      return waitFor(notCutOver(facts)) ?? enter('Retiring');
    case 'Retiring':
      return facts.listedSource?.length === 0
        ? enter('Completed')
        : wait('SourceMemberRuns', retiringText(facts));
    case 'Aborting':
      return waitFor(notOut(migration, facts)) ?? enter('Aborted');
    case 'Aborted':
      return wait(
        'MigrationAborted',
        'The migration was aborted, and the source has only its own members. Delete this EtcdCluster.',
      );
    case 'Completed':
      return wait('MigrationCompleted', 'All members of the source have been removed.');
  }
}

function awaitConfirmation(migration: MigrationRecord, facts: MigrationFacts): MigrationStep {
  if (notJoined(migration, facts) !== undefined) {
    return write(migration, facts, { state: 'Joining' });
  }
  return facts.request === 'CutOver'
    ? write(migration, facts, { state: 'CuttingOver' })
    : wait('ConfirmationAwaited', pausedText(migration));
}

function check(migration: MigrationRecord, facts: MigrationFacts): MigrationStep {
  const { request, endpoints, source, formation } = facts;
  // A record that was lost and created again can be in this state although a learner is already listed.
  const hasLearner = facts.members.some(({ state }) => state === 'joining');
  if (request === 'Abort' && !hasLearner) {
    return write(migration, facts, { state: 'Aborted' });
  }
  if (JSON.stringify(endpoints) !== JSON.stringify(migration.endpoints)) {
    return write(migration, facts, { endpoints: [...endpoints] });
  }
  if (!('passed' in source)) {
    return { kind: 'wait', awaited: source };
  }
  const { clusterId, members } = source.passed;
  if (formation.phase === 'Formed' && formation.clusterId !== clusterId) {
    return wait(
      'SourceUnfit',
      `The endpoints lead to cluster ${clusterId}, but this EtcdCluster belongs to cluster ${formation.clusterId}.`,
    );
  }
  const fields = {
    state: hasLearner ? ('Joining' as const) : ('BackingUp' as const),
    members: members.flatMap(({ name, peerUrl, status }) =>
      'problem' in status ? [] : [{ name, peerUrl, clientUrl: status.clientUrl }],
    ),
    revision: Math.min(...statusesIn(source.passed).map(({ revision }) => revision)),
    minor: minorsOf(source.passed)[0] ?? 0,
  };
  // The source allows one learner, and the limit must be the same on all members.
  const { clusterUid, generation } = formation;
  return write(
    migration,
    { ...facts, formation: { phase: 'Formed', clusterUid, generation, maxLearners: 1, clusterId } },
    fields,
  );
}

/**
 * Continues a migration whose record was lost, for example because the EtcdCluster was re-created on its volumes. The
 * source may be gone by now, so only the member list of a new voter is trusted.
 */
function resume(migration: MigrationRecord, facts: MigrationFacts): MigrationStep {
  const { listedSource, members, minor } = facts;
  if (listedSource === undefined) {
    return wait(
      'SourceUnchecked',
      'The volumes already hold data. Waiting for a member to serve, whose member list shows how far the migration had come.',
    );
  }
  const voters = members.filter(({ mayHaveVoted }) => mayHaveVoted).length;
  const running = voters < listedSource.length ? 'Joining' : 'CuttingOver';
  const source = listedSource.map(({ name, peerUrl, clientUrl }) => ({ name, peerUrl, clientUrl }));
  return write(migration, facts, {
    state: source.length === 0 ? 'Completed' : running,
    members: source,
    minor,
  });
}

function notJoined(migration: MigrationRecord, { members }: MigrationFacts): MigrationWait | undefined {
  const voters = votersBeforeCutover(migration);
  const missing = members
    .slice(0, voters + 1)
    .find(({ state }, ordinal) => state !== (ordinal < voters ? 'voter' : 'ready-learner'));
  return (
    missing && {
      reason: 'MembersJoining',
      message: `Waiting for ${missing.name} to join the source. ${missing.report}`,
    }
  );
}

function notCutOver({ members }: MigrationFacts): MigrationWait | undefined {
  const missing = members.find(({ state }) => state !== 'voter');
  if (missing !== undefined) {
    return {
      reason: 'CuttingOver',
      message: `Waiting for ${missing.name} to become a voting member. ${missing.report}`,
    };
  }
  return members.some(({ isLeader }) => isLeader)
    ? undefined
    : { reason: 'CuttingOver', message: 'Waiting for a new member to take over the leadership.' };
}

function notOut({ since }: MigrationRecord, { members, nowMs }: MigrationFacts): MigrationWait | undefined {
  const mayAct = nowMs - Date.parse(since) < STALE_AGENT_MS;
  const pending =
    members.find(({ state }) => state !== 'out' && (state !== 'unreported' || mayAct)) ??
    (members.some(({ state }) => state === 'out') ? undefined : members[0]);
  return (
    pending && {
      reason: 'MembersLeaving',
      message: `Waiting for ${pending.name} to confirm that the source lists no new member. ${pending.report}`,
    }
  );
}

function pausedText(migration: MigrationRecord): string {
  return votersBeforeCutover(migration) === 0
    ? 'The first new member has caught up as a learner, which serves no clients. Confirm the cutover, and then move your clients before you stop the source.'
    : 'The new members serve clients, and the source still has a majority on its own. Move your clients, and then confirm the cutover.';
}

/** Returns the source member that the user should stop next: the last by name, as a StatefulSet does. */
export function nextToStop<M extends { readonly name: string }>(listed: readonly M[]): M | undefined {
  return listed.toSorted((a, b) => (a.name < b.name ? -1 : 1)).at(-1);
}

function retiringText({ listedSource, members }: MigrationFacts): string {
  const next = nextToStop(listedSource ?? []);
  if (next === undefined) {
    return 'No new member is serving. If you stopped several members of the source at once, start them again on their data.';
  }
  const unhealthy = members.find(({ state }) => state !== 'voter');
  return unhealthy === undefined
    ? `Stop the source member ${next.name}, and only that member. It is removed from the cluster after it has stopped.`
    : `Waiting for ${unhealthy.name} to serve. Do not stop a member of the source until then. ${unhealthy.report}`;
}

function write(
  migration: MigrationRecord,
  { nowMs, formation }: MigrationFacts,
  fields: Partial<MigrationRecord>,
): MigrationStep {
  return {
    kind: 'write',
    migration: { ...migration, ...fields, since: new Date(nowMs).toISOString() },
    formation,
  };
}

function waitFor(awaited: MigrationWait | undefined): MigrationStep | undefined {
  return awaited && { kind: 'wait', awaited };
}

function wait(reason: MigrationReason, message: string): MigrationStep {
  return { kind: 'wait', awaited: { reason, message } };
}
