/** Decides the next state of a live migration, or what the current state waits for. Pure. */

import { minorsOf } from './check-source.ts';
import type { MigrationFacts, MigrationReason, MigrationStep, MigrationWait } from './migration-facts.ts';
import { isSourceUntouched, silentIn, sourceIn } from './migration-facts.ts';
import type { MigrationRecord, MigrationState, SourceMember } from './migration-record.ts';
import { isAborting, isCommitted } from './migration-record.ts';
import { notCutOver, notJoined, notOut, pausedWait, retiringWait } from './migration-waits.ts';
import type { SurveyedSource } from './source-report.ts';
import { statusesIn } from './source-report.ts';

const REVISION_EVERY_MS = 60_000;

export function nextMigrationStep(migration: MigrationRecord, facts: MigrationFacts): MigrationStep {
  const updated = { ...migration, ...factsToRecord(migration, facts) };
  if (JSON.stringify(updated) !== JSON.stringify(migration)) {
    return { kind: 'write', migration: updated, formation: facts.formation };
  }
  return (
    (isAborting(migration) ? undefined : (abort(migration, facts) ?? stopIfDataLost(migration, facts))) ??
    advance(migration, facts)
  );
}

/** Returns the fields that follow from the facts in any state. A record of an earlier release lacks the first two. */
function factsToRecord(migration: MigrationRecord, facts: MigrationFacts): Partial<MigrationRecord> {
  const { formation, members, listed, released } = facts;
  const isChecked = migration.state !== 'Checking' && formation.phase === 'Formed';
  const witness = members.find(({ state }) => state === 'source-lost');
  return {
    ...(isChecked && {
      clusterId: migration.clusterId ?? formation.clusterId,
      size: migration.size ?? members.length,
    }),
    // A volume that is unread may hold the only copy, so the loss counts even if no member reports data.
    ...(witness !== undefined &&
      !isSourceUntouched(migration, formation) && { lost: migration.lost ?? witness.report }),
    ...(isRevisionDue(migration, facts) && { revision: facts.revision, revisionAtMs: facts.nowMs }),
    ...(migration.state === 'Retiring' &&
      listed !== undefined && {
        released: sourceIn(listed)
          .filter(({ name }) => released.includes(name))
          .map(({ peerUrl }) => peerUrl)
          .toSorted(),
      }),
  };
}

/** The more recent the recorded revision, the longer a source that has lost data takes to reach it again. */
function isRevisionDue(
  { state, revision, revisionAtMs = 0, lost }: MigrationRecord,
  facts: MigrationFacts,
): boolean {
  const isShared = (state === 'Joining' || state === 'Paused') && lost === undefined;
  return isShared && facts.revision > revision && facts.nowMs - revisionAtMs >= REVISION_EVERY_MS;
}

/** Begins an abort, if the user requests one or deletes the cluster, and the source can take the cluster back. */
function abort(migration: MigrationRecord, facts: MigrationFacts): MigrationStep | undefined {
  const { request, isDeleting, formation, listed = [], released } = facts;
  if (request !== 'Abort' && !isDeleting) {
    return undefined;
  }
  if (isSourceUntouched(migration, formation)) {
    return write(migration, facts, { state: 'Aborted' });
  }
  if (!isCommitted(migration) || migration.lost !== undefined) {
    // A record that was lost and created again must first find the source, because members may be listed there.
    return migration.members.length === 0 ? undefined : write(migration, facts, { state: 'Aborting' });
  }
  // Once the user has begun to stop the source, its clients have moved, and only an explicit abort returns to it.
  const source = sourceIn(listed);
  const isIntact = source.length >= migration.members.length && released.length === 0;
  return isDeleting && source.length > 0 && silentIn(source).length === 0 && (isIntact || request === 'Abort')
    ? write(migration, facts, { state: 'Aborting', members: source.map(sourceMemberOf), released: [] })
    : undefined;
}

function stopIfDataLost({ lost }: MigrationRecord, { members }: MigrationFacts): MigrationStep | undefined {
  if (lost !== undefined) {
    return wait(
      'SourceDataLost',
      `The migration has stopped, and the new members stop etcd and keep their data. ${lost}`,
    );
  }
  const witness = members.find(({ state }) => state === 'source-lost');
  return witness && wait('SourceUnfit', `No new member joins. ${witness.report}`);
}

