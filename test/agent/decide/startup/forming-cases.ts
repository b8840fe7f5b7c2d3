import { PATIENCE_MS } from '../../../../src/agent/decide/patience.ts';
import type { FormationRecord } from '../../../../src/model/formation-record.ts';
import { known, unknown } from '../../../../src/model/known.ts';
import type { MemberView } from '../../../../src/model/member-view.ts';
import type { Sibling } from '../../../../src/model/sibling.ts';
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
} from '../../../support/a-member-view.ts';
import type { DecisionCase } from '../decision-case.ts';

/** Pods of ordinal 0 that may never run, and whose agents say nothing. */
const ABSENT = aSibling(0, { pod: known({ kind: 'absent' }, NOW_MS) });
const PENDING = aSibling(0, {
  pod: known({ kind: 'present', podUid: 'pod-0', address: '', running: false, deleting: false }, NOW_MS),
});
/** The agent of ordinal 0 runs, and says that its volume is empty; its etcd does not. */
const HALF_UP = { ...PENDING, agent: anEmptySibling(0).agent };

/** What a seed has noted on its volume. */
const NOTED_CLAIM = { clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } } as const;

/** An empty, named volume of `ordinal`, while the record says that nothing was ever formed; all others are empty, too. */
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

/** A human lets the cluster be formed without these. */
function leavingOut(...formWithout: readonly string[]): Partial<MemberView> {
  return { record: known({ record: unformed(), resourceVersion: '7', formWithout }, NOW_MS) };
}

const LONG_MS = 3_600_000;

