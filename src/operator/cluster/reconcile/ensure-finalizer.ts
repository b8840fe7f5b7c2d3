/** Sets the finalizer and the learner limit annotation, which a cluster needs for its entire lifetime. */
import { ETCD_CLUSTER } from '../../../api/custom-resource-kinds.ts';
import { type EtcdVersion, maxLearnersOf } from '../../../model/etcd-version.ts';
import type { ReconcileStep } from './run-reconcile-steps.ts';
import { CONTINUE, failed } from './run-reconcile-steps.ts';

export const FINALIZER = 'etcd.etcd.io/finalizer';
/** etcd's `max-learners` must not change during a cluster's lifetime, even if the formation record is re-created. */
const MAX_LEARNERS_ANNOTATION = 'etcd.etcd.io/max-learners';

/** Adds the finalizer before any child object exists, so that the cluster is always torn down in order. */
export const ensureClusterFinalizer: ReconcileStep = async ({ observed, writer, resolved }, signal) => {
  const { cluster, record } = observed;
  const { apiVersion, kind, metadata } = cluster;
  // The record takes precedence, because adopted data has its own limit.
  const limit =
    record.kind === 'present'
      ? record.record.maxLearners
      : maxLearnersFor(metadata.annotations, resolved.version);
  const annotations = { [MAX_LEARNERS_ANNOTATION]: String(limit) };
  const isUpToDate =
    metadata.finalizers?.includes(FINALIZER) === true &&
    metadata.annotations?.[MAX_LEARNERS_ANNOTATION] === annotations[MAX_LEARNERS_ANNOTATION];
  if (isUpToDate) {
    return CONTINUE;
  }
  // The UID prevents the apply from re-creating a cluster that was deleted in the meantime.
  const { name, namespace, uid } = observed;
  const desired = { name, namespace, uid, finalizers: [FINALIZER], annotations };
  const outcome = await writer.apply(ETCD_CLUSTER, { apiVersion, kind, metadata: desired }, signal);
  return outcome.kind === 'done' ? CONTINUE : failed('the finalizer', outcome);
};

/** Returns the learner limit from the annotation, or else the limit for the cluster's initial version. */
export function maxLearnersFor(
  annotations: Readonly<Record<string, string>> | undefined,
  version: EtcdVersion,
): number {
  const annotated = Number(annotations?.[MAX_LEARNERS_ANNOTATION]);
  return Number.isInteger(annotated) && annotated >= 1 ? annotated : maxLearnersOf(version);
}
