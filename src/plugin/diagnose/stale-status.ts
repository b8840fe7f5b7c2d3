/**
 * Whether anybody still writes the status of a cluster. A quiet cluster has an old one, so its age proves nothing; what
 * happened since and is not in it does.
 */
import { unavailableOperator } from '../../resources/diagnosis/command-builders.ts';
import type { OperatorSeen, SeenCluster } from '../inspect/observation.ts';

/** An operator follows within a second, and a new one takes over within half a minute. */
const FOLLOWED_WITHIN_MS = 60_000;

type Staleness = {
  readonly sinceMs: number;
  /** What nobody has followed: a clause. */
  readonly sign: string;
};

/** The first thing that no operator has followed; undefined where the status says all that Kubernetes does. */
export function stalenessOf(seen: SeenCluster, atMs: number): Staleness | undefined {
  const signs = [...ofSpec(seen), ...ofPods(seen)].filter(
    ({ sinceMs }) => atMs - sinceMs > FOLLOWED_WITHIN_MS,
  );
  return signs.toSorted((a, b) => a.sinceMs - b.sinceMs)[0];
}

/** Returns the staleness of every status if operators are installed and none of them works. */
export function operatorOutage(operators: readonly OperatorSeen[], atMs: number): Staleness | undefined {
  const down = unavailableOperator(operators);
  return (
    down && {
      sinceMs: down.sinceMs ?? atMs,
      sign: `the operator ${down.namespace}/${down.name} is not running`,
    }
  );
}

function ofSpec({ cluster, specChangedAtMs }: SeenCluster): readonly Staleness[] {
  const { metadata, status } = cluster;
  if (status?.observedGeneration === undefined) {
    const sinceMs = Date.parse(metadata.creationTimestamp ?? '');
    return Number.isNaN(sinceMs) ? [] : [{ sinceMs, sign: 'the cluster was made, and has no status' }];
  }
  return status.observedGeneration < (metadata.generation ?? 0) && specChangedAtMs !== undefined
    ? [{ sinceMs: specChangedAtMs, sign: 'its spec was changed, and the status is about the one before' }]
    : [];
}

function ofPods({ cluster, pods = [] }: SeenCluster): readonly Staleness[] {
  const { members = [], lastUpdateTime = '' } = cluster.status ?? {};
  const writtenMs = Date.parse(lastUpdateTime);
  return pods.flatMap(({ name, ready, readySinceMs, deleting }) => {
    const row = members.find((each) => each.name === name);
    const isToldOtherwise = row?.ready !== undefined && row.ready !== ready && !deleting;
    return isToldOtherwise && readySinceMs !== undefined && readySinceMs > writtenMs
      ? [
          {
            sinceMs: readySinceMs,
            sign: `${name} ${ready ? 'became ready' : 'ceased to be ready'}, and the status says otherwise`,
          },
        ]
      : [];
  });
}
