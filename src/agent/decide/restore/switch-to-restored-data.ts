/** The agent's part in a restore: it stops etcd when the record asks for that, and commits the restored data. */
import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { Wal } from '../../../model/member-volume-state.ts';
import { markerOf, versionedRecordOf, walOf } from '../startup/volume-data-ownership.ts';
import { isFencedForRecovery } from './keep-etcd-stopped-for-recovery.ts';

/**
 * Stops an etcd that runs on fenced or replaced data. The operator deletes the Pod instead, unless that would delete
 * the data. Only a record that was read in this cycle counts, because a cached record may contain a fence that was
 * since removed.
 */
export function stopForRestore(view: MemberView): Decision | undefined {
  const { self, etcd, intent } = view;
  const isStarted = etcd.kind === 'running' || etcd.kind === 'starting' || etcd.kind === 'unresponsive';
  if (self.canStopEtcd !== true || !isStarted || !intent.known) {
    return undefined;
  }
  const cause = isFencedForRecovery(view)
    ? 'A recovery needs the data'
    : isReplaced(view)
      ? 'A restore replaces the data'
      : undefined;
  return cause === undefined
    ? undefined
    : {
        kind: 'stop-etcd',
        stage: 'gated',
        reason: 'StoppingForRestore',
        message: `${cause} of this member. Stopping etcd; the Pod and its data are kept.`,
      };
}

function isReplaced(view: MemberView): boolean {
  const { record, restore } = versionedRecordOf(view) ?? {};
  const marker = markerOf(view);
  const wal = walOf(view);
  if (
    record === undefined ||
    restore?.replaces === undefined ||
    marker === undefined ||
    wal?.kind !== 'present'
  ) {
    return false;
  }
  const isCurrent = record.phase === 'Formed' && record.clusterId === wal.clusterId;
  return !isCurrent && marker.generation < record.generation;
}

/**
 * The commit point of a restore. The seed seals the record before it starts etcd, so no client can write while the
 * operator can still roll the restore back. The caller has established that the data is this seed's own.
 */
export function commitRestoredData(
  view: MemberView,
  { clusterId }: Extract<Wal, { kind: 'present' }>,
): Decision | undefined {
  const versioned = versionedRecordOf(view);
  if (
    versioned?.record.phase !== 'Forming' ||
    versioned.restore?.generation !== versioned.record.generation
  ) {
    return undefined;
  }
  const { clusterUid, generation, maxLearners } = versioned.record;
  return {
    kind: 'seal',
    stage: 'forming',
    reason: 'DataRestored',
    message: `The restored data is on the volume. Committing the restore by recording the new cluster ID ${clusterId} in the formation ConfigMap before etcd starts.`,
    resourceVersion: versioned.resourceVersion,
    record: { phase: 'Formed', clusterUid, generation, maxLearners, clusterId },
  };
}
