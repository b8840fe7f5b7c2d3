import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { ensureSafetyBackup } from '../../backup/ensure-safety-backup.ts';
import type { ReconcileStep } from './run-reconcile-steps.ts';
import { CONTINUE } from './run-reconcile-steps.ts';

const POLL_MS = 2_000;

/**
 * Takes a safety backup before a minor upgrade if the cluster has a backup schedule, because data that a newer minor
 * version has written cannot be downgraded.
 */
export const backUpBeforeUpgrade: ReconcileStep = async (context, signal) => {
  const { observed, plan, announce } = context;
  const { statefulSet, namespace, name, nowMs, cluster } = observed;
  const from = statefulSet?.templateVersion;
  const to = plan.version.version;
  const isMinorUpgrade = from !== undefined && to.minor > from.minor && statefulSet?.replicas !== 0;
  if (!isMinorUpgrade || formationOf(observed) !== 'Formed') {
    return CONTINUE;
  }
  const operationId = `before-3-${to.minor}-g${cluster.metadata.generation ?? 1}`;
  const request = { namespace, cluster: name, operationId, templateName: undefined, nowMs };
  const backup = await ensureSafetyBackup(context, request, signal);
  if (backup?.kind === 'under-way') {
    const message = `Waiting for a safety backup of ${name} to complete before upgrading to 3.${to.minor}.`;
    const awaited = { reason: 'BackingUp' as const, message };
    return {
      kind: 'wait',
      why: 'waiting for the safety backup before the upgrade',
      afterMs: POLL_MS,
      awaited,
    };
  }
  if (backup?.kind === 'given-up') {
    announce('WithoutBackup', `Upgrading to 3.${to.minor} without a safety backup: ${backup.why}`);
  }
  return CONTINUE;
};
