/** The surviving members of a cluster that has lost quorum. */

import type { AgentStatus } from '../../model/agent-status.ts';
import { rolledBackFrom } from '../../model/applied-index-record.ts';
import type { LogEnd } from '../../model/last-wal-entry.ts';
import type { Survivor } from '../../model/surviving-member.ts';
import type { ObservedCluster } from '../../resources/read/observed-cluster.ts';
import { freshStatus, raftNumber } from './member-health.ts';

/**
 * Returns the members whose agents respond and whose volumes hold data of this cluster. A removed member does not
 * count: it cannot vote, and its retained data may be of any age.
 */
export function survivorsOf(observed: ObservedCluster): readonly Survivor[] {
  const { record } = observed;
  const formed = record.kind === 'present' && record.record.phase === 'Formed' ? record.record : undefined;
  const applied = record.kind === 'present' ? record.applied : undefined;
  return observed.pods.flatMap((pod) => {
    const status = pod.deleting ? undefined : freshStatus(observed, pod);
    if (formed === undefined || status?.data?.clusterId !== formed.clusterId || status.isRemoved === true) {
      return [];
    }
    const last = logEndOf(status.lastEntry);
    const from = rolledBackFrom(applied, status.data, last);
    return {
      name: pod.name,
      ordinal: pod.ordinal,
      isFenced: status.decision.reason === 'HeldForRecovery',
      last,
      ...(status.isCopy === true ? { isCopy: true as const } : {}),
      ...(from === undefined ? {} : { rolledBackFrom: from }),
    };
  });
}

export function logEndOf(entry: AgentStatus['lastEntry']): LogEnd | undefined {
  if (entry === undefined || 'unreadable' in entry) {
    return entry;
  }
  const [term, index] = [raftNumber(entry.term), raftNumber(entry.index)];
  return term === undefined || index === undefined ? undefined : { term, index };
}
