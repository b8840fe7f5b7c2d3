import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { FormedRecord } from '../../../model/cluster-formation-record.ts';
import { isStarted } from '../../../model/member.ts';
import type { ContactedMember, Quorum } from '../../../model/member-list-query-result.ts';
import { isListedAs, peerUrlOf } from '../../../model/member-names-and-urls.ts';
import type { Marker, MarkerIntent } from '../../../model/volume-identity-marker.ts';
import { wait } from '../build-decisions.ts';
import { findQuorum } from '../membership/find-quorum-and-leader.ts';
import { waitForFirstStarts } from '../membership/wait-for-member-list-change.ts';
import { decideFirstStart } from './first-start-as-learner.ts';
import { decideFailedFirstStarts, decideOldEtcd } from './handle-failed-etcd-starts.ts';
import { decideRegistration } from './register-as-learner.ts';
import { replaceLostCluster } from './replace-lost-ephemeral-cluster.ts';

/**
 * Returns the next step to join a formed cluster with an empty volume. The member never uses an ID that may have voted.
 */
export function decideJoining(view: MemberView, record: FormedRecord, marker: Marker): Decision {
  const finding = findQuorum(view.voters);
  if (!finding.found) {
    return replaceLostCluster(view, marker) ?? finding.wait;
  }
  const cannotStart = decideOldEtcd(view) ?? decideFailedFirstStarts(view);
  if (cannotStart !== undefined) {
    return cannotStart;
  }
  const { quorum } = finding;
  const { names, ordinal } = view.self;
  const listed = quorum.members.find((member) => isListedAs(names, ordinal, member));
  if (listed === undefined) {
    return isReadyToRegister(marker, record)
      ? decideRegistration(view, record, quorum)
      : writeIntent(
          record,
          marker,
          'JoinIntent',
          null,
          'This Pod is not a member of the cluster yet. Recording its intent to join in the marker file on the volume.',
        );
  }
  return decideListed(view, record, marker, quorum, listed);
}

/**
 * Returns the decision for an empty volume whose peer URL is listed. The entry is either this member's own registration
 * or a lost identity.
 */
function decideListed(
  view: MemberView,
  record: FormedRecord,
  marker: Marker,
  quorum: Quorum,
  listed: ContactedMember,
): Decision {
  if (!isOwnRegistration(marker, record, listed)) {
    if (listed.contact.kind === 'answers') {
      return wait(
        'joining',
        'PeerMisdirected',
        `Another etcd responds as member ${listed.id} at this Pod's peer URL, although etcd is not running in this Pod. The member is not removed. Check what the Pod's DNS name resolves to.`,
      );
    }
    if (listed.id === quorum.leader.id) {
      // Restored data lists the first Pod's URL, whichever Pod starts on it.
      return wait(
        'joining',
        'JoinTurn',
        `Leader ${listed.id} runs in another Pod, but is listed with this Pod's peer URL. Waiting for it to correct the URL.`,
      );
    }
    const starting = waitForFirstStarts(view, quorum);
    if (starting !== undefined) {
      return starting;
    }
    return {
      kind: 'remove-lost-identity',
      stage: 'joining',
      reason: 'LostIdentity',
      message: `The volume is empty, but member ${listed.id} is listed with this Pod's peer URL and may have voted. Removing that member and rejoining as a new member.`,
      memberId: listed.id,
      leaderUrl: quorum.leader.clientUrl,
    };
  }

  const peerUrl = peerUrlOf(view.self.names, view.self.ordinal);
  if (!listed.peerUrls.includes(peerUrl)) {
    // etcd starts only with the listed URL, and a learner's URL must not be changed (etcd-io/etcd#21736).
    return {
      kind: 'remove-lost-identity',
      stage: 'joining',
      reason: 'PeerUrlDiffers',
      message: `Learner ${listed.id} was registered with the peer URL ${listed.peerUrls.join(', ')} and has never started. Removing it and registering again with ${peerUrl}.`,
      memberId: listed.id,
      leaderUrl: quorum.leader.clientUrl,
    };
  }
  if (marker.intent.kind === 'join' && marker.intent.memberId === null) {
    // A database without keys has no corruption to pass on.
    const { revision, raftIndex } = quorum.leader;
    const copied = revision === 1n ? undefined : { memberId: listed.id, index: String(raftIndex) };
    return writeIntent(
      record,
      { ...marker, ...(copied && { copied }) },
      'RegistrationSeen',
      listed.id,
      `Registered as learner ${listed.id}. Recording the member ID in the marker file on the volume.`,
    );
  }

  return decideFirstStart(view, record, quorum, listed);
}

/**
 * Returns whether the listed member is this volume's own registration: an unstarted learner, while the marker has the
 * intent to join and etcd was never started.
 */
function isOwnRegistration(marker: Marker, record: FormedRecord, listed: ContactedMember): boolean {
  return (
    isUnusedMarkerOfCluster(marker, record) &&
    marker.intent.kind === 'join' &&
    (marker.intent.memberId === null || marker.intent.memberId === listed.id) &&
    listed.isLearner &&
    !isStarted(listed)
  );
}

function isReadyToRegister(marker: Marker, record: FormedRecord): boolean {
  return (
    isUnusedMarkerOfCluster(marker, record) &&
    marker.intent.kind === 'join' &&
    marker.intent.memberId === null
  );
}

function isUnusedMarkerOfCluster(marker: Marker, record: FormedRecord): boolean {
  return (
    !marker.released &&
    marker.clusterUid === record.clusterUid &&
    marker.generation === record.generation &&
    marker.clusterId === record.clusterId
  );
}

function writeIntent(
  record: FormedRecord,
  { damagedMember, copied }: Marker,
  reason: 'JoinIntent' | 'RegistrationSeen',
  memberId: ContactedMember['id'] | null,
  message: string,
): Decision {
  const intent: MarkerIntent = { kind: 'join', memberId };
  return {
    kind: 'write-marker',
    stage: memberId === null ? 'joining' : 'registered',
    reason,
    message,
    marker: {
      clusterUid: record.clusterUid,
      generation: record.generation,
      maxLearners: record.maxLearners,
      clusterId: record.clusterId,
      intent,
      released: false,
      ...(damagedMember && { damagedMember }),
      ...(copied?.memberId === memberId && { copied }),
    },
  };
}
