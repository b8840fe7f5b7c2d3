/** What the operator knows of one cluster at one instant. All plans and the status are pure functions of this. */

import type { EtcdCluster } from '../../api/types/etcd-cluster.ts';
import type { PassThrough } from '../../api/types/kubernetes.ts';
import type { SchemaFault } from '../../api/validation/object-schema.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import type { AppliedNote } from '../../model/applied-note.ts';
import type { DataReturn } from '../../model/data-return.ts';
import type { EtcdVersion } from '../../model/etcd-version.ts';
import type { FormationRecord } from '../../model/formation-record.ts';
import type { HoldNote } from '../../model/hold-note.ts';
import type { RestoreRecord } from '../../model/restore-record.ts';
import type { RestoreSource } from '../../model/restore-source.ts';
import type { TlsMode } from '../tls-mode.ts';

/** An EtcdCluster of which every field has the type that its schema gives it. */
export type TypedCluster = EtcdCluster & {
  /**
   * The first field of the spec that has another type; such fields are left out. API servers with our CRD refuse
   * them.
   */
  readonly fault?: SchemaFault;
};

export type ObservedCluster = {
  /** Wall clock, in milliseconds since 1970, since it is written into status. */
  readonly nowMs: number;
  /** Its `status` is the one written last, from which facts are taken that nobody reports any more. */
  readonly cluster: TypedCluster;
  /** Undefined: there is none. */
  readonly statefulSet: ObservedStatefulSet | undefined;
  /** By ordinal, ascending. */
  readonly pods: readonly ObservedPod[];
  /** Volumes of this cluster, by ordinal, including those of Pods that are gone. */
  readonly claims: readonly ObservedClaim[];
  readonly record: ObservedRecord;
  /** Of its backups. */
  readonly schedules?: readonly ObservedSchedule[];
  /** What the operator's administrator is to correct, in a sentence. */
  readonly advice?: string | undefined;
};

export type ObservedStatefulSet = {
  readonly name: string;
  readonly uid: string;
  readonly replicas: number;
  /** Revision of the current template; null while the controller has not seen the last change. */
  readonly updateRevision: string | null;
  /** The version of etcd in the current template, by its label. */
  readonly templateVersion: EtcdVersion | undefined;
  /** etcd's image in the current template. */
  readonly templateImage?: string | undefined;
  /** Whether members of the template use TLS, by its annotation. */
  readonly tls: TlsMode;
  readonly deleting: boolean;
  /** Ordinals of members that were scaled away; their volumes are deleted once they have left. From its annotation. */
  readonly volumesToDelete: readonly number[];
  /** Why its controller cannot create Pods, such as a quota, from a recent Event. */
  readonly problem?: PodProblem;
};

export type ObservedPod = {
  readonly name: string;
  readonly ordinal: number;
  readonly uid: string;
  /** Of the wall clock, in milliseconds since 1970. */
  readonly createdAtMs: number;
  readonly deleting: boolean;
  /** When its grace period ends, on the clock of `nowMs`; undefined unless it is being deleted. */
  readonly endsByMs?: number;
  /** Whether etcd's container is ready: it serves clients. */
  readonly ready: boolean;
  /** Whether etcd's container runs, even if etcd still waits for its configuration. */
  readonly etcdRuns: boolean;
  /** Revision of the template that it was created from. */
  readonly revision: string | undefined;
  /** The version of etcd that it was created for, by its label. */
  readonly version: EtcdVersion | undefined;
  /** Whether it was created to use TLS, by its annotation. */
  readonly tls: TlsMode;
  readonly nodeName: string | undefined;
  readonly podIP: string | undefined;
  /** Why Kubernetes cannot run it, as Kubernetes says it, such as an image that does not exist. */
  readonly problem: PodProblem | undefined;
  readonly agent: AgentReport;
};

export type PodProblem = {
  readonly reason: string;
  readonly message: string;
  /** Known only from an Event, which may be outdated; it is looked up again for as long as the object is stuck. */
  readonly warned?: true;
};

/** What the agent in a Pod reported last. Times are on the clock of `nowMs`. */
export type AgentReport =
  | {
      readonly kind: 'heard';
      readonly status: AgentStatus;
      /** When it was last received or confirmed. */
      readonly heardAtMs: number;
      readonly reachable: boolean;
    }
  /** It has not answered yet; `askedSinceMs` is when the operator began to ask, undefined before that. */
  | { readonly kind: 'never'; readonly askedSinceMs?: number };

export type ObservedClaim = {
  readonly name: string;
  readonly ordinal: number;
  readonly uid: string;
  readonly deleting: boolean;
  readonly createdAtMs: number;
  /** Whether its volume is made for it, or still to be found: nothing was ever on it. */
  readonly isNew: boolean;
  /** Whether it was ever given a volume; one that was not holds nothing. */
  readonly hasVolume: boolean;
  /** Its spec, for as long as it has no volume. */
  readonly asked?: PassThrough;
  /** Why it gets no volume, such as a StorageClass that does not exist, from a recent Event. */
  readonly problem?: PodProblem;
  /** It lacks what keeps Argo CD from deleting it. */
  readonly isPrunable?: true;
  readonly requestedBytes: number | undefined;
  readonly capacityBytes: number | undefined;
};

/** The formation record. If it is `absent`, the cluster may still have been formed. */
export type ObservedRecord =
  | {
      readonly kind: 'present';
      readonly record: FormationRecord;
      readonly resourceVersion: string;
      /** See `VersionedRecord`. */
      readonly formWithout?: readonly string[];
      /** All that stands beside the record, by key. Whoever writes the record writes it again. */
      readonly notes?: Readonly<Record<string, string>>;
      /** What its seed begins with; see `VersionedRecord`. */
      readonly restore?: RestoreSource;
      /** Whose data counts again; see `VersionedRecord`. */
      readonly returned?: DataReturn;
      /** While members wait for a recovery; see `VersionedRecord`. */
      readonly hold?: HoldNote;
      readonly applied?: AppliedNote;
      /** The running restore and the finished ones. */
      readonly restores?: RestoreRecord;
    }
  | { readonly kind: 'absent' }
  | { readonly kind: 'unreadable'; readonly why: string };

export type ObservedSchedule = {
  /** Name of the EtcdBackup. */
  readonly name: string;
  readonly lastSuccessMs: number | undefined;
  readonly lastVerifiedMs: number | undefined;
  /** Why the schedule does not keep its promise, as a sentence. */
  readonly late: string | undefined;
  /** The sentences that point to the backups of an earlier cluster of this name. */
  readonly predecessor?: string;
  readonly createdAtMs?: number;
  /** Whether it stores the changes between its backups, too. */
  readonly isContinuous?: boolean;
  /** Its last backup that is complete, for as long as the EtcdBackup of that exists. */
  readonly lastRun?: { readonly sizeBytes: number; readonly durationMs: number };
};
