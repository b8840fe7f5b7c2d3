import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { needsCleanLogMark, needsLogScan } from '../../../../src/agent/decide/data/wal-with-v2-entries.ts';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { planNextQueries } from '../../../../src/agent/decide/plan-next-queries.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import type { LogTail } from '../../../../src/model/wal-v2-entry-scan-result.ts';
import {
  aMemberView,
  CLUSTER,
  dataVolume,
  emptyVolume,
  memberId,
  running,
} from '../../../support/member-view-fixture.ts';
import { describeCases } from '../decision-case.ts';
import {
  anOldLog,
  anUnmarkedVoter,
  CLEAN_LOG,
  OLD_LOG,
  OLD_LOG_CASES,
  selfOf,
} from './wal-with-v2-entries-cases.ts';

describeCases('with a log that an older etcd wrote,', OLD_LOG_CASES);

describe('the start that cleans a log', () => {
  const countOf = (view: MemberView): number | undefined => {
    const decision = decide(view);
    assert.ok(decision.kind === 'resume');
    assert.equal(decision.message.includes('v2 requests'), decision.snapshotCount !== undefined);
    return decision.snapshotCount;
  };
  const logOf = (entries: bigint): LogTail => ({ kind: 'read', entries, lastIndex: 900n, lastV2Index: 899n });

  it('makes etcd write a snapshot right after the replay, with a count of at least 1', () => {
    assert.equal(countOf(anOldLog(6)), 11);
    assert.equal(countOf(anOldLog(6, { log: logOf(100_000n) })), 99_999);
    assert.equal(countOf(anOldLog(6, { log: logOf(2n) })), 1);
    assert.equal(countOf(anOldLog(6, { log: logOf(1n) })), 1);
  });

  it('is the only start that overrides the snapshot count', () => {
    assert.equal(countOf(anOldLog(6, { log: CLEAN_LOG })), undefined);
    assert.equal(countOf(anOldLog(6, { log: { kind: 'unknown', why: 'EIO' } })), undefined);
    assert.equal(countOf(anOldLog(6, { log: { kind: 'unread' } })), undefined);
    assert.equal(countOf(anOldLog(5)), undefined);
    assert.equal(countOf(anOldLog(7, { log: CLEAN_LOG })), undefined);
  });

  it('reports the snapshot count in its message', () => {
    assert.match(decide(anOldLog(6)).message, /snapshot after 11 entries/);
  });
});

describe('a wait with a log that is too old', () => {
  it('reports the member, the index, the versions and the remedy', () => {
    const { message } = decide(anOldLog(7, { voters: { kind: 'silent', why: 'no response' } }));
    assert.match(message, /3\.7 .*member a1.* 3\.5.* index 4\b/);
    assert.match(message, /back to 3\.6/);
  });
});

describe('marking the log as clean', () => {
  it('changes no other field of the marker', () => {
    const decision = decide(anUnmarkedVoter(6, { log: CLEAN_LOG, clusterMinor: 6 }));
    const { volumeId: _name, ...before } = markerIn(anUnmarkedVoter(6));
    assert.deepEqual(decision.kind === 'write-marker' && decision.marker, { ...before, logCleanFor: 6 });
  });

  it('is undone without changing other fields', () => {
    const view = anOldLog(7, { volume: dataVolume({ logCleanFor: 6 }) });
    const decision = decide(view);
    const { volumeId: _name, logCleanFor: _note, ...before } = markerIn(view);
    assert.deepEqual(decision.kind === 'write-marker' && decision.marker, before);
  });
});

describe('the log is scanned at the gate', () => {
  const inQuestion = (minor: number, fields: Partial<MemberView> = {}): boolean =>
    needsLogScan(aMemberView({ self: selfOf(minor), volume: dataVolume(), ...fields }));

  it('by 3.6 and later, until it is marked clean for that minor version', () => {
    assert.deepEqual(
      [5, 6, 7, 8].map((minor) => inQuestion(minor)),
      [false, true, true, true],
    );
    const marked = (logCleanFor: number) => ({ volume: dataVolume({ logCleanFor }) });
    assert.deepEqual(
      [5, 6, 7].map((minor) => inQuestion(minor, marked(6))),
      [false, false, true],
    );
    assert.deepEqual(
      [6, 7, 8].map((minor) => inQuestion(minor, marked(7))),
      [false, false, true],
    );
  });

  it('if etcd could start on the data, with or without a marker', () => {
    assert.equal(inQuestion(6, { volume: emptyVolume() }), false);
    assert.equal(inQuestion(6, { volume: { kind: 'unreadable', why: 'EIO' } }), false);
    assert.equal(inQuestion(6, { etcd: running() }), false);
    const wal = { kind: 'present', clusterId: CLUSTER, memberId: memberId(1) } as const;
    const plain = { kind: 'readable', marker: { kind: 'none' }, wal, prunable: 0 } as const;
    assert.equal(inQuestion(6, { volume: plain }), true);
    assert.equal(inQuestion(6, { volume: { ...plain, wal: { ...wal, place: '.' } } }), false);
  });
});

describe('the log is scanned again while etcd runs', () => {
  it('by a started 3.6 voter that has not marked it clean', () => {
    assert.deepEqual(
      [5, 6, 7].map((minor) => needsCleanLogMark(anUnmarkedVoter(minor))),
      [false, true, false],
    );
    const not: readonly Partial<MemberView>[] = [
      { volume: dataVolume({ logCleanFor: 6 }) },
      { volume: dataVolume({ released: false }) },
      { volume: { kind: 'unreadable', why: 'EIO' } },
      { etcd: running({ isLearner: true }) },
      { etcd: { kind: 'absent' } },
    ];
    assert.deepEqual(
      not.map((fields) => needsCleanLogMark(anUnmarkedVoter(6, fields))),
      not.map(() => false),
    );
  });
});

describe('the observation at the gate with a log that is too old', () => {
  it('waits to learn which versions the other members run', () => {
    const planned = (minor: number, log: LogTail): readonly boolean[] => {
      const { brief, contacts } = planNextQueries(anOldLog(minor, { log }), false);
      return [brief, contacts];
    };
    assert.deepEqual(planned(7, OLD_LOG), [false, true]);
    assert.deepEqual(planned(7, CLEAN_LOG), [true, false]);
    assert.deepEqual(planned(6, OLD_LOG), [true, false]);
  });
});

function markerIn(view: MemberView) {
  assert.ok(view.volume.kind === 'readable' && view.volume.marker.kind === 'present');
  return view.volume.marker.marker;
}
