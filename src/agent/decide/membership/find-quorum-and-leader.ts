import type { Decision } from '../../../model/agent-decision.ts';
import type { LeaderReport, VotersReport } from '../../../model/member-list-query-result.ts';
import { wait } from '../wait-decisions.ts';

/** A linearizable member list, with a leader that accepts membership changes. */
export type Quorum = Extract<VotersReport, { kind: 'linearizable' }> & { readonly leader: LeaderReport };

/** A quorum, or the decision to wait for one. */
type QuorumFinding =
  | { readonly found: true; readonly quorum: Quorum }
  | { readonly found: false; readonly wait: Extract<Decision, { kind: 'wait' }> };

/**
 * Returns the quorum and its leader, or a wait that explains why there is none. The membership never changes without a
 * quorum.
 */
export function findQuorum(report: VotersReport): QuorumFinding {
  switch (report.kind) {
    case 'unasked':
      return noQuorum('PeersUnreachable', 'The agent has not queried the voting members yet.');
    case 'silent':
      return noQuorum(
        'PeersUnreachable',
        `No voter responds (${report.why}). Waiting for the existing members; the agent never creates a new cluster in their place.`,
      );
    case 'foreign':
      return noQuorum(
        'ForeignCluster',
        `${report.from} belongs to cluster ${report.clusterId}, which is not the cluster in the formation record (the ConfigMap that holds this cluster's ID). Its response is ignored.`,
      );
    case 'local-list':
      return noQuorum(
        'QuorumLost',
        `Some voters respond, but they have no quorum (${report.why}). The agent makes no changes until the quorum is restored.`,
      );
    case 'linearizable':
      return report.leader === null
        ? noQuorum('NoLeader', 'The cluster has no leader at the moment. Waiting for the election to finish.')
        : { found: true, quorum: { ...report, leader: report.leader } };
  }
}

function noQuorum(
  reason: 'PeersUnreachable' | 'ForeignCluster' | 'QuorumLost' | 'NoLeader',
  message: string,
): QuorumFinding {
  return { found: false, wait: wait('gated', reason, message) };
}
