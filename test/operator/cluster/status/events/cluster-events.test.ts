import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { REASONS } from '../../../../../src/model/agent-decision-reasons.ts';
import type { AuthChange } from '../../../../../src/model/etcd-auth.ts';
import {
  authEvents,
  clusterEvents,
} from '../../../../../src/operator/cluster/status/events/cluster-events.ts';
import { EVENT_REASONS } from '../../../../../src/operator/cluster/status/events/event-reasons.ts';
import { statusChange } from '../../../../../src/operator/cluster/status/throttle-status-writes.ts';
import fc from '../../../../support/fast-check.ts';
import { unformed } from '../../../../support/member-view-fixture.ts';
import {
  type AnObservedCluster,
  aNewCluster,
  anObservedCluster,
} from '../../../../support/observed-cluster-fixture.ts';
import { aRow, NOW_MS, version } from '../../../../support/observed-objects-fixture.ts';
import { assertFacts } from '../../message-facts.ts';
import { anyFormedCluster } from '../../plan/arbitrary-formed-cluster.ts';

const healthy = anObservedCluster(3);
const leaderless = {
  etcd: { leaderId: null },
  decision: { reason: 'QuorumLost', message: 'It knows no leader.' },
};
const upgraded = (cluster: AnObservedCluster, ...ordinals: readonly number[]): AnObservedCluster =>
  ordinals.reduce(
    (next, ordinal) =>
      next
        .pod(ordinal, { version: version('3.7.3'), revision: 'r2' })
        .withAgentStatus(ordinal, { etcd: { version: '3.7.3' } }),
    cluster.withSpec({ version: '3.7.3' }).set({ templateVersion: version('3.7.3'), updateRevision: 'r2' }),
  );

/** Returns the Events between two states, formatted as `type reason: message`. */
function between(before: AnObservedCluster, after: AnObservedCluster): readonly string[] {
  const last = before.written().observed.cluster.status ?? {};
  return clusterEvents(last, after.after(last).status).map(
    ({ type, reason, message }) => `${type} ${reason}: ${message}`,
  );
}

const typeAndReason = (event: string): string | undefined => event.split(':')[0];

/** Each expected Event has its type, its reason and the facts that its message must contain. */
type Case = readonly [change: string, AnObservedCluster, AnObservedCluster, readonly string[]];

