/** Terminates Jobs that Kubernetes cannot finish on its own, and frees the work volumes of failed attempts. */

import type { WorkResult } from '../../adapters/controller-runtime/queue/work-queue.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { PERMANENT_EXIT_CODE } from '../../resources/backup/job-pod.ts';
import { JOB } from '../../resources/kubernetes-resource-kinds.ts';
import { SUPPORTED_SINCE_MINOR } from '../../resources/operator-wide-settings.ts';
import { deleteOrRetry } from '../objects/ownership.ts';
import type { BackupOptions } from './controller-dependencies.ts';
import type { CachedJobPod } from './parse-jobs-and-deployments.ts';
import { nowMsOf } from './reconcile-schedule.ts';

type Cleanup =
  | { readonly kind: 'none' }
  | { readonly kind: 'wait'; readonly afterMs: number }
  | { readonly kind: 'delete-pod' | 'delete-job' };

/** Native sidecars stop within this time, and the operator has reported the cause of a failure by then. */
const GRACE_MS = 15_000;

export function planCleanup(pod: CachedJobPod, kubernetesMinor: number, nowMs: number): Cleanup {
  const { job, exit, phase, isDeleted, hasWorkVolume, endsByMs } = pod;
  if (job !== undefined && endsByMs !== undefined && phase !== 'Failed' && phase !== 'Succeeded') {
    // A Pod on a dead node never terminates. Its Job neither replaces it nor ends, and blocks its schedule.
    const leftMs = endsByMs + GRACE_MS - nowMs;
    return leftMs > 0 ? { kind: 'wait', afterMs: leftMs } : { kind: 'delete-job' };
  }

  // An ordinary sidecar keeps the Pod running after the main container has exited.
  const isHeldBySidecar = exit !== undefined && phase === 'Running';
  const isPermanent =
    exit?.code === PERMANENT_EXIT_CODE &&
    (isHeldBySidecar || kubernetesMinor < SUPPORTED_SINCE_MINOR.podFailurePolicy);
  if (
    job === undefined ||
    isDeleted ||
    !(isHeldBySidecar || isPermanent || (phase === 'Failed' && hasWorkVolume))
  ) {
    return { kind: 'none' };
  }
  const afterMs = (exit?.atMs ?? 0) + GRACE_MS - nowMs;
  if (afterMs > 0) {
    return { kind: 'wait', afterMs };
  }
  // A deleted Pod counts as a failed attempt, so the Job of a successful task is deleted instead.
  return { kind: isPermanent || (isHeldBySidecar && exit.code === 0) ? 'delete-job' : 'delete-pod' };
}

export async function finishJob(
  deps: BackupOptions,
  pod: CachedJobPod,
  signal: AbortSignal,
): Promise<WorkResult> {
  const { namespace, name, uid, job, exit } = pod;
  const cleanup = planCleanup(pod, deps.settings.kubernetesMinor, nowMsOf(deps));
  if (cleanup.kind === 'wait') {
    return { kind: 'again', afterMs: cleanup.afterMs };
  }
  if (cleanup.kind !== 'none' && job !== undefined) {
    const [type, target] = cleanup.kind === 'delete-job' ? [JOB, job] : [POD, { name, uid }];
    await deleteOrRetry(deps, type, { namespace, ...target }, signal, { propagation: 'Background' });
    const facts = {
      pod: `${namespace}/${name}`,
      exitCode: exit?.code,
      why: (exit?.problem ?? pod.obstacle)?.message,
    };
    deps.logger.info(facts, `deleted the ${type.kind} of a task that has exited or whose node is dead`);
  }
  return { kind: 'done' };
}
