/** The condition CompactionNeeded, which is present only while it is true. */

import type { EtcdClusterSpec } from '../../../../api/types/etcd-cluster.ts';
import { lastStatus } from '../../../../cluster/members/member-health.ts';
import { patchCommand } from '../../../../resources/diagnosis/patch-command.ts';
import { COMPACTION_PATCH } from '../../../../resources/diagnosis/suggested-spec-patches.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import type { Finding } from './format-status-conditions.ts';

export function compactionFindings(observed: ObservedCluster): readonly Finding[] {
  const { metadata, spec } = observed.cluster;
  // The last report counts, so that the condition does not flap while an agent restarts.
  const isUncompacted = observed.pods.some((pod) => lastStatus(pod)?.isUncompacted === true);
  if (!isUncompacted || compactsAutomatically(spec)) {
    return [];
  }
  const command = patchCommand(`kubectl -n ${metadata.namespace}`, metadata.name, COMPACTION_PATCH);
  const message = `Nothing compacts the key history, and the database already uses more than a quarter of its quota. etcd rejects writes when the quota is full. To keep only one hour of history, run: ${command}`;
  return [{ type: 'CompactionNeeded', status: 'True', reason: 'HistoryGrowing', message }];
}

/** For etcd, a retention of zero disables compaction. */
function compactsAutomatically({ etcd }: EtcdClusterSpec): boolean {
  return /[1-9]/.test(etcd?.autoCompactionRetention ?? '');
}
