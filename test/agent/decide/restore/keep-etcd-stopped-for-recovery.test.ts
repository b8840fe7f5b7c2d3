import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { planNextQueries } from '../../../../src/agent/decide/plan-next-queries.ts';
import { updateHistory } from '../../../../src/agent/decide/update-decision-history.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { known, unknown } from '../../../../src/model/known-or-unknown-value.ts';
import {
  aHistory,
  aMemberView,
  CLUSTER,
  dataVolume,
  discarding,
  emptyVolume,
  formed,
  LONG_AT_GATE,
  NOW_MS,
  RESTORE,
  running,
} from '../../../support/member-view-fixture.ts';

const hold = { generation: 1, by: 'a recovery', members: [] };
const FENCED = { record: known({ record: formed(), resourceVersion: '7', hold }, NOW_MS) };
const RELEASED = { record: known({ record: formed(), resourceVersion: '8' }, NOW_MS) };
const API_DOWN = { record: unknown('timeout'), intent: unknown('timeout') };

const replaces = { clusterId: CLUSTER, generation: 1, at: '' };
const restore = { ...RESTORE, generation: 2, seed: 1, replaces };
const CUTOVER = {
  record: known({ record: { ...discarding(), generation: 2 }, resourceVersion: '8', restore }, NOW_MS),
};

/** Returns the reason of the last decision of one agent that sees these views in turn. */
function reasonAfter(...views: Partial<MemberView>[]) {
  let history = aHistory('gated', 60_000);
  let reason = '';
  for (const fields of views) {
    const view = aMemberView({ volume: dataVolume(), etcd: LONG_AT_GATE, ...fields, history });
    const decision = decide({ ...view, voters: { kind: 'unasked' } });
    history = updateHistory(view, decision);
    reason = decision.reason;
  }
  return reason;
}

describe('while the API server does not respond, a member', () => {
  it('stays fenced', () => {
    assert.equal(reasonAfter(FENCED, API_DOWN, API_DOWN), 'HeldForRecovery');
  });

  it('stays fenced after its etcd container has restarted', () => {
    assert.equal(reasonAfter(FENCED, { ...FENCED, etcd: { kind: 'absent' } }, API_DOWN), 'HeldForRecovery');
  });

  it('stays fenced if it was waiting for something else when it read the fence', () => {
    for (const problem of [
      { volume: { kind: 'unreadable', why: 'EIO' } },
      { volume: { ...dataVolume(), receivedBytes: 5 } },
      { certificates: { kind: 'unusable', why: 'expired' } },
    ] as const) {
      assert.equal(reasonAfter(FENCED, { ...FENCED, ...problem }, API_DOWN), 'HeldForRecovery');
      assert.equal(reasonAfter({ ...FENCED, ...problem }, API_DOWN), 'HeldForRecovery');
    }
  });

  it('stays fenced if it has stopped etcd itself', () => {
    const self = { ...aMemberView({}).self, canStopEtcd: true as const };
    assert.equal(reasonAfter({ ...FENCED, self, etcd: running() }, { ...API_DOWN, self }), 'HeldForRecovery');
  });

  it('gives the API server the full time to say that the fence was removed', () => {
    const history = { ...aHistory('gated', 60_000), isFenced: true };
    const view = aMemberView({ volume: dataVolume(), etcd: LONG_AT_GATE, ...API_DOWN, history });
    assert.equal(planNextQueries(view, false).brief, false);
  });

  it('stays fenced with adopted data, which has no marker', () => {
    const volume = { ...dataVolume(), marker: { kind: 'none' } } as const;
    assert.equal(reasonAfter({ ...FENCED, volume }, { ...API_DOWN, volume }), 'HeldForRecovery');
  });

  it('stays fenced between the cutover and the quarantine of its data', () => {
    assert.equal(reasonAfter(FENCED, CUTOVER), 'DataDiscarded');
    assert.equal(reasonAfter(FENCED, CUTOVER, API_DOWN), 'HeldForRecovery');
    const certificates = { kind: 'unusable', why: 'expired' } as const;
    assert.equal(reasonAfter(FENCED, { ...CUTOVER, certificates }, API_DOWN), 'HeldForRecovery');
  });

  it('resumes if it has read that the fence was removed', () => {
    assert.equal(reasonAfter(FENCED, RELEASED, API_DOWN), 'OwnData');
  });

  it('resumes if it has failed to stop etcd, and the fence was then removed', () => {
    const started = { self: { ...aMemberView({}).self, canStopEtcd: true as const }, etcd: running() };
    assert.equal(reasonAfter({ ...FENCED, ...started }, { ...RELEASED, ...started }, API_DOWN), 'OwnData');
  });

  it('resumes if the fenced data was replaced', () => {
    assert.equal(reasonAfter(FENCED, CUTOVER, { ...API_DOWN, volume: emptyVolume() }, API_DOWN), 'OwnData');
  });

  it('resumes if it has seen a fence only without data, or while etcd was running', () => {
    assert.equal(reasonAfter({ ...FENCED, volume: emptyVolume() }, API_DOWN), 'OwnData');
    assert.equal(reasonAfter({ ...FENCED, etcd: running() }, API_DOWN), 'OwnData');
  });
});
