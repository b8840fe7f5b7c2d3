import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { StatusPublisher } from '../../../src/agent/http/status-long-poll-publisher.ts';
import type { Decision } from '../../../src/model/agent-decision.ts';
import type { MemberView } from '../../../src/model/agent-observed-state.ts';
import { type AgentStatus, parseAgentStatus } from '../../../src/model/agent-status.ts';
import { unknown } from '../../../src/model/known-or-unknown-value.ts';
import type { Volume } from '../../../src/model/member-volume-state.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import {
  aMember,
  aMemberView,
  anUnstartedLearner,
  aQuorum,
  aSelf,
  CLUSTER,
  dataVolume,
  emptyVolume,
  memberId,
  running,
} from '../../support/member-view-fixture.ts';

/** Never elapses: every test either publishes a status or aborts. */
const LONG_WAIT_MS = 1_000_000;
const SERVING: Decision = { kind: 'settled', stage: 'serving', reason: 'Serving', message: 'Serving.' };

function aBoard(): { board: StatusPublisher; clock: ReturnType<typeof aManualClock> } {
  const clock = aManualClock(Date.UTC(2026, 0, 2, 3, 4, 5));
  return { board: new StatusPublisher(aSelf(), clock), clock };
}

function servingView(fields: Partial<MemberView> = {}): MemberView {
  const learner = aMember(3, { isLearner: true });
  const members = [aMember(0), aMember(1), learner, anUnstartedLearner(4)];
  return aMemberView({ volume: dataVolume(), etcd: running(), voters: aQuorum(members), ...fields });
}

describe('the status of an agent', () => {
  it('lists the settings that were lowered when etcd started, although the volume has grown since', () => {
    const { board } = aBoard();
    const loweredAfter = (gibibytes: number, etcd: MemberView['etcd']) => {
      const space = { sizeBytes: gibibytes * 1024 ** 3, freeBytes: 1e9, leftBytes: 1e9, databaseBytes: 1 };
      board.publish(servingView({ volume: { ...dataVolume(), space } as Volume, etcd }), SERVING, 0);
      return board.status.loweredSettings?.map(({ name }) => name);
    };
    assert.deepEqual(loweredAfter(10, running()), ['snapshot-count']);
    assert.deepEqual(loweredAfter(100, running()), ['snapshot-count']);
    assert.equal(loweredAfter(100, { kind: 'at-gate', sinceMs: 0, failedStarts: 0 }), undefined);
  });

  it('reports a removal only while the data of the removed member is on the volume', () => {
    const { board } = aBoard();
    const isRemovedWith = (volume: Volume) => {
      board.publish(aMemberView({ volume }), SERVING, 0);
      return board.status.isRemoved;
    };
    assert.equal(isRemovedWith(dataVolume({ removedMember: memberId(1) })), true);
    assert.equal(isRemovedWith(emptyVolume()), undefined);
    assert.equal(isRemovedWith(dataVolume({ removedMember: memberId(7) })), undefined);
  });

  it('is empty before the first observation', () => {
    const { board } = aBoard();
    const { status } = board;
    assert.deepEqual(parseAgentStatus(JSON.parse(JSON.stringify(status))), status);
    assert.deepEqual(
      [status.formation, status.replicas, status.volumeId, status.hasData, status.members],
      [null, null, null, false, []],
    );
    assert.deepEqual([status.etcd.state, status.etcd.version], ['absent', '3.6.16']);
  });

  it('reports the observation, the decision and the time', () => {
    const { board } = aBoard();
    board.publish(servingView(), SERVING, 0);
    const { status } = board;
    assert.deepEqual(parseAgentStatus(JSON.parse(JSON.stringify(status))), status);
    assert.equal(status.observedAt, '2026-01-02T03:04:05.000Z');
    assert.deepEqual(
      [status.formation, status.replicas, status.hasData, status.generation],
      ['Formed', 3, true, 1],
    );
    assert.deepEqual(
      [status.etcd.memberId, status.etcd.clusterId, status.etcd.leaderId],
      ['a1', CLUSTER, 'a0'],
    );
    assert.deepEqual(
      status.members.map(({ id, role }) => [id, role]),
      [
        ['a0', 'Leader'],
        ['a1', 'Voter'],
        ['a3', 'Learner'],
        ['a4', 'Unstarted'],
      ],
    );
  });

  it('reports whether the WAL is old or recorded as clean, and omits the field while that is unknown', () => {
    const { board } = aBoard();
    const logOf = (fields: Partial<MemberView>): AgentStatus['log'] => {
      board.publish(servingView(fields), SERVING, 0);
      assert.deepEqual(parseAgentStatus(JSON.parse(JSON.stringify(board.status))), board.status);
      return board.status.log;
    };
    assert.equal(logOf({}), undefined);
    assert.equal(logOf({ log: { kind: 'read', entries: 9n, lastIndex: 9n, lastV2Index: 4n } }), 'old');
    assert.equal(logOf({ log: { kind: 'read', entries: 9n, lastIndex: 9n, lastV2Index: null } }), undefined);
    const recorded = { volume: dataVolume({ logCleanFor: 6 }) };
    assert.equal(logOf(recorded), 'clean');
    const etcdVersion = { major: 3, minor: 5, patch: 35 } as const;
    assert.equal(logOf({ ...recorded, self: aSelf({ etcdVersion }) }), undefined);
  });

  it('reports the identity of the data, and the fields of its marker', () => {
    const { board } = aBoard();
    const dataOn = (volume: Volume): AgentStatus['data'] => {
      board.publish(aMemberView({ volume }), SERVING, 0);
      return board.status.data;
    };
    const identity = { clusterId: CLUSTER, memberId: memberId(1) };
    assert.deepEqual(dataOn(dataVolume({ generation: 3, maxLearners: 4 })), {
      ...identity,
      generation: 3,
      maxLearners: 4,
    });
    const wal = { kind: 'present', ...identity } as const;
    for (const marker of [{ kind: 'none' }, { kind: 'invalid', why: 'no JSON' }] as const) {
      const unmarked = dataOn({ kind: 'readable', marker, wal, prunable: 0 });
      assert.deepEqual(unmarked, { ...identity, generation: null, maxLearners: null });
    }
  });

  it('distinguishes unreadable data from no data', () => {
    const { board } = aBoard();
    const seen = (volume: Volume): readonly unknown[] => {
      board.publish(aMemberView({ volume }), SERVING, 0);
      return [board.status.hasData, board.status.isEmpty, board.status.data];
    };
    const torn = { ...dataVolume(), wal: { kind: 'unreadable', why: 'torn' } } as const;
    assert.deepEqual(seen(torn as Volume), [true, false, null]);
    assert.deepEqual(seen({ kind: 'unreadable', why: 'two places', holdsData: true }), [true, false, null]);
    assert.deepEqual(seen({ kind: 'unreadable', why: 'EIO' }), [false, false, null]);
    assert.deepEqual(seen(emptyVolume()), [false, true, null]);
  });

  it('keeps the last known values of fields that are now unknown', () => {
    const { board } = aBoard();
    board.publish(servingView(), SERVING, 0);
    const unavailable = unknown('connection refused');
    board.publish(
      servingView({ intent: unavailable, record: unavailable, voters: { kind: 'unasked' } }),
      SERVING,
      0,
    );
    const { status } = board;
    assert.deepEqual([status.formation, status.replicas, status.members.length], ['Formed', 3, 4]);
  });

  it('names no leader for a list that no quorum confirmed', () => {
    const { board } = aBoard();
    const report = { kind: 'local-list', clusterId: CLUSTER, members: [aMember(0)], why: 'slow' } as const;
    board.publish(servingView({ voters: report }), SERVING, 0);
    assert.deepEqual(
      board.status.members.map(({ role }) => role),
      ['Voter'],
    );
  });

  it('keeps the start time of a decision until the decision changes', () => {
    const { board, clock } = aBoard();
    board.publish(servingView(), SERVING, clock.nowMs());
    const since = board.status.decision.since;
    clock.advance(5_000);
    board.publish(servingView(), SERVING, 0);
    assert.equal(board.status.decision.since, since);
    board.publish(servingView(), { ...SERVING, reason: 'QuorumLost', kind: 'wait' }, clock.nowMs() - 60_000);
    assert.ok(Date.parse(board.status.decision.since) < Date.parse(since));
  });

  it('gets a new ETag for any change other than raft indexes and sizes', () => {
    const { board, clock } = aBoard();
    const etagAfter = (view: MemberView, decision = SERVING): string => {
      clock.advance(1_000);
      board.publish(view, decision, 0);
      return board.status.etag;
    };
    const first = etagAfter(servingView());
    const moved = running({ raftIndex: 999n, raftAppliedIndex: 998n, raftTerm: 3n, dbSizeBytes: 1 });
    assert.equal(etagAfter(servingView({ etcd: moved })), first);
    assert.notEqual(etagAfter(servingView({ etcd: running({ leaderId: memberId(1) }) })), first);
    assert.notEqual(etagAfter(servingView(), { ...SERVING, message: 'Serving on.' }), first);
  });
});

