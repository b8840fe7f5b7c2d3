/** Reports a live migration in the conditions. */

import type { ConditionReason } from '../../../api/condition-reasons.ts';
import { formationOf, migrationOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import { confirmedMembersOf } from '../../../cluster/members/confirmed-member-list.ts';
import { votersOf } from '../../../model/member.ts';
import type { MigrationReason } from '../../../model/migration/migration-facts.ts';
import { silentIn, sourceIn } from '../../../model/migration/migration-facts.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import type { Reconciled } from '../plan/cluster-plan.ts';
import { describeMigration } from '../plan/describe-migration.ts';
import type { Finding } from './conditions/format-status-conditions.ts';

/** Reasons that only the user can resolve, and that stop the migration. */
const FAILURES: readonly string[] = [
  'SourceUnfit',
  'SourceDataLost',
  'BackupMissing',
  'MigrationAborted',
] satisfies MigrationReason[];

/** Returns the cause if the migration cannot continue without the user. */
export function migrationFailureOf(
  observed: ObservedCluster,
  plan: Pick<Reconciled, 'awaited'>,
): Problem<ConditionReason> | undefined {
  const { reason = '', message = '' } =
    migrationOfCluster(observed) === undefined ? {} : (describeMigration(observed, plan) ?? {});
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
  const status = migrationOfCluster(observed) === undefined ? undefined : describeMigration(observed, plan);
  if (status === undefined || formationOf(observed) === 'Blocked') {
    return findings;
  }

  const step = { reason: status.reason as MigrationReason, message: status.message };
  const other = plan.blocked ?? plan.problem;
  const hasOnlyCopy = status.state === 'Retiring' || status.reason === 'SourceDataLost';
  const expected = {
    status: 'False',
    reason: 'MigrationUnderWay',
    message: 'The source of the migration is still part of the cluster.',
  } as const;
  const loss = hasOnlyCopy ? {} : expected;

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
        return { ...finding, ...loss };
      case 'Degraded':
        return status.state === 'Retiring' ? finding : withSourceHealth(observed, finding);
      default:
        return finding;
    }
  });
}

function withSourceHealth(observed: ObservedCluster, degraded: Finding): Finding {
  const names = silentIn(votersOf(sourceIn(confirmedMembersOf(observed) ?? []))).map(({ name }) => name);
  const message = `These members of the source do not respond: ${names.join(', ')}.`;
  return degraded.status === 'True' || names.length === 0
    ? degraded
    : { ...degraded, status: 'True', reason: 'VotersUnhealthy', message };
}
