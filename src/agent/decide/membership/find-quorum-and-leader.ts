import type { Decision } from '../../../model/agent-decision.ts';
import { type EtcdId, votersOf } from '../../../model/member.ts';
import type { ContactedMember, Quorum, VotersReport } from '../../../model/member-list-query-result.ts';
import { wait } from '../build-decisions.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';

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

// Chooses the voter that receives a membership change. That voter accepts or rejects the change based on the age of its
// own connections (`mayAddMember`, `mayRemoveMember`, etcd 3.5–3.7).
//
// A leader can wrongly consider a connected peer inactive: a message that was sent before the peer restarted fails
// late, and only a new stream makes the peer active again (etcd-io/etcd#14523). Any voter can propose the change
// instead, and applies the same check to its own connections.

type ChosenVoter = {
  readonly id: EtcdId;
  readonly clientUrl: string;
  /** Whether the leader did not accept the change in time, so that other voters are tried as well. */
  readonly isPastLeader: boolean;
};

/**
 * Returns the leader at first. After a timeout, it rotates through the leader and all responding voters that `mayAsk`
 * allows. A leaving member must not ask itself, because it may be connected to two remaining voters that cannot reach
 * each other.
 */
export function chooseVoterForChange(
  { members, leader }: Quorum,
  askedMs: number,
  mayAsk: (voter: ContactedMember) => boolean,
): ChosenVoter {
  const pastMs = askedMs - TIMEOUTS_MS.leaderAgrees;
  const others = votersOf(members).flatMap((voter) => {
    const [clientUrl] = voter.clientUrls;
    const isOther = voter.id !== leader.id && voter.contact.kind === 'answers' && mayAsk(voter);
    return isOther && clientUrl !== undefined ? [{ id: voter.id, clientUrl }] : [];
  });
  const first = { id: leader.id, clientUrl: leader.clientUrl };
  if (pastMs < 0 || others.length === 0) {
    return { ...first, isPastLeader: false };
  }
  const turns = [...others, first];
  return {
    ...(turns[Math.floor(pastMs / TIMEOUTS_MS.voterAgrees) % turns.length] ?? first),
    isPastLeader: true,
  };
}
