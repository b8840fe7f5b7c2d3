/** Relates the histories in a store to each other. */

import type { RevisionHistory } from './backup-revision-history.ts';
import { endMsOf, isUsable, startMsOf } from './backup-revision-history.ts';
import { SKEW_MS_MAX } from './segment-runs.ts';

/** The histories of one EtcdCluster, oldest first. Each restore in place and each rollback adds a history. */
type Lineage = readonly RevisionHistory[];

export function lineagesOf(histories: readonly RevisionHistory[]): readonly Lineage[] {
  let lineages: RevisionHistory[][] = [];
  for (const history of histories) {
    const related = lineages.filter((lineage) => lineage.some((other) => isSameCluster(history, other)));
    lineages = [...lineages.filter((lineage) => !related.includes(lineage)), [...related.flat(), history]];
  }
  return lineages.map(oldestFirst);
}

function isSameCluster(a: RevisionHistory, b: RevisionHistory): boolean {
  return (
    a.folder === b.folder &&
    (a.clusterId === b.clusterId || a.clusterUids.some((uid) => b.clusterUids.includes(uid)))
  );
}

/**
 * Sorts by generation. Time only breaks ties between equal generations, which occur in local clusters and in stores of
 * layout 1.
 */
function oldestFirst(lineage: Lineage): Lineage {
  return [...Map.groupBy(lineage, ({ clusterId }) => clusterId).values()]
    .map((timelines) => ({
      timelines: timelines.toSorted((a, b) => a.timeline - b.timeline),
      generation: Math.max(...timelines.map(({ generation }) => generation)),
      endMs: Math.max(...timelines.map(endMsOf)),
    }))
    .toSorted((a, b) => a.generation - b.generation || a.endMs - b.endMs)
    .flatMap(({ timelines }) => timelines);
}

/** Returns whether `later` has replaced `earlier` through a restore in place, a rollback or a disaster recovery. */
export function supersedes(
  lineages: readonly Lineage[],
  later: RevisionHistory,
  earlier: RevisionHistory,
): boolean {
  const own = lineages.find((lineage) => lineage.includes(later)) ?? [];
  if (own.includes(earlier)) {
    return own.indexOf(later) > own.indexOf(earlier) && !outlives(earlier, later);
  }
  const other = lineages.find((lineage) => lineage.includes(earlier)) ?? [];
  const takenOverMs = Date.parse(earlier.takeover?.time ?? '') - SKEW_MS_MAX;
  // A cluster that kept writing after it was copied is not superseded by its copy, unless it was taken over. The
  // successor need not descend directly from it, because the backups in between can be in another store.
  return own
    .slice(0, own.indexOf(later) + 1)
    .some(
      (each) =>
        (other.some(({ id }) => id === each.parent) && endMsOf(earlier) <= startMsOf(each)) ||
        (each.parent !== undefined && each.timeline === 1 && takenOverMs <= startMsOf(each)),
    );
}

/** The time between the arrival of a change and its storage, with the default `maxLag` and a slow store. */
const STORING_MS_MAX = 60_000;

/**
 * Returns whether `a` was written after the end of `b`, which happens if the volumes go back to before a restore. The
 * store's clock can refute the clocks of the Pods, unless the objects might be copies with new modification times.
 */
function outlives(a: RevisionHistory, b: RevisionHistory): boolean {
  const isOriginal = [a, b].some((each) => Math.abs(each.storedAtMs - endMsOf(each)) < STORING_MS_MAX);
  return endMsOf(a) > endMsOf(b) && !(isOriginal && a.storedAtMs < b.storedAtMs);
}

/** What a Job knows about its cluster, whether or not that cluster has stored anything yet. */
export type ClusterIdentity = {
  readonly uid: string | null;
  readonly clusterId?: string | undefined;
  /** The history that its data was restored from. */
  readonly parent?: string | undefined;
};

export function ownLineageOf(
  histories: readonly RevisionHistory[],
  { uid, clusterId }: ClusterIdentity,
): Lineage {
  return lineagesOf(histories)
    .filter((lineage) =>
      lineage.some((each) => each.clusterUids.includes(uid) || each.clusterId === clusterId),
    )
    .flat();
}

/** Returns the newest history of another cluster of the same name, if this cluster was not restored from that cluster. */
export function predecessorOf(
  histories: readonly RevisionHistory[],
  cluster: ClusterIdentity,
): RevisionHistory | undefined {
  const lineages = lineagesOf(histories);
  const own = ownLineageOf(histories, cluster);
  const isRestoredFrom = (lineage: Lineage): boolean =>
    lineage.some(
      ({ id }) =>
        id === cluster.parent || histories.some((each) => each.parent === id && !lineage.includes(each)),
    );
  const isSuccessor = (lineage: Lineage): boolean =>
    lineage.some(({ parent }) => own.some(({ id }) => id === parent));
  return lineages
    .filter((lineage) => lineage.every((each) => !own.includes(each)))
    .filter((lineage) => !isRestoredFrom(lineage) && !isSuccessor(lineage))
    .flatMap((lineage) => lineage.slice(-1))
    .filter(({ takeover }) => takeover === undefined || cluster.parent === undefined)
    .filter(({ snapshots }) => snapshots.some(isUsable))
    .toSorted((a, b) => endMsOf(a) - endMsOf(b))
    .at(-1);
}
