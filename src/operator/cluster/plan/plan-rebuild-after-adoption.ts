/** Adopted members whose peer URLs lead elsewhere cannot reach each other, so the cluster is rebuilt from their data. */

import { freshStatus } from '../../../cluster/members/member-health.ts';
import { quorumOf } from '../../../model/member.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';

/**
 * Returns whether the adopted data can be rebuilt without losing a write. Every committed entry is in the WAL of at
 * least one member of any majority, and a recovery uses the newest WAL. With fewer volumes, the user must decide.
 */
export function canRebuildWithoutLoss(observed: ObservedCluster): boolean {
  const waiting = observed.pods.flatMap((pod) => {
    const status = freshStatus(observed, pod);
    const isReadable = status?.lastEntry !== undefined && 'index' in status.lastEntry;
    return status?.decision.reason === 'PeerUrlsForeign' && isReadable ? (status.data ?? []) : [];
  });
  const listed = Math.max(0, ...waiting.map(({ foreignPeers = 0 }) => foreignPeers));
  return listed > 0 && new Set(waiting.map(({ memberId }) => memberId)).size >= quorumOf(listed);
}
