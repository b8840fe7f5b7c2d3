/**
 * Detects a status that no operator updates. Age proves nothing, because the status of an idle cluster is also old. The
 * evidence is a later change that the status does not reflect.
 */

import { unavailableOperator } from '../../resources/diagnosis/suggested-command-builders.ts';
import type {
  ClusterProblem,
  InspectedCluster,
  InspectedOperator,
  Observation,
} from '../inspect/observed-cluster-state.ts';

/** An operator reacts within a second, and a new leader takes over within 30 seconds. */
const RECONCILE_MS_MAX = 60_000;

type Staleness = {
  readonly sinceMs: number;
  /** A clause that describes the change that the status does not reflect. */
  readonly sign: string;
};

/** Returns the earliest change that the status does not reflect, or undefined if the status is current. */
export function stalenessOf(inspected: InspectedCluster, atMs: number): Staleness | undefined {
  const signs = [...specStaleness(inspected), ...podStaleness(inspected)].filter(
    ({ sinceMs }) => atMs - sinceMs > RECONCILE_MS_MAX,
  );
  return signs.toSorted((a, b) => a.sinceMs - b.sinceMs)[0];
}

/** Returns the staleness of every status if operators are installed but none is available. */
export function operatorOutage(operators: readonly InspectedOperator[], atMs: number): Staleness | undefined {
  const down = unavailableOperator(operators);
  return (
    down && {
      sinceMs: down.sinceMs ?? atMs,
      sign: `the operator ${down.namespace}/${down.name} is not running`,
    }
  );
}

function specStaleness({ cluster, specChangedAtMs }: InspectedCluster): readonly Staleness[] {
  const { metadata, status } = cluster;
  if (status?.observedGeneration === undefined) {
    const sinceMs = Date.parse(metadata.creationTimestamp ?? '');
    return Number.isNaN(sinceMs) ? [] : [{ sinceMs, sign: 'the cluster still has no status' }];
  }
  return status.observedGeneration < (metadata.generation ?? 0) && specChangedAtMs !== undefined
    ? [
        {
          sinceMs: specChangedAtMs,
          sign: 'the spec was changed, but the status still describes the previous spec',
        },
      ]
    : [];
}

function podStaleness({ cluster, pods = [] }: InspectedCluster): readonly Staleness[] {
  const { members = [], lastUpdateTime = '' } = cluster.status ?? {};
  const writtenMs = Date.parse(lastUpdateTime);
  return pods.flatMap(({ name, ready, readySinceMs, deleting }) => {
    const row = members.find((each) => each.name === name);
    const isMismatch = row?.ready !== undefined && row.ready !== ready && !deleting;
    return isMismatch && readySinceMs !== undefined && readySinceMs > writtenMs
      ? [
          {
            sinceMs: readySinceMs,
            sign: `${name} became ${ready ? 'ready' : 'unready'}, but the status does not show this`,
          },
        ]
      : [];
  });
}

/** Finds members that are not serving although the status reports them as healthy. The operator may be slow or down. */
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
