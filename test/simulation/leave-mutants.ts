/** Mutants of the production preStop verdict. Each function contains one bug. */
import { decideLeave } from '../../src/agent/decide/leave/decide-prestop-action.ts';
import type { LeaveVerdict, LeaveView } from '../../src/agent/decide/leave/prestop-decision-types.ts';
import type { Intent } from '../../src/model/agent-observed-state.ts';
import { known } from '../../src/model/known-or-unknown-value.ts';

/** Leaves whenever the Pod terminates. */
export function leavesOnRestart(view: LeaveView): LeaveVerdict {
  const verdict = decideLeave(view);
  return verdict.reason === 'StillWanted' ? (leaveVerdictOf(view) ?? verdict) : verdict;
}

/** Leaves if the desired size is unknown. */
export function leavesWithoutIntent(view: LeaveView): LeaveVerdict {
  return decideLeave(view.intent.known ? view : scaledBelow(view));
}

/** Treats size 0 as a scale-down. */
export function leavesAtZero(view: LeaveView): LeaveVerdict {
  const isZero = view.intent.known && view.intent.value.replicas === 0;
  return decideLeave(isZero ? scaledBelow(view) : view);
}

/** Leaves if the StatefulSet is being deleted. */
export function leavesWithSet(view: LeaveView): LeaveVerdict {
  const isDeleted = view.intent.known && view.intent.value.statefulSetDeleting;
  return decideLeave(isDeleted ? scaledBelow(view) : view);
}

/** Transfers leadership every time that it leads, instead of once. */
export function transfersRepeatedly(view: LeaveView): LeaveVerdict {
  return decideLeave({ ...view, handedOver: false });
}

/** Lets the last voter terminate instead of waiting for a remaining member to become a voter. */
export function terminatesAsLastVoter(view: LeaveView): LeaveVerdict {
  const verdict = decideLeave(view);
  return verdict.reason === 'LastVoter' ? { ...verdict, kind: 'stay' } : verdict;
}

/** Uses only half of the available time. */
export function halvesDeadline(view: LeaveView): LeaveVerdict {
  return decideLeave({ ...view, deadlineMs: (view.calledAtMs + view.deadlineMs) / 2 });
}

/** Assumes a restart if the API does not respond for 3 s. */
export function assumesRestart(view: LeaveView): LeaveVerdict {
  const verdict = decideLeave(view);
  return verdict.reason === 'IntentUnknown' && view.nowMs - view.calledAtMs >= 3_000
    ? { ...verdict, kind: 'stay' }
    : verdict;
}

/** Returns the view of a member that is the first beyond the desired size. */
function scaledBelow(view: LeaveView): LeaveView {
  const intent: Intent = {
    statefulSetUid: '',
    replicas: Math.max(1, view.self.ordinal),
    statefulSetDeleting: false,
    ownPod: { uid: view.self.podUid, deleting: true },
  };
  return { ...view, intent: known(intent, view.nowMs) };
}

function leaveVerdictOf(view: LeaveView): LeaveVerdict | undefined {
  const { voters, etcd } = view;
  return voters.kind === 'linearizable' && voters.leader !== null && etcd.kind === 'running'
    ? {
        kind: 'leave',
        reason: 'ScaledAway',
        message: 'Decided by a mutant.',
        memberId: etcd.status.memberId,
        voterUrl: voters.leader.clientUrl,
      }
    : undefined;
}
