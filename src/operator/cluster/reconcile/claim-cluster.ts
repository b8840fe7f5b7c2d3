/** The finalizer, and the annotation with the learner limit, which the cluster needs for as long as it exists. */
import { ETCD_CLUSTER } from '../../../api/own-kinds.ts';
import { type EtcdVersion, maxLearnersOf } from '../../../model/etcd-version.ts';
import type { ReconcileStep } from './reconcile-step.ts';
import { CONTINUE, failed } from './step.ts';

export const FINALIZER = 'etcd.etcd.io/finalizer';
/**
 * etcd's `max-learners` must not change during a cluster's life, even if its formation record has to be written
 * again.
 */
const MAX_LEARNERS_ANNOTATION = 'etcd.etcd.io/max-learners';

/** Adds the finalizer before any object exists, so that the cluster is always taken down in order. */
export const claimCluster: ReconcileStep = {
  name: 'claim',
  run: async ({ observed, writer, resolved }, signal) => {
    const { cluster, record } = observed;
    const { apiVersion, kind, metadata } = cluster;
    // Adopted data brings its own limit.
    const limit =
      record.kind === 'present'
        ? record.record.maxLearners
        : maxLearnersFor(metadata.annotations, resolved.version);
    const annotations = { [MAX_LEARNERS_ANNOTATION]: String(limit) };
    const isClaimed =
      metadata.finalizers?.includes(FINALIZER) === true &&
      metadata.annotations?.[MAX_LEARNERS_ANNOTATION] === annotations[MAX_LEARNERS_ANNOTATION];
    if (isClaimed) {
      return CONTINUE;
    }
    // With the UID, an apply cannot create the object again if it was deleted meanwhile.
    const { name, namespace, uid } = observed;
    const claim = { name, namespace, uid, finalizers: [FINALIZER], annotations };
    const outcome = await writer.apply(ETCD_CLUSTER, { apiVersion, kind, metadata: claim }, signal);
    return outcome.kind === 'done' ? CONTINUE : failed('the finalizer', outcome);
  },
};

/** The limit in the annotation, or else the one of the cluster's first version. */
export function maxLearnersFor(
  annotations: Readonly<Record<string, string>> | undefined,
  version: EtcdVersion,
): number {
  const noted = Number(annotations?.[MAX_LEARNERS_ANNOTATION]);
  return Number.isInteger(noted) && noted >= 1 ? noted : maxLearnersOf(version);
}
