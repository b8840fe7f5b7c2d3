/** Finds PVCs that another etcd installation of the same name has left, and that the StatefulSet would not use. */

import type { LiveObject } from '../../../adapters/kube/kube-object.ts';
import { listAllPages } from '../../../adapters/kube/list-all-pages.ts';
import { DISCARD_ANNOTATION, RESTORE_ANNOTATION } from '../../../api/annotations.ts';
import { ordinalOfPodName } from '../../../model/member-names-and-urls.ts';
import { CLAIM } from '../../../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../../../resources/labels.ts';
import { DATA_VOLUME } from '../../../resources/object-names.ts';
import type { ReconcileContext, ReconcileStepResult } from './run-reconcile-steps.ts';
import { CONTINUE, failed, waitFor } from './run-reconcile-steps.ts';

/** The page size that kubectl uses. */
const PVCS_PER_PAGE = 500;
/** PVCs of other installations are not watched. */
const POLL_MS = 5_000;

/** Creates nothing for a new cluster while such PVCs exist, because the cluster would start empty next to its data. */
export async function waitForSimilarPvcs(
  { observed, reader }: Pick<ReconcileContext, 'observed' | 'reader'>,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { namespace, name, cluster } = observed;
  const { annotations = {} } = cluster.metadata;
  const hasOtherData = cluster.spec.migration !== undefined || RESTORE_ANNOTATION in annotations;
  if (hasOtherData || DISCARD_ANNOTATION in annotations) {
    return CONTINUE;
  }
  const isMatch = (pvc: LiveObject): boolean => looksLikeDataOf(name, pvc);
  const pvcs = await listAllPages(reader, CLAIM, { namespace, limit: PVCS_PER_PAGE, isMatch }, signal);
  if (pvcs.kind !== 'done') {
    return failed('the list of PersistentVolumeClaims', pvcs);
  }
  const similar = pvcs.value.map(({ metadata }) => metadata.name);
  if (similar.length === 0) {
    return CONTINUE;
  }
  const flags = similar.toSorted().map((pvc) => `--pvc ${pvc}`);
  const message = `The PVCs ${similar.join(', ')} look like the data of an etcd cluster named ${name}, so no empty cluster is created. To use their data, stop that cluster and run \`kubectl etcd --namespace ${namespace} adopt ${name} ${flags.join(' ')}\`. To start empty and leave these PVCs unchanged, run \`kubectl --namespace ${namespace} annotate etcdcluster ${name} ${DISCARD_ANNOTATION}=true\`.`;
  return waitFor('SimilarVolumesFound', message, POLL_MS);
}

/** Matches the PVC names of StatefulSets, and the names of operators that create Pods with a random suffix. */
function looksLikeDataOf(cluster: string, { metadata, spec }: LiveObject): boolean {
  const { name, labels = {}, deletionTimestamp } = metadata;
  const isBound = Boolean(Object(spec)['volumeName']);
  const isOwnName = ordinalOfPodName(`${DATA_VOLUME}-${cluster}`, name) !== undefined;
  if (!isBound || isOwnName || deletionTimestamp !== undefined || CLUSTER_LABEL in labels) {
    return false;
  }
  const ofStatefulSet = new RegExp(`^([a-z0-9]+|etcd-[a-z]+|${cluster})-${cluster}-[0-9]$`);
  const ofBarePod = new RegExp(`^(data-)?${cluster}-[a-z0-9]{5,10}$`);
  const labelTexts = Object.entries(labels).flat();
  const isLabeledEtcd = labelTexts.some((text) => text.includes('etcd'));
  return ofStatefulSet.test(name) || (ofBarePod.test(name) && isLabeledEtcd && labelTexts.includes(cluster));
}
