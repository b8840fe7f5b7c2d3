/** The state of a cluster at one point in time. Every report of the plugin is a pure function of this state. */

import type { NetworkPolicy } from '../../adapters/kube/kubernetes-models.ts';
import type { ExternalReason } from '../../api/condition-reasons.ts';
import type { Labels } from '../../api/types/kubernetes.ts';
import type {
  OperatorDeployment,
  QuorateReason,
  Symptom,
} from '../../resources/diagnosis/diagnosis-entry-types.ts';
import type { ObservedNode } from '../../resources/read/node-placement.ts';
import type { ObservedClaim, ObservedPod, TypedCluster } from '../../resources/read/observed-cluster.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import type { CachedRestore } from '../../resources/read/parse-restore-resource.ts';

/** One cluster and its Pods. */
export type InspectedCluster = {
  readonly cluster: TypedCluster;
  /** When the spec last changed, in Unix milliseconds; undefined if `managedFields` does not record the time. */
  readonly specChangedAtMs: number | undefined;
  /** Sorted by ordinal; undefined if the user cannot list Pods. */
  readonly pods: readonly InspectedPod[] | undefined;
  /** Set for a release of the etcd chart. The plugin then computes `cluster` from the StatefulSet and the agents. */
  readonly release?: InspectedRelease;
};

type InspectedRelease = {
  /** The problems that the agents' statuses and the Jobs show, causes first. */
  readonly problems: readonly ClusterProblem[];
  /** Why the user cannot query the agents, if so. */
  readonly agentsUnread: string | undefined;
  /** The newest Job of each task, unless it has succeeded. */
  readonly jobs: readonly ReleaseJob[];
  /** Users can enable authentication themselves in a release with TLS. */
  readonly mayRequireAuth?: boolean;
};

export type ReleaseJob = {
  readonly name: string;
  readonly state: 'failed' | 'unfinished' | 'backing-up';
  /** A sentence with the last log line of the Job, or with the reason why its Pod cannot run. */
  readonly detail: string;
};

/** A Pod as Kubernetes reports it. The agent's report is in the cluster's status. */
export type InspectedPod = Omit<ObservedPod, 'agent'> & {
  /** When the Pod's readiness last changed. */
  readonly readySinceMs: number | undefined;
  readonly restarts: number;
  /** The image of the etcd container. */
  readonly image: string | undefined;
  /** The most recent failed terminations of the containers. */
  readonly ends: readonly ContainerFailure[];
};

export type ContainerFailure = {
  readonly container: string;
  readonly reason: string;
  readonly exitCode: number;
  readonly atMs: number;
};

/** A Kubernetes Event, an agent decision, or another entry of the timeline. */
export type TimelineEntry = {
  readonly atMs: number;
  /** The source of the entry, such as `agent` or `kubelet`. */
  readonly by: string;
  /** The name of the affected object, such as a Pod. */
  readonly subject: string;
  readonly reason: string;
  readonly message: string;
  readonly isWarning: boolean;
};

/** An operator's Deployment and the state of its Lease. */
export type InspectedOperator = OperatorDeployment & {
  /** Undefined if its Lease cannot be read. */
  readonly isRenewingLease?: boolean | undefined;
  readonly podLabels?: Labels;
  /** When the operator became unavailable. */
  readonly sinceMs: number | undefined;
};

/** One cluster and all related objects. */
export type Observation = InspectedCluster & {
  /** The time of the observation, in Unix milliseconds. */
  readonly atMs: number;
  /** The desired replicas of the StatefulSet; undefined if the StatefulSet is missing or cannot be read. */
  readonly replicas: number | undefined;
  /** The labels of the StatefulSet's Pod template. */
  readonly memberLabels?: Labels | undefined;
  /** Undefined if the Nodes were not needed, or cannot be listed. */
  readonly nodes?: readonly ObservedNode[] | undefined;
  readonly claims: readonly ObservedClaim[];
  /** Events and agent decisions, oldest first. */
  readonly recentEvents: readonly TimelineEntry[];
  readonly backups: readonly CachedBackup[];
  readonly restores: readonly CachedRestore[];
  /** Undefined if the user cannot list Deployments. Empty if no operator is installed as a Deployment. */
  readonly operators: readonly InspectedOperator[] | undefined;
  /** For each member that responded to a direct probe, whether the member is serving. */
  readonly probes?: Readonly<Record<string, boolean>>;
  /** What could not be read, and why. */
  readonly unseen: readonly string[];
};

/** The data that `doctor` needs in addition to the observation of a cluster. */
export type Examination = Observation & {
  /** Recent warnings and errors from etcd's logs. */
  readonly complaints: readonly EtcdLogWarning[];
  /** Undefined if the user cannot list StorageClasses. */
  readonly storageClasses: readonly InspectedStorageClass[] | undefined;
  /** The members whose etcd log is empty or cannot be read. */
  readonly unreadLogs?: readonly string[];
  /** The NetworkPolicies of the namespace. Undefined if the user cannot list them. */
  readonly policies: readonly NetworkPolicy[] | undefined;
};

export type EtcdLogWarning = {
  readonly member: string;
  readonly atMs: number;
  readonly message: string;
  /** The underlying system error; empty if the log line has none. */
  readonly error: string;
};

export type InspectedStorageClass = {
  readonly name: string;
  readonly isDefault: boolean;
  readonly canGrow: boolean;
};

/** A problem of a cluster, before the diagnosis table has added a summary and a command. */
export type ClusterProblem = Symptom & {
  /** A reason from one of quorate's lists, or a reason that was read from a status or an Event. */
  readonly reason: QuorateReason | ExternalReason;
};
