import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import type { EtcdStatus } from '../../../../src/model/local-etcd-state.ts';
import type { ContactedMember } from '../../../../src/model/member-list-query-result.ts';
import { peerUrlOf } from '../../../../src/model/member-names-and-urls.ts';
import {
  aHistory,
  aMember,
  anIntent,
  aQuorum,
  aSibling,
  memberId,
  NAMES,
  running,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aVoter } from '../running/decide-while-etcd-runs-cases.ts';
import { aLeadingView, COMPARED } from '../running/leader-maintenance-tasks-cases.ts';
import { aNewcomer } from '../startup/register-as-learner-cases.ts';

/** The default peer URL of an unmanaged single-member etcd. */
export const PLAIN_URL = 'http://localhost:2380';

const OWN_URL = peerUrlOf(NAMES, 1);

/** Returns ordinal 1 as a voter that follows ordinal 0 and is listed with the fields in `listed`. */
export function aMislistedVoter(
  listed: Partial<ContactedMember> = { peerUrls: [PLAIN_URL] },
  fields: Partial<MemberView> = {},
  status: Partial<EtcdStatus> = {},
): MemberView {
  return aVoter({
    etcd: running(status),
    voters: aQuorum([aMember(0), aMember(1, listed), aMember(2)]),
    ...fields,
  });
}

/** Returns ordinal 1 with an empty volume, about to join a cluster that has a voter with the fields in `listed`. */
function joiningWithVoter(listed: Partial<ContactedMember>, waitedMs = 0): MemberView {
  return aNewcomer({
    voters: aQuorum([aMember(0, listed), aMember(2)]),
    history: aHistory('joining', waitedMs),
  });
}

export const PEER_URL_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'a voter listed under another URL than its own corrects that',
    view: aMislistedVoter(),
    expected: 'correct-peer-url PeerUrlDiffers',
  },
  {
    behaviour: 'a voter listed under its own URL and another one corrects that',
    view: aMislistedVoter({ peerUrls: [OWN_URL, PLAIN_URL] }),
    expected: 'correct-peer-url PeerUrlDiffers',
  },
  {
    behaviour: 'a voter listed without any URL corrects that',
    view: aMislistedVoter({ peerUrls: [] }),
    expected: 'correct-peer-url PeerUrlDiffers',
  },
  {
    behaviour: 'a voter listed under its own URL is left as it is',
    view: aMislistedVoter({}),
    expected: 'settled Serving',
  },
  {
    behaviour: 'a voter corrects nothing before its DNS name was looked up',
    view: aMislistedVoter(undefined, { ownName: 'unasked' }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'a voter corrects nothing while its DNS name does not resolve',
    view: aMislistedVoter(undefined, { ownName: 'unpublished' }),
    expected: 'wait OwnNameUnpublished',
  },
  {
    behaviour: 'a voter corrects nothing while its DNS name resolves to another address',
    view: aMislistedVoter(undefined, { ownName: 'elsewhere' }),
    expected: 'wait OwnNameUnpublished',
  },
  {
    behaviour: 'a voter leaves a URL alone that is listed for another member',
    view: aMislistedVoter(undefined, {
      voters: aQuorum([
        aMember(0),
        aMember(1, { peerUrls: [PLAIN_URL] }),
        aMember(2, { peerUrls: [OWN_URL] }),
      ]),
    }),
    expected: 'wait PeerMisdirected',
  },
  {
    behaviour: 'a voter corrects nothing on a list that no quorum confirms',
    view: aMislistedVoter(undefined, {
      voters: {
        kind: 'local-list',
        clusterId: aQuorum([]).clusterId,
        members: [aMember(1, { peerUrls: [PLAIN_URL] })],
        why: 'no leader',
      },
    }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'a voter corrects nothing during an election',
    view: aMislistedVoter(undefined, {
      voters: aQuorum([aMember(1, { peerUrls: [PLAIN_URL] })], { leader: null }),
    }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'a voter corrects nothing while it knows no leader',
    view: aMislistedVoter(undefined, {}, { leaderId: null }),
    expected: 'wait QuorumLost',
  },
  {
    behaviour:
      'a member that is listed as a learner corrects nothing, because older etcd would make it a voter (F33)',
    view: aMislistedVoter({ peerUrls: [PLAIN_URL], isLearner: true }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'a learner under another URL neither corrects that nor becomes a voter (F33)',
    view: aMislistedVoter({ peerUrls: [PLAIN_URL], isLearner: true }, {}, { isLearner: true }),
    expected: 'wait PeerMisdirected',
  },
  {
    behaviour: 'a member that is not listed corrects nothing',
    view: aVoter({ voters: aQuorum([aMember(0), aMember(2, { peerUrls: [PLAIN_URL] })]) }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'a leader corrects its own URL before it does housekeeping',
    view: aLeadingView({
      intent: anIntent({ replicas: 2 }),
      voters: aQuorum([aMember(1, { peerUrls: [PLAIN_URL] }), aMember(0), aMember(3)]),
    }),
    expected: 'correct-peer-url PeerUrlDiffers',
  },
  {
    behaviour: 'a leader that cannot correct its own URL still does housekeeping',
    view: aLeadingView(
      { ownName: 'unpublished', voters: aQuorum([aMember(1, { peerUrls: [PLAIN_URL] }), aMember(0)]) },
      {},
      { membershipKey: '' },
    ),
    expected: 'compare-hashes HashesUnverified',
  },
  {
    behaviour: 'a leader without other housekeeping reports that it cannot correct its own URL',
    view: aLeadingView({
      ownName: 'unpublished',
      voters: aQuorum([aMember(1, { peerUrls: [PLAIN_URL] }), aMember(0), aMember(2)]),
      history: aHistory('serving', 0, { hashCheck: COMPARED }),
    }),
    expected: 'wait OwnNameUnpublished',
  },
  {
    behaviour: 'a joining member waits for a voter of this StatefulSet that is listed with another URL',
    view: joiningWithVoter({ peerUrls: [PLAIN_URL] }, TIMEOUTS_MS.peerUrl - 1),
    expected: 'wait PeerUrlDiffers',
  },
  {
    behaviour: 'a joining member continues if the URL is not corrected in time',
    view: joiningWithVoter({ peerUrls: [PLAIN_URL] }, TIMEOUTS_MS.peerUrl),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'a joining member does not wait for a voter outside this StatefulSet',
    view: joiningWithVoter({ name: 'default', peerUrls: [PLAIN_URL] }),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'a joining member that lost its volume removes no member based on the name alone',
    view: aNewcomer({
      voters: aQuorum([
        aMember(0),
        aMember(1, { peerUrls: ['http://old-1:2380'], contact: { kind: 'unresolved' } }),
      ]),
      history: aHistory('joining', TIMEOUTS_MS.peerUrl),
    }),
    expected: 'join-as-learner NotListed',
  },
];

/** Returns a leader that sees `member` beyond the desired size, or as a learner that never started. */
export function aLeaderWithMember(member: ContactedMember): MemberView {
  return aLeadingView({
    intent: anIntent({ replicas: 2 }),
    voters: aQuorum([aMember(1), aMember(0), member]),
    siblings: [
      aSibling(0),
      aSibling(2, { pod: { known: true, value: { kind: 'absent' }, observedAtMs: 0 } }),
    ],
    history: aHistory('serving', 0, {
      hashCheck: { ...COMPARED, membershipKey: 'a0,a1' },
      idleSinceMs: new Map([[memberId(2), -TIMEOUTS_MS.unstartedWithPod]]),
    }),
  });
}
