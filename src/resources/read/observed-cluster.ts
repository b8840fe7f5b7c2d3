/**
 * The observed state of one cluster at one point in time. All plans and the status are pure functions of this state.
 */

import type { ClaimSpec } from '../../adapters/kube/kubernetes-models.ts';
import type { Takeover } from '../../api/types/backup-catalog.ts';
import type { EtcdCluster } from '../../api/types/etcd-cluster.ts';
import type { SchemaFault } from '../../api/validation/validate-against-crd-schema.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import type { VersionedRecord } from '../../model/cluster-formation-record.ts';
import type { EtcdVersion } from '../../model/etcd-version.ts';
import type { AllEntries } from '../../model/restore/config-map-state.ts';
import type { RestoreRecord } from '../../model/restore-progress-record.ts';
import type { AppliedBy } from '../applied-by-annotation.ts';
import type { ConfigurationRecord } from '../configuration-record.ts';
import type { TlsMode } from '../tls-mode.ts';
import type { ObservedNode, Placement } from './node-placement.ts';

/** An EtcdCluster in which every field has the type that the schema specifies. */
export type TypedCluster = EtcdCluster & {
  /**
   * The first spec field that violates the schema. Such fields are omitted. An API server with the CRD rejects them.
   */
  readonly fault?: SchemaFault | undefined;
};

export type ObservedCluster = {
  /** The wall clock in milliseconds since 1970. A wall clock is needed because times are written to the status. */
  readonly nowMs: number;
  /** Its `status` is the last one written, and supplies facts that members no longer report. */
  readonly cluster: TypedCluster;
  /** Set if a restore has replaced this cluster. If the cluster must stop, `cluster.spec.size` is 0 here. */
  readonly takeover?: Takeover | undefined;
  /** Undefined if the StatefulSet does not exist. */
  readonly statefulSet: ObservedStatefulSet | undefined;
  /** Sorted by ascending ordinal. */
  readonly pods: readonly ObservedPod[];
  /** The PVCs of this cluster, sorted by ordinal, including those whose Pods no longer exist. */
  readonly claims: readonly ObservedClaim[];
  /** The PVC template of the StatefulSet, which is as old as the StatefulSet. */
  readonly claimTemplate?: ObservedClaimTemplate | undefined;
  readonly volumeCheck?: ObservedVolumeCheck | undefined;
  readonly record: ObservedRecord;
  /** The backup schedules of this cluster. */
  readonly schedules?: readonly ObservedSchedule[];
  /** A sentence that describes what the operator's administrator must correct. */
  readonly advice?: string | undefined;
  /** Undefined if the Nodes cannot be read. */
  readonly nodes?: readonly ObservedNode[] | undefined;
};

export type ObservedStatefulSet = {
  readonly name: string;
  readonly uid: string;
  readonly replicas: number;
  /** The revision of the current template. Null until the StatefulSet controller has observed the last change. */
  readonly updateRevision: string | null;
  /** The etcd version in the current template, from its label. */
  readonly templateVersion: EtcdVersion | undefined;
  /** The etcd image in the current template. */
  readonly templateImage?: string | undefined;
  /** The TLS mode of the current template, from its annotation. */
  readonly tls: TlsMode;
  readonly deleting: boolean;
  /**
   * The ordinals of members removed by a scale-down, from the annotation. Their volumes are deleted after they have
   * left.
   */
  readonly volumesToDelete: readonly number[];
  /** What the template was built from. Absent if an earlier release applied the StatefulSet. */
  readonly appliedBy?: AppliedBy;
  /** Absent if an earlier release or the etcd chart applied the StatefulSet. */
  readonly configurations?: ConfigurationRecord;
  /** Why the StatefulSet controller cannot create Pods, such as an exceeded quota, from a recent Event. */
  readonly problem?: PodProblem;
};

export type ObservedPod = {
  readonly name: string;
  readonly ordinal: number;
  readonly uid: string;
  /** Wall-clock time in milliseconds since 1970. */
  readonly createdAtMs: number;
  readonly deleting: boolean;
  /** When the grace period ends, on the same clock as `nowMs`. Undefined unless the Pod is being deleted. */
  readonly endsByMs?: number;
  /** Whether the etcd container is ready, which means that it serves clients. */
  readonly ready: boolean;
  /** Whether the etcd container is running, even if etcd is still waiting for its configuration. */
  readonly etcdRuns: boolean;
  /** Set for a ready Pod of the Bitnami chart during a switch. */
  readonly hasNoAgent?: boolean;
  /** Set if the last termination of etcd was an OOM kill. */
  readonly oomKillTime?: string;
  /** The revision of the template that the Pod was created from. */
  readonly revision: string | undefined;
  /** The etcd version that the Pod was created for, from its label. */
  readonly version: EtcdVersion | undefined;
  readonly image?: string | undefined;
  /** The TLS mode that the Pod was created for, from its annotation. */
  readonly tls: TlsMode;
  readonly nodeName: string | undefined;
  /** Set if the Pod's node has stopped reporting. The container statuses are stale in that case. */
  readonly isNodeLost?: boolean;
  readonly placement?: Placement;
  readonly podIP: string | undefined;
  /** Why the Pod cannot run, as reported by Kubernetes, such as an image that does not exist. */
  readonly problem: PodProblem | undefined;
  readonly agent: AgentReport;
};

