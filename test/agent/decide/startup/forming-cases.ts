import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import type { FormationRecord } from '../../../../src/model/cluster-formation-record.ts';
import { known, unknown } from '../../../../src/model/known-or-unknown-value.ts';
import type { Sibling } from '../../../../src/model/peer-pod-state.ts';
import {
  aHistory,
  aMemberView,
  anAnsweringAgent,
  anEmptySibling,
  anIntent,
  aSelf,
  aSibling,
  dataVolume,
  discarding,
  emptyVolume,
  forming,
  NOW_MS,
  RESTORE,
  recorded,
  SEED_TOKEN,
  unformed,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';

/** Pods of ordinal 0 that may never run, and whose agents do not respond. */
const ABSENT = aSibling(0, { pod: known({ kind: 'absent' }, NOW_MS) });
const PENDING = aSibling(0, {
  pod: known({ kind: 'present', podUid: 'pod-0', address: '', running: false, deleting: false }, NOW_MS),
});
/** The agent of ordinal 0 runs and reports an empty volume, but its etcd container does not run. */
const HALF_UP = { ...PENDING, agent: anEmptySibling(0).agent };

/** The marker of a seed. */
const SEED_MARKER = { clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } } as const;

/**
 * Returns `ordinal` with an empty, initialized volume while the record is Unformed. The other volumes are also empty.
 */
export function anUnformedView(
  ordinal: number,
  siblings: readonly Sibling[] = [],
  waitedMs = 0,
  fields: Partial<MemberView> = {},
): MemberView {
  const others = [0, 1, 2].filter(
    (other) => other !== ordinal && !siblings.some((sibling) => sibling.ordinal === other),
  );
  return aMemberView({
    self: aSelf({ ordinal }),
    volume: emptyVolume({ clusterUid: null, clusterId: null, maxLearners: null }),
    record: recorded(unformed()),
    voters: { kind: 'unasked' },
    siblings: [...siblings, ...others.map((other) => anEmptySibling(other))],
    history: aHistory('forming', waitedMs),
    ...fields,
  });
}

/** Returns a record in which the user allows the cluster to form without these members. */
function leavingOut(...formWithout: readonly string[]): Partial<MemberView> {
  return { record: known({ record: unformed(), resourceVersion: '7', formWithout }, NOW_MS) };
}

const LONG_MS = 3_600_000;

/**
 * Returns a seed (ordinal 0, or 1 if the record is Forming) that needs 2 GB for restored data and has `leftBytes` free.
 */
export function aRestoringView(leftBytes: number, record: FormationRecord = unformed()): MemberView {
  const volume = emptyVolume({ clusterUid: null, clusterId: null, maxLearners: null });
  const space = { sizeBytes: 10 * 1024 ** 3, freeBytes: leftBytes, leftBytes, databaseBytes: 0 };
  return anUnformedView(record.phase === 'Unformed' ? 0 : 1, [], 0, {
    record: recorded(record, { ...RESTORE, bytes: 2_000_000_000 }),
    volume: volume.kind === 'readable' ? { ...volume, space } : volume,
  });
}

