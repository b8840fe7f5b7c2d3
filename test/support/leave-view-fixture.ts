import type { LeaveView } from '../../src/agent/decide/leave/prestop-decision-types.ts';
import type { ContactedMember, VotersReport } from '../../src/model/member-list-query-result.ts';
import {
  aMember,
  anIntent,
  aQuorum,
  aSelf,
  dataVolume,
  memberId,
  NOW_MS,
  running,
} from './member-view-fixture.ts';

/** The time limit of the preStop hook. */
export const LEAVE_BUDGET_MS = 60_000;

/**
 * Returns the view of ordinal 2, whose preStop hook was just called for a scale-down from 3 to 2 members. Ordinal 0 is
 * the leader, and all members respond.
 */
export function aLeaveView(fields: Partial<LeaveView> = {}): LeaveView {
  return {
    nowMs: NOW_MS,
    calledAtMs: NOW_MS,
    deadlineMs: NOW_MS + LEAVE_BUDGET_MS,
    self: aSelf({ ordinal: 2 }),
    intent: anIntent({ replicas: 2, ownPod: { uid: 'pod-1', deleting: true } }),
    etcd: running({ memberId: aMember(2).id }),
    volume: dataVolume(),
    voters: aQuorum([aMember(0), aMember(1), aMember(2)]),
    raftIndexes: new Map([0, 1, 2, 3].map((ordinal) => [memberId(ordinal), 100n])),
    handedOver: false,
    leavingSinceMs: null,
    ...fields,
  };
}

/** Returns a quorum of `members` in which `ordinal` is the leader. */
export function ledBy(ordinal: number, members: readonly ContactedMember[]): VotersReport {
  const { id, clientUrls } = aMember(ordinal);
  return aQuorum(members, {
    leader: { id, clientUrl: clientUrls[0] ?? '', raftIndex: 100n, raftTerm: 2n },
  });
}
