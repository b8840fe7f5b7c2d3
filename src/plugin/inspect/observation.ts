/** What is seen of clusters at one instant. All that is told of them is a pure function of this. */

import type { OperatorDeployment } from '../../resources/diagnosis/diagnosis-row.ts';
import type { ObservedClaim, ObservedPod, TypedCluster } from '../../resources/read/observed-cluster.ts';
import type { KeptBackup } from '../../resources/read/read-backup.ts';
import type { CachedRestore } from '../../resources/read/read-restore.ts';

/** One cluster, and its Pods. */
export type SeenCluster = {
  readonly cluster: TypedCluster;
  /** When somebody last changed its spec, in milliseconds since 1970; undefined where nobody noted it. */
  readonly specChangedAtMs: number | undefined;
  /** By ordinal; undefined where they may not be read. */
  readonly pods: readonly SeenPod[] | undefined;
};

/** A Pod as Kubernetes tells of it. What its agent says is in the status of the cluster. */
export type SeenPod = Omit<ObservedPod, 'agent'> & {
  /** When etcd's container became ready, or ceased to be. */
  readonly readySinceMs: number | undefined;
  /** Whether its node has ceased to report: its containers have their last status then. */
  readonly isNodeLost: boolean;
  readonly restarts: number;
  /** Of etcd's container. */
  readonly image: string | undefined;
  /** How containers ended that were started again. */
  readonly ends: readonly ContainerEnd[];
};

export type ContainerEnd = {
  readonly container: string;
  readonly reason: string;
  readonly exitCode: number;
  readonly atMs: number;
};

/** One thing that happened. */
export type Happening = {
  readonly atMs: number;
  /** Who says so, such as `agent` or `kubelet`. */
  readonly by: string;
  /** What it is about, such as a Pod. */
  readonly subject: string;
  readonly reason: string;
  readonly message: string;
  readonly isWarning: boolean;
};

/** The Deployment of an operator, where it may be read. */
export type OperatorSeen = OperatorDeployment & {
  /** Undefined if its Lease cannot be read. */
  readonly isRenewingLease?: boolean | undefined;
  /** Since when it has none that works. */
  readonly sinceMs: number | undefined;
};

/** One cluster with everything about it. */
export type Observation = SeenCluster & {
  /** Wall clock, in milliseconds since 1970. */
  readonly atMs: number;
  /** Pods that the StatefulSet is to have; undefined where there is none, or it may not be read. */
  readonly replicas: number | undefined;
  readonly claims: readonly ObservedClaim[];
  /** Events, and decisions of agents; oldest first. */
  readonly happenings: readonly Happening[];
  readonly backups: readonly KeptBackup[];
  readonly restores: readonly CachedRestore[];
  /** Undefined: they may not be read. Empty: none is installed by a Deployment. */
  readonly operators: readonly OperatorSeen[] | undefined;
  /** Whether each member that answered a direct request serves, by name. */
  readonly probes?: Readonly<Record<string, boolean>>;
  /** What could not be looked at, and why: sentences. */
  readonly unseen: readonly string[];
};
