import type { Decision } from '../../../model/agent-decision.ts';
import { type MemberView, waitedMs } from '../../../model/agent-observed-state.ts';
import type { FormedRecord } from '../../../model/cluster-formation-record.ts';
import { parseEtcdVersion } from '../../../model/etcd-version.ts';
import { learnersOf, votersOf } from '../../../model/member.ts';
import type { ContactedMember, Quorum } from '../../../model/member-list-query-result.ts';
import {
  dnsNameOf,
  isListedAs,
  memberNameOf,
  ordinalOfMember,
  ordinalOfPeerUrl,
  peerUrlOf,
} from '../../../model/member-names-and-urls.ts';
import { wait } from '../build-decisions.ts';
import { chooseVoterForChange } from '../membership/find-quorum-and-leader.ts';
import { waitForFirstStarts } from '../membership/wait-for-member-list-change.ts';
import { waitForMigrationTurn } from '../migration/join-source.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';

/** Registers this member as a learner when that cannot block other members or conflict with their changes. */
export function decideRegistration(view: MemberView, record: FormedRecord, quorum: Quorum): Decision {
  if (view.ownName !== 'published') {
    return wait(
      'gated',
      'OwnNameUnpublished',
      view.ownName === 'elsewhere'
        ? "This Pod's DNS name resolves to another address, not to this Pod. Registration as a learner waits until the name is correct, because the voters would connect to the wrong address."
        : `Waiting for ${dnsNameOf(view.self.names, view.self.ordinal)} to resolve before registering as a learner. An unresolvable peer would delay every other joining member by 30 s.`,
    );
  }
  return (
    waitForMigrationTurn(view, quorum) ??
    waitForLearnerSlot(view, record, quorum) ??
    waitForPeerUrlUpdate(view, quorum) ??
    waitForJoinTurn(view, quorum) ??
    waitForFirstStarts(view, quorum) ??
    register(view, quorum)
  );
}

function register(view: MemberView, quorum: Quorum): Decision {
  const polledSinceMs = view.history.requestingSinceMs ?? view.nowMs;
  const { id, clientUrl, isPastLeader } = chooseVoterForChange(
    quorum,
    view.nowMs - polledSinceMs,
    () => true,
  );
  return {
    kind: 'join-as-learner',
    stage: 'joining',
    ...(isPastLeader
      ? {
          reason: 'LeaderDisagrees',
          message: `Leader ${quorum.leader.id} did not accept this member's registration in time. Trying each voter in turn, currently ${id}.`,
        }
      : { reason: 'NotListed', message: `Registering as a learner with leader ${id}.` }),
    peerUrl: peerUrlOf(view.self.names, view.self.ordinal),
    voterUrl: clientUrl,
    ...(view.history.stage === 'joining' ? {} : { unannounced: true }),
  };
}

function waitForLearnerSlot(view: MemberView, record: FormedRecord, quorum: Quorum): Decision | undefined {
  const learners = learnersOf(quorum.members);
  if (learners.length >= record.maxLearners) {
    return wait(
      'gated',
      'LearnerSlotTaken',
      `Waiting for a free learner slot: ${learners.length} of ${record.maxLearners} in use (${learners.map((learner) => learner.id).join(', ')}).`,
    );
  }
  if (learners.length === 0) {
    return undefined;
  }
  const unproven = quorum.members.find((member) => !supportsMultipleLearners(view, member));
  return unproven === undefined
    ? undefined
    : wait(
        'gated',
        'LearnerLimitUnproven',
        `Waiting to register as an additional learner, because member ${unproven.id} is not known to run etcd 3.6 or later. Older versions support only one learner at a time.`,
      );
}

/**
 * Waits for a voter to correct its peer URL. A first start connects to every listed peer URL, and the list must not
 * change during the start.
 */
function waitForPeerUrlUpdate(view: MemberView, quorum: Quorum): Decision | undefined {
  const { names } = view.self;
  const elsewhere = votersOf(quorum.members).find((member) => {
    const ordinal = ordinalOfMember(names, member);
    return ordinal !== undefined && !member.peerUrls.includes(peerUrlOf(names, ordinal));
  });
  return elsewhere !== undefined && waitedMs(view, 'joining') < TIMEOUTS_MS.peerUrl
    ? wait(
        'joining',
        'PeerUrlDiffers',
        `Waiting for the agent of member ${elsewhere.id} (${elsewhere.name}) to update its outdated peer URL ${elsewhere.peerUrls.join(', ')}. This member registers as a learner afterward.`,
      )
    : undefined;
}

/**
 * Returns whether a member is known to run a version that supports multiple learners. Different learner limits corrupt
 * the member lists.
 */
function supportsMultipleLearners(view: MemberView, member: ContactedMember): boolean {
  if (member.contact.kind === 'answers') {
    return isSince36(member.contact.etcdVersion);
  }
  const ordinal = member.peerUrls.map((url) => ordinalOfPeerUrl(view.self.names, url))[0];
  const sibling = view.siblings.find((candidate) => candidate.ordinal === ordinal);
  return sibling?.agent.kind === 'answers' && isSince36(sibling.agent.etcdVersion);
}

function isSince36(etcdVersion: string): boolean {
  const version = parseEtcdVersion(etcdVersion);
  return version !== undefined && version.minor >= 6;
}

/** Waits, for a limited time, for lower ordinals that are about to register. */
function waitForJoinTurn(view: MemberView, quorum: Quorum): Decision | undefined {
  const ahead = view.siblings.filter(
    (sibling) =>
      sibling.ordinal < view.self.ordinal &&
      !quorum.members.some((member) => isListedAs(view.self.names, sibling.ordinal, member)) &&
      sibling.agent.kind === 'answers' &&
      sibling.agent.stage === 'joining',
  );
  return ahead.length > 0 && waitedMs(view, 'joining') < TIMEOUTS_MS.joinTurn * ahead.length
    ? wait(
        'joining',
        'JoinTurn',
        `Waiting for ${ahead.map((sibling) => memberNameOf(view.self.names, sibling.ordinal)).join(', ')} to register first. This member registers as a learner afterward.`,
      )
    : undefined;
}
