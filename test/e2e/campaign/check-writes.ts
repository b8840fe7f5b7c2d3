/** Checks that a cluster has every acknowledged write, except those that a requested restore has discarded. */

import { Finding } from '../../campaign/target.ts';
import type { AnyModel } from '../../support/any-object.ts';
import type { Write } from './campaign-clients.ts';

export type Stored = { readonly clusterId: string; readonly keys: ReadonlySet<string> };

/**
 * @param writes the writes that were acknowledged before `stored` was read
 * @param keptUntilMs for each restore, the time up to which it must keep all writes
 * @throws Finding
 */
export function checkWrites(
  writes: readonly Write[],
  stored: Stored,
  restores: readonly AnyModel[],
  keptUntilMs: (restore: AnyModel) => number,
): void {
  const completed = restores.filter(({ status }) => status.phase === 'Completed');
  for (const restore of completed) {
    const { restoredRevision } = restore.status;
    const missed = writes.find(
      ({ atMs, revision }) => atMs < keptUntilMs(restore) && revision > restoredRevision,
    );
    if (missed !== undefined) {
      throw new Finding(
        'writesSurvive',
        `${restore.metadata.name} restored revision ${restoredRevision}, without ${missed.key}`,
      );
    }
  }

  // Every restore raises the revision, so a revision belongs to the latest cluster that started at or before it.
  const clusterAt = (revision: number): string | undefined =>
    completed
      .filter(({ status }) => status.data.startRevision <= revision)
      .toSorted((a, b) => b.status.data.startRevision - a.status.data.startRevision)[0]?.status.clusterID ??
    writes[0]?.clusterId;
  const writesOf = (clusterId: string | undefined, upTo: number): readonly Write[] => {
    const revision = completed.find(({ status }) => status.clusterID === clusterId)?.status.restoredRevision;
    if (revision === undefined && clusterId !== writes[0]?.clusterId) {
      throw new Finding('writesSurvive', `no requested restore has produced the cluster ID ${clusterId}`);
    }
    const own = writes.filter((write) => write.clusterId === clusterId && write.revision <= upTo);
    return revision === undefined ? own : [...writesOf(clusterAt(revision), revision), ...own];
  };

  const expected = new Set(writesOf(stored.clusterId, Number.POSITIVE_INFINITY));
  const wrong = writes.find((write) => expected.has(write) !== stored.keys.has(write.key));
  if (wrong !== undefined) {
    throw new Finding(
      'writesSurvive',
      `${JSON.stringify(wrong)} ${expected.has(wrong) ? 'is lost' : 'has survived a restore'}`,
    );
  }
}