export const FORMING_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'ordinal 0 claims the seed as soon as all others say that their volumes are empty',
    view: anUnformedView(0),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'no member seeds until an unresponsive agent has reported its volume, however long that takes',
    view: anUnformedView(0, [aSibling(2)], LONG_MS),
    expected: 'wait VolumeUnheard',
  },
  {
    behaviour: 'no member seeds instead of a late ordinal 0, whose volume may hold data',
    view: anUnformedView(1, [ABSENT], LONG_MS),
    expected: 'wait VolumeUnheard',
  },
  {
    behaviour: 'no member seeds instead of an ordinal 0 that cannot be scheduled',
    view: anUnformedView(1, [PENDING], LONG_MS),
    expected: 'wait VolumeUnheard',
  },
  {
    behaviour: 'an agent that cannot read its volume has not said that it is empty',
    view: anUnformedView(0, [aSibling(2, { agent: anAnsweringAgent() })], LONG_MS),
    expected: 'wait VolumeUnheard',
  },
  {
    behaviour: 'no member seeds before it has queried each desired ordinal',
    view: anUnformedView(0, [], LONG_MS, { siblings: [anEmptySibling(1)] }),
    expected: 'wait VolumeUnheard',
  },
  {
    behaviour: 'ordinal 0 seeds without a report from a member that the user has excluded',
    view: anUnformedView(0, [aSibling(2)], 0, leavingOut('demo-2')),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'excluding one member does not exclude the others',
    view: anUnformedView(0, [aSibling(1), aSibling(2)], LONG_MS, leavingOut('demo-2')),
    expected: 'wait VolumeUnheard',
  },
  {
    behaviour: 'ordinal 1 seeds immediately if the user has excluded ordinal 0',
    view: anUnformedView(1, [ABSENT], 0, leavingOut('demo-0')),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'an excluded ordinal 0 that runs but does not respond does not block the others',
    view: anUnformedView(2, [aSibling(0)], 0, leavingOut('demo-0')),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'existing data blocks the seed, even on an excluded member',
    view: anUnformedView(
      0,
      [aSibling(2, { agent: anAnsweringAgent({ hasData: true }) })],
      0,
      leavingOut('demo-2'),
    ),
    expected: 'wait ForeignData',
  },
  {
    behaviour: 'the member that a recovery has chosen seeds immediately, even if lower ordinals run',
    view: anUnformedView(2, [anEmptySibling(0), anEmptySibling(1)], 0, {
      record: recorded(discarding(), { ...RESTORE, seed: 2 }),
    }),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'other members leave the seed to the member that a recovery has chosen',
    view: anUnformedView(0, [PENDING], 0, { record: recorded(discarding(), { ...RESTORE, seed: 2 }) }),
    expected: 'wait SeedElsewhere',
  },
  {
    behaviour: 'discarding the existing data also covers unresponsive members',
    view: anUnformedView(0, [aSibling(2)], 0, { record: recorded(discarding()) }),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'a higher ordinal leaves the seed to an ordinal 0 that runs, however long it takes',
    view: anUnformedView(1, [], LONG_MS),
    expected: 'wait SeedElsewhere',
  },
  {
    behaviour: 'a higher ordinal does not seed while it is unknown whether ordinal 0 runs',
    view: anUnformedView(1, [{ ...HALF_UP, pod: unknown('the API server timed out') }], LONG_MS),
    expected: 'wait SeedTurn',
  },
  {
    behaviour: 'ordinal 1 waits until the timeout for an ordinal 0 whose etcd does not start',
    view: anUnformedView(1, [HALF_UP], TIMEOUTS_MS.seedPerOrdinal - 1),
    expected: 'wait SeedTurn',
  },
  {
    behaviour: 'ordinal 1 seeds in the place of an ordinal 0 whose etcd does not come up',
    view: anUnformedView(1, [HALF_UP], TIMEOUTS_MS.seedPerOrdinal),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'ordinal 2 waits longer than ordinal 1',
    view: anUnformedView(2, [HALF_UP], 2 * TIMEOUTS_MS.seedPerOrdinal - 1),
    expected: 'wait SeedTurn',
  },
  {
    behaviour: 'ordinal 2 seeds after the timeouts for ordinals 0 and 1',
    view: anUnformedView(2, [HALF_UP], 2 * TIMEOUTS_MS.seedPerOrdinal),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'no member seeds while another volume holds data',
    view: anUnformedView(0, [aSibling(2, { agent: anAnsweringAgent({ hasData: true }) })]),
    expected: 'wait ForeignData',
  },
  {
    behaviour: 'a seed records its claim in the marker before it starts',
    view: anUnformedView(1, [], 0, { record: recorded(forming()) }),
    expected: 'write-marker SeedClaimed',
  },
  {
    behaviour: 'a seed starts after its claim is recorded',
    view: anUnformedView(1, [], 0, {
      record: recorded(forming()),
      volume: emptyVolume({ clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } }),
    }),
    expected: 'seed SeedClaimed',
  },
  {
    behaviour: 'the seed of a restored cluster downloads the restored data instead of starting empty',
    view: anUnformedView(1, [], 0, {
      record: recorded(forming(), RESTORE),
      volume: emptyVolume(SEED_MARKER),
    }),
    expected: 'take-restored-data DataRestored',
  },
  {
    behaviour: 'the seed of a restored cluster commits that data before it starts etcd',
    view: anUnformedView(1, [], 0, {
      record: recorded(forming(), RESTORE),
      volume: dataVolume({ ...SEED_MARKER, released: false }),
    }),
    expected: 'seal DataRestored',
  },
  {
    behaviour: 'a seed starts empty if the restore was for another generation',
    view: anUnformedView(1, [], 0, {
      record: recorded(forming(), { ...RESTORE, generation: 2 }),
      volume: emptyVolume(SEED_MARKER),
    }),
    expected: 'seed SeedClaimed',
  },
  {
    behaviour: 'no member claims the seed if the restored data does not fit in addition to the old data',
    view: aRestoringView(2_079_999_999),
    expected: 'wait RestoreLacksRoom',
  },
  {
    behaviour: 'no member claims another attempt if the restored data does not fit',
    view: aRestoringView(2_079_999_999, forming({ volumeId: 'volume-lost' })),
    expected: 'wait RestoreLacksRoom',
  },
  {
    behaviour: 'the seed is claimed if the restored data and etcd’s working space fit',
    view: aRestoringView(2_080_000_000),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'a seed that was started and left no data claims the next attempt',
    view: anUnformedView(1, [], 0, {
      record: recorded(forming()),
      volume: emptyVolume({ clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN }, released: true }),
    }),
    expected: 'claim-seed SeedVolumeLost',
  },
  {
    behaviour: 'a seed on a new volume claims the next attempt',
    view: anUnformedView(1, [], 0, { record: recorded(forming({ volumeId: 'volume-lost', attempt: 2 })) }),
    expected: 'claim-seed SeedVolumeLost',
  },
  {
    behaviour: 'a seed records the new token after a later attempt was claimed',
    view: anUnformedView(1, [], 0, {
      record: recorded(forming({ attempt: 2 })),
      volume: emptyVolume({ clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } }),
    }),
    expected: 'write-marker SeedClaimed',
  },
  {
    behaviour: 'no member takes over the seed from another ordinal',
    view: anUnformedView(1, [ABSENT], LONG_MS, { record: recorded(forming({ ordinal: 0 })) }),
    expected: 'wait SeedElsewhere',
  },
  {
    behaviour: 'a set scaled to 0 forms nothing',
    view: anUnformedView(0, [], 0, { intent: anIntent({ replicas: 0 }) }),
    expected: 'stay-out ScaledAway',
  },
  {
    behaviour: 'a volume without a marker is initialized before anything is claimed',
    view: anUnformedView(0, [], 0, {
      volume: { kind: 'readable', marker: { kind: 'none' }, wal: { kind: 'none' }, prunable: 0 },
    }),
    expected: 'write-marker NewVolume',
  },
];
