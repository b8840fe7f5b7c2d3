/** Replaces Pods one at a time, and checks what must be in place before the Pod template changes. */

import { POD } from '../../../adapters/kube/resource-type.ts';
import { signingKeyProblem } from '../../../cluster/auth/signing-keys.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { findUnconnectedPair } from '../../../model/peer-links.ts';
import { safetyBackupName } from '../../../resources/backup/one-off-backup.ts';
import { keyOfSet, SECRET } from '../../../resources/kubernetes-resource-kinds.ts';
import type { ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { jwtOf, signingKeyOf } from '../../../resources/token-signing-key.ts';
import { ensureSafetyBackup } from '../../backup/ensure-safety-backup.ts';
import {
  blockedBy,
  CONTINUE,
  failed,
  type ReconcileContext,
  type ReconcileStep,
  type ReconcileStepResult,
  unlessChanged,
  waitFor,
} from './run-reconcile-steps.ts';

/** Replaces the next Pod of a rollout, if there is one. The Pod's preStop hook transfers leadership. */
export const rollOut: ReconcileStep = async (context, signal) => {
  const { rollout } = context.plan;
  return rollout.kind === 'replace'
    ? ((await checkBeforeStopping(context, rollout.pod, signal)) ??
        deleteMemberPod(context, rollout.pod, signal))
    : CONTINUE;
};

const LINKS_POLL_MS = 1_000;

/** Returns undefined if the member may stop now. Each ready member reaches the leader, but maybe no other member. */
export async function checkBeforeStopping(
  context: ReconcileContext,
  pod: ObservedPod,
  signal: AbortSignal,
): Promise<ReconcileStepResult | undefined> {
  const { observed, state } = context;
  const others = pod.ready ? observed.pods.filter(({ uid, ready }) => ready && uid !== pod.uid) : [];
  const pair = findUnconnectedPair(
    await Promise.all(others.map(({ uid }) => state.agents.links(uid, signal))),
  );
  if (pair !== undefined) {
    const message = `Waiting for ${pair} to connect to each other before ${pod.name} is replaced. DNS caches can keep old addresses for 30 s. If the wait is longer, check the network between these Pods.`;
    return waitFor('RollingOut', message, LINKS_POLL_MS);
  }
  return isStale(context) ? CONTINUE : undefined;
}

/**
 * Returns whether the observation is too old to take a member down: this reconcile has changed the template, or a Pod
 * has left meanwhile, as in a drain. The next reconcile then decides.
 */
export function isStale({ observed, state }: ReconcileContext): boolean {
  const set = keyOfSet(observed.name);
  return state.applied.isAheadOf(set, observed.markOf(set)) || observed.hasPodLeft();
}

/** Deletes a Pod, and makes later reconciles see it as terminating even if the cache does not show that yet. */
export async function deleteMemberPod(
  { observed, writer, state }: Pick<ReconcileContext, 'observed' | 'writer' | 'state'>,
  { name, uid }: ObservedPod,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  // The UID precondition protects a newer Pod with the same name.
  const outcome = await writer.remove(POD, { namespace: observed.namespace, name }, { uid }, signal);
  if (outcome.kind === 'done') {
    state.uncachedWrites.recordRemoval(uid);
  }
  return unlessChanged(`the deletion of Pod ${name}`, outcome);
}

/** Stops the steps that replace Pods while a new Pod could not start with the key that signs JWTs. */
export const checkSigningKey: ReconcileStep = async ({ resolved: { spec, namespace }, records }, signal) => {
  const jwt = jwtOf(spec);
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
};

const POLL_MS = 2_000;

/**
 * Takes a safety backup before a minor upgrade if the cluster has a backup schedule, because quorate does not
 * downgrade etcd.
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
    const message = `Waiting for the safety backup (EtcdBackup ${safetyBackupName(name, operationId)}) to complete before upgrading to 3.${to.minor}.`;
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