const CASES: readonly Case[] = [
  ['no change', healthy, healthy, []],
  ['a counter change', healthy, healthy.withAgentStatus(1, { etcd: { raftIndex: '5' } }), []],
  [
    'a message change',
    healthy.learner(2),
    healthy.learner(2).withAgentStatus(2, { decision: { message: 'It is nearer.' } }),
    [],
  ],
  [
    'the intermediate steps of a joining member',
    healthy.gated(2, 'JoinTurn'),
    healthy.gated(2, 'OwnNameUnpublished'),
    [],
  ],
  ['a phase change', healthy, healthy.withoutPod(2), ['Normal PhaseChanged: … Running to Recovering']],
  [
    'a failure',
    healthy,
    healthy.withSpec({ size: 4 }),
    ['Normal ScalingStarted: … 3 to 4', 'Warning ClusterFailed: spec.size: … odd'],
  ],
  [
    'a lost quorum',
    healthy.starting(1, 2).pod(0, { ready: false }),
    healthy.starting(1, 2).pod(0, { ready: false }).withAgentStatus(0, leaderless),
    [
      'Warning QuorumLost: It knows no leader. … demo-1 ( … node-1 … demo-2 ( … node-2 … demo-0 … does not recover automatically … A majority may still have its data',
    ],
  ],
  [
    'another leader',
    healthy,
    healthy
      .withAgentStatus(0, { etcd: { leaderId: 'a2' } })
      .withAgentStatus(1, { etcd: { leaderId: 'a2' } })
      .withAgentStatus(2, { etcd: { leaderId: 'a2' } }),
    ['Normal LeaderChanged: … from demo-0 to demo-2 (a2)'],
  ],
  [
    'a leader after a period without one',
    healthy.withAgentStatus(0, leaderless).withAgentStatus(1, leaderless).withAgentStatus(2, leaderless),
    healthy,
    ['Normal LeaderChanged: … changed to demo-0 (a0)'],
  ],
  [
    'a leader with an unknown name',
    healthy,
    healthy
      .withAgentStatus(0, { etcd: { leaderId: 'af' } })
      .withAgentStatus(1, { etcd: { leaderId: 'af' } })
      .withAgentStatus(2, { etcd: { leaderId: 'af' } }),
    ['Normal LeaderChanged: … from demo-0 … without a Pod (af)'],
  ],
  ['a new size', healthy, healthy.withSpec({ size: 5 }), ['Normal ScalingStarted: … 3 to 5']],
  [
    'a scale-down that is on hold',
    healthy.withUnreachableAgents(0),
    healthy.withUnreachableAgents(0).withSpec({ size: 1 }),
    ['Normal ScalingStarted: … 3 to 1', 'Warning ScalingHeld: … 3 to 1 … demo-0 (agent is not responding)'],
  ],
  [
    'a scale-down that is still on hold, for another reason',
    healthy.withUnreachableAgents(0).withSpec({ size: 1 }),
    healthy.gated(0, 'OwnData').withSpec({ size: 1 }),
    [],
  ],
  [
    'joining members',
    healthy.withSpec({ size: 5 }).set({ replicas: 5 }).starting(3, 4).listing(aRow(0), aRow(1), aRow(2)),
    healthy
      .withSpec({ size: 5 })
      .set({ replicas: 5 })
      .starting(3, 4)
      .listing(aRow(0), aRow(1), aRow(2), aRow(3, 'Unstarted'), aRow(4)),
    ['Normal MemberJoined: … a3 (demo-3) … Unstarted', 'Normal MemberJoined: … a4 (demo-4) … Voter'],
  ],
  [
    'promoted members',
    anObservedCluster(5).learner(3).learner(4).withStatusFields({ size: 3 }),
    anObservedCluster(5),
    [
      'Normal MemberPromoted: … a3 (demo-3)',
      'Normal MemberPromoted: … a4 (demo-4)',
      'Normal ScalingFinished: … size 5',
    ],
  ],
  [
    'members that have left',
    anObservedCluster(3).pod(3, { deleting: true }).listing(aRow(0), aRow(1), aRow(2), aRow(3)),
    anObservedCluster(3),
    ['Normal MemberLeft: … a3 (demo-3)', 'Normal ScalingFinished: … size 3'],
  ],
  [
    'hibernation',
    healthy.withSpec({ size: 0 }).set({ replicas: 0 }),
    healthy.withSpec({ size: 0 }).set({ replicas: 0 }).withoutPods(),
    ['Normal ScalingFinished: … size 0'],
  ],
  [
    'a member that requires manual intervention',
    healthy.gated(2, 'OwnData'),
    healthy.gated(2, 'VolumeFull'),
    ['Warning MemberNeedsHuman: demo-2: VolumeFull: It waits: VolumeFull.'],
  ],
  [
    'a member that quarantines its data',
    healthy.gated(2, 'PeersUnreachable'),
    healthy.gated(2, 'DataUnusable'),
    ['Warning MemberGivesUp: demo-2: DataUnusable: It waits: DataUnusable.'],
  ],
  [
    'a database that is close to its quota',
    healthy,
    healthy.withAgentStatus(2, { decision: { reason: 'SpaceLow', message: 'More than 80 %.' } }),
    ['Warning MemberWarns: demo-2: SpaceLow: More than 80 %.'],
  ],
  ['a version to roll out', healthy, upgraded(healthy), ['Normal UpgradeStarted: … v3.6.16 to v3.7.3']],
  [
    'the upgrade of the last member',
    upgraded(healthy, 1, 2),
    upgraded(healthy, 0, 1, 2),
    ['Normal UpgradeFinished: … v3.7.3', 'Normal PhaseChanged: … Upgrading to Running'],
  ],
  [
    'an unsupported version change',
    healthy,
    healthy.withSpec({ version: '3.5.35' }),
    ['Warning UpgradeBlocked: … 3.6.16 … 3.5.35 … spec.version … 3.6.16'],
  ],
  [
    'a version with serious bugs',
    aNewCluster(),
    aNewCluster().withSpec({ version: '3.6.3' }),
    [
      'Normal UpgradeStarted: … v3.6.16 to v3.6.3',
      'Warning VersionHasKnownBugs: … 3.6.3 … learner … defragmented … stale reads … spec.version to 3.6.9',
    ],
  ],
];

