import type { EtcdClusterSpec } from '../../../../api/types/etcd-cluster.ts';
import { lastStatus } from '../../../../cluster/members/member-health.ts';
import { patchCommand } from '../../../../resources/diagnosis/patch-command.ts';
import { COMPACTION_PATCH } from '../../../../resources/diagnosis/suggested-spec-patches.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import type { Verdict } from './format-status-conditions.ts';
import { verdict } from './format-status-conditions.ts';

/** Returns the CompactionNeeded verdict, which exists only while it is true. */
export function compactionVerdict(observed: ObservedCluster): Verdict | undefined {
  const { metadata, spec } = observed.cluster;
  // The last report counts, so that the condition does not flap while an agent restarts.
  const isUncompacted = observed.pods.some((pod) => lastStatus(pod)?.isUncompacted === true);
  if (!isUncompacted || compactsAutomatically(spec)) {
    return undefined;
  }
  const command = patchCommand(`kubectl -n ${metadata.namespace}`, metadata.name, COMPACTION_PATCH);
  const message = `Nothing compacts the key history, and the database already uses more than a quarter of its quota. etcd rejects writes when the quota is full. To keep only one hour of history, run: ${command}`;
  return verdict('True', 'HistoryGrowing', message);
}

/** For etcd, a retention of zero disables compaction. */
function compactsAutomatically({ etcd }: EtcdClusterSpec): boolean {
  return /[1-9]/.test(etcd?.autoCompactionRetention ?? '');
}
