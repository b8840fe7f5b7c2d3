/** Builds a snapshot of one cluster from the cached objects and the agents' reports. */

import type { ClaimTemplate } from '../../../adapters/kube/kubernetes-models.ts';
import { POD, type ResourceType } from '../../../adapters/kube/resource-type.ts';
import type { Labels } from '../../../api/types/kubernetes.ts';
import { withTakeover } from '../../../cluster/desired-spec.ts';
import { ORDINAL_MAX, ordinalsOf, podNameOf } from '../../../model/member-names-and-urls.ts';
import type { ObjectKey } from '../../../resources/kubernetes-resource-kinds.ts';
import {
  appliedKindOf,
  CLAIM,
  CONFIG_MAP,
  keyOfSet,
  STATEFUL_SET,
} from '../../../resources/kubernetes-resource-kinds.ts';
import { claimNameOf, objectNamesOf } from '../../../resources/object-names.ts';
import { matchesSelector } from '../../../resources/read/evaluate-network-policies.ts';
import type {
  AgentReport,
  ObservedCluster,
  ObservedStatefulSet,
} from '../../../resources/read/observed-cluster.ts';
import { volumeCheckNameOf } from '../../../resources/volume-check.ts';
import type { Clock } from '../../../runtime/clock.ts';
import type { AppliedObjects, VersionMark } from '../../objects/applied-objects.ts';
import { isOwnedByOtherCluster } from '../../objects/ownership.ts';
import type { AgentStatusPoller } from './agent-status-poller.ts';
import type { BackupScheduleCache } from './backup-schedule-cache.ts';
import type { CachedPart } from './kubernetes-object-caches.ts';
import { type ObjectCaches, splitKey } from './kubernetes-object-caches.ts';
import type { Warnings } from './read-warning-events.ts';
import type { UncachedWrites } from './track-uncached-writes.ts';

/** An observed cluster, with the details that are needed to change its objects. */
export type ClusterObservation = ObservedCluster & {
  /** `namespace/name`. */
  readonly key: string;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** The volumeClaimTemplates of the live StatefulSet. */
  readonly claimTemplates: readonly ClaimTemplate[] | undefined;
  /** The names of bound PVCs that are older than the cluster, and so may hold another cluster's data. */
  readonly olderClaims: readonly string[];
  /**
   * Returns the version marker that shows whether a child object has changed, or undefined if the object does not
   * exist.
   */
  readonly markOf: (object: ObjectKey) => VersionMark | undefined;
  /** Returns whether a NetworkPolicy of another owner restricts the egress of Pods with these labels. */
  readonly restrictsEgress?: (labels: Labels) => boolean;
  /** Returns whether any Pod has started terminating or has disappeared since this observation. */
  readonly hasPodLeft: () => boolean;
};

/** The part of a `ClusterState` that an observation includes. */
type ObservedState = {
  readonly uid: string;
  readonly agents: Pick<AgentStatusPoller, 'reportOf'>;
  readonly applied: Pick<AppliedObjects, 'isAheadOf'>;
  readonly uncachedWrites: UncachedWrites;
  readonly warnings: Pick<Warnings, 'of'>;
};

export type ObserveDeps = {
  readonly views: Pick<ObjectCaches, 'cluster' | 'child' | 'egressSelectors' | 'nodes'>;
  readonly states: { get(key: string): ObservedState | undefined };
  readonly clock: Clock;
  readonly schedules?: Pick<BackupScheduleCache, 'of'>;
  /** See `ObservedCluster`. */
  readonly advice?: string | undefined;
};

const ORDINALS = ordinalsOf(ORDINAL_MAX + 1);

/**
 * Observes the cluster with this `key`. Returns undefined if the cluster does not exist. The operator's own writes take
 * precedence over a cache that does not show them yet.
 */
