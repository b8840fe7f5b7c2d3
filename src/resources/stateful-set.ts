import type { Annotations, Labels, PassThrough } from '../api/types/kubernetes.ts';
import { DEFRAG_ANNOTATION } from '../model/defrag-start.ts';
import type { AppliedObject } from './applied-object.ts';
import { type ClaimTemplate, claimTemplateOf } from './claim-template.ts';
import { selectorLabelsOf } from './labels.ts';
import { freeRatioAtStart } from './maintenance/defrag-wish.ts';
import { objectMetadata } from './object-metadata.ts';
import { type PodTemplate, podTemplate } from './pod-template.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { KNOWN_SINCE } from './resource-settings.ts';
import { VOLUMES_TO_DELETE_ANNOTATION, volumesToDeleteText } from './volumes-to-delete.ts';

type Retention = 'Retain' | 'Delete';

type StatefulSet = AppliedObject & {
  readonly apiVersion: 'apps/v1';
  readonly kind: 'StatefulSet';
  readonly spec: {
    readonly replicas: number;
    readonly serviceName: string;
    readonly podManagementPolicy: 'Parallel';
    readonly updateStrategy: { readonly type: 'OnDelete' | 'RollingUpdate' };
    readonly selector: { readonly matchLabels: Labels };
    readonly template: PodTemplate;
    readonly volumeClaimTemplates?: readonly (ClaimTemplate | PassThrough)[];
    readonly persistentVolumeClaimRetentionPolicy?: {
      readonly whenDeleted: Retention;
      readonly whenScaled: Retention;
    };
  };
};

/** What each reconcile decides about the StatefulSet. */
export type SetWish = {
  /** The number of Pods. It differs from `spec.size` while a step has to wait. */
  readonly replicas: number;
  /**
   * `spec.volumeClaimTemplates` of the StatefulSet as it exists. They are immutable, so they have to be repeated
   * exactly; volumes grow by their claims. Undefined if the StatefulSet does not exist yet.
   */
  readonly claimTemplates: readonly PassThrough[] | undefined;
  /** Ordinals of members that are scaled away and whose volumes the operator deletes once they have left. */
  readonly volumesToDelete?: readonly number[];
  /** When its controller was last told to try again, as RFC 3339; undefined while it has nothing to try. */
  readonly triedAt?: string | undefined;
};

/** Any change of a StatefulSet has its controller look at it at once. */
const TRIED_AT_ANNOTATION = 'etcd.etcd.io/tried-at';

/**
 * The StatefulSet of the members. `Parallel`, since members take their turns by themselves. `OnDelete`, since whoever
 * replaces Pods has to know whether the other members are healthy and which one leads. Without an operator,
 * Kubernetes replaces them one after another.
 */
export function statefulSet(resolved: ResolvedSpec, wish: SetWish): StatefulSet {
  const { names, ownerUid } = resolved;
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: objectMetadata(resolved, names.cluster, 'database', annotationsOf(resolved, wish)),
    spec: {
      replicas: wish.replicas,
      serviceName: names.peerService,
      podManagementPolicy: 'Parallel',
      updateStrategy: { type: ownerUid === undefined ? 'RollingUpdate' : 'OnDelete' },
      selector: { matchLabels: selectorLabelsOf(names.cluster) },
      template: podTemplate(resolved),
      ...claimsOf(resolved, wish),
    },
  };
}

function annotationsOf(
  resolved: ResolvedSpec,
  { volumesToDelete = [], triedAt }: SetWish,
): Annotations | undefined {
  const freeRatio = freeRatioAtStart(resolved);
  const annotations = {
    ...(freeRatio === undefined ? {} : { [DEFRAG_ANNOTATION]: String(freeRatio) }),
    ...(volumesToDelete.length === 0
      ? {}
      : { [VOLUMES_TO_DELETE_ANNOTATION]: volumesToDeleteText(volumesToDelete) }),
    ...(triedAt === undefined ? {} : { [TRIED_AT_ANNOTATION]: triedAt }),
  };
  return Object.keys(annotations).length === 0 ? undefined : annotations;
}

/**
 * Kubernetes always keeps the volumes of members that are scaled away: it would delete them together with the Pods, even
 * where a member could not leave the cluster. The operator deletes them instead.
 */
function claimsOf(
  resolved: ResolvedSpec,
  wish: SetWish,
): Pick<StatefulSet['spec'], 'volumeClaimTemplates' | 'persistentVolumeClaimRetentionPolicy'> {
  const template = claimTemplateOf(resolved);
  if (template === undefined) {
    return {};
  }
  const volumeClaimTemplates = wish.claimTemplates ?? [template];
  if (resolved.settings.kubernetesMinor < KNOWN_SINCE.claimRetention) {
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
