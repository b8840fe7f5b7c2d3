/** Finds the problems that keep the operator from reconciling a cluster. */

import { unavailableOperator } from '../../resources/diagnosis/suggested-command-builders.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { Observation } from '../inspect/observed-cluster-state.ts';
import type { ClusterProblem } from './cluster-problem.ts';
import { stalenessOf } from './stale-status.ts';

export function findOperatorProblems(observation: Observation): readonly ClusterProblem[] {
  const { operators, atMs } = observation;
  const stale = stalenessOf(observation, atMs);
  const down = unavailableOperator(operators);
  const since = Math.min(down?.sinceMs ?? atMs, stale?.sinceMs ?? atMs);
  const sinceText = since === atMs ? '' : ` (since ${timestampOf(since)})`;
  if (down !== undefined) {
    const message = `No operator is running${sinceText}, so nothing is scaled, upgraded or restored, and the status is stale.`;
    return [{ reason: 'OperatorSilent', message }];
  }
  if (stale === undefined) {
    return [];
  }
  const message = `No operator is reconciling this cluster${sinceText}: ${stale.sign}.`;
  return [{ reason: 'OperatorSilent', message }];
}

/** The operator cannot act on the remedy for any other problem until it has this access. */
export function findMissingSecretsAccess({ cluster }: Observation): readonly ClusterProblem[] {
  const blocked = cluster.status?.conditions?.find(
    ({ type, reason }) => type === 'Progressing' && reason === 'SecretsForbidden',
  );
  return blocked === undefined ? [] : [{ reason: 'SecretsForbidden', message: blocked.message }];
}
