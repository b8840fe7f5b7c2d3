import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import type { EtcdStatus } from '../../../../src/model/local-etcd-state.ts';
import type { EtcdId } from '../../../../src/model/member.ts';
import {
  aHistory,
  aMember,
  anIntent,
  aQuorum,
  aSelf,
  dataVolume,
  memberId,
  running,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aLeadingView } from '../running/leader-maintenance-tasks-cases.ts';

const QUOTA_BYTES = 1_000_000;
const NOSPACE = { errors: ['memberID:161 alarm:NOSPACE '] } as const;

/** The size of a database file, and the part that is in use. */
type Fill = { readonly dbSizeBytes: number; readonly dbSizeInUseBytes: number };
export const FULL: Fill = { dbSizeBytes: 1_000_000, dbSizeInUseBytes: 999_000 };
export const FRAGMENTED: Fill = { dbSizeBytes: 1_000_000, dbSizeInUseBytes: 300_000 };
/** A database that is over its quota, and seems to gain less than a tenth. */
const UNCOUNTED: Fill = { dbSizeBytes: 1_000_000, dbSizeInUseBytes: 920_000 };
export const LARGE: Fill = { dbSizeBytes: 2_000_000_000, dbSizeInUseBytes: 1_900_000_000 };
export const LOW: Fill = { dbSizeBytes: 300_000, dbSizeInUseBytes: 299_000 };

/** Returns ordinal 1 as the leader during a NOSPACE alarm. `fills` has the database sizes by ordinal. */
export function anExhaustedView(fills: readonly Fill[], silent: readonly number[] = []): MemberView {
  const statuses = fills.map((fill, ordinal): [EtcdId, EtcdStatus] => [
    memberId(ordinal),
    statusOf(ordinal, fill),
  ]);
  const members = fills.map((_fill, ordinal) => aMember(ordinal));
  return aLeadingView(
    {
      self: aSelf({ quotaBytes: QUOTA_BYTES }),
      voters: aQuorum(members, {
        leader: { id: memberId(1), clientUrl: 'http://leader:2379', raftIndex: 9n, raftTerm: 2n },
      }),
      voterStatuses: new Map(statuses.filter((_status, ordinal) => !silent.includes(ordinal))),
    },
    { ...NOSPACE, ...fills[1] },
  );
}

function statusOf(ordinal: number, fill: Fill): EtcdStatus {
  const etcd = running({ memberId: memberId(ordinal), ...fill });
  if (etcd.kind !== 'running') {
    throw new Error('expected a running etcd');
  }
  return etcd.status;
}

/** Returns `view` with `compactRevision` as the last compaction that the agent has measured. */
export function afterCompaction(view: MemberView, compactRevision: number): MemberView {
  return { ...view, keyHistory: { compactRevision, keys: 1, unchangedForMs: 0 } };
}

function aFollower(fill: Fill): MemberView {
  return { ...anExhaustedView([LOW, LOW]), etcd: running({ leaderId: memberId(0), ...fill }) };
}

const ALONE = anExhaustedView([FRAGMENTED, FRAGMENTED]);

/** Returns a leader whose defragmentation failed a minute ago. `reason` is why its etcd last exited. */
function afterFailedDefrag(attempts: number, reason: string): MemberView {
  const view = anExhaustedView([FRAGMENTED, FRAGMENTED, FRAGMENTED]);
  const failedDefrag = {
    attempts,
    clientUrl: aMember(1).clientUrls[0] ?? '',
    why: 'EOF',
    inUseBytes: 300_000,
    atMs: 0,
  };
  const ownPod = { uid: 'pod-1', deleting: false, etcdEnd: { exitCode: 137, reason, words: '' } };
  return { ...view, intent: anIntent({ ownPod }), history: { ...view.history, failedDefrag } };
}

export const SPACE_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'does not repeat a defragmentation that exceeded the memory limit',
    view: afterFailedDefrag(1, 'OOMKilled'),
    expected: 'wait OutOfMemory',
  },
  {
    behaviour: 'repeats a defragmentation that failed for another reason',
    view: afterFailedDefrag(2, 'Error'),
    expected: 'defragment SpaceExhausted',
  },
  {
    behaviour: 'stops after three failed defragmentations',
    view: afterFailedDefrag(3, 'Error'),
    expected: 'wait SpaceExhausted',
  },
  {
    behaviour: 'does not defragment without an alarm',
    view: { ...anExhaustedView([FRAGMENTED, FRAGMENTED]), etcd: running({ leaderId: memberId(1) }) },
    expected: 'compare-hashes HashesUnverified',
  },
  {
    behaviour: 'defragments a database that is still fragmented after a restart for defragmentation',
    view: {
      ...aFollower(LARGE),
      volume: {
        ...dataVolume(),
        ...{ space: { sizeBytes: 9e9, freeBytes: 6e9, leftBytes: 6e9, databaseBytes: 2e9 } },
      },
      history: aHistory('starting', 0, { startDefrag: { fromBytes: 1e7, isRepeated: false } }),
    },
    expected: 'defragment DefragBeforeReady',
  },
  {
    behaviour: 'defragments a follower first',
    view: anExhaustedView([FULL, FRAGMENTED, FRAGMENTED]),
    expected: 'defragment SpaceExhausted',
  },
  {
    behaviour: 'transfers leadership before its own database is defragmented',
    view: anExhaustedView([LOW, FRAGMENTED, LOW]),
    expected: 'hand-over SpaceExhausted',
  },
  {
    behaviour: 'defragments its own database if no other member can lead',
    view: { ...ALONE, voters: aQuorum([aMember(1)]) },
    expected: 'defragment SpaceExhausted',
  },
  {
    behaviour: 'disarms the alarm when every database is well below its quota',
    view: anExhaustedView([LOW, LOW, LOW]),
    expected: 'disarm-space-alarm SpaceReclaimed',
  },
  {
    behaviour: 'keeps the alarm if the databases are full of live data',
    view: anExhaustedView([FULL, FULL, FULL]),
    expected: 'wait SpaceExhausted',
  },
  {
    behaviour: 'defragments a database that seems to gain little, if the same data fits on another voter',
    view: anExhaustedView([LOW, LOW, UNCOUNTED]),
    expected: 'defragment SpaceExhausted',
  },
  {
    behaviour: 'warns when 80% of the quota is used',
    view: aFollower({ dbSizeBytes: 800_000, dbSizeInUseBytes: 100_000 }),
    expected: 'settled SpaceLow',
  },
  {
    behaviour: 'does not warn below 80% of the quota',
    view: aFollower({ dbSizeBytes: 799_999, dbSizeInUseBytes: 799_999 }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'defragments a large database after a compaction, although it seems to gain little',
    view: afterCompaction(anExhaustedView([LARGE, LARGE, LARGE]), 7),
    expected: 'defragment SpaceExhausted',
  },
  {
    behaviour: 'does not defragment while a voter does not report its database size',
    view: anExhaustedView([FRAGMENTED, LOW, FRAGMENTED], [2]),
    expected: 'wait SpaceExhausted',
  },
];
