/** A model of Kubernetes that covers the StatefulSet, its Pods, its volumes and three API calls. */

import type { AdoptionRecord } from '../../src/model/adoption-record.ts';
import type { AppliedIndexRecord } from '../../src/model/applied-index-record.ts';
import type { FormationRecord } from '../../src/model/cluster-formation-record.ts';
import type { EtcdId } from '../../src/model/member.ts';
import { ORDINAL_MAX } from '../../src/model/member-names-and-urls.ts';
import type { DiscardedCopy } from '../../src/model/member-volume-state.ts';
import type { MigrationRecord } from '../../src/model/migration/migration-record.ts';
import type { ContainerTermination } from '../../src/model/peer-pod-state.ts';
import type { FenceRecord } from '../../src/model/recovery-fencing-record.ts';
import type { Delivery } from '../../src/model/restore-delivery-record.ts';
import type { RollbackRecord } from '../../src/model/restore-rollback-record.ts';
import type { RestoredDataLocation } from '../../src/model/restored-data-location.ts';
import type { Marker } from '../../src/model/volume-identity-marker.ts';
import type { Agent } from './agent-state.ts';
import type { DataDir } from './etcd-log.ts';
import type { EtcdBoot, EtcdProc } from './etcd-state.ts';

/** A persistent volume: the marker, `data/` and the quarantined data. */
export type Volume = {
  readonly key: number;
  readonly ordinal: number;
  data: DataDir | null;
  /** The location of unmanaged etcd data. Undefined if the data is in `data/`. */
  place: string | undefined;
  marker: Marker | null;
  isMarkerDamaged: boolean;
  isReadable: boolean;
  readonly quarantine: DataDir[];
  /** Downloaded backup files that are not in `data/` yet. */
  fetched: DataDir | null;
  /** The data that was quarantined for a restored generation. */
  readonly discarded: { readonly data: DataDir; readonly copy: DiscardedCopy }[];
};

/** The etcd container of a Pod. */
type Container =
  | { readonly kind: 'down' }
  | { readonly kind: 'at-gate'; readonly sinceMs: number }
  | { readonly kind: 'booting'; readonly boot: EtcdBoot }
  | { readonly kind: 'serving'; readonly proc: EtcdProc };

/** A Pod as its kubelet runs it, which may outlive the object in the API. */
export type Pod = {
  readonly uid: string;
  /** The UID of the cluster that the Pod's template was created for. */
  readonly clusterUid: string;
  readonly ordinal: number;
  readonly address: number;
  readonly node: number;
  readonly volume: Volume;
  stage: 'pending' | 'running' | 'hook' | 'stopping' | 'gone';
  agent: Agent | undefined;
  etcd: Container;
  agentStarts: number;
  etcdStarts: number;
  /** Called when all processes of the Pod have exited. */
  onGone: (() => void) | undefined;
};

/** A Pod object in the API. */
export type ApiPod = {
  readonly uid: string;
  readonly address: number;
  readonly isRunning: boolean;
  readonly isDeleting: boolean;
  readonly etcdEnd?: ContainerTermination;
};

/** The state of the API server at one point in time. */
export type ApiState = {
  readonly atMs: number;
  readonly setUid: string;
  readonly replicas: number;
  readonly isSetDeleting: boolean;
  /** No Pod can be created in a namespace that is being deleted. */
  readonly isNamespaceDeleting?: boolean;
  /** Null when the ConfigMap is gone. */
  readonly record: FormationRecord | null;
  readonly recordVersion: number;
  /** The other entries of the formation ConfigMap. */
  readonly restore?: RestoredDataLocation;
  readonly dataReturn?: RollbackRecord;
  readonly adoption?: AdoptionRecord;
  readonly hold?: FenceRecord | undefined;
  readonly delivery?: Delivery | undefined;
  readonly applied?: AppliedIndexRecord;
  readonly migration?: MigrationRecord | undefined;
  /** By ordinal. */
  readonly pods: readonly (ApiPod | null)[];
};

export type KubeModel = {
  api: ApiState;
  /** All states of the API, oldest first. The last is `api`. */
  readonly past: ApiState[];
  /** Pods that some kubelet still runs. */
  readonly pods: Pod[];
  readonly volumes: (Volume | undefined)[];
  nextKey: number;
  isSyncArmed: boolean;
  /** Whether a forced deletion lets the new Pod start on the same volume while the old Pod still runs. */
  isVolumeShared: boolean;
  /** Whether agents know the UID of their cluster. In a release of the etcd chart, they do not. */
  hasClusterUid: boolean;
  /** Set in a release of the etcd chart without persistence. */
  isEphemeralRelease?: boolean;
  /** Returns whether the Pod has a node, its images and its Secrets. */
  canStart: (pod: Pod) => boolean;
  /** Pods whose deletion cannot finish, because their node is lost. */
  readonly stranded: Set<Pod>;
  isApiDown: boolean;
  /** For each ordinal, the time until which etcd has too little memory to start with its data, in ms. */
  readonly starvedUntilMs: Map<number, number>;
  /** Errors that end every start of etcd until `untilMs`, in one Pod or in all. */
  readonly brokenSetups: { readonly ordinal?: number; readonly untilMs: number; readonly error: string }[];
  /** Nodes that cannot reach the API. */
  readonly apiCutFrom: Set<number>;
  /** The probability that the response to a successful write is lost. */
  lostAnswers: number;
  /** The maximum age of a stale read, in ms. */
  staleMs: number;
  /** The number of API calls by agents. */
  calls: number;
  /** The number of writes to the record that took effect. */
  writes: number;
  /** Whether the StatefulSet is being deleted in order to be re-created. */
  isRecreating: boolean;
  /** The ID of the previous cluster of this name. */
  formedBefore: EtcdId | undefined;
  /** Whether a restore that will be rolled back is in progress. */
  isRestoring: boolean;
  /** Whether the original cluster has acknowledged a write since a restore was rolled back. */
  hasWrittenSinceRollback: boolean;
};

/** Creates an unformed StatefulSet of `replicas` that has no Pods yet. */
export function createKubeModel(replicas: number, record: FormationRecord): KubeModel {
  const api: ApiState = {
    atMs: 0,
    setUid: record.clusterUid,
    replicas,
    isSetDeleting: false,
    record,
    recordVersion: 1,
    pods: Array.from({ length: ORDINAL_MAX + 1 }, () => null),
  };
  return {
    api,
    past: [api],
    pods: [],
    volumes: [],
    nextKey: 1,
    isSyncArmed: false,
    isVolumeShared: false,
    hasClusterUid: true,
    canStart: () => true,
    stranded: new Set(),
    isApiDown: false,
    starvedUntilMs: new Map(),
    brokenSetups: [],
    apiCutFrom: new Set(),
    lostAnswers: 0,
    staleMs: 0,
    calls: 0,
    writes: 0,
    isRecreating: false,
    formedBefore: undefined,
    isRestoring: false,
    hasWrittenSinceRollback: false,
  };
}
