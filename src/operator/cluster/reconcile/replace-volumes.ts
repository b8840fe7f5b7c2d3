/** Replaces the volumes that do not match the spec. */
import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { CLAIM, STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import { claimNameOf } from '../../../resources/object-names.ts';
import { isSameMode, tlsGoalOf } from '../plan/plan-tls.ts';
import { isVersionRolling } from '../plan/plan-version.ts';
import { planVolumeReplacement, whyDataDoesNotFit } from '../plan/plan-volume-replacement.ts';
import { createPvc } from './create-pvcs.ts';
import { deleteMemberPod, isStale } from './rollout.ts';
import type { ReconcileStep } from './run-reconcile-steps.ts';
import { blockedBy, CONTINUE, deleteObject, unlessChanged, waitFor } from './run-reconcile-steps.ts';

/** The deletion of the StatefulSet triggers a reconcile. */
const ORPHANED_MS = 5_000;

/**
 * Deletes the StatefulSet without its Pods, because its PVC template is immutable. The next step creates it again.
 * Kubernetes would otherwise re-create each deleted PVC from the old template.
 */
export const replaceClaimTemplate: ReconcileStep = async (context, signal) => {
  const { observed, plan, resolved } = context;
  const { statefulSet, name } = observed;
  const unfit = formationOf(observed) === 'Formed' ? whyDataDoesNotFit(observed) : undefined;
  if (unfit !== undefined && statefulSet !== undefined && statefulSet.replicas > 0) {
    return blockedBy({ reason: 'VolumeReplacementUnsafe', message: unfit });
  }
  if (statefulSet === undefined || planVolumeReplacement(observed).kind !== 'template') {
    return CONTINUE;
  }
  // A new StatefulSet gets the size, version and TLS mode of the spec at once, without the steps in between.

  const isAtGoal =
    statefulSet.replicas === desiredSizeOf(observed) &&
    plan.version.blocked === undefined &&
    !isVersionRolling(observed) &&
    isSameMode(statefulSet.tls, tlsGoalOf(resolved.spec.security));
  if (!isAtGoal && !statefulSet.deleting) {
    return CONTINUE;
  }
  const set = { name, uid: statefulSet.uid, propagation: 'Orphan' } as const;
  const end = statefulSet.deleting
    ? CONTINUE
    : await deleteObject(context, STATEFUL_SET, set, signal, 'the StatefulSet');
  const message = 'Re-creating the StatefulSet with the new volume settings. The Pods keep running.';
  return end.kind === 'continue' ? waitFor('ReplacingVolumes', message, ORPHANED_MS) : end;
};

export const replaceVolumes: ReconcileStep = async (context, signal) => {
  const { observed, writer, announce, plan } = context;
  const next = planVolumeReplacement(observed);
  const { namespace, name } = observed;
  // The plan predates the earlier steps, which may have deleted a Pod.
  if (next.kind === 'none' || 'message' in next || plan.rollout.kind === 'replace' || isStale(context)) {
    return CONTINUE;
  }
  if (next.kind === 'create') {
    await createPvc(context, claimNameOf(name, next.ordinal), signal);
    return CONTINUE;
  }
  if (next.kind === 'replace') {
    const { name: claim, uid } = next.claim;
    const removed = await writer.remove(CLAIM, { namespace, name: claim }, { uid }, signal);
    if (removed.kind !== 'done') {
      return unlessChanged(`the deletion of PersistentVolumeClaim ${claim}`, removed);
    }
    announce(
      'VolumeReplaced',
      `Deleted PVC ${claim}, because it does not match spec.storage. ${next.pod.name} rejoins on a new volume.`,
    );
  }
  return deleteMemberPod(context, next.pod, signal);
};
