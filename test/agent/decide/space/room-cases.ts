import { PATIENCE_MS } from '../../../../src/agent/decide/patience.ts';
import type { EtcdStatus } from '../../../../src/model/local-etcd.ts';
import type { EtcdId } from '../../../../src/model/member.ts';
import type { MemberView } from '../../../../src/model/member-view.ts';
import type { Sibling } from '../../../../src/model/sibling.ts';
import type { Volume } from '../../../../src/model/volume.ts';
import {
  aMember,
  anAnsweringAgent,
  aQuorum,
  aSibling,
  dataVolume,
  memberId,
  running,
} from '../../../support/a-member-view.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aLeadingView } from '../running/housekeeping-cases.ts';
import { servedFor } from '../running/running-cases.ts';

const NEEDED_BYTES = 80_000_000;
/** More than is needed to go on, and less than lifts an alarm. */
const TIGHT_BYTES = 100_000_000;
const SHORT_BYTES = 10_000_000;
const AMPLE_BYTES = 1_000_000_000;

/** What is left of a volume; `silent`: its agent does not answer; `old`: an agent that does not say it. */
type Left = number | 'silent' | 'old';

/** Ordinal 1 leads two others, whose volumes have this much left; etcd says `errors`. */
export function aViewWithRoom(own: number, [first, last]: readonly [Left, Left], errors = ''): MemberView {
  const status = { leaderId: memberId(1), errors: errors === '' ? [] : [errors] };
  const statuses = [0, 1, 2].flatMap((ordinal): [EtcdId, EtcdStatus][] => {
    const etcd = running({ memberId: memberId(ordinal) });
    return etcd.kind === 'running' ? [[memberId(ordinal), etcd.status]] : [];
  });
  return aLeadingView(
    {
      volume: volumeWith(own),
      siblings: [siblingWith(0, first), siblingWith(2, last)],
      voterStatuses: new Map(statuses),
    },
    status,
  );
}

function volumeWith(leftBytes: number, prunable = 0): Volume {
  const volume = dataVolume();
  const space = { sizeBytes: 10 * 1024 ** 3, freeBytes: leftBytes, leftBytes, databaseBytes: 20_480 };
  return volume.kind === 'readable' ? { ...volume, space, prunable } : volume;
}

function siblingWith(ordinal: number, left: Left): Sibling {
  if (left === 'silent') {
    return aSibling(ordinal);
  }
  const room = left === 'old' ? {} : { room: { leftBytes: left, neededBytes: NEEDED_BYTES } };
  return aSibling(ordinal, { agent: anAnsweringAgent({ hasData: true, ...room }) });
}

const NOSPACE = 'memberID:161 alarm:NOSPACE ';

export const ROOM_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'refuses writes before the volumes are full',
    view: aViewWithRoom(SHORT_BYTES, [SHORT_BYTES, SHORT_BYTES]),
    expected: 'raise-space-alarm VolumeFilling',
  },
  {
    behaviour: 'refuses none while a quorum has room: one member that ends costs nothing',
    view: aViewWithRoom(SHORT_BYTES, [AMPLE_BYTES, AMPLE_BYTES]),
    expected: 'settled Serving',
  },
  {
    behaviour: 'refuses none on the word of another: who is short says so itself',
    view: aViewWithRoom(AMPLE_BYTES, [SHORT_BYTES, SHORT_BYTES]),
    expected: 'settled Serving',
  },
  {
    behaviour: 'takes nobody for one with room who does not answer',
    view: aViewWithRoom(SHORT_BYTES, [AMPLE_BYTES, 'silent']),
    expected: 'raise-space-alarm VolumeFilling',
  },
  {
    behaviour: 'believes that an older agent, which does not say it, has room',
    view: aViewWithRoom(SHORT_BYTES, ['old', 'old']),
    expected: 'settled Serving',
  },
  {
    behaviour: 'refuses writes alone where it is the only voter',
    view: { ...aViewWithRoom(SHORT_BYTES, ['silent', 'silent']), voters: aQuorum([aMember(1)]) },
    expected: 'raise-space-alarm VolumeFilling',
  },
  {
    behaviour: 'refuses writes beside a leader elsewhere, too',
    view: {
      ...aViewWithRoom(SHORT_BYTES, [SHORT_BYTES, AMPLE_BYTES]),
      etcd: running({ leaderId: memberId(0) }),
    },
    expected: 'raise-space-alarm VolumeFilling',
  },
  {
    behaviour: 'says what there is to wait for while the volumes are short',
    view: aViewWithRoom(SHORT_BYTES, [SHORT_BYTES, SHORT_BYTES], NOSPACE),
    expected: 'wait VolumeFilling',
  },
  {
    behaviour: 'does not lift the alarm as soon as it would not raise it',
    view: aViewWithRoom(TIGHT_BYTES, [TIGHT_BYTES, TIGHT_BYTES], NOSPACE),
    expected: 'wait VolumeFilling',
  },
  {
    behaviour: 'lifts the alarm once a quorum has room again',
    view: aViewWithRoom(AMPLE_BYTES, [SHORT_BYTES, AMPLE_BYTES], NOSPACE),
    expected: 'disarm-space-alarm SpaceReclaimed',
  },
  {
    behaviour: 'lifts the alarm though the agents of the others are silent',
    view: aViewWithRoom(AMPLE_BYTES, ['silent', 'silent'], NOSPACE),
    expected: 'disarm-space-alarm SpaceReclaimed',
  },
  {
    behaviour: 'keeps the alarm that a lone agent has raised for itself',
    view: aViewWithRoom(SHORT_BYTES, ['silent', 'silent'], NOSPACE),
    expected: 'wait VolumeFilling',
  },
  {
    behaviour: 'drops every superseded copy before it refuses a write',
    view: {
      ...aViewWithRoom(SHORT_BYTES, [SHORT_BYTES, SHORT_BYTES]),
      volume: volumeWith(SHORT_BYTES, 1),
      etcd: servedFor(PATIENCE_MS.healthyBeforePruningInNeed),
    },
    expected: 'prune-quarantine QuarantineFull',
  },
];