function advance(migration: MigrationRecord, facts: MigrationFacts): MigrationStep {
  const enter = (state: MigrationState): MigrationStep => write(migration, facts, { state });
  switch (migration.state) {
    case 'Checking':
      return facts.members.some(({ mayHaveVoted }) => mayHaveVoted)
        ? resume(migration, facts)
        : check(migration, facts);
    case 'BackingUp':
      return waitFor(facts.backup) ?? check(migration, facts);
    case 'Joining':
      return waitFor(notJoined(migration, facts)) ?? enter('Paused');
    case 'Paused':
      return awaitConfirmation(migration, facts);
    case 'CuttingOver':
      return waitFor(notCutOver(facts)) ?? enter('Retiring');
    case 'Retiring':
      return facts.listed !== undefined && sourceIn(facts.listed).length === 0
        ? enter('Completed')
        : { kind: 'wait', awaited: retiringWait(facts) };
    case 'Aborting':
      return waitFor(notOut(migration, facts)) ?? enter('Aborted');
    case 'Aborted':
      return migration.lost === undefined
        ? wait(
            'MigrationAborted',
            'The migration was aborted, and the source has only its own members. Delete this EtcdCluster.',
          )
        : wait(
            'SourceDataLost',
            `The migration was aborted, and the source has only its own members. The new members keep their data. ${migration.lost}`,
          );
    case 'Completed':
      return wait('MigrationCompleted', 'All members of the source have been removed.');
  }
}

function awaitConfirmation(migration: MigrationRecord, facts: MigrationFacts): MigrationStep {
  const { listed, members, request } = facts;
  if (listed !== undefined && notJoined(migration, facts) !== undefined) {
    return write(migration, facts, { state: 'Joining' });
  }
  if (listed === undefined || request !== 'CutOver') {
    return { kind: 'wait', awaited: pausedWait(facts) };
  }
  const outdated = members.find(({ isAgentOutdated }) => isAgentOutdated);
  return outdated === undefined
    ? write(migration, facts, { state: 'CuttingOver' })
    : wait(
        'MembersJoining',
        `The cutover starts after the Pod ${outdated.name} is replaced, because its agent is from an earlier release. A Pod is replaced only while all voters respond.`,
      );
}

/** Checks the source before the backup, and again after it, because the backup can wait for the user indefinitely. */
function check(migration: MigrationRecord, facts: MigrationFacts): MigrationStep {
  const { endpoints, source, formation } = facts;
  if (endpoints.join() !== migration.endpoints.join()) {
    return write(migration, facts, { endpoints: [...endpoints] });
  }
  // The remedies change the size or the version, which only the state Checking allows.
  const fail = (awaited: MigrationWait): MigrationStep =>
    migration.state === 'BackingUp' && awaited.reason === 'SourceUnfit'
      ? write(migration, facts, { state: 'Checking' })
      : { kind: 'wait', awaited };
  if (!('passed' in source)) {
    return fail(source);
  }
  const { clusterId } = source.passed;
  return formation.phase === 'Formed' && formation.clusterId !== clusterId
    ? fail({
        reason: 'SourceUnfit',
        message: `The endpoints lead to cluster ${clusterId}, but this EtcdCluster belongs to cluster ${formation.clusterId}.`,
      })
    : pass(migration, facts, source.passed);
}

function pass(migration: MigrationRecord, facts: MigrationFacts, source: SurveyedSource): MigrationStep {
  const { clusterId, members } = source;
  const { clusterUid, generation } = facts.formation;
  // A record that was lost and created again can be in the state Checking although a learner is already listed.
  const isJoining = migration.state === 'BackingUp' || facts.members.some(({ hasData }) => hasData);
  const isAborted = facts.request === 'Abort' || facts.isDeleting;
  return write(
    migration,
    // The source allows one learner, and the limit must be the same on all members.
    { ...facts, formation: { phase: 'Formed', clusterUid, generation, maxLearners: 1, clusterId } },
    {
      state: isAborted ? 'Aborting' : isJoining ? 'Joining' : 'BackingUp',
      members: members.flatMap(({ name, peerUrl, status }) =>
        'problem' in status ? [] : [{ name, peerUrl, clientUrl: status.clientUrl }],
      ),
      revision: Math.min(...statusesIn(source).map(({ revision }) => revision)),
      minor: minorsOf(source)[0] ?? 0,
      clusterId,
      size: facts.members.length,
      isUntouched: !isJoining && isSourceUntouched(migration, facts.formation),
    },
  );
}

/**
 * Continues a migration whose record was lost, for example because the EtcdCluster was re-created on its volumes. The
 * source may be gone by now, so only the member list of a new voter is trusted.
 */
function resume(migration: MigrationRecord, facts: MigrationFacts): MigrationStep {
  const { listed, minor } = facts;
  if (listed === undefined) {
    return wait(
      'SourceUnchecked',
      'The volumes already hold data. Waiting for a member to serve, whose member list shows how far the migration had come.',
    );
  }
  const source = sourceIn(listed);
  const voters = listed.filter(({ ordinal, isLearner }) => ordinal !== undefined && !isLearner).length;
  const running = voters < source.length ? 'Joining' : 'CuttingOver';
  return write(migration, facts, {
    state: source.length === 0 ? 'Completed' : running,
    members: source.map(sourceMemberOf),
    minor,
    isUntouched: false,
  });
}

function sourceMemberOf({ name, peerUrl, clientUrl }: SourceMember): SourceMember {
  return { name, peerUrl, clientUrl };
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
