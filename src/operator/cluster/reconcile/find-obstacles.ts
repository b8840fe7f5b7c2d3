/** Checks what must be in place before the Pod template changes, and only a request can show. */

import type { ConditionReason } from '../../../api/condition-reasons.ts';
import { signingKeyProblem } from '../../../cluster/auth/signing-keys.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import { safetyBackupName } from '../../../resources/backup/one-off-backup.ts';
import { SECRET } from '../../../resources/kubernetes-resource-kinds.ts';
import { jwtOf, signingKeyOf } from '../../../resources/token-signing-key.ts';
import { ensureSafetyBackup } from '../../backup/ensure-safety-backup.ts';
import type { ClusterPlan } from '../plan/cluster-plan.ts';
import {
  blockedBy,
  CONTINUE,
  failed,
  type ReconcileStepResult,
  type StepContext,
} from './run-reconcile-steps.ts';

/** Fails if a new Pod could not start with the key that signs JWTs. */
export async function checkSigningKey(
  { observed: { namespace, cluster }, records }: StepContext,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const jwt = jwtOf(cluster.spec);
  if (jwt === undefined) {
    return CONTINUE;
  }
  const key = signingKeyOf(jwt);
  const outcome = await records.read(SECRET, { namespace, name: key.name }, signal);
  if (outcome.kind !== 'done' && outcome.kind !== 'not-found') {
    return failed(`Secret ${key.name}`, outcome);
  }
  const problem = signingKeyProblem(outcome.kind === 'done' ? outcome.value : undefined, key);
  return problem === undefined
    ? CONTINUE
    : blockedBy({ ...problem, message: `${problem.message} Until then, the operator replaces no Pod.` });
}

/** Returns the obstacle that a failed step is for the part of the plan that depends on it. */
export function obstacleOf(end: ReconcileStepResult): Problem<ConditionReason> | undefined {
  return end.kind === 'continue'
    ? undefined
    : (('problem' in end ? end.problem : undefined) ?? { reason: 'ObjectRefused', message: end.why });
}

const POLL_MS = 2_000;

/**
 * Takes a safety backup before a minor upgrade if the cluster has a backup schedule, because quorate does not
 * downgrade etcd. Returns what the upgrade waits for.
 */
export async function backUpBeforeUpgrade(
  context: StepContext,
  { version: { version: to } }: ClusterPlan,
  signal: AbortSignal,
): Promise<Problem<'BackingUp'> | undefined> {
  const { observed, announce, requeueAt } = context;
  const { statefulSet, namespace, name, nowMs, cluster } = observed;
  const from = statefulSet?.templateVersion;
  if (from === undefined || to.minor <= from.minor || formationOf(observed) !== 'Formed') {
    return undefined;
  }

  const operationId = `before-3-${to.minor}-g${cluster.metadata.generation ?? 1}`;
  const request = { namespace, cluster: name, operationId, templateName: undefined, nowMs };
  const backup = await ensureSafetyBackup(context, request, signal);
  if (backup?.kind === 'given-up') {
    announce('WithoutBackup', `Upgrading to 3.${to.minor} without a safety backup: ${backup.why}`);
  }
  if (backup?.kind !== 'under-way') {
    return undefined;
  }

  requeueAt(nowMs + POLL_MS);
  const message = `Waiting for the safety backup (EtcdBackup ${safetyBackupName(name, operationId)}) to complete before upgrading to 3.${to.minor}. ${backup.problem ?? ''}`;
  return { reason: 'BackingUp', message: message.trim() };
}
