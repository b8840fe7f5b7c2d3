/** Finds members that are not serving although the status reports them as healthy. The operator may be slow or down. */
import type { Observation } from '../inspect/observed-cluster-state.ts';
import type { ClusterProblem } from './cluster-problem.ts';

export function contradictionsOf({
  cluster,
  pods = [],
  probes = {},
}: Observation): readonly ClusterProblem[] {
  if (cluster.status?.phase !== 'Running') {
    return [];
  }
  const results = Object.values(probes);
  if (results.length > 0 && !results.includes(true)) {
    const message = `No member confirms a quorum (${Object.keys(probes).join(', ')} responded), although the cluster phase is Running.`;
    return [{ reason: 'NoQuorum', message }];
  }
  return pods
    .filter(({ name, ready, problem }) => problem === undefined && (!ready || probes[name] === false))
    .map(({ name }) => ({
      reason: 'NotReady',
      member: name,
      message: 'The member is not serving clients, although the cluster phase is Running.',
    }));
}

/** Returns whether a probe or the operator's Lease confirms that the status is current. */
export function isStatusConfirmed({ operators = [], probes = {} }: Observation): boolean {
  return (
    Object.values(probes).includes(true) || operators.some(({ isRenewingLease }) => isRenewingLease === true)
  );
}