describe('Events', () => {
  for (const [change, before, after, expected] of CASES) {
    it(`are correct for ${change}`, () => {
      const events = between(before, after);
      assert.deepEqual(events.map(typeAndReason), expected.map(typeAndReason));
      for (const [index, event] of events.entries()) {
        assertFacts(event, expected[index] ?? '');
      }
    });
  }

  it('start with the first phase, and do not report existing members as new', () => {
    const first = clusterEvents(undefined, healthy.status);
    assert.deepEqual(
      first.map(({ reason, message }) => `${reason}: ${message}`),
      ['PhaseChanged: Phase is Running.'],
    );
    const formed = between(aNewCluster().set({ replicas: 3 }).recorded(unformed()), healthy.unwritten());
    assert.ok(formed.some((each) => /^Normal MemberJoined: .*a0 \(demo-0\).*Leader/.test(each)));
    assert.ok(!formed.some((each) => each.includes('LeaderChanged')));
  });

  it('handle a status without any fields', () => {
    assert.deepEqual(clusterEvents({}, {}), []);
    const events = clusterEvents({}, { phase: 'Failed' });
    assert.deepEqual(
      events.map(({ reason }) => reason),
      ['ClusterFailed'],
    );
    assert.match(events[0]?.message ?? '', /manual intervention/);
  });

  it('report the seed once, even if the operator restarted while the cluster was forming', () => {
    const seed = { name: 'demo-0', id: 'a0' };
    const statuses = [
      { members: [] },
      { members: [seed] },
      { members: [{ name: 'demo-0' }] },
      { clusterID: 'c1', members: [seed] },
      { clusterID: 'c1', members: [seed] },
    ];
    const recorded = statuses.flatMap((after, index) => clusterEvents(statuses[index - 1], after));
    assert.deepEqual(
      recorded.map(({ reason }) => reason),
      ['MemberJoined'],
    );
  });

  it('report a member that is listed without a role', () => {
    const clusterID = 'c1';
    const events = clusterEvents(
      { clusterID, members: [] },
      { clusterID, members: [{ name: 'demo-0', id: 'a0' }] },
    );
    assert.deepEqual(
      events.map(({ message }) => message),
      ['Member a0 (demo-0) was added to the member list.'],
    );
  });

  it('occur only along with a status write, so that none is recorded twice', () => {
    fc.assert(
      fc.property(anyFormedCluster(), anyFormedCluster(), (first, second) => {
        const before = first.written().observed.cluster.status;
        const after = second.after(before ?? {}).status;
        const events = clusterEvents(before, after);
        assert.ok(events.length === 0 || statusChange(before, after, NOW_MS).kind !== 'none');
        assert.deepEqual(clusterEvents(after, after), []);
      }),
    );
  });
});

describe('Event reasons', () => {
  it('are single words, and do not clash with agent reasons', () => {
    for (const reason of Object.keys(EVENT_REASONS)) {
      assert.match(reason, /^[A-Z][A-Za-z]+$/);
      assert.ok(reason === 'QuorumLost' || !REASONS.some((each) => each === reason), reason);
    }
  });
});

const RANGE = { key: '61', rangeEnd: '' };

/** Returns the Events, formatted as `type reason: message`. */
function eventsOf(...changes: readonly AuthChange[]): readonly string[] {
  return authEvents(changes).map(({ type, reason, message }) => `${type} ${reason}: ${message}`);
}

describe('changes to users and roles', () => {
  it('produce no Event if there are none', () => {
    assert.deepEqual(eventsOf(), []);
  });

  it('are reported in one Event that lists each name once', () => {
    assert.deepEqual(
      eventsOf(
        { kind: 'delete-user', user: 'mallory' },
        { kind: 'add-role', role: 'reader' },
        { kind: 'grant-permission', role: 'reader', permission: { ...RANGE, access: 'Read' } },
        { kind: 'revoke-permission', role: 'writer', range: RANGE },
        { kind: 'add-user', user: 'app' },
        { kind: 'grant-role', user: 'app', role: 'reader' },
        { kind: 'delete-user', user: 'machine' },
        { kind: 'add-user', user: 'machine' },
        { kind: 'change-password', user: 'ops' },
        { kind: 'revoke-role', user: 'dev', role: 'reader' },
        { kind: 'delete-role', role: 'old' },
      ),
      [
        'Normal AuthChanged: Users added: app. Users removed: mallory. Users changed: machine, ops, dev. Roles added: reader. Roles removed: old. Roles changed: writer.',
      ],
    );
  });

  it('are reported along with enabling or disabling authentication', () => {
    assert.deepEqual(eventsOf({ kind: 'add-user', user: 'root' }, { kind: 'enable' }), [
      'Normal AuthChanged: Users added: root.',
      'Normal AuthEnabled: Authentication is enabled.',
    ]);
    assert.deepEqual(eventsOf({ kind: 'disable' }), ['Warning AuthDisabled: Authentication is disabled.']);
  });

  it('list the first few names, and count the rest', () => {
    const users = Array.from(
      { length: 60 },
      (_, index) => ({ kind: 'delete-user', user: `u${index}` }) as const,
    );
    assert.deepEqual(eventsOf(...users), [
      'Normal AuthChanged: Users removed: u0, u1, u2, u3, u4, u5, u6, u7 and 52 more.',
    ]);
    assert.equal(eventsOf({ kind: 'delete-user', user: 'x'.repeat(9_999) })[0]?.length, 100);
  });
});
