/** Reports a live migration in `status.migration` and in the conditions. */

import type { ConditionReason } from '../../../api/condition-reasons.ts';
import type { MigrationStatus } from '../../../api/types/migration.ts';
import { formationOf, migrationOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import { healthGapsOf } from '../../../cluster/members/find-unhealthy-members.ts';
import type { MigrationRecord, MigrationState } from '../../../model/migration/migration-record.ts';
import { isCommitted } from '../../../model/migration/migration-record.ts';
import type { MigrationReason, MigrationWait } from '../../../model/migration/migration-state-machine.ts';
import { nextToStop } from '../../../model/migration/migration-state-machine.ts';
import { hasSourceMark } from '../../../model/migration/source-members.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { listedSourceOf, planMigration } from '../plan/plan-migration.ts';
import type { Reconciled } from '../plan/reconcile-result.ts';
import type { Finding } from './conditions/format-status-conditions.ts';

/** Returns the status of the migration. It is kept after completion until `spec.migration` is removed. */
export function migrationStatusOf(
  observed: ObservedCluster,
  { awaited }: Pick<Reconciled, 'awaited'>,
): MigrationStatus | undefined {
  const { record, cluster } = observed;
  const stored = record.kind === 'present' ? record.migration : undefined;
  const migration = migrationOfCluster(observed);
  if (stored === undefined || (migration === undefined && cluster.spec.migration === undefined)) {
    return record.kind === 'present' ? undefined : cluster.status?.migration;
  }
  const state = migration?.state ?? 'Completed';
  const listed = state === 'Completed' ? [] : listedSourceOf(observed);
  const wait = migration === undefined ? COMPLETED : waitOf(observed, migration, awaited);
  const canStop =
    state === 'Retiring' &&
    healthGapsOf(observed).every(({ pod, name }) => pod === undefined && hasSourceMark(name));
  const next = canStop ? nextToStop(listed ?? []) : undefined;
  return {
    state,
    reason: wait.reason,
    message: `${wait.message}${hintOf(observed, state, wait.reason)}`,
    wayBack: wayBackOf(observed, state),
    sourceMembers: stored.members.map(({ name, peerUrl }) => ({
      name,
      peerURL: peerUrl,
      removed: listed?.every((each) => each.peerUrl !== peerUrl) ?? false,
    })),
    ...(next === undefined ? {} : { memberToStop: next.name }),
  };
}

const COMPLETED: MigrationWait = {
  reason: 'MigrationCompleted',
  message:
    'All members of the source have been removed. Delete its workload, so that it cannot start again as an empty cluster, and remove spec.migration.',
};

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
  return step?.kind === 'wait'
    ? step.awaited
    : { reason: REASONS_OF_STATES[state], message: `Finishing the step ${state}.` };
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

function commandOf({ cluster: { metadata } }: ObservedCluster, flag: string): string {
  return `\`kubectl etcd --namespace ${metadata.namespace} migrate ${metadata.name} ${flag}\``;
}

function hintOf(observed: ObservedCluster, state: MigrationState, reason: MigrationReason): string {
  const action = observed.cluster.spec.migration?.action;
  if (action === 'Abort' && isCommitted({ state })) {
    return ' spec.migration.action is Abort, which has no effect after the cutover was confirmed.';
  }
  return reason === 'ConfirmationAwaited' ? ` To confirm, run ${commandOf(observed, '--cut-over')}.` : '';
}

function wayBackOf(observed: ObservedCluster, state: MigrationState): string {
  switch (state) {
    case 'Checking':
    case 'BackingUp':
      return 'The source has not been changed. Delete this EtcdCluster.';
    case 'Joining':
    case 'Paused':
      return `Move your clients back to the source, and run ${commandOf(observed, '--abort')}. The new members then leave the source.`;
    case 'Aborting':
    case 'Aborted':
      return 'The source keeps all data, including the writes that went through the new members.';
    default:
      return 'The cutover is confirmed and cannot be aborted. To leave again, add your own members to this cluster; see "Migrate away from quorate" in the manual.';
  }
}

/** Reasons that only the user can resolve, and that stop the migration. */
const FAILURES: readonly string[] = [
  'SourceUnfit',
  'BackupMissing',
  'MigrationAborted',
] satisfies MigrationReason[];

/** Returns the cause if the migration cannot continue without the user. */
export function migrationFailureOf(
  observed: ObservedCluster,
  plan: Pick<Reconciled, 'awaited'>,
): Problem<ConditionReason> | undefined {
  const { reason = '', message = '' } =
    migrationOfCluster(observed) === undefined ? {} : (migrationStatusOf(observed, plan) ?? {});
  return FAILURES.includes(reason) ? { reason: reason as MigrationReason, message } : undefined;
}

/**
 * Replaces the findings that assume that all members are Pods of this cluster. Until the source is being stopped, the
 * source has the quorum and the data, and empty volumes are expected.
 */
export function withMigration(
  observed: ObservedCluster,
  plan: Reconciled,
  findings: readonly Finding[],
): readonly Finding[] {
  const status = migrationOfCluster(observed) === undefined ? undefined : migrationStatusOf(observed, plan);
  if (status === undefined || formationOf(observed) === 'Blocked') {
    return findings;
  }
  const step = { reason: status.reason as MigrationReason, message: status.message };
  const other = plan.blocked ?? plan.problem;
  const expected = {
    status: 'False',
    reason: 'MigrationUnderWay',
    message: 'The source of the migration is still part of the cluster.',
  } as const;
  return findings.map((finding): Finding => {
    switch (finding.type) {
      case 'Available':
        return finding.status === 'True' ? finding : { ...finding, ...(other ?? step) };
      case 'Ready':
        return { ...finding, status: 'False', ...(other ?? step) };
      case 'Progressing':
        return other === undefined
          ? { ...finding, status: FAILURES.includes(step.reason) ? 'False' : 'True', ...step }
          : finding;
      case 'QuorumLost':
      case 'DataLost':
        return status.state === 'Retiring' ? finding : { ...finding, ...expected };
      default:
        return finding;
    }
  });
}
