import type { PersistentVolumeClaim } from '../adapters/kube/kubernetes-models.ts';
import type { Annotations } from '../api/types/kubernetes.ts';
import { storageClassOf, volumeSizeOf } from '../api/validation/storage-rules.ts';
import type { AppliedObject } from './applied-object-types.ts';
import { stringifyQuantities } from './container-resources.ts';
import { selectorLabelsOf } from './labels.ts';
import { DATA_VOLUME } from './object-names.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

/**
 * A retained PVC has no owner, and has the label that Argo CD before 3.0 uses to track the resources of an Application.
 * Without these annotations, Argo CD would delete the PVCs, and all data, of a cluster that is removed from Git.
 */
export const ARGO_CD_NO_PRUNE_ANNOTATIONS: Annotations = {
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
};

/**
 * Builds the PVC template, or returns undefined for Ephemeral storage. The PVC templates of a StatefulSet are
 * immutable, so the template has no label that depends on the operator release or the etcd version.
 */
export function claimTemplateOf({
  names,
  spec: { storage, commonMetadata },
}: ResolvedSpec): AppliedObject<PersistentVolumeClaim> | undefined {
  if (storage?.medium === 'Ephemeral') {
    return undefined;
  }

  const { metadata, spec } = storage?.volumeClaimTemplate ?? {};
  const { resources, storageClassName: _, ...others } = spec ?? {};
  const storageClassName = storageClassOf(storage);

  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      name: DATA_VOLUME,
      labels: { ...commonMetadata?.labels, ...metadata?.labels, ...selectorLabelsOf(names.cluster) },
      annotations: {
        ...commonMetadata?.annotations,
        ...ARGO_CD_NO_PRUNE_ANNOTATIONS,
        ...metadata?.annotations,
      },
    },
    spec: {
      accessModes: ['ReadWriteOnce'],
      volumeMode: 'Filesystem',
      ...others,
      storageClassName,
      resources: {
        limits: resources?.limits && stringifyQuantities(resources.limits),
        requests: stringifyQuantities({ ...resources?.requests, storage: volumeSizeOf(storage) }),
      },
    },
  };
}
