/** Determines whether etcd authentication should be enabled, and whether it may be enabled now. */
import type { ConditionReason } from '../api/condition-reasons.ts';
import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import type { Condition } from '../api/types/kubernetes.ts';
import { isSameJson } from '../model/canonical-json.ts';
import type { ObservedCluster } from '../resources/read/observed-cluster.ts';
import { clusterIdOf, formationOf, generationOf } from './members/cluster-formation-state.ts';
import { findCondition } from './status-conditions.ts';

const OFF: ConditionReason = 'AuthDisabled';

/** Returns whether the spec enables authentication. During a pause, the spec that was applied before counts. */
export function isAuthDesired({ cluster: { spec }, statefulSet }: ObservedCluster): boolean {
  const goal = (spec.pause === true ? statefulSet?.configurations?.applied.spec : undefined) ?? spec;
  return goal.security?.auth?.enabled === true;
}

/**
 * Returns whether the record differs from the spec in how clients get access. It is then unknown which of the two is in
 * effect, because access follows the spec even if the StatefulSet cannot be written.
 */
export function mayHavePendingAccessEdit({ cluster, statefulSet }: ObservedCluster): boolean {
  const accessOf = ({ security, connectionSecret }: EtcdClusterSpec): unknown => [
    security?.auth,
    connectionSecret,
  ];
  const applied = statefulSet?.configurations?.applied.spec;
  return applied === undefined || !isSameJson(accessOf(applied), accessOf(cluster.spec));
}

/** Returns whether a pause keeps the operator from setting the users and passwords of restored data. */
export function isAuthPaused(observed: ObservedCluster): boolean {
  const { pause, security } = observed.cluster.spec;
  const usesAuth = security?.auth?.enabled === true || isAuthDesired(observed) || mayAuthBeOn(observed);
  return pause === true && usesAuth && mayHavePendingAccessEdit(observed);
}

/**
 * Returns whether authentication may currently be enabled in etcd. It is known to be off if the AuthReady condition
 * reports that, or if client TLS is off. If a formed cluster has no such condition, etcd must be queried.
 */
export function mayAuthBeOn(observed: ObservedCluster): boolean {
  const { statefulSet } = observed;
  const last = lastAuthCondition(observed);
  const isFormed = formationOf(observed) === 'Formed';
  if (statefulSet === undefined) {
    return isFormed && isAuthAnnounced(observed);
  }
  if (statefulSet.tls.client === 'plain') {
    return false;
  }
  return last === undefined ? isFormed : last.reason !== OFF;
}

/**
 * Returns whether the status already shows that authentication is being enabled. If this operator is replaced, its
 * successor needs that information to disable authentication again.
 */
export function isAuthAnnounced(observed: ObservedCluster): boolean {
  const last = lastAuthCondition(observed);
  return last !== undefined && last.reason !== OFF;
}

/** Returns the last AuthReady condition, unless it describes another cluster ID: restored data has its own users. */
export function lastAuthCondition(observed: ObservedCluster): Condition | undefined {
  const { cluster, record } = observed;
  const isRestored =
    (generationOf(observed) ?? 1) > 1 || (record.kind === 'present' && record.restore !== undefined);
  return isRestored && cluster.status?.clusterID !== clusterIdOf(observed)
    ? undefined
    : findCondition(cluster.status, 'AuthReady');
}

/** Returns whether authentication was checked for the current cluster ID and matches the spec. */
export function isAuthSettled(observed: ObservedCluster): boolean {
  const reason = lastAuthCondition(observed)?.reason;
  return isAuthDesired(observed)
    ? reason !== undefined && !UNSETTLED.includes(reason)
    : !mayAuthBeOn(observed);
}

const UNSETTLED: readonly string[] = [OFF, 'AuthUnderWay', 'AuthDelayed'] satisfies ConditionReason[];
