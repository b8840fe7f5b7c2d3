/** Reports the state of one cluster through its status, Events and metrics. */

import type { EventRecorder } from '../../../adapters/controller-runtime/events/event-recorder.ts';
import type { RequeueAt } from '../../../adapters/controller-runtime/queue/work-queue.ts';
import { failureText } from '../../../adapters/kube/api-call-outcome.ts';
import type { ObjectWriter } from '../../../adapters/kube/object-client-interface.ts';
import type { CustomObject } from '../../../api/custom-resource-kinds.ts';
import { ETCD_CLUSTER } from '../../../api/custom-resource-kinds.ts';
import type { EtcdClusterStatus } from '../../../api/types/cluster-status.ts';
import type { EtcdCluster } from '../../../api/types/etcd-cluster.ts';
import { findCondition } from '../../../cluster/status-conditions.ts';
import { selectorTextOf } from '../../../resources/labels.ts';
import type { ResourceSettings } from '../../../resources/operator-wide-settings.ts';
import { PORTS } from '../../../resources/ports.ts';
import type { ObservedSchedule } from '../../../resources/read/observed-cluster.ts';
import type { Expiry } from '../../tls/certificate-reconcile-types.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import type { UncachedWrites } from '../observe/track-uncached-writes.ts';
import type { Reconciled } from '../plan/cluster-plan.ts';
import { clusterStatus } from './cluster-status.ts';
import { type ClusterStats, computeMetricValues, isHibernatedOrDeleting } from './compute-metric-values.ts';
import { evaluateAllConditions } from './conditions/evaluate-all-conditions.ts';
import { type ClusterEvent, clusterEvents } from './events/cluster-events.ts';
import { statusChange } from './throttle-status-writes.ts';

/** The size and health gauges of one cluster. */
type ClusterGauges = {
  readonly namespace: string;
  readonly cluster: string;
  /** The number of members in the member list. */
  readonly members: number;
  /** Whether a quorum is serving. Undefined while none is expected, as in hibernation. */
  readonly isHealthy: boolean | undefined;
};

export type ClusterMetrics = {
  setCluster(gauges: ClusterGauges): void;
  /** Replaces the metrics about the cluster's members, database and version. */
  setStats(namespace: string, cluster: string, figures: ClusterStats): void;
  /** Replaces the metrics about certificate expiry. */
  setCertificates(namespace: string, cluster: string, expiries: readonly Expiry[]): void;
  /** Replaces the metrics about backup schedules, such as the times of the last backup and the last restore test. */
  setSchedules(namespace: string, cluster: string, schedules: readonly ObservedSchedule[]): void;
  forgetCluster(namespace: string, cluster: string): void;
};

export type ClusterReportDeps = {
  readonly writer: Pick<ObjectWriter, 'applyStatus'>;
  readonly events: EventRecorder;
  readonly metrics: ClusterMetrics;
  readonly state: { readonly uncachedWrites: UncachedWrites };
  readonly settings: Pick<ResourceSettings, 'clusterDomain'>;
  readonly requeueAt: RequeueAt;
};

type Reported = { readonly kind: 'reported' } | { readonly kind: 'failed'; readonly why: string };

/** Writes the status if it has changed. Events are recorded only after the write has succeeded. */
export async function reportClusterState(
  deps: ClusterReportDeps,
  observed: ClusterObservation,
  reconciled: Reconciled,
  signal: AbortSignal,
): Promise<Reported> {
  const { name, namespace, uid } = observed;
  const { uncachedWrites } = deps.state;
  const findings = evaluateAllConditions(observed, reconciled);
  const status = clusterStatus(observed, reconciled, findings, {
    clusterDomain: deps.settings.clusterDomain,
    selector: selectorTextOf(name),
    clientPort: PORTS.client,
  });
  updateMetrics(deps, observed, reconciled, status);

  const before = observed.cluster.status;
  const change = statusChange(before, status, observed.nowMs, uncachedWrites.statusWrittenMs());
  if (change.kind !== 'write') {
    deps.requeueAt(change.kind === 'later' ? observed.nowMs + change.afterMs : undefined);
    return { kind: 'reported' };
  }

  const { apiVersion, kind } = observed.cluster;
  const object: CustomObject<EtcdCluster> = {
    apiVersion,
    kind,
    metadata: { name, namespace, uid },
    status: change.status,
  };
  const outcome = await deps.writer.applyStatus(ETCD_CLUSTER, object, signal);
  if (outcome.kind !== 'done') {
    return { kind: 'failed', why: `failed to update the status: ${failureText(outcome)}` };
  }

  uncachedWrites.recordStatus(outcome.value, change.status, observed.nowMs);
  recordEvents(deps, observed, clusterEvents(before, change.status));
  return { kind: 'reported' };
}

function updateMetrics(
  deps: ClusterReportDeps,
  observed: ClusterObservation,
  reconciled: Reconciled,
  status: EtcdClusterStatus,
): void {
  const { name, namespace } = observed;
  const isAvailable = findCondition(status, 'Available')?.status === 'True';
  const isHealthy = isHibernatedOrDeleting(observed) ? undefined : isAvailable;
  deps.metrics.setCluster({ namespace, cluster: name, members: status.members?.length ?? 0, isHealthy });
  deps.metrics.setStats(namespace, name, computeMetricValues(observed, reconciled, status));
  deps.metrics.setCertificates(namespace, name, reconciled.certificates?.expiries ?? []);
  deps.metrics.setSchedules(namespace, name, observed.schedules ?? []);
}

/** Records Events about the cluster. */
export function recordEvents(
  { events }: Pick<ClusterReportDeps, 'events'>,
  { cluster: { apiVersion, kind }, namespace, name, uid }: ClusterObservation,
  pending: readonly ClusterEvent[],
): void {
  for (const each of pending) {
    events.record({ apiVersion, kind, namespace, name, uid }, each);
  }
}
