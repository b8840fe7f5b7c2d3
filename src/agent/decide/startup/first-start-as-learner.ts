import type { Decision } from '../../../model/agent-decision.ts';
import { type MemberView, waitedMs } from '../../../model/agent-observed-state.ts';
import { type FormedRecord, tokenOf } from '../../../model/cluster-formation-record.ts';
import type { ContactedMember, Quorum } from '../../../model/member-list-query-result.ts';
import { memberNameOf, ordinalOfPeerUrl } from '../../../model/member-names-and-urls.ts';
import { hasSourceMark } from '../../../model/migration/source-members.ts';
import { wait } from '../build-decisions.ts';
import {
  isLate,
  maySiblingRegister,
  starts,
  waitForListChange,
} from '../membership/wait-for-member-list-change.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';

/**
 * Starts etcd as the registered learner `self` when no listed peer would block the start. Each peer URL must resolve,
 * and its port must respond or refuse the connection (measured on 3.5, 3.6 and 3.7).
 */
export function decideFirstStart(
  view: MemberView,
  record: FormedRecord,
  quorum: Quorum,
  self: ContactedMember,
): Decision {
  const others = quorum.members.filter((member) => member.id !== self.id);
  return (
    waitForMisdirectedPeer(others) ??
    waitForUnresponsivePeer(view, others) ??
    waitForListChange(view, quorum) ??
    waitForStartTurn(view, others) ?? {
      kind: 'start-joined',
      stage: 'registered',
      reason: 'Registered',
      message: `Starting etcd as learner ${self.id} of cluster ${record.clusterId}.`,
      memberId: self.id,
      token: tokenOf(record, 1),
      maxLearners: record.maxLearners,
      initialCluster: quorum.members.flatMap((member) => {
        const name =
          member.id === self.id ? memberNameOf(view.self.names, view.self.ordinal) : nameOf(view, member);
        return member.peerUrls.map((peerUrl) => ({ name, peerUrl }));
      }),
      ...(maySiblingRegister(view, quorum) ? { unannounced: true } : {}),
    }
  );
}

/**
 * Waits while a peer URL points to the wrong endpoint. In that state, 23 of 23 joins failed, six of them with a panic
 * (F34).
 */
function waitForMisdirectedPeer(others: readonly ContactedMember[]): Decision | undefined {
  for (const member of others) {
    if (member.contact.kind === 'misdirected') {
      return wait(
        'registered',
        'PeerMisdirected',
        `The peer URL of member ${member.id} points to the wrong endpoint: ${member.contact.why}. etcd is not started until this is fixed.`,
      );
    }
  }
  return undefined;
}

function waitForUnresponsivePeer(view: MemberView, others: readonly ContactedMember[]): Decision | undefined {
  const stuck = others.find(
    (member) => member.contact.kind === 'silent' || member.contact.kind === 'unresolved',
  );
  if (stuck === undefined) {
    return undefined;
  }
  const hangsIndefinitely = stuck.contact.kind === 'silent' && view.self.etcdVersion.minor < 6;
  if (!hangsIndefinitely && waitedMs(view, 'registered') >= TIMEOUTS_MS.peerNotAnswering) {
    return undefined;
  }
  const what =
    stuck.contact.kind === 'silent'
      ? 'accepts connections but does not respond'
      : 'has a peer URL that does not resolve';
  return wait(
    'registered',
    'PeerNotAnswering',
    `Member ${stuck.id} ${what}. Waiting to start etcd, because a new etcd member would hang at startup while it contacts that member.`,
  );
}

/**
 * Lets other learners start first, because two concurrent first starts wait for each other. On a busy node, an etcd can
 * need seconds to open its peer port, and an agent can respond late.
 */
function waitForStartTurn(view: MemberView, others: readonly ContactedMember[]): Decision | undefined {
  const waited = waitedMs(view, 'registered');
  const unstarted = others.flatMap((member) => {
    const sibling = view.siblings.find(({ ordinal }) => ordinal === ordinalOf(view, member));
    const isUnstarted = member.name === '' && member.isLearner && member.contact.kind === 'refuses';
    return isUnstarted && sibling !== undefined ? [{ ...sibling, id: member.id }] : [];
  });
  const lower = unstarted.filter(
    (sibling) => sibling.ordinal < view.self.ordinal && (sibling.agent.kind === 'answers' || isLate(sibling)),
  );

  const ahead = unstarted.filter(
    (sibling) =>
      (starts(sibling) && waited < TIMEOUTS_MS.startingLearner) ||
      (lower.includes(sibling) && waited < TIMEOUTS_MS.startTurn * lower.length),
  );
  return ahead.length > 0
    ? wait(
        'registered',
        'StartTurn',
        `Waiting for other learners to start first: ${ahead.map((member) => member.id).join(', ')}.`,
      )
    : undefined;
}

/**
 * Returns a member's name for `initial-cluster`. An unstarted member has no name yet. etcd matches members by URL, so
 * the name only has to be unique.
 */
function nameOf(view: MemberView, member: ContactedMember): string {
  if (hasSourceMark(member.name)) {
    return member.id;
  }
  const ordinal = ordinalOf(view, member);
  return member.name !== '' || ordinal === undefined
    ? member.name || member.id
    : memberNameOf(view.self.names, ordinal);
}

function ordinalOf(view: MemberView, member: ContactedMember): number | undefined {
  return ordinalOfPeerUrl(view.self.names, member.peerUrls[0] ?? '');
}
