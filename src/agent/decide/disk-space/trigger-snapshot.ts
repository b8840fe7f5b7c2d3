import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import { logSegmentsFitting, SNAPSHOT_ENTRIES_MIN } from '../../../model/disk-space-budget.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import { markerOf } from '../startup/volume-data-ownership.ts';

/** The agent observes the free space again after each batch. */
const BATCH_ENTRIES = 500;

/**
 * Triggers a raft snapshot if large entries have used up the space for the WAL. etcd purges only segments that a
 * snapshot covers, and takes snapshots by the number of entries, so the agent adds no-op entries up to that number.
 */
export function decideSnapshot(view: MemberView, { raftAppliedIndex }: EtcdStatus): Decision | undefined {
  const space = view.volume.kind === 'readable' ? view.volume.space : undefined;
  if (space?.walBacklog === undefined) {
    return undefined;
  }
  const { snapshotIndex, segments } = space.walBacklog;
  const quotaBytes = markerOf(view)?.quotaBytes ?? view.self.quotaBytes;
  // A higher `snapshot-count` is set only if that many entries of the maximum size fit.
  const missing = SNAPSHOT_ENTRIES_MIN + 1 - Number(raftAppliedIndex - snapshotIndex);
  return segments < logSegmentsFitting(space.sizeBytes, quotaBytes) || missing <= 0
    ? undefined
    : {
        kind: 'trigger-snapshot',
        stage: 'serving',
        reason: 'WalLarge',
        message: `Large writes have grown the WAL by ${segments} files since the last raft snapshot. Adding no-op raft entries, so that etcd takes a snapshot and can delete those files.`,
        entries: Math.min(missing, BATCH_ENTRIES),
      };
}
