import { STAGES } from '../../../src/model/agent-decision.ts';
import type { MemberView } from '../../../src/model/agent-observed-state.ts';
import { known, unknown } from '../../../src/model/known-or-unknown-value.ts';
import type { ContactedMember, PeerContact } from '../../../src/model/member-list-query-result.ts';
import type { LogTail } from '../../../src/model/wal-v2-entry-scan-result.ts';
import fc from '../../support/fast-check.ts';
import {
  AT_GATE,
  aHistory,
  aMarker,
  aMember,
  aMemberView,
  anAnsweringAgent,
  anIntent,
  aQuorum,
  aSelf,
  aSibling,
  blocked,
  CLUSTER,
  discarding,
  FOREIGN_CLUSTER,
  formed,
  forming,
  id,
  memberId,
  NOW_MS,
  recorded,
  running,
  SEED_TOKEN,
  STARTING,
  unformed,
} from '../../support/member-view-fixture.ts';

const UNAVAILABLE = unknown('connection refused');
const ordinal = fc.integer({ min: 0, max: 4 });
const clusterId = fc.constantFrom(CLUSTER, FOREIGN_CLUSTER);
const memberIds = fc.oneof(ordinal.map(memberId), fc.constant(id('b0')));

const marker = fc.oneof(
  fc.constant({ kind: 'none' } as const),
  fc.constant({ kind: 'invalid', why: 'no JSON' } as const),
  fc.record({
    kind: fc.constant('present' as const),
    marker: fc
      .record({
        clusterUid: fc.constantFrom('uid-0', 'uid-1', null),
        generation: fc.constantFrom(1, 2),
        clusterId: fc.option(clusterId),
        released: fc.boolean(),
        note: fc.constantFrom({}, { logCleanFor: 6 }, { logCleanFor: 7 }),
        intent: fc.oneof(
          fc.constant({ kind: 'none' } as const),
          fc.constant({ kind: 'seed', token: SEED_TOKEN } as const),
          fc.record({ kind: fc.constant('join' as const), memberId: fc.option(memberIds) }),
        ),
      })
      .map(({ note, ...fields }) => aMarker({ ...fields, ...note })),
  }),
);

const wal = fc.oneof(
  fc.constant({ kind: 'none' } as const),
  fc.constant({ kind: 'unreadable', why: 'torn' } as const),
  fc.record({ kind: fc.constant('present' as const), clusterId, memberId: memberIds }),
  fc.record({
    kind: fc.constant('present' as const),
    clusterId,
    memberId: memberIds,
    place: fc.constantFrom('.', 'default.etcd'),
  }),
);

const volume = fc.oneof(
  {
    weight: 9,
    arbitrary: fc.record({ kind: fc.constant('readable' as const), marker, wal, prunable: fc.nat(4) }),
  },
  { weight: 1, arbitrary: fc.constant({ kind: 'unreadable', why: 'EIO' } as const) },
);

const contact: fc.Arbitrary<PeerContact> = fc.constantFrom<PeerContact>(
  { kind: 'answers', etcdVersion: '3.6.16' },
  { kind: 'answers', etcdVersion: '3.5.35' },
  { kind: 'refuses' },
  { kind: 'silent' },
  { kind: 'unresolved' },
  { kind: 'misdirected', why: 'it leads to me' },
);

const members: fc.Arbitrary<ContactedMember[]> = fc.uniqueArray(
  fc
    .tuple(ordinal, contact, fc.boolean(), fc.boolean(), fc.constantFrom(undefined, 'http://localhost:2380'))
    .map(([number, how, isLearner, isStarted, url]) =>
      aMember(number, {
        contact: how,
        isLearner,
        ...(isStarted ? {} : { name: '' }),
        ...(url === undefined ? {} : { peerUrls: [url] }),
      }),
    ),
  { maxLength: 5, selector: (member) => member.id },
);

const voters = fc.oneof(
  fc.constant({ kind: 'unasked' } as const),
  fc.constant({ kind: 'silent', why: 'connection refused' } as const),
  fc.constant({ kind: 'foreign', clusterId: FOREIGN_CLUSTER, from: 'http://x:2380' } as const),
  members.map((list) => ({ kind: 'local-list', clusterId: CLUSTER, members: list, why: 'slow' }) as const),
  { weight: 4, arbitrary: members.map((list) => aQuorum(list)) },
  members.map((list) => aQuorum(list, { leader: null })),
);

const record = fc.constantFrom(
  UNAVAILABLE,
  known('absent' as const, NOW_MS),
  recorded(unformed()),
  recorded(discarding()),
  recorded(forming()),
  recorded(forming({ ordinal: 0 })),
  recorded(forming({ volumeId: 'volume-0' })),
  recorded(formed()),
  recorded(formed({ maxLearners: 1 })),
  recorded(formed({ generation: 2 })),
  recorded(blocked()),
);

const intent = fc.oneof(
  fc.constant(UNAVAILABLE),
  fc
    .record({
      replicas: fc.integer({ min: 0, max: 5 }),
      statefulSetDeleting: fc.boolean(),
      ownPod: fc.constantFrom(null, { uid: 'pod-1', deleting: false }, { uid: 'pod-9', deleting: false }),
    })
    .map(anIntent),
);

const etcd = fc.oneof(
  fc.constant({ kind: 'absent' } as const),
  fc.constant({ kind: 'unresponsive' } as const),
  fc.constant(STARTING),
  fc.constantFrom(0, 7).map((failedStarts) => ({ ...AT_GATE, failedStarts })),
  fc
    .record({
      clusterId,
      memberId: memberIds,
      isLearner: fc.boolean(),
      leaderId: fc.option(memberIds),
      raftAppliedIndex: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
      errors: fc.constantFrom([], ['alarm:NOSPACE '], ['alarm:CORRUPT ']),
    })
    .map(running),
);

const sibling = fc
  .tuple(
    ordinal,
    fc.constantFrom(UNAVAILABLE, known({ kind: 'absent' } as const, NOW_MS), aSibling(0).pod),
    fc.oneof(
      fc.constant({ kind: 'silent' } as const),
      fc
        .record({
          stage: fc.constantFrom(...STAGES),
          hasData: fc.boolean(),
          isEmpty: fc.boolean(),
          canReachMe: fc.boolean(),
        })
        .map(anAnsweringAgent),
    ),
  )
  .map(([number, pod, agent]) => aSibling(number, { pod, agent }));

const log = fc.constantFrom<LogTail>(
  { kind: 'unread' },
  { kind: 'unknown', why: 'torn' },
  { kind: 'read', entries: 3n, lastIndex: 9n, lastV2Index: null },
  { kind: 'read', entries: 3n, lastIndex: 9n, lastV2Index: 7n },
);

export const anyView: fc.Arbitrary<MemberView> = fc
  .record({
    self: fc
      .tuple(ordinal, fc.constantFrom(5, 6, 7))
      .map(([number, minor]) => aSelf({ ordinal: number, etcdVersion: { major: 3, minor, patch: 1 } })),
    volume,
    etcd,
    log,
    clusterMinor: fc.constantFrom(null, 5, 6, 7),
    intent,
    record,
    voters,
    ownName: fc.constantFrom('unasked', 'published', 'unpublished', 'elsewhere'),
    siblings: fc.uniqueArray(sibling, { maxLength: 4, selector: (each) => each.ordinal }),
    history: fc
      .tuple(fc.constantFrom(...STAGES), fc.constantFrom(0, 5_000, 3_600_000))
      .map(([stage, waitedMs]) => aHistory(stage, waitedMs)),
  })
  .map(aMemberView);
