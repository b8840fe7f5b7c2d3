import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import type { EtcdStatus } from '../../../../src/model/local-etcd-state.ts';
import type { EtcdId } from '../../../../src/model/member.ts';
import type { Volume } from '../../../../src/model/member-volume-state.ts';
import type { Sibling } from '../../../../src/model/peer-pod-state.ts';
import {
  aMember,
  anAnsweringAgent,
  aQuorum,
  aSibling,
  dataVolume,
  memberId,
  running,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import { servedFor } from '../running/decide-while-etcd-runs-cases.ts';
import { aLeadingView } from '../running/leader-maintenance-tasks-cases.ts';

const NEEDED_BYTES = 80_000_000;
/** More than etcd needs to keep running, but too little to disarm the alarm. */
const TIGHT_BYTES = 100_000_000;
const SHORT_BYTES = 10_000_000;
const AMPLE_BYTES = 1_000_000_000;

/**
 * The free space on a volume. `silent` is an agent that does not respond, and `old` is an agent that does not report
 * it.
 */
type Left = number | 'silent' | 'old';

/** Returns ordinal 1 as the leader of two others, with this much free space. etcd reports `errors`. */
export function aViewWithFreeSpace(
  own: number,
  [first, last]: readonly [Left, Left],
  errors = '',
): MemberView {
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

/** Returns a voter on a 1Gi volume whose last snapshot was `entries` entries and `segments` WAL files ago. */
function aViewWithWal(segments: number, entries: bigint): MemberView {
  const walBacklog = { snapshotIndex: 7n, segments };
  const space = {
    sizeBytes: 1024 ** 3,
    freeBytes: AMPLE_BYTES,
    leftBytes: AMPLE_BYTES,
    databaseBytes: 1,
    walBacklog,
  };
  const volume = { ...volumeWith(AMPLE_BYTES), space } as Volume;
  return aLeadingView({ volume }, { leaderId: memberId(1), raftAppliedIndex: 7n + entries });
}

export const FREE_SPACE_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'triggers a snapshot if large entries have filled the space for the WAL',
    view: aViewWithWal(2, 100n),
    expected: 'trigger-snapshot WalLarge',
  },
  {
    behaviour: 'triggers no snapshot while the WAL fits',
    view: aViewWithWal(1, 100n),
    expected: 'settled Serving',
  },
  {
    behaviour: 'triggers no snapshot that is already due',
    view: aViewWithWal(2, 2_001n),
    expected: 'settled Serving',
  },
  {
    behaviour: 'raises the alarm before the volumes are full',
    view: aViewWithFreeSpace(SHORT_BYTES, [SHORT_BYTES, SHORT_BYTES]),
    expected: 'raise-space-alarm VolumeFilling',
  },
  {
    behaviour:
      'raises no alarm while a quorum has free space, because the cluster tolerates one failed member',
    view: aViewWithFreeSpace(SHORT_BYTES, [AMPLE_BYTES, AMPLE_BYTES]),
    expected: 'settled Serving',
  },
  {
    behaviour: 'raises no alarm for other members, because each agent checks its own volume',
    view: aViewWithFreeSpace(AMPLE_BYTES, [SHORT_BYTES, SHORT_BYTES]),
    expected: 'settled Serving',
  },
  {
    behaviour: 'does not assume that an unresponsive member has free space',
    view: aViewWithFreeSpace(SHORT_BYTES, [AMPLE_BYTES, 'silent']),
    expected: 'raise-space-alarm VolumeFilling',
  },
  {
    behaviour: 'assumes that an older agent, which does not report it, has free space',
    view: aViewWithFreeSpace(SHORT_BYTES, ['old', 'old']),
    expected: 'settled Serving',
  },
  {
    behaviour: 'raises the alarm if it is the only voter',
    view: { ...aViewWithFreeSpace(SHORT_BYTES, ['silent', 'silent']), voters: aQuorum([aMember(1)]) },
    expected: 'raise-space-alarm VolumeFilling',
  },
  {
    behaviour: 'also raises the alarm as a follower',
    view: {
      ...aViewWithFreeSpace(SHORT_BYTES, [SHORT_BYTES, AMPLE_BYTES]),
      etcd: running({ leaderId: memberId(0) }),
    },
    expected: 'raise-space-alarm VolumeFilling',
  },
  {
    behaviour: 'reports what it waits for while the volumes are low on space',
    view: aViewWithFreeSpace(SHORT_BYTES, [SHORT_BYTES, SHORT_BYTES], NOSPACE),
    expected: 'wait VolumeFilling',
  },
  {
    behaviour: 'does not disarm the alarm just above the threshold for raising it',
    view: aViewWithFreeSpace(TIGHT_BYTES, [TIGHT_BYTES, TIGHT_BYTES], NOSPACE),
    expected: 'wait VolumeFilling',
  },
  {
    behaviour: 'disarms the alarm when a quorum has free space again',
    view: aViewWithFreeSpace(AMPLE_BYTES, [SHORT_BYTES, AMPLE_BYTES], NOSPACE),
    expected: 'disarm-space-alarm SpaceReclaimed',
  },
  {
    behaviour: 'disarms the alarm even if the other agents do not respond',
    view: aViewWithFreeSpace(AMPLE_BYTES, ['silent', 'silent'], NOSPACE),
    expected: 'disarm-space-alarm SpaceReclaimed',
  },
  {
    behaviour: 'keeps an alarm that it raised while the other agents do not respond',
    view: aViewWithFreeSpace(SHORT_BYTES, ['silent', 'silent'], NOSPACE),
    expected: 'wait VolumeFilling',
  },
  {
    behaviour: 'deletes all quarantined copies before it raises the alarm',
    view: {
      ...aViewWithFreeSpace(SHORT_BYTES, [SHORT_BYTES, SHORT_BYTES]),
      volume: volumeWith(SHORT_BYTES, 1),
      etcd: servedFor(TIMEOUTS_MS.healthyBeforePruningInNeed),
    },
    expected: 'prune-quarantine QuarantineFull',
  },
  {
    behaviour: 'deletes quarantined copies that leave no space for the defragmentation during an alarm',
    view: {
      ...aViewWithFreeSpace(200_000_000, [200_000_000, 200_000_000]),
      volume: volumeWith(200_000_000, 1),
      etcd: Object.assign(running({ dbSizeInUseBytes: 250_000_000, errors: ['alarm:NOSPACE'] }), {
        sinceMs: 0,
      }),
    },
    expected: 'prune-quarantine QuarantineFull',
  },
];
