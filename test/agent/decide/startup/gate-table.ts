import { keysOf } from '../../../support/keys-of.ts';
import { aMemberView, LONG_AT_GATE } from '../../../support/member-view-fixture.ts';
import type { DecisionCase, ExpectedDecision } from '../decision-case.ts';
import { RECORDS, VOLUMES, VOTERS } from './gate-states.ts';

type VolumeState = keyof typeof VOLUMES;
type RecordState = keyof typeof RECORDS;
type VotersState = keyof typeof VOTERS;
/** One decision for all voter reports, or a decision for each. */
type Cell = ExpectedDecision | Readonly<Record<VotersState, ExpectedDecision>>;

const RESUME: Readonly<Record<VotersState, ExpectedDecision>> = {
  silent: 'resume OwnData',
  foreign: 'resume OwnData',
  'local list without me': 'resume OwnData',
  'during an election': 'set-data-aside RemovedData',
  'list me as a voter': 'resume OwnData',
  'list me unstarted': 'resume OwnData',
  'do not list me': 'set-data-aside RemovedData',
};

const TAKE_IN: Readonly<Record<VotersState, ExpectedDecision>> = {
  silent: 'take-in-data PlainData',
  foreign: 'take-in-data PlainData',
  'local list without me': 'take-in-data PlainData',
  'during an election': 'set-data-aside RemovedData',
  'list me as a voter': 'take-in-data PlainData',
  'list me unstarted': 'take-in-data PlainData',
  'do not list me': 'set-data-aside RemovedData',
};

const NO_QUORUM = {
  silent: 'wait PeersUnreachable',
  foreign: 'wait ForeignCluster',
  'local list without me': 'wait QuorumLost',
  'during an election': 'wait NoLeader',
} as const;

const LOST: Cell = {
  ...NO_QUORUM,
  'list me as a voter': 'remove-lost-identity LostIdentity',
  'list me unstarted': 'remove-lost-identity LostIdentity',
  'do not list me': 'write-marker JoinIntent',
};

const UNREADABLE_DATA: Cell = {
  silent: 'wait DataUnreadable',
  foreign: 'wait DataUnreadable',
  'local list without me': 'wait DataUnreadable',
  'during an election': 'set-data-aside DataUnreadable',
  'list me as a voter': 'set-data-aside DataUnreadable',
  'list me unstarted': 'set-data-aside DataUnreadable',
  'do not list me': 'set-data-aside DataUnreadable',
};

/** A blank WAL is normal only for a learner. */
const BLANK_LOG: Cell = {
  ...UNREADABLE_DATA,
  'list me unstarted': 'resume OwnData',
  'do not list me': 'set-data-aside RemovedData',
  'during an election': 'set-data-aside RemovedData',
};

const SEED_INTERRUPTED: Cell = {
  silent: 'set-data-aside SeedInterrupted',
  foreign: 'set-data-aside SeedInterrupted',
  'local list without me': 'set-data-aside SeedInterrupted',
  'during an election': 'set-data-aside SeedInterrupted',
  'list me as a voter': 'set-data-aside SeedInterrupted',
  'list me unstarted': 'set-data-aside SeedInterrupted',
  'do not list me': 'set-data-aside SeedInterrupted',
};

function forAllRecords(cell: Cell): Readonly<Record<RecordState, Cell>> {
  return {
    unknown: cell,
    absent: cell,
    Unformed: cell,
    'Unformed, discarding': cell,
    'Forming, mine': cell,
    'Forming, my ordinal on another volume': cell,
    'Forming, elsewhere': cell,
    Formed: cell,
    Blocked: cell,
  };
}

const EMPTY = {
  unknown: 'wait FormationUnknown',
  absent: 'wait FormationUnknown',
  Unformed: 'wait VolumeUnheard',
  'Unformed, discarding': 'wait SeedElsewhere',
  'Forming, elsewhere': 'wait SeedElsewhere',
  'Forming, my ordinal on another volume': 'claim-seed SeedVolumeLost',
  Blocked: 'wait FormationBlocked',
} as const;

/** The marker shows that the cluster was formed, so a record in an earlier phase is stale or was reset manually. */
const EMPTY_OF_FORMED = {
  ...forAllRecords('wait FormationUnknown'),
  Blocked: 'wait FormationBlocked',
} as const;

const NAMED = 'write-marker NewVolume';
const UNNAMED = {
  ...forAllRecords(NAMED),
  unknown: 'wait FormationUnknown',
  absent: 'wait FormationUnknown',
  Blocked: 'wait FormationBlocked',
} as const;

