import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import type { EtcdVersion } from '../model/etcd-version.ts';
import type { ObjectNames } from './names.ts';
import type { ResourceSettings } from './resource-settings.ts';
import type { ResolvedTls } from './tls-mode.ts';

/** The cluster whose objects are to be built. */
export type ClusterSource = {
  readonly name: string;
  /** Undefined for manifests that can be applied to any namespace. */
  readonly namespace: string | undefined;
  /** metadata.uid of the EtcdCluster that will own the objects; undefined if there is no operator. */
  readonly uid: string | undefined;
  readonly spec: EtcdClusterSpec;
  /** What the smallest volume has while they still grow to the size in the spec, in bytes; undefined: they have it. */
  readonly volumeBytes?: number | undefined;
};

/** Everything that the builders of objects need: the spec with its defaults, checked. */
export type ResolvedSpec = {
  readonly names: ObjectNames;
  readonly namespace: string | undefined;
  readonly ownerUid: string | undefined;
  readonly spec: EtcdClusterSpec;
  /** See `ClusterSource`. */
  readonly volumeBytes: number | undefined;
  readonly version: EtcdVersion;
  /** etcd's image. */
  readonly image: string;
  /** etcd's options as the agent reads them, in JSON. */
  readonly options: string;
  readonly settings: ResourceSettings;
  /** Undefined for a cluster that speaks plain text. */
  readonly tls: ResolvedTls | undefined;
};
