/** Replaces the volumes that do not match the spec. */
import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { CLAIM, keyOfSet, STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import { claimNameOf } from '../../../resources/object-names.ts';
import { tlsGoalOf } from '../plan/plan-tls.ts';
import { isVersionRolling } from '../plan/plan-version.ts';
import { planVolumeReplacement, whyDataDoesNotFit } from '../plan/plan-volume-replacement.ts';
import { createPvc } from './create-pvcs.ts';
import type { ReconcileStep } from './reconcile-step-context.ts';
import { deleteMemberPod } from './rollout.ts';
import { blockedBy, CONTINUE, unlessChanged } from './run-reconcile-steps.ts';

/** The deletion of the StatefulSet triggers a reconcile. */
const ORPHANED_MS = 5_000;

/**
 * Deletes the StatefulSet without its Pods, because its PVC template is immutable. The next step creates it again.
 * Kubernetes would otherwise re-create each deleted PVC from the old template.
 */
export const replaceClaimTemplate: ReconcileStep = {
  name: 'claim-template',
  run: async ({ observed, writer, plan, resolved }, signal) => {
    const { statefulSet, namespace, name } = observed;
    const unfit = formationOf(observed) === 'Formed' ? whyDataDoesNotFit(observed) : undefined;
    if (unfit !== undefined && statefulSet !== undefined && statefulSet.replicas > 0) {
      return blockedBy({ reason: 'VolumeReplacementUnsafe', message: unfit });
    }
    if (statefulSet === undefined || planVolumeReplacement(observed).kind !== 'template') {
      return CONTINUE;
    }
    // A new StatefulSet gets the size, version and TLS mode of the spec at once, without the steps in between.
    const goal = tlsGoalOf(resolved.spec.security);
    const isAtGoal =
      statefulSet.replicas === desiredSizeOf(observed) &&
      plan.version.blocked === undefined &&
      !isVersionRolling(observed) &&
      statefulSet.tls.client === goal.client &&
      statefulSet.tls.peer === goal.peer;
    if (!isAtGoal && !statefulSet.deleting) {
      return CONTINUE;
    }
    const options = { uid: statefulSet.uid, propagation: 'Orphan' } as const;
    const end = statefulSet.deleting
      ? CONTINUE
      : unlessChanged(
          'the StatefulSet',
          await writer.remove(STATEFUL_SET, { namespace, name }, options, signal),
        );
    const message = 'Re-creating the StatefulSet with the new volume settings. The Pods keep running.';
    return end.kind === 'continue'
      ? { kind: 'wait', why: message, afterMs: ORPHANED_MS, awaited: { reason: 'ReplacingVolumes', message } }
      : end;
  },
};

export const replaceVolumes: ReconcileStep = {
  name: 'replace-volumes',
  run: async (context, signal) => {
    const { observed, writer, announce, plan } = context;
    const next = planVolumeReplacement(observed);
    const { namespace, name } = observed;
    // The plan predates the earlier steps, which may have changed the template or deleted a Pod.
    const set = keyOfSet(name);
    const isStale =
      context.applied.isAheadOf(observed.key, set, observed.markOf(set)) ||
      plan.rollout.kind === 'replace' ||
      observed.hasPodLeft();
    if (next.kind === 'none' || 'message' in next || isStale) {
      return CONTINUE;
    }
    if (next.kind === 'create') {
      await createPvc(context, claimNameOf(name, next.ordinal), signal);
      return CONTINUE;
    }
    if (next.kind === 'replace') {
      const removed = await writer.remove(
        CLAIM,
        { namespace, name: next.claim.name },
        { uid: next.claim.uid },
        signal,
      );
      if (removed.kind !== 'done') {
        return unlessChanged(`the deletion of PersistentVolumeClaim ${next.claim.name}`, removed);
      }
      announce(
        'VolumeReplaced',
        `Deleted PVC ${next.claim.name}, because it does not match spec.storage. ${next.pod.name} rejoins on a new volume.`,
      );
    }
    return deleteMemberPod(context, next.pod, signal);
  },
};
