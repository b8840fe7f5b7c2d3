import type { Annotations, Labels } from '../api/types/kubernetes.ts';
import type { VolumeClaimSpec } from '../api/types/storage-spec.ts';
import { storageClassOf, volumeSizeOf } from '../api/validation/storage-rules.ts';
import { selectorLabelsOf } from './labels.ts';
import { DATA_VOLUME } from './names.ts';
import { quantityTexts } from './quantity-texts.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

/** What a member's PersistentVolumeClaim is made from. */
export type ClaimTemplate = {
  readonly apiVersion: 'v1';
  readonly kind: 'PersistentVolumeClaim';
  readonly metadata: {
    readonly name: string;
    readonly labels: Labels;
    readonly annotations: Annotations;
  };
  readonly spec: Omit<VolumeClaimSpec, 'resources'> & {
    readonly resources: {
      readonly requests: Readonly<Record<string, string>>;
      readonly limits?: Readonly<Record<string, string>>;
    };
  };
};

/**
 * A claim that stays has no owner, and bears the label by which Argo CD before 3.0 tells what belongs to an Application. It
 * would delete the claims of a cluster that is taken out of Git, with all data.
 */
export const KEPT_BY_ARGO_CD: Annotations = {
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
};

/**
 * The claim template; undefined for Ephemeral. The claim templates of a StatefulSet are immutable, so it has no label
 * that depends on the release or the version of etcd.
 */
export function claimTemplateOf({ names, spec: { storage } }: ResolvedSpec): ClaimTemplate | undefined {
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
      labels: { ...metadata?.labels, ...selectorLabelsOf(names.cluster) },
      annotations: { ...KEPT_BY_ARGO_CD, ...metadata?.annotations },
    },
    spec: {
      accessModes: ['ReadWriteOnce'],
      volumeMode: 'Filesystem',
      ...others,
      ...(storageClassName === undefined ? {} : { storageClassName }),
      resources: {
        ...(resources?.limits === undefined ? {} : { limits: quantityTexts(resources.limits) }),
        requests: quantityTexts({ ...resources?.requests, storage: volumeSizeOf(storage) }),
      },
    },
  };
}
