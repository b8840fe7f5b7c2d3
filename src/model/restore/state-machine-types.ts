/** The input and the output of the restore state machine. The operator and the playground both provide these facts. */

import type { AgentStatus } from '../agent-status.ts';
import type { FormationRecord } from '../cluster-formation-record.ts';
import type { EtcdId } from '../member.ts';
import type { Problem } from '../problem-reason-and-message.ts';
import type { FenceRecord } from '../recovery-fencing-record.ts';
import type {
  FinishedRestore,
  PreparedData,
  RecordedSelection,
  RecordedWorkload,
  RestoreRecord,
  Transaction,
} from '../restore-progress-record.ts';
import type { RollbackRecord } from '../restore-rollback-record.ts';
import type { RestoredDataLocation } from '../restored-data-location.ts';
import type { Survivor } from '../surviving-member.ts';
import type { RestoreReason } from './restore-condition-reasons.ts';

export type Progress = Problem<RestoreReason>;

/** What a user asked for: an EtcdRestore, or a playground command. */
export type RestoreRequest = Pick<Transaction, 'name' | 'uid' | 'specDigest' | 'kind'> & {
  readonly createdAtMs: number;
  readonly isDryRun: boolean;
  readonly isCancelled: boolean;
  /** `Newest` or a member's name, if the kind is `Survivor`. */
  readonly survivor?: string | undefined;
  readonly requiresQuorumLoss: boolean;
  /** The cluster ID that the request is meant for. */
  readonly expectedClusterId?: string | undefined;
  /** An error in the request that a retry cannot fix. */
  readonly defect?: Progress | undefined;
  /** A reason to wait that only the caller can see, such as a missing EtcdBackup. */
  readonly obstacle?: Progress | undefined;
  /** Set if the request's status says that it has finished. */
  readonly result?: Pick<FinishedRestore, 'outcome' | 'reason' | 'at'> | undefined;
  /** The revision and size that a Job of format 1 reported. */
  readonly format1Data?: Pick<PreparedData, 'revision' | 'bytes'> | undefined;
};

/** The content of the cluster's formation ConfigMap, at one resourceVersion. */
export type StoredState = {
  readonly formation: FormationRecord;
  /** Undefined if no restore has run since the upgrade from format 1. */
  readonly restores: RestoreRecord | undefined;
  readonly source: RestoredDataLocation | undefined;
  readonly dataReturn: RollbackRecord | undefined;
  readonly hold: FenceRecord | undefined;
};

export type MemberFacts = {
  readonly name: string;
  readonly uid: string;
  /** The data that etcd runs on. `unknown` means that the Pod serves clients and its agent has never reported. */
  readonly runs: { readonly clusterId: EtcdId; readonly generation: number | null } | 'nothing' | 'unknown';
  /** Whether the agent can stop etcd while the Pod keeps running. False if the agent does not respond. */
  readonly canStopEtcd: boolean;
  /** False for agents from before restores existed. */
  readonly canRestore: boolean;
  /** The free disk space, less what etcd needs to run. Undefined if the agent does not report it. */
  readonly spareBytes: number | undefined;
  /** Undefined unless the agent has reported that it can download restored data before the cutover. */
  readonly received?: AgentStatus['download'];
};

export type ClusterFacts = {
  readonly name: string;
  /** The number of Pods that the cluster is meant to have now. */
  readonly size: number;
  readonly workload?: RecordedWorkload;
  readonly isStatefulSetMissing?: true;
  /** Whether deleting a Pod deletes its data. */
  readonly isEphemeral: boolean;
  /** Set while the source of a live migration still serves the data, or has taken it back. */
  readonly belongsToSource?: true;
  /** Set if a restore at another site has taken over. */
  readonly isSuperseded?: true;
  /** Set if a pause would keep the restored data from getting its users and passwords. */
  readonly isAuthPaused?: true;
  /** Why a deleted Pod might not come back, as a clause. */
  readonly replacementProblem?: string | undefined;
  /** Pods that are not being deleted. */
  readonly members: readonly MemberFacts[];
  /** `serving` and `lost` need evidence. `unclear` covers members that start, and Pods that may still serve. */
  readonly quorum: 'serving' | 'unclear' | 'lost';
  /** The number of voters that form a quorum of the last known member list. */
  readonly quorumSize: number;
  readonly survivors: readonly Survivor[];
  /** The cluster IDs that healthy voters report. */
  readonly servedClusterIds: readonly string[];
  /** What is missing until all members vote and authentication matches the spec, as a clause. */
  readonly incomplete: string | undefined;
  /** The highest revision that a member reported. */
  readonly revision: number;
  /** The most raft entries that a member is known to have applied in this generation. */
  readonly appliedIndex: number;
};

/** Undefined until the Job has chosen, and if the data does not come from a backup store. */
type Selected = { readonly selection?: RecordedSelection | undefined };

/** The process that prepares and serves the data of the running restore. */
export type JobFacts =
  | { readonly kind: 'absent' }
  /** It is for another target, or has exited without an error. It must be removed before a new one can start. */
  | { readonly kind: 'obsolete' }
  | ({ readonly kind: 'working'; readonly progress: Problem } & Selected)
  | ({ readonly kind: 'serving'; readonly data: PreparedData; readonly summary: string } & Selected &
      Pick<RestoredDataLocation, 'url' | 'listSha256'>)
  /** A retry cannot fix the failure. */
  | { readonly kind: 'failed'; readonly failure: Problem };

export type RestoreFacts = {
  /** Wall clock, in milliseconds since 1970. */
  readonly nowMs: number;
  readonly stored: StoredState;
  /** All requests for this cluster, oldest first. */
  readonly requests: readonly RestoreRequest[];
  readonly cluster: ClusterFacts;
  readonly job: JobFacts;
  /** Whether the state BackingUp still has to wait. */
  readonly isSafetyBackupRunning: boolean;
  /** Why the running safety backup makes no progress. */
  readonly safetyBackupProblem?: string | undefined;
};

/** One compare-and-swap of the ConfigMap. Omitted parts do not change. */
export type StateChange = {
  readonly restores: RestoreRecord;
  readonly formation?: FormationRecord;
  readonly source?: RestoredDataLocation;
  readonly dataReturn?: RollbackRecord;
};

/** The one action to take next. The caller then gathers the facts again. */
export type RestoreAction =
  | { readonly kind: 'write'; readonly change: StateChange }
  | { readonly kind: 'start-job' | 'stop-job' }
  /** `progress` describes the running restore. It is absent if none runs. */
  | { readonly kind: 'wait'; readonly progress?: Problem };

/** The facts of a cluster that has a running restore. */
export type Running = RestoreFacts & {
  readonly record: RestoreRecord;
  readonly active: Transaction;
  /** Undefined if the request was removed without the operator's consent. */
  readonly request: RestoreRequest | undefined;
};