describe('a long poll', () => {
  it('returns immediately if the client’s ETag is outdated', async (t) => {
    const { board } = aBoard();
    assert.equal(await board.waitForChange('old', LONG_WAIT_MS, t.signal), board.status);
  });

  it('returns for all clients as soon as anything changes', async (t) => {
    const { board } = aBoard();
    const { etag } = board.status;
    const waiting = [1, 2, 3].map(() => board.waitForChange(etag, LONG_WAIT_MS, t.signal));
    board.publish(servingView(), SERVING, 0);
    for (const status of await Promise.all(waiting)) {
      assert.equal(status.decision.kind, 'settled');
    }
  });

  it('keeps waiting while only raft indexes change', async (t) => {
    const { board } = aBoard();
    board.publish(servingView(), SERVING, 0);
    let isOver = false;
    const waiting = board.waitForChange(board.status.etag, LONG_WAIT_MS, t.signal).then((status) => {
      isOver = true;
      return status;
    });
    board.publish(servingView({ etcd: running({ raftIndex: 101n }) }), SERVING, 0);
    await new Promise(setImmediate);
    assert.equal(isOver, false);
    board.publish(servingView(), { ...SERVING, message: 'Now.' }, 0);
    assert.equal((await waiting).decision.message, 'Now.');
  });

  it('returns the unchanged status on timeout or abort', async (t) => {
    const { board } = aBoard();
    assert.equal(await board.waitForChange('0', 1, t.signal), board.status);
    assert.equal(await board.waitForChange('0', LONG_WAIT_MS, AbortSignal.abort()), board.status);
  });

  it('returns immediately if the maximum number of clients is waiting', async (t) => {
    const { board } = aBoard();
    const stop = new AbortController();
    const signal = AbortSignal.any([stop.signal, t.signal]);
    const held = Array.from({ length: 32 }, () => board.waitForChange('0', LONG_WAIT_MS, signal));
    assert.equal(await board.waitForChange('0', LONG_WAIT_MS, t.signal), board.status);
    stop.abort();
    await Promise.all(held);
    let isOver = false;
    const again = board.waitForChange('0', LONG_WAIT_MS, t.signal).then(() => {
      isOver = true;
    });
    await new Promise(setImmediate);
    assert.equal(isOver, false, 'a client that disconnects frees its slot');
    board.publish(servingView(), SERVING, 0);
    await again;
  });
});