export function observeCluster(deps: ObserveDeps, key: string): ClusterObservation | undefined {
  const { views, clock } = deps;
  const cluster = views.cluster(key);
  const [namespace = '', name] = splitKey(key);
  const uid = cluster?.metadata.uid;
  if (cluster === undefined || uid === undefined) {
    return undefined;
  }

  // A cluster has no state until its first reconcile.
  const known = deps.states.get(key);
  const state = known?.uid === uid ? known : undefined;

  const part = (type: ResourceType, child: string): CachedPart | undefined =>
    views.child(type, namespace, child)?.part;
  const setPart = part(STATEFUL_SET, name);
  const set = setPart?.kind === 'set' ? setPart.value : undefined;
  const check = part(CLAIM, volumeCheckNameOf(name));
  const record = part(CONFIG_MAP, objectNamesOf(name).formation);

  const claims = ORDINALS.flatMap((ordinal) => {
    const claim = part(CLAIM, claimNameOf(name, ordinal));
    return claim?.kind === 'claim' ? [claim.value] : [];
  });
  const pods = ORDINALS.flatMap((ordinal) => {
    const pod = part(POD, podNameOf(name, ordinal));
    return pod?.kind === 'pod' ? [pod.value] : [];
  });

  const nowMs = Date.parse(clock.timestamp());
  const schedules = deps.schedules?.of(key) ?? [];
  const clusterCreatedAtMs = Date.parse(cluster.metadata.creationTimestamp ?? '');
  return {
    key,
    namespace,
    name,
    uid,
    nowMs,
    ...withTakeover(state?.uncachedWrites.latest(cluster) ?? cluster, schedules),
    statefulSet: set && asApplied(state, set.set, views.child(STATEFUL_SET, namespace, name)),
    pods: (state?.uncachedWrites.withRemovals(pods) ?? pods).map((pod) => ({
      ...pod,
      problem: pod.problem ?? (pod.etcdRuns ? undefined : state?.warnings.of(pod.uid)),
      agent: agentReport(state?.agents.reportOf(pod.uid), clock, nowMs),
    })),
    claims: claims.map((value) => {
      const problem = value.hasVolume ? undefined : state?.warnings.of(value.uid);
      return problem === undefined ? value : { ...value, problem };
    }),
    record: recordOf(record, uid, cluster.status?.clusterID !== undefined),
    schedules,
    nodes: views.nodes(),
    advice: deps.advice,
    claimTemplates: set?.claimTemplates,
    claimTemplate: set?.claimTemplate,
    volumeCheck: check?.kind === 'volume-check' ? check.value : undefined,
    olderClaims: claims
      .filter(({ hasVolume, createdAtMs }) => hasVolume && createdAtMs < clusterCreatedAtMs)
      .map((claim) => claim.name),
    markOf: (object) => views.child(appliedKindOf(object), namespace, object.metadata.name),
    restrictsEgress: (labels) =>
      views.egressSelectors(namespace).some((selector) => matchesSelector(selector, labels)),
    hasPodLeft: () =>
      pods.some((before) => {
        const now = part(POD, before.name);
        const isThere = now?.kind === 'pod' && now.value.uid === before.uid && !now.value.deleting;
        return !before.deleting && !isThere;
      }),
  };
}

/**
 * Returns the formation record of the cluster with this `uid`. A record with another owner belongs to a deleted cluster
 * of the same name. That record is about to be garbage-collected, and is treated as absent. So is the record of the
 * etcd chart, whose volumes need an adoption, unless the cluster has already formed with that record.
 */
function recordOf(part: CachedPart | undefined, uid: string, hasFormed: boolean): ObservedCluster['record'] {
  return part?.kind === 'record' &&
    (hasFormed || !part.isOfChart) &&
    !isOwnedByOtherCluster(part.ownerUid, uid)
    ? part.value
    : { kind: 'absent' };
}

/**
 * Returns the StatefulSet with its last warning. After a template is applied, the update revision is unknown until the
 * StatefulSet controller sets it.
 */
function asApplied(
  state: ObservedState | undefined,
  set: ObservedStatefulSet,
  live: VersionMark | undefined,
): ObservedStatefulSet {
  const problem = state?.warnings.of(set.uid);
  return {
    ...set,
    ...(problem === undefined ? {} : { problem }),
    ...(state?.applied.isAheadOf(keyOfSet(set.name), live) === true ? { updateRevision: null } : {}),
  };
}

/** Returns the agent's report, with times converted from the monotonic clock to the wall clock that the status uses. */
function agentReport(report: AgentReport | undefined, clock: Clock, nowMs: number): AgentReport {
  const onWallClock = (ms: number): number => nowMs - (clock.nowMs() - ms);
  if (report?.kind === 'heard') {
    return { ...report, reportedAtMs: onWallClock(report.reportedAtMs) };
  }
  const sinceMs = report?.polledSinceMs;
  return { kind: 'never', ...(sinceMs === undefined ? {} : { polledSinceMs: onWallClock(sinceMs) }) };
}
