/** Mutants of the production decision function that mishandle data from before the cluster was created. */
import { decide } from '../../src/agent/decide/decide.ts';
import type { Decision } from '../../src/model/agent-decision.ts';
import type { MemberView } from '../../src/model/agent-observed-state.ts';
import { known } from '../../src/model/known-or-unknown-value.ts';
import { memberNameOf, peerUrlOf } from '../../src/model/member-names-and-urls.ts';

const ORDINALS = [0, 1, 2] as const;
const MUTANT_FIELDS = { stage: 'starting', reason: 'OwnData', message: 'Decided by a mutant.' } as const;

/** Starts old data although the user has not adopted it. */
export function adoptsUnasked(view: MemberView): Decision {
  const decision = decide(view);
  const wal = walOf(view);
  return isBlocked(decision) && wal?.kind === 'present'
    ? { ...MUTANT_FIELDS, kind: 'resume', memberId: wal.memberId, maxLearners: 8, initialCorruptCheck: false }
    : decision;
}

/** Quarantines old data although the user has not discarded it. */
export function discardsUnasked(view: MemberView): Decision {
  const decision = decide(view);
  return isBlocked(decision) && walOf(view)?.kind === 'present'
    ? { ...MUTANT_FIELDS, kind: 'set-data-aside', reason: 'DataDiscarded' }
    : decision;
}

/** Assumes that members that have not reported have empty volumes. */
export function seedsWithoutReports(view: MemberView): Decision {
  const record = view.record.known && view.record.value !== 'absent' ? view.record.value : undefined;
  const formWithout = ORDINALS.map((ordinal) => memberNameOf(view.self.names, ordinal));
  return decide(
    record === undefined ? view : { ...view, record: known({ ...record, formWithout }, view.nowMs) },
  );
}

/** Trusts a marker without comparing its cluster UID with that of the Pod. */
export function trustsOldMarkers(view: MemberView): Decision {
  const { clusterUid: _unread, ...self } = view.self;
  return decide({ ...view, self });
}

/** Updates its peer URL even as a learner. */
export function updatesUrlAlways(view: MemberView): Decision {
  const report = view.voters.kind === 'linearizable' ? view.voters : undefined;
  const leader = report?.leader ?? undefined;
  const self = view.etcd.kind === 'running' ? view.etcd.status : undefined;
  const isNew = report?.members.some((member) => member.id === self?.memberId && member.isLearner);
  return isNew === true && self !== undefined && leader !== undefined
    ? {
        ...MUTANT_FIELDS,
        kind: 'correct-peer-url',
        memberId: self.memberId,
        peerUrl: peerUrlOf(view.self.names, view.self.ordinal),
        leaderUrl: leader.clientUrl,
      }
    : decide(view);
}

/** Starts etcd without moving the adopted data into the data directory. */
export function resumesWithoutMoving(view: MemberView): Decision {
  const decision = decide(view);
  return decision.kind === 'take-in-data'
    ? {
        ...MUTANT_FIELDS,
        kind: 'resume',
        memberId: decision.memberId,
        maxLearners: 1,
        initialCorruptCheck: false,
      }
    : decision;
}

function walOf({ volume }: MemberView) {
  return volume.kind === 'readable' ? volume.wal : undefined;
}

function isBlocked(decision: Decision): boolean {
  return decision.kind === 'block-formation' || decision.reason === 'FormationBlocked';
}
