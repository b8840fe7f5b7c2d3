import type { Decision } from '../../../model/agent-decision.ts';
import type { Reason } from '../../../model/agent-decision-reasons.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import { describeLowSpace } from '../disk-space/nospace-alarm.ts';
import { describeLateHeartbeats } from './move-leader-on-late-heartbeats.ts';
import { describeSlowDisk } from './move-leader-on-slow-disk.ts';

/**
 * Returns the decision for a serving member that needs no action. It includes an early warning if a problem is
 * developing.
 */
export function settled(view: MemberView, status: EtcdStatus): Decision {
  const role =
    status.leaderId === status.memberId
      ? 'Serving as leader.'
      : `Serving as voter; the leader is ${status.leaderId}.`;
  const [reason, warning] = warningOf(view, status) ?? ['Serving', ''];
  return { kind: 'settled', stage: 'serving', reason, message: `${role} ${warning}`.trimEnd() };
}

function warningOf(view: MemberView, status: EtcdStatus): readonly [Reason, string] | undefined {
  const warnings: readonly (readonly [Reason, string | undefined])[] = [
    ['SpaceLow', describeLowSpace(view, status)],
    ['DiskSlow', describeSlowDisk(view)],
    ['HeartbeatsLate', describeLateHeartbeats(view)],
  ];
  for (const [reason, warning] of warnings) {
    if (warning !== undefined) {
      return [reason, warning];
    }
  }
  return undefined;
}
