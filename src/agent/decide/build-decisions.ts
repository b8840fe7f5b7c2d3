/** Builds the decisions that several rules return. */

import type { Decision, DecisionOf, Stage } from '../../model/agent-decision.ts';
import type { Reason } from '../../model/agent-decision-reasons.ts';
import type { EtcdId } from '../../model/member.ts';
import type { Quorum } from '../../model/member-list-query-result.ts';
import type { Marker } from '../../model/volume-identity-marker.ts';

/** Returns a decision to take no action yet. */
export function wait(stage: Stage, reason: Reason, message: string): DecisionOf<'wait'> {
  return { kind: 'wait', stage, reason, message };
}

/** Returns a decision not to join the cluster. */
export function stayOut(reason: Reason, message: string): Decision {
  return { kind: 'stay-out', stage: 'out', reason, message };
}

/** Returns the decision of the leader's agent to transfer leadership to `target`. */
export function decideLeadershipTransfer(
  { leader }: Quorum,
  target: EtcdId,
  reason: Reason,
  message: string,
): Decision {
  return { kind: 'hand-over', stage: 'serving', reason, message, target, leaderUrl: leader.clientUrl };
}

/** Returns the decision to write `marker`, which keeps its volume ID. */
export function writeMarker(
  { volumeId: _volumeId, ...marker }: Marker,
  stage: Stage,
  reason: Reason,
  message: string,
): Decision {
  return { kind: 'write-marker', stage, reason, message, marker };
}
