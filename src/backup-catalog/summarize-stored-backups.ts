/** Summarizes a catalog for the status of an EtcdBackup and for `kubectl etcd backups`. */

import type { StoredHistory, StoredPoint } from '../api/types/backup-catalog.ts';
import { timestampOf } from '../runtime/timestamp.ts';
import { lineagesOf } from './backup-history-lineage.ts';
import type { History } from './backup-revision-history.ts';
import { endMsOf, isUsable } from './backup-revision-history.ts';
import type { Point } from './restorable-ranges.ts';
import { gapsOf, rangesOf } from './restorable-ranges.ts';

/** Returns the histories, newest first, each with at most `entriesMax` ranges and gaps. */
export function summaryOf(histories: readonly History[], entriesMax = Infinity): readonly StoredHistory[] {
  return lineagesOf(histories)
    .toSorted((a, b) => Math.max(...b.map(endMsOf)) - Math.max(...a.map(endMsOf)))
    .flatMap((lineage) => lineage.toReversed())
    .map((history) => summarize(history, entriesMax));
}

function summarize(history: History, entriesMax: number): StoredHistory {
  const { id, folder, clusterId, clusterUids, parent, snapshots } = history;
  const ranges = rangesOf(history);
  const gaps = gapsOf(history, ranges);
  const clusterUID = clusterUids.at(-1) ?? undefined;
  const omitted = Math.max(0, ranges.length - entriesMax) + Math.max(0, gaps.length - entriesMax);
  const unusableSnapshots = snapshots.filter((each) => !isUsable(each)).length;
  return {
    ...{ id, path: folder, clusterID: clusterId, snapshots: snapshots.length },
    ...(clusterUID === undefined ? {} : { clusterUID }),
    ...(parent === undefined ? {} : { parent }),
    ...(unusableSnapshots === 0 ? {} : { unusableSnapshots }),
    ...(omitted === 0 ? {} : { omitted }),
    ranges: ranges.slice(-entriesMax).map(({ first, last, keyId }) => ({
      ...{ from: storedPoint(first), to: storedPoint(last) },
      ...(keyId === null ? {} : { keyID: keyId }),
    })),
    gaps: gaps
      .slice(-entriesMax)
      .map(({ after, before, cause }) => ({ from: storedPoint(after), to: storedPoint(before), cause })),
  };
}

function storedPoint({ revision, timeMs }: Point): StoredPoint {
  return { revision: Number(revision), time: timestampOf(timeMs) };
}
