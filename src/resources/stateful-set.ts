import type { ClaimTemplate, StatefulSet, StatefulSetSpec } from '../adapters/kube/kubernetes-models.ts';
import type { Annotations } from '../api/types/kubernetes.ts';
import { DEFRAG_ANNOTATION } from '../model/defrag-at-startup.ts';
import { APPLIED_BY_ANNOTATION, type AppliedBy, appliedByText } from './applied-by-annotation.ts';
import type { AppliedObject } from './applied-object-types.ts';
import { claimTemplateOf } from './claim-template.ts';
import {
  CONFIGURATION_ANNOTATION,
  type ConfigurationRecord,
  formatConfigurationRecord,
} from './configuration-record.ts';
import { selectorLabelsOf } from './labels.ts';
import { freeRatioAtStart } from './maintenance/defrag-settings.ts';
import { objectMetadata } from './object-metadata.ts';
import { SUPPORTED_SINCE_MINOR } from './operator-wide-settings.ts';
import type { MemberPodTemplate } from './pod-template.ts';
import { podTemplate } from './pod-template.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { VOLUMES_TO_DELETE_ANNOTATION, volumesToDeleteText } from './volumes-to-delete-annotation.ts';

type MemberStatefulSet = AppliedObject<StatefulSet> & {
  readonly spec: { readonly template: MemberPodTemplate };
};

/** The StatefulSet settings that each reconciliation decides. */
export type StatefulSetOptions = {
  /** The number of Pods. It differs from `spec.size` while a scaling step must wait. */
  readonly replicas: number;
  /**
   * `spec.volumeClaimTemplates` of the existing StatefulSet, or undefined if it does not exist yet. The templates are
   * immutable, so they must be repeated exactly. Volumes are expanded through their PVCs.
   */
  readonly claimTemplates: readonly ClaimTemplate[] | undefined;
  /** The ordinals of members removed by a scale-down. The operator deletes their volumes after they have left. */
  readonly volumesToDelete?: readonly number[];
  /** When the operator last triggered a retry by the StatefulSet controller (RFC 3339). Undefined if none is needed. */
  readonly triedAt?: string | undefined;
  /** Undefined without an operator. */
  readonly appliedBy?: AppliedBy | undefined;
  readonly configurations?: ConfigurationRecord | undefined;
};

/** Any change to a StatefulSet makes its controller reconcile it immediately. */
const TRIED_AT_ANNOTATION = 'etcd.etcd.io/tried-at';

/**
 * Builds the StatefulSet of the members. It uses `Parallel`, because the members coordinate their own order. It uses
 * `OnDelete`, because replacing a Pod safely requires knowing whether the other members are healthy and which member is
 * the leader. Without an operator, Kubernetes replaces the Pods one at a time.
 */
export function statefulSet(resolved: ResolvedSpec, options: StatefulSetOptions): MemberStatefulSet {
  const { names, ownerUid } = resolved;
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: objectMetadata(resolved, names.cluster, 'database', annotationsOf(resolved, options)),
    spec: {
      replicas: options.replicas,
      serviceName: names.peerService,
      podManagementPolicy: 'Parallel',
      updateStrategy: { type: ownerUid === undefined ? 'RollingUpdate' : 'OnDelete' },
      selector: { matchLabels: selectorLabelsOf(names.cluster) },
      template: podTemplate(resolved),
      ...claimsOf(resolved, options),
    },
  };
}

function annotationsOf(
  resolved: ResolvedSpec,
  { volumesToDelete = [], triedAt, appliedBy, configurations }: StatefulSetOptions,
): Annotations | undefined {
  const freeRatio = freeRatioAtStart(resolved);
  const record = configurations && formatConfigurationRecord(configurations);
  const annotations = {
    ...(freeRatio === undefined ? {} : { [DEFRAG_ANNOTATION]: String(freeRatio) }),
    ...(volumesToDelete.length === 0
      ? {}
      : { [VOLUMES_TO_DELETE_ANNOTATION]: volumesToDeleteText(volumesToDelete) }),
    ...(triedAt === undefined ? {} : { [TRIED_AT_ANNOTATION]: triedAt }),
    ...(appliedBy === undefined ? {} : { [APPLIED_BY_ANNOTATION]: appliedByText(appliedBy) }),
    ...(record === undefined ? {} : { [CONFIGURATION_ANNOTATION]: record }),
  };
  return Object.keys(annotations).length === 0 ? undefined : annotations;
}

/**
 * Returns the PVC settings. `whenScaled` is always `Retain`, because Kubernetes would delete the volumes with the Pods
 * even if a member failed to leave the cluster. The operator deletes those volumes instead.
 */
function claimsOf(
  resolved: ResolvedSpec,
  options: StatefulSetOptions,
): Pick<StatefulSetSpec, 'volumeClaimTemplates' | 'persistentVolumeClaimRetentionPolicy'> {
  const template = claimTemplateOf(resolved);
  if (template === undefined) {
    return {};
  }
  const volumeClaimTemplates = options.claimTemplates ?? [template];
  if (resolved.settings.kubernetesMinor < SUPPORTED_SINCE_MINOR.claimRetention) {
    return { volumeClaimTemplates };
  }
  const { storage, backupBeforeDelete } = resolved.spec;
  // With a final backup, the operator deletes the volumes itself, and only after that backup has completed.
  const whenDeleted =
    backupBeforeDelete === undefined ? (storage?.retentionPolicy?.whenDeleted ?? 'Retain') : 'Retain';
  return {
    volumeClaimTemplates,
    persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled: 'Retain' },
  };
}