const FOREIGN_DATA = {
  unknown: 'wait FormationUnknown',
  absent: 'wait FormationUnknown',
  Unformed: 'block-formation ForeignData',
  'Unformed, discarding': 'set-data-aside DataDiscarded',
  'Forming, mine': 'set-data-aside ForeignData',
  'Forming, my ordinal on another volume': 'set-data-aside ForeignData',
  'Forming, elsewhere': 'set-data-aside ForeignData',
  Formed: 'set-data-aside ForeignData',
  Blocked: 'wait FormationBlocked',
} as const;

const TABLE: Readonly<Record<VolumeState, Readonly<Record<RecordState, Cell>>>> = {
  unreadable: forAllRecords('wait VolumeUnreadable'),
  'own data': forAllRecords(RESUME),
  'own data without a marker': { ...FOREIGN_DATA, Formed: RESUME },
  'a blank log': forAllRecords(BLANK_LOG),
  'a blank log, intends to seed': {
    ...FOREIGN_DATA,
    'Unformed, discarding': 'block-formation ForeignData',
    'Forming, mine': {
      ...SEED_INTERRUPTED,
      'during an election': 'set-data-aside RemovedData',
      'do not list me': 'set-data-aside RemovedData',
    },
    Formed: BLANK_LOG,
  },
  'foreign data': { ...FOREIGN_DATA, unknown: 'wait FormationUnknown' },
  'data of an unknown owner': FOREIGN_DATA,
  'own data where an unmanaged etcd left it': { ...FOREIGN_DATA, Formed: TAKE_IN },
  'foreign data where an unmanaged etcd left it': FOREIGN_DATA,
  'data in several places': forAllRecords('wait VolumeUnreadable'),
  // The marker shows a formed cluster, so discarding does not apply to this data.
  'unreadable data': forAllRecords(UNREADABLE_DATA),
  'unreadable data, never formed': {
    ...forAllRecords(UNREADABLE_DATA),
    Unformed: {
      ...UNREADABLE_DATA,
      silent: 'block-formation DataUnreadable',
      foreign: 'block-formation DataUnreadable',
      'local list without me': 'block-formation DataUnreadable',
    },
    'Unformed, discarding': {
      ...UNREADABLE_DATA,
      silent: 'set-data-aside DataDiscarded',
      foreign: 'set-data-aside DataDiscarded',
      'local list without me': 'set-data-aside DataDiscarded',
    },
  },
  // One write creates the marker and records the intent to join.
  'new and empty': {
    ...UNNAMED,
    Formed: {
      silent: NAMED,
      foreign: NAMED,
      'local list without me': NAMED,
      'during an election': NAMED,
      'list me as a voter': NAMED,
      'list me unstarted': NAMED,
      'do not list me': 'write-marker JoinIntent',
    },
  },
  'empty, marker garbled': UNNAMED,
  'empty with a marker': { ...EMPTY, 'Forming, mine': 'write-marker SeedClaimed', Formed: LOST },
  'empty, intends to seed': { ...EMPTY, 'Forming, mine': 'seed SeedClaimed', Formed: LOST },
  'empty, intends to join': {
    ...EMPTY_OF_FORMED,
    Formed: {
      ...NO_QUORUM,
      'list me as a voter': 'remove-lost-identity LostIdentity',
      'list me unstarted': 'write-marker RegistrationSeen',
      'do not list me': 'join-as-learner NotListed',
    },
  },
  'empty, registered': {
    ...EMPTY_OF_FORMED,
    Formed: {
      ...NO_QUORUM,
      'list me as a voter': 'remove-lost-identity LostIdentity',
      'list me unstarted': 'start-joined Registered',
      'do not list me': 'write-marker JoinIntent',
    },
  },
  'empty, once released': { ...EMPTY_OF_FORMED, Formed: LOST },
};

/**
 * Returns the full decision table at the gate: volume content × formation record × voters' report. The types require
 * every cell, so a new state cannot be forgotten.
 */
export function gateCases(): readonly DecisionCase[] {
  return keysOf(VOLUMES).flatMap((volume) =>
    keysOf(RECORDS).flatMap((record) =>
      keysOf(VOTERS).map((voters) => {
        const cell = TABLE[volume][record];
        return {
          behaviour: `volume ${volume}, record ${record}, voters ${voters}`,
          view: aMemberView({
            etcd: LONG_AT_GATE,
            volume: VOLUMES[volume],
            record: RECORDS[record],
            voters: VOTERS[voters],
          }),
          expected: typeof cell === 'string' ? cell : cell[voters],
        };
      }),
    ),
  );
}
