/** The storage settings of an EtcdCluster. See etcd-cluster.ts for how these types are used. */
import type { LabelSelector, Quantity, ResourceRequirements, TemplateMetadata } from './kubernetes.ts';

/** The storage for member data. */
export interface StorageSpec {
  /**
   * The size of each member's volume, at least 512Mi. Increasing the size expands the volumes. The size cannot be
   * decreased after the cluster has formed, unless `updateStrategy` is `Replace`. With `medium: Ephemeral`, etcd is configured to stay within this size, and
   * the emptyDir size limit is 4Gi higher.
   * @assumed the size that `volumeClaimTemplate` requests, or 10Gi
   */
  readonly size?: Quantity;
  /**
   * The StorageClass of the volumes. The StorageClass cannot be changed after the cluster has formed, unless `updateStrategy` is `Replace`.
   * @assumed the class in `volumeClaimTemplate`, or the default class of the Kubernetes cluster
   * @maxLength 253
   */
  readonly storageClassName?: string;
  /**
   * `Persistent` stores data in PersistentVolumeClaims, which outlive their Pods. `Ephemeral` stores data in an
   * emptyDir, which is deleted with its Pod, so a rescheduled member rejoins as a new member. The medium cannot be
   * changed after the cluster has formed.
   * @default "Persistent"
   */
  readonly medium?: 'Persistent' | 'Ephemeral';
  /**
   * With `Replace`, you can change `storageClassName` and decrease `size`. The operator then deletes the volumes that
   * do not match, one at a time, and each member rejoins on a new volume. This requires at least three healthy members.
   * Before each deletion, the operator checks that a new volume can be provisioned. With `InPlace`, volumes that hold
   * data are only expanded.
   * @assumed InPlace
   */
  readonly updateStrategy?: 'InPlace' | 'Replace';
  /** What happens to the volumes of removed members. Hibernation never deletes volumes. */
  readonly retentionPolicy?: VolumeRetentionPolicy;
  /**
   * A full PersistentVolumeClaim template, for settings other than `size` and `storageClassName`. `size` and
   * `storageClassName` take precedence over the template.
   */
  readonly volumeClaimTemplate?: VolumeClaimTemplate;
}

/** What happens to the volumes of removed members. */
export interface VolumeRetentionPolicy {
  /**
   * Whether to retain or delete the volumes when the EtcdCluster is deleted.
   * @default "Retain"
   */
  readonly whenDeleted?: 'Retain' | 'Delete';
  /**
   * Whether to retain or delete the volume of a member that a scale-down removes. With `Delete`, the volume is deleted
   * after the member has left the member list and all remaining members are healthy voting members.
   * @default "Retain"
   */
  readonly whenScaled?: 'Retain' | 'Delete';
}

/** A PersistentVolumeClaim template. */
export interface VolumeClaimTemplate {
  /** Labels and annotations to add to the PersistentVolumeClaims. */
  readonly metadata?: TemplateMetadata;
  /** The spec of the PersistentVolumeClaims. After the cluster has formed, only the size can be changed. */
  readonly spec: VolumeClaimSpec;
}

/** The PersistentVolumeClaim spec fields that apply to a set of initially empty file system volumes. */
export interface VolumeClaimSpec {
  /**
   * The access modes of the volumes.
   * @assumed ["ReadWriteOnce"]
   * @maxItems 4
   */
  readonly accessModes?: readonly ('ReadWriteOnce' | 'ReadOnlyMany' | 'ReadWriteMany' | 'ReadWriteOncePod')[];
  /** The storage resources of the volumes. `requests.storage` is the volume size. */
  readonly resources?: ResourceRequirements;
  /**
   * The StorageClass of the volumes.
   * @maxLength 253
   */
  readonly storageClassName?: string;
  /** The volume mode. etcd requires `Filesystem`. */
  readonly volumeMode?: 'Filesystem';
  /** Selects the existing PersistentVolumes that can be bound. */
  readonly selector?: LabelSelector;
  /**
   * The VolumeAttributesClass of the volumes.
   * @maxLength 253
   */
  readonly volumeAttributesClassName?: string;
}
