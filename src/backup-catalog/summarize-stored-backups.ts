/** Summarizes a catalog for the status of an EtcdBackup and for `kubectl etcd backups`. */

import type { StoredHistory, StoredPoint } from '../api/types/backup-catalog.ts';
import { byGeneration, Successions } from './backup-history-lineage.ts';
import type { RevisionHistory } from './backup-revision-history.ts';
import { endMsOf, isUsable, keyIdOf } from './backup-revision-history.ts';
import type { Point } from './restorable-ranges.ts';
import { gapsOf, rangesOf } from './restorable-ranges.ts';
import type { PointRequest } from './select-restore-point.ts';
import { selectLatest } from './select-restore-point.ts';

/** Whose view a summary takes. Without `keyIds`, all keys count as available. */
type Viewer = Partial<Pick<PointRequest, 'keyIds' | 'schedule' | 'clusterUid'>>;

/** Returns the histories, newest first, each with at most `entriesMax` ranges and gaps. */
export function summarizeStoredBackups(
  histories: readonly RevisionHistory[],
  entriesMax = Infinity,
  viewer: Viewer = {},
): readonly StoredHistory[] {
  const folders = Map.groupBy(histories, ({ folder }) => folder);
  const selectors = new Map([...folders].map(([folder, each]) => [folder, selectorOf(each, viewer)]));
  const successions = new Successions(histories);
  const clusters = Map.groupBy(histories, ({ folder, clusterUids }) => `${folder}${clusterUids.at(-1)}`);
  return [...clusters.values()]
    .toSorted((a, b) => Math.max(...b.map(endMsOf)) - Math.max(...a.map(endMsOf)))
    .flatMap((ofCluster) => ofCluster.toSorted(byGeneration).toReversed())
    .map((history) => {
      const replacedBy = successions.successorOf(history)?.id;
      return {
        ...summarize(history, entriesMax),
        ...(replacedBy === undefined ? {} : { replacedBy }),
        ...selectors.get(history.folder)?.(history),
      };
    });
}

/** Asks the selection what a restore of the latest state gives, with and without the ID of a history. */
function selectorOf(
  histories: readonly RevisionHistory[],
  viewer: Viewer,
): (history: RevisionHistory) => Pick<StoredHistory, 'latest' | 'isDefault'> {
  const keyIds = viewer.keyIds ?? [
    ...new Set(
      histories.flatMap(({ snapshots }) => snapshots.filter(isUsable).flatMap((each) => keyIdOf(each) ?? [])),
    ),
  ];
  const select = (id: string | undefined) => {
    try {
      return selectLatest(histories, { ...viewer, place: '', keyIds, history: id });
    } catch {
      // The restore reports why it refuses such a request.
      return undefined;
    }
  };
  const byDefault = select(undefined);
  return (history) => {
    const isDefault = byDefault?.history === history;
    const latest = select(history.id)?.point;
    return {
      ...(latest === undefined ? {} : { latest: storedPoint(latest) }),
      ...(isDefault && byDefault.revision === latest?.revision ? { isDefault } : {}),
    };
  };
}

function summarize(history: RevisionHistory, entriesMax: number): StoredHistory {
  const { id, folder, clusterId, clusterUids, parent, snapshots, takeover } = history;
  const ranges = rangesOf(history);
  const gaps = gapsOf(history, ranges);
  const clusterUID = clusterUids.at(-1) ?? undefined;
  const omitted = Math.max(0, ranges.length - entriesMax) + Math.max(0, gaps.length - entriesMax);
  const errors = snapshots.flatMap(({ manifest }) => (manifest instanceof Error ? [manifest.message] : []));
  const unusableReason = errors.at(-1);
  return {
    id,
    path: folder,
    clusterID: clusterId,
    snapshots: snapshots.length,
    ...(clusterUID === undefined ? {} : { clusterUID }),
    ...(parent === undefined ? {} : { parent }),
    ...(takeover === undefined ? {} : { takeoverTime: takeover.time }),
    ...(unusableReason === undefined ? {} : { unusableSnapshots: errors.length, unusableReason }),
    ...(omitted === 0 ? {} : { omitted }),
    ranges: ranges.slice(-entriesMax).map(({ first, last, keyId }) => ({
      from: storedPoint(first),
      to: storedPoint(last),
      ...(keyId === null ? {} : { keyID: keyId }),
    })),
    gaps: gaps
      .slice(-entriesMax)
      .map(({ after, before, cause }) => ({ from: storedPoint(after), to: storedPoint(before), cause })),
  };
}

/** The time has milliseconds, so that a restore to that time gives that revision. */
function storedPoint({ revision, timeMs }: Point): StoredPoint {
  return { revision: Number(revision), time: new Date(timeMs).toISOString() };
}
