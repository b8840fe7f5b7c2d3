import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import type { Sibling } from '../../../../src/model/peer-pod-state.ts';
import {
  aMember,
  anAnsweringAgent,
  aQuorum,
  aSibling,
  memberId,
  running,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aLeadingView } from './leader-maintenance-tasks-cases.ts';

/** A disk's write latency in the faster and the slower half of the period, in ms. Undefined if unknown. */
type Latency = readonly [quickerMs: number, slowerMs: number] | undefined;

/** Returns ordinal 1 as the leader of ordinals 0 and 2, with these disk latencies. */
export function aViewWithDisks(first: Latency, own: Latency, last: Latency): MemberView {
  return aLeadingView({ ...paceOf(own), siblings: [siblingWith(0, first), siblingWith(2, last)] });
}

function siblingWith(ordinal: number, pace: Latency): Sibling {
  return aSibling(ordinal, {
    agent: anAnsweringAgent({ hasData: true, leaderId: memberId(1), ...paceOf(pace) }),
  });
}

function paceOf(pace: Latency): Pick<MemberView, 'diskPace'> {
  return pace === undefined ? {} : { diskPace: { quickerMs: pace[0], slowerMs: pace[1] } };
}

const DOWN = aQuorum([aMember(1), aMember(0, { contact: { kind: 'refuses' } }), aMember(2)]);

export const SLOW_DISK_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'transfers leadership to a voter whose disk is twice as fast',
    view: aViewWithDisks([60, 70], [140, 160], [50, 70]),
    expected: 'hand-over DiskSlow',
  },
  {
    behaviour: 'keeps leadership and warns if no other disk is twice as fast',
    view: aViewWithDisks([60, 71], [140, 160], [10, 80]),
    expected: 'settled DiskSlow',
  },
  {
    behaviour: 'keeps leadership if the other agents do not report their disk latency',
    view: aViewWithDisks(undefined, [140, 160], undefined),
    expected: 'settled DiskSlow',
  },
  {
    behaviour: 'keeps leadership after a single latency spike',
    view: aViewWithDisks([1, 2], [2, 900], [1, 2]),
    expected: 'settled Serving',
  },
  {
    behaviour: 'does not transfer leadership to an unresponsive voter',
    view: { ...aViewWithDisks([1, 2], [140, 160], undefined), voters: DOWN, siblings: [aSibling(0)] },
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'transfers leadership although its own etcd does not respond',
    view: {
      ...aViewWithDisks(undefined, [3_000, 3_000], undefined),
      etcd: { kind: 'unresponsive' },
      voters: { ...DOWN, kind: 'local-list', why: 'no answer in time' },
    },
    expected: 'hand-over DiskSlow',
  },
  {
    behaviour: 'names a stalled disk after the others have elected another leader',
    view: aLeadingView({ isDiskStalled: true }),
    expected: 'wait DiskSlow',
  },
  {
    behaviour: 'names a volume that has become read-only',
    view: aLeadingView({ etcd: { kind: 'unresponsive' }, writeError: 'EROFS' }),
    expected: 'wait VolumeUnwritable',
  },
  {
    behaviour: 'warns about the slow disk of a follower, and changes nothing',
    view: { ...aViewWithDisks([1, 2], [140, 160], [1, 2]), etcd: running({ leaderId: memberId(0) }) },
    expected: 'settled DiskSlow',
  },
];
