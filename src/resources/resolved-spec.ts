import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import type { EtcdVersion } from '../model/etcd-version.ts';
import type { ObjectNames } from './object-names.ts';
import type { ResourceSettings } from './operator-wide-settings.ts';
import type { ResolvedTls } from './tls-mode.ts';

/** The cluster to build objects for. */
export type ClusterSource = {
  readonly name: string;
  /** Undefined for manifests that can be applied to any namespace. */
  readonly namespace: string | undefined;
  /** metadata.uid of the EtcdCluster that will own the objects. Undefined if there is no operator. */
  readonly uid: string | undefined;
  readonly spec: EtcdClusterSpec;
  /**
   * The size of the smallest volume in bytes, while volumes are expanding. Undefined once all have the size in the
   * spec.
   */
  readonly volumeBytes?: number | undefined;
  /** Whether a live migration is in progress. */
  readonly isMigrating?: boolean;
  /** Whether a NetworkPolicy of another owner restricts the egress of the members. */
  readonly isEgressRestricted?: boolean | undefined;
  /** metadata.uid of the second owner of a migrating cluster's objects. */
  readonly migrationOwnerUid?: string | undefined;
};

/** All inputs of the object builders: the validated spec with its defaults. */
export type ResolvedSpec = {
  readonly names: ObjectNames;
  readonly namespace: string | undefined;
  readonly ownerUid: string | undefined;
  readonly spec: EtcdClusterSpec;
  /** See `ClusterSource`. */
  readonly volumeBytes: number | undefined;
  readonly isMigrating?: boolean;
  readonly migrationOwnerUid?: string | undefined;
  readonly isEgressRestricted?: boolean;
  readonly version: EtcdVersion;
  /** The etcd image. */
  readonly image: string;
  /** The etcd options, as the JSON that the agent reads. */
  readonly options: string;
  readonly settings: ResourceSettings;
  /** Undefined for a cluster without TLS. */
  readonly tls: ResolvedTls | undefined;
};