/** Ordinal 0, or 1 as a seed, is to take 2 GB of restored data, and `leftBytes` are left on its volume. */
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
    behaviour: 'nobody seeds before a silent agent has said what its volume holds, however long that takes',
    view: anUnformedView(0, [aSibling(2)], LONG_MS),
    expected: 'wait VolumeUnheard',
  },
  {
    behaviour: 'nobody seeds in the place of an ordinal 0 that is late, whose volume may hold data',
    view: anUnformedView(1, [ABSENT], LONG_MS),
    expected: 'wait VolumeUnheard',
  },
  {
    behaviour: 'nobody seeds in the place of an ordinal 0 that cannot be scheduled',
    view: anUnformedView(1, [PENDING], LONG_MS),
    expected: 'wait VolumeUnheard',
  },
  {
    behaviour: 'an agent that cannot read its volume has not said that it is empty',
    view: anUnformedView(0, [aSibling(2, { agent: anAnsweringAgent() })], LONG_MS),
    expected: 'wait VolumeUnheard',
  },
  {
    behaviour: 'nobody seeds before it has asked about each wanted ordinal',
    view: anUnformedView(0, [], LONG_MS, { siblings: [anEmptySibling(1)] }),
    expected: 'wait VolumeUnheard',
  },
  {
    behaviour: 'ordinal 0 seeds without the word of whom a human leaves out',
    view: anUnformedView(0, [aSibling(2)], 0, leavingOut('demo-2')),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'who is left out does not excuse the others',
    view: anUnformedView(0, [aSibling(1), aSibling(2)], LONG_MS, leavingOut('demo-2')),
    expected: 'wait VolumeUnheard',
  },
  {
    behaviour: 'ordinal 1 seeds at once in the place of an ordinal 0 that a human leaves out',
    view: anUnformedView(1, [ABSENT], 0, leavingOut('demo-0')),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour:
      'an ordinal 0 that a human leaves out and that runs without a word does not hold up the others',
    view: anUnformedView(2, [aSibling(0)], 0, leavingOut('demo-0')),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'data that is there is not seeded over, whoever is left out',
    view: anUnformedView(
      0,
      [aSibling(2, { agent: anAnsweringAgent({ hasData: true }) })],
      0,
      leavingOut('demo-2'),
    ),
    expected: 'wait ForeignData',
  },
  {
    behaviour: 'seeds at once where the newest data was found on its volume, whoever else runs',
    view: anUnformedView(2, [anEmptySibling(0), anEmptySibling(1)], 0, {
      record: recorded(discarding(), { ...RESTORE, seed: 2 }),
    }),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'leaves the seed to whom the data of a lost quorum is from',
    view: anUnformedView(0, [PENDING], 0, { record: recorded(discarding(), { ...RESTORE, seed: 2 }) }),
    expected: 'wait SeedElsewhere',
  },
  {
    behaviour: 'a human who has discarded what there is has decided for silent members, too',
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
    behaviour: 'ordinal 1 waits its patience for an ordinal 0 whose etcd does not come up',
    view: anUnformedView(1, [HALF_UP], PATIENCE_MS.seedPerOrdinal - 1),
    expected: 'wait SeedTurn',
  },
  {
    behaviour: 'ordinal 1 seeds in the place of an ordinal 0 whose etcd does not come up',
    view: anUnformedView(1, [HALF_UP], PATIENCE_MS.seedPerOrdinal),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'ordinal 2 waits longer than ordinal 1',
    view: anUnformedView(2, [HALF_UP], 2 * PATIENCE_MS.seedPerOrdinal - 1),
    expected: 'wait SeedTurn',
  },
  {
    behaviour: 'ordinal 2 seeds when ordinals 0 and 1 had their time',
    view: anUnformedView(2, [HALF_UP], 2 * PATIENCE_MS.seedPerOrdinal),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'nobody seeds over data that another volume holds',
    view: anUnformedView(0, [aSibling(2, { agent: anAnsweringAgent({ hasData: true }) })]),
    expected: 'wait ForeignData',
  },
  {
    behaviour: 'a seed notes its claim before it starts',
    view: anUnformedView(1, [], 0, { record: recorded(forming()) }),
    expected: 'write-marker SeedClaimed',
  },
  {
    behaviour: 'a seed whose claim is noted starts',
    view: anUnformedView(1, [], 0, {
      record: recorded(forming()),
      volume: emptyVolume({ clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } }),
    }),
    expected: 'seed SeedClaimed',
  },
  {
    behaviour: 'the seed of a restored cluster takes the data of the backup in place of starting empty',
    view: anUnformedView(1, [], 0, {
      record: recorded(forming(), RESTORE),
      volume: emptyVolume(NOTED_CLAIM),
    }),
    expected: 'take-restored-data DataRestored',
  },
  {
    behaviour: 'the seed of a restored cluster commits that data before it starts etcd',
    view: anUnformedView(1, [], 0, {
      record: recorded(forming(), RESTORE),
      volume: dataVolume({ ...NOTED_CLAIM, released: false }),
    }),
    expected: 'seal DataRestored',
  },
  {
    behaviour: 'a seed starts empty where only another generation was restored',
    view: anUnformedView(1, [], 0, {
      record: recorded(forming(), { ...RESTORE, generation: 2 }),
      volume: emptyVolume(NOTED_CLAIM),
    }),
    expected: 'seed SeedClaimed',
  },
  {
    behaviour: 'nobody claims the seed of a restore for whose data there is no room beside the old data',
    view: aRestoringView(2_079_999_999),
    expected: 'wait RestoreLacksRoom',
  },
  {
    behaviour: 'nobody claims a further attempt either',
    view: aRestoringView(2_079_999_999, forming({ volumeId: 'volume-lost' })),
    expected: 'wait RestoreLacksRoom',
  },
  {
    behaviour: 'the seed of a restore is claimed where there is room for its data, and for etcd to go on',
    view: aRestoringView(2_080_000_000),
    expected: 'claim-seed Unformed',
  },
  {
    behaviour: 'a seed that was let start and left no data claims the next attempt',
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
    behaviour: 'a seed notes the new token after a later attempt was claimed',
    view: anUnformedView(1, [], 0, {
      record: recorded(forming({ attempt: 2 })),
      volume: emptyVolume({ clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } }),
    }),
    expected: 'write-marker SeedClaimed',
  },
  {
    behaviour: 'nobody takes over a seed of another ordinal',
    view: anUnformedView(1, [ABSENT], LONG_MS, { record: recorded(forming({ ordinal: 0 })) }),
    expected: 'wait SeedElsewhere',
  },
  {
    behaviour: 'a set scaled to 0 forms nothing',
    view: anUnformedView(0, [], 0, { intent: anIntent({ replicas: 0 }) }),
    expected: 'stay-out ScaledAway',
  },
  {
    behaviour: 'a volume without a marker is named before anything is claimed',
    view: anUnformedView(0, [], 0, {
      volume: { kind: 'readable', marker: { kind: 'none' }, wal: { kind: 'none' }, prunable: 0 },
    }),
    expected: 'write-marker NewVolume',
  },
];
