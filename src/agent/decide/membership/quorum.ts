import type { Decision } from '../../../model/decision.ts';
import type { LeaderReport, VotersReport } from '../../../model/voters-report.ts';
import { wait } from '../because.ts';

/** A linearizable member list, with a leader to send changes to. */
export type Quorum = Extract<VotersReport, { kind: 'linearizable' }> & { readonly leader: LeaderReport };

/** A quorum, or the decision to wait for one. */
type QuorumFinding =
  | { readonly found: true; readonly quorum: Quorum }
  | { readonly found: false; readonly wait: Extract<Decision, { kind: 'wait' }> };

/** The report of a quorum with a leader, or why there is none; without one nothing is ever changed. */
export function findQuorum(report: VotersReport): QuorumFinding {
  switch (report.kind) {
    case 'unasked':
      return missing('PeersUnreachable', 'The voters have not been asked yet.');
    case 'silent':
      return missing(
        'PeersUnreachable',
        `No voter answers (${report.why}); waiting, never starting a new cluster.`,
      );
    case 'foreign':
      return missing(
        'ForeignCluster',
        `${report.from} answers for cluster ${report.clusterId}, which is not the recorded one; not believing it.`,
      );
    case 'local-list':
      return missing(
        'QuorumLost',
        `Voters answer, but no quorum does (${report.why}); waiting, changing nothing.`,
      );
    case 'linearizable':
      return report.leader === null
        ? missing('NoLeader', 'The voters are between two leaders.')
        : { found: true, quorum: { ...report, leader: report.leader } };
  }
}

function missing(
  reason: 'PeersUnreachable' | 'ForeignCluster' | 'QuorumLost' | 'NoLeader',
  message: string,
): QuorumFinding {
  return { found: false, wait: wait('gated', reason, message) };
}
