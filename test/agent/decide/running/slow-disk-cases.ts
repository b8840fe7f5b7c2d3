import type { MemberView } from '../../../../src/model/member-view.ts';
import type { Sibling } from '../../../../src/model/sibling.ts';
import {
  aMember,
  anAnsweringAgent,
  aQuorum,
  aSibling,
  memberId,
  running,
} from '../../../support/a-member-view.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aLeadingView } from './housekeeping-cases.ts';

/** How long a write takes on a disk in the quicker and in the slower half of the time, in ms; undefined: it is not known. */
type Pace = readonly [quickerMs: number, slowerMs: number] | undefined;

/** Ordinal 1 leads ordinals 0 and 2 with these disks. */
export function aViewWithDisks(first: Pace, own: Pace, last: Pace): MemberView {
  return aLeadingView({ ...paceOf(own), siblings: [siblingWith(0, first), siblingWith(2, last)] });
}

function siblingWith(ordinal: number, pace: Pace): Sibling {
  return aSibling(ordinal, { agent: anAnsweringAgent({ stage: 'serving', hasData: true, ...paceOf(pace) }) });
}

function paceOf(pace: Pace): Pick<MemberView, 'diskPace'> {
  return pace === undefined ? {} : { diskPace: { quickerMs: pace[0], slowerMs: pace[1] } };
}

const DOWN = aQuorum([aMember(1), aMember(0, { contact: { kind: 'refuses' } }), aMember(2)]);

export const SLOW_DISK_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'hands leadership to a voter whose disk is twice as fast',
    view: aViewWithDisks([60, 70], [140, 160], [50, 70]),
    expected: 'hand-over DiskSlow',
  },
  {
    behaviour: 'keeps leadership, and says so, where no other disk is that much faster',
    view: aViewWithDisks([60, 71], [140, 160], [10, 80]),
    expected: 'settled DiskSlow',
  },
  {
    behaviour: 'keeps leadership where nobody says how fast the others are',
    view: aViewWithDisks(undefined, [140, 160], undefined),
    expected: 'settled DiskSlow',
  },
  {
    behaviour: 'keeps leadership after one hiccup',
    view: aViewWithDisks([1, 2], [2, 900], [1, 2]),
    expected: 'settled Serving',
  },
  {
    behaviour: 'hands leadership to nobody who does not answer',
    view: { ...aViewWithDisks([1, 2], [140, 160], undefined), voters: DOWN },
    expected: 'wait MemberUnhealthy',
  },
  {
    behaviour: 'says that the disk of a follower is slow, and changes nothing',
    view: { ...aViewWithDisks([1, 2], [140, 160], [1, 2]), etcd: running({ leaderId: memberId(0) }) },
    expected: 'settled DiskSlow',
  },
];
