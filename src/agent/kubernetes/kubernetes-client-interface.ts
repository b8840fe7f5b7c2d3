/** The agent's interface to Kubernetes. The agent uses no watches, and makes no requests once its member is settled. */

import type { FormationRecord, VersionedRecord } from '../../model/cluster-formation-record.ts';
import type { DefragAtStart } from '../../model/defrag-at-startup.ts';
import type { Known } from '../../model/known-or-unknown-value.ts';
import type { SiblingPod } from '../../model/peer-pod-state.ts';

/** The desired state from the StatefulSet. */
export type DesiredStatefulSet = {
  readonly uid: string;
  readonly replicas: number;
  readonly deleting: boolean;
  readonly defrag?: DefragAtStart;
};

/**
 * The result of a compare-and-swap. If it is `unknown`, the record may or may not have been written, unless `why`
 * reports a rejection.
 */
export type SwapOutcome =
  | { readonly kind: 'written' | 'conflict' }
  | { readonly kind: 'unknown'; readonly why: string };

/** Any result may be unknown. An unknown result never means that the object does not exist. */
export type KubernetesClient = {
  readStatefulSet(signal: AbortSignal): Promise<Known<DesiredStatefulSet>>;
  readRecord(signal: AbortSignal): Promise<Known<VersionedRecord | 'absent'>>;
  swapRecord(record: FormationRecord, resourceVersion: string, signal: AbortSignal): Promise<SwapOutcome>;
  readPod(podName: string, signal: AbortSignal): Promise<Known<SiblingPod>>;
  /** The agent has the RBAC permission for this request only during a migration. */
  isNamespaceDeleting(signal: AbortSignal): Promise<Known<boolean | 'denied'>>;
};

export type ClusterReads = Omit<KubernetesClient, 'swapRecord' | 'isNamespaceDeleting'>;
