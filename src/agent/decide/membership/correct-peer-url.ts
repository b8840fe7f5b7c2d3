import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { ContactedMember } from '../../../model/member-list-query-result.ts';
import { peerUrlOf } from '../../../model/member-names-and-urls.ts';
import { wait } from '../build-decisions.ts';
import { walOf } from '../startup/volume-data-ownership.ts';
import { findQuorum } from './find-quorum-and-leader.ts';

/**
 * Returns the decision to correct this voter's peer URL in the member list, or undefined if there is nothing to
 * correct. The URL differs after an adoption or a change of peer TLS. Only the member's own agent corrects it, and
 * only while the Pod's DNS name resolves to the Pod.
 *
 * A learner's URL is never changed: etcd before 3.5.31 and 3.6.12 would then list the learner as a voter that has no
 * vote and can never be promoted (etcd-io/etcd#21736).
 */
export function decidePeerUrl(view: MemberView): Decision | undefined {
  const finding = findQuorum(view.voters);
  const listed = listedSelf(view);
  const stage = view.etcd.kind === 'running' ? 'serving' : 'starting';
  if (!finding.found || listed === undefined || view.ownName === 'unasked' || hasOwnPeerUrl(view, listed)) {
    return undefined;
  }

  const peerUrl = peerUrlOf(view.self.names, view.self.ordinal);
  const conflicting = finding.quorum.members.find(
    (member) => member !== listed && member.peerUrls.includes(peerUrl),
  );
  if (conflicting !== undefined) {
    return wait(
      stage,
      'PeerMisdirected',
      `Cannot correct the peer URL of member ${listed.id} from ${urlsOf(listed)} to ${peerUrl}, because member ${conflicting.id} is listed with that URL.`,
    );
  }
  if (view.ownName !== 'published') {
    return wait(
      stage,
      'OwnNameUnpublished',
      `This member is listed with the peer URL ${urlsOf(listed)} instead of ${peerUrl}. Waiting for the Pod's DNS name to resolve to this Pod before updating the URL.`,
    );
  }

  return {
    kind: 'correct-peer-url',
    stage,
    reason: 'PeerUrlDiffers',
    message: `Updating the peer URL of this member from ${urlsOf(listed)} to ${peerUrl}.`,
    memberId: listed.id,
    peerUrl,
    leaderUrl: finding.quorum.leader.clientUrl,
  };
}

/** Returns whether the last member list shows this voter with a peer URL other than its own. */
export function isListedElsewhere(view: MemberView): boolean {
  const listed = listedSelf(view);
  return listed !== undefined && !hasOwnPeerUrl(view, listed);
}

function listedSelf(view: MemberView): ContactedMember | undefined {
  const { voters, etcd } = view;
  const voterOf = (members: readonly ContactedMember[], id: string) =>
    members.find((member) => member.id === id && !member.isLearner);
  if (etcd.kind === 'running') {
    return voters.kind === 'linearizable' ? voterOf(voters.members, etcd.status.memberId) : undefined;
  }

  // A member that has missed the new URL of the leader finds no leader until the leader can dial this member.
  const wal = walOf(view);
  return wal?.kind === 'present' && 'members' in voters && voters.clusterId === wal.clusterId
    ? voterOf(voters.members, wal.memberId)
    : undefined;
}

function hasOwnPeerUrl({ self }: MemberView, { peerUrls }: ContactedMember): boolean {
  return peerUrls.length === 1 && peerUrls[0] === peerUrlOf(self.names, self.ordinal);
}

function urlsOf({ peerUrls }: ContactedMember): string {
  return peerUrls.join(', ');
}
