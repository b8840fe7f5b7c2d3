/** Describes a live migration: its state, what it waits for, and the way back. */

import type { MigrationStatus, SourceMemberStatus } from '../../../api/types/migration.ts';
import { migrationOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import { confirmedMembersOf } from '../../../cluster/members/confirmed-member-list.ts';
import type { FormationRecord } from '../../../model/cluster-formation-record.ts';
import type { MigrationReason, MigrationWait } from '../../../model/migration/migration-facts.ts';
import { isSourceUntouched, sourceIn } from '../../../model/migration/migration-facts.ts';
import type { MigrationRecord, MigrationState } from '../../../model/migration/migration-record.ts';
import { isCommitted } from '../../../model/migration/migration-record.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import type { Reconciled } from './cluster-plan.ts';
import { planMigration } from './plan-migration.ts';

/** Returns the status of the migration. It is kept after completion until `spec.migration` is removed. */
export function describeMigration(
  observed: ObservedCluster,
  { awaited }: Pick<Reconciled, 'awaited'>,
): MigrationStatus | undefined {
  const { record, cluster } = observed;
  if (record.kind !== 'present') {
    return cluster.status?.migration;
  }
  const stored = record.migration;
  const migration = migrationOfCluster(observed);
  // Until a restore has formed its cluster, it can be rolled back to the cluster of the source.
  const isSuspended = stored?.state !== 'Completed' && record.record.phase !== 'Formed';
  const hasEnded = migration === undefined && !isSuspended;
  if (stored === undefined || (hasEnded && cluster.spec.migration === undefined)) {
    return undefined;
  }
  const wait = migration === undefined ? endOf(stored, hasEnded) : waitOf(observed, migration, awaited);
  return {
    state: hasEnded ? 'Completed' : stored.state,
    reason: wait.reason,
    message: `${wait.message}${migration === undefined ? '' : hintOf(observed, migration, wait)}`,
    wayBack: hasEnded ? MIGRATE_AWAY : wayBackOf(observed, stored, record.record),
    sourceMembers: sourceMembersOf(observed, stored),
    ...(wait.memberToStop === undefined ? {} : { memberToStop: wait.memberToStop }),
  };
}

/** A member counts as removed only after a confirmed list of the source's cluster has lacked it. */
function sourceMembersOf(observed: ObservedCluster, stored: MigrationRecord): readonly SourceMemberStatus[] {
  const isComparable = migrationOfCluster(observed) !== undefined && stored.lost === undefined;
  const listed = isComparable ? confirmedMembersOf(observed) : undefined;
  const before = observed.cluster.status?.migration?.sourceMembers ?? [];
  const names = new Map([
    ...before.map(({ peerURL, name }) => [peerURL, name] as const),
    ...[...sourceIn(listed ?? []), ...stored.members].map(({ peerUrl, name }) => [peerUrl, name] as const),
  ]);
  return [...names].map(([peerURL, name]) => ({
    name,
    peerURL,
    removed:
      stored.state === 'Completed' ||
      (listed?.every(({ peerUrl }) => peerUrl !== peerURL) ??
        before.some((each) => each.peerURL === peerURL && each.removed)),
  }));
}

/** Describes a migration that has completed, or whose cluster a restore or recovery replaces. */
function endOf({ state }: MigrationRecord, hasEnded: boolean): MigrationWait {
  if (!hasEnded) {
    return {
      reason: 'SourceUnchecked',
      message:
        'A restore or recovery is replacing the cluster. If it is rolled back, the migration continues.',
    };
  }
  return {
    reason: 'MigrationCompleted',
    message:
      state === 'Completed'
        ? 'All members of the source have been removed. Delete its workload, so that it cannot start again as an empty cluster, and remove spec.migration.'
        : 'A restore or recovery has ended the migration. The new members form a cluster of their own, to which the remaining members of the source do not belong. Move your clients to the new members, and remove spec.migration.',
  };
}

function waitOf(
  observed: ObservedCluster,
  { state }: MigrationRecord,
  awaited: Reconciled['awaited'],
): MigrationWait {
  const { reason = 'BackingUp', message = 'Waiting for the backup of the source.' } = awaited ?? {};
  const step = planMigration(observed, {
    reason: reason === 'BackupMissing' ? reason : 'BackingUp',
    message,
  });
  if (step === undefined) {
    return {
      reason: 'SourceUnchecked',
      message: 'Waiting for a decision about the data on the existing volumes.',
    };
  }
  if (step.kind === 'wait') {
    return step.awaited;
  }
  const { lost } = step.migration;
  return lost === undefined
    ? { reason: REASONS_OF_STATES[state], message: `Finishing the step ${state}.` }
    : { reason: 'SourceDataLost', message: lost };
}

const REASONS_OF_STATES: Readonly<Record<MigrationState, MigrationReason>> = {
  Checking: 'SourceUnchecked',
  BackingUp: 'BackingUp',
  Joining: 'MembersJoining',
  Paused: 'ConfirmationAwaited',
  CuttingOver: 'CuttingOver',
  Retiring: 'SourceMemberRuns',
  Completed: 'MigrationCompleted',
  Aborting: 'MembersLeaving',
  Aborted: 'MigrationAborted',
};

export function migrateCommandOf({ cluster: { metadata } }: ObservedCluster, flag: string): string {
  return `\`kubectl etcd --namespace ${metadata.namespace} migrate ${metadata.name} ${flag}\``;
}

function hintOf(observed: ObservedCluster, migration: MigrationRecord, wait: MigrationWait): string {
  const { name, namespace, deletionTimestamp } = observed.cluster.metadata;
  const { action, releasedMembers = [] } = observed.cluster.spec.migration ?? {};
  const known = sourceMembersOf(observed, migration).map((member) => member.name);
  const unknown = known.length === 0 ? [] : releasedMembers.filter((each) => !known.includes(each));
  const patch = JSON.stringify({
    spec: { migration: { releasedMembers: [...releasedMembers, wait.memberToRelease] } },
  });
  const isDeleting = deletionTimestamp !== undefined;
  return [
    wait.reason === 'ConfirmationAwaited' && ` To confirm, run ${migrateCommandOf(observed, '--cut-over')}.`,
    wait.reason === 'SourceDataLost' &&
      !isDeleting &&
      ` To continue with their data as a new cluster, run \`kubectl etcd --namespace ${namespace} recover ${name}\`.`,
    wait.memberToRelease !== undefined &&
      ` To release it, run \`kubectl --namespace ${namespace} patch etcdcluster ${name} --type=merge --patch '${patch.replaceAll("'", "'\\''")}'\`.`,
    unknown.length > 0 &&
      ` The source has no member named ${unknown.join(', ')}; correct spec.migration.releasedMembers.`,
    action === 'Abort' &&
      isCommitted(migration) &&
      !isDeleting &&
      ' spec.migration.action is Abort, which after the cutover takes effect only if you delete this EtcdCluster.',
  ]
    .filter((hint) => hint !== false)
    .join('');
}

const MIGRATE_AWAY =
  'To leave again, add your own members to this cluster; see "Migrate away from quorate" in the manual.';

function wayBackOf(
  observed: ObservedCluster,
  migration: MigrationRecord,
  formation: FormationRecord,
): string {
  const abort = migrateCommandOf(observed, '--abort');
  if (formation.phase === 'Blocked') {
    return 'The existing volumes may hold voting members of the source, which it needs for a quorum. Unless the earlier migration was aborted, adopt the volumes first.';
  }
  if (migration.lost !== undefined) {
    return `To keep the source as it is now, without the data that it has lost, run ${abort}.`;
  }
  if (migrationOfCluster(observed) !== undefined && isSourceUntouched(migration, formation)) {
    return 'The source has not been changed. Delete this EtcdCluster.';
  }
  if (migration.state === 'Aborting') {
    return 'The new members leave as soon as the source leads and has a quorum without them. Keep their volumes until then.';
  }
  if (migration.state === 'Aborted') {
    return 'The source keeps all data, including the writes that went through the new members.';
  }
  return isCommitted(migration)
    ? `The cutover is confirmed. While members of the source remain, you can move your clients back, delete this EtcdCluster, and run ${abort}.`
    : `Move your clients back to the source, and run ${abort}. The new members then leave the source.`;
}