export type PodProblem = {
  readonly reason: string;
  /** The name of the affected container, if the problem comes from a container's status. */
  readonly container?: string;
  readonly message: string;
  /**
   * Set if the problem is known only from an Event, which can be outdated. It is rechecked while the object is stuck.
   */
  readonly warned?: true;
};

/** The last report of the agent in a Pod. Times use the same clock as `nowMs`. */
export type AgentReport =
  | {
      readonly kind: 'heard';
      readonly status: AgentStatus;
      /** When the status was last received or confirmed. */
      readonly reportedAtMs: number;
      readonly reachable: boolean;
    }
  /**
   * The agent has not responded yet. `polledSinceMs` is when the operator started polling, and is undefined before
   * that.
   */
  | { readonly kind: 'never'; readonly polledSinceMs?: number };

export type ObservedClaim = {
  readonly name: string;
  readonly ordinal: number;
  readonly uid: string;
  readonly deleting: boolean;
  readonly createdAtMs: number;
  /** Whether the volume is newly provisioned or not yet bound, so that it holds no earlier data. */
  readonly isNew: boolean;
  /** Set if Kubernetes, not a user, chose an existing PersistentVolume for the PVC. */
  readonly isMatched?: true;
  /** Whether the PVC was ever bound to a volume. A PVC that was never bound holds no data. */
  readonly hasVolume: boolean;
  readonly volumeName?: string;
  /** The spec of the PVC. Set only while the PVC is unbound. */
  readonly pendingSpec?: ClaimSpec;
  /** Why the PVC is not bound, such as a StorageClass that does not exist, from a recent Event. */
  readonly problem?: PodProblem;
  /** Set if the PVC lacks the annotations that stop Argo CD from deleting it. */
  readonly isPrunable?: true;
  readonly storageClassName?: string;
  readonly requestedBytes: number | undefined;
  readonly capacityBytes: number | undefined;
};

export type ObservedClaimTemplate = {
  readonly storageClassName: string | undefined;
  readonly requestedBytes: number;
  readonly createdAtMs: number;
};

/** The temporary PVC that shows whether a new volume can be used. */
export type ObservedVolumeCheck = Pick<
  ObservedClaim,
  'name' | 'uid' | 'deleting' | 'createdAtMs' | 'hasVolume'
> & {
  /** The state of the cluster that the check is valid for. */
  readonly subject: string;
  readonly storageClassName: string | undefined;
  readonly hasPassed: boolean;
};

/** The formation record. A cluster might have formed even if its record is `absent`. */
export type ObservedRecord =
  | (VersionedRecord & {
      readonly kind: 'present';
      /** All other entries of the ConfigMap, by key. Every update of the record must preserve them. */
      readonly notes?: Readonly<Record<string, string>>;
      /** The running restore and the finished restores. */
      readonly restores?: RestoreRecord;
    })
  | { readonly kind: 'absent' }
  | {
      readonly kind: 'unreadable';
      readonly why: string;
      /** The other entries, if the invalid ones leave no doubt about which etcd cluster this is. */
      readonly valid?: AllEntries;
    };

/** Returns the entries from which a backup takes its identity. A damaged entry that it does not need must not stop it. */
export function entriesForBackup(record: ObservedRecord): AllEntries | undefined {
  if (record.kind === 'absent') {
    return undefined;
  }
  return record.kind === 'present' ? record : record.valid;
}

export type ObservedSchedule = {
  /** The name of the EtcdBackup. */
  readonly name: string;
  readonly lastSuccessMs: number | undefined;
  readonly lastVerifiedMs: number | undefined;
  /** A sentence that explains why the schedule's backups are overdue. */
  readonly late: string | undefined;
  /** The message that reports the backups of an earlier cluster with the same name. */
  readonly predecessor?: string;
  readonly takeover?: Takeover | undefined;
  readonly createdAtMs?: number;
  /** Whether the schedule has continuous backup enabled. */
  readonly isContinuous?: boolean;
  /** The last completed backup of the schedule, while its EtcdBackup object exists. */
  readonly lastRun?: { readonly sizeBytes: number; readonly durationMs: number };
};

/** A running agent responds to the first request within this time. Until then, a missing response is not a failure. */
export const FIRST_ANSWER_MS_MAX = 5_000;
