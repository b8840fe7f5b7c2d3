/** Whether etcd's authentication is to be on, and whether it may be on now. */
import type { ConditionReason } from '../../../api/condition-reasons.ts';
import type { Condition } from '../../../api/types/kubernetes.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { clusterIdOf, formationOf, generationOf } from '../members/formation.ts';

const OFF: ConditionReason = 'AuthDisabled';

/** Whether the spec asks for authentication. */
export function isAuthWanted({ cluster }: ObservedCluster): boolean {
  return cluster.spec.security?.auth?.enabled === true;
}

/**
 * Whether etcd's authentication may be on now. Status says so if nobody has turned it on. If status says nothing
 * about a cluster that is formed, etcd has to be asked. It is never on without TLS for clients.
 */
export function mayAuthBeOn(observed: ObservedCluster): boolean {
  const { statefulSet } = observed;
  const last = lastAuthCondition(observed);
  if (statefulSet === undefined || statefulSet.tls.client === 'plain') {
    return false;
  }
  return last === undefined ? formationOf(observed) === 'Formed' : last.reason !== OFF;
}

/**
 * Whether status says already that authentication is to be on. If this operator is replaced, the next one needs to
 * know, in order to turn it off again.
 */
export function isAuthAnnounced(observed: ObservedCluster): boolean {
  const last = lastAuthCondition(observed);
  return last !== undefined && last.reason !== OFF;
}

/** Returns the last condition AuthReady, unless it is about another cluster ID: restored data has its own users. */
export function lastAuthCondition(observed: ObservedCluster): Condition | undefined {
  const { cluster, record } = observed;
  const isRestored =
    (generationOf(observed) ?? 1) > 1 || (record.kind === 'present' && record.restore !== undefined);
  return isRestored && cluster.status?.clusterID !== clusterIdOf(observed)
    ? undefined
    : cluster.status?.conditions?.find(({ type }) => type === 'AuthReady');
}

/** Returns whether authentication was checked for the current cluster ID, and is on or off as the spec asks. */
export function isAuthSettled(observed: ObservedCluster): boolean {
  const reason = lastAuthCondition(observed)?.reason;
  return isAuthWanted(observed)
    ? reason !== undefined && !UNSETTLED.includes(reason)
    : !mayAuthBeOn(observed);
}

const UNSETTLED: readonly string[] = [OFF, 'AuthUnderWay', 'AuthDelayed'] satisfies ConditionReason[];
