import type { Decision } from '../../../model/decision.ts';
import type { EtcdStatus } from '../../../model/local-etcd.ts';
import type { MemberView } from '../../../model/member-view.ts';
import type { Reason } from '../../../model/reason.ts';
import { describeLowSpace } from '../space/space.ts';
import { describeLateHeartbeats } from './late-heartbeats.ts';
import { describeSlowDisk } from './slow-disk.ts';

/** The member serves and there is nothing to do; what will not stay so by itself is said, so that people can act by day. */
export function settled(view: MemberView, status: EtcdStatus): Decision {
  const role =
    status.leaderId === status.memberId
      ? 'Serving as leader.'
      : `Serving as voter; ${status.leaderId} leads.`;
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
