import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { emptyHistory, updateHistory } from '../../../../src/agent/decide/update-decision-history.ts';
import type { Decision } from '../../../../src/model/agent-decision.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import {
  aMember,
  dataVolume,
  emptyVolume,
  forming,
  NOW_MS,
  recorded,
  running,
  SEED_TOKEN,
} from '../../../support/member-view-fixture.ts';
import { aRegistered } from './first-start-as-learner-cases.ts';
import { aRestart } from './gate-cases.ts';

const SEED_MARKER = { clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } } as const;

/** Views at the gate that lead to the first start of a member, by the kind of that start. */
const FIRST_STARTS: Readonly<Record<string, MemberView>> = {
  seed: aRestart({ record: recorded(forming()), volume: emptyVolume(SEED_MARKER) }),
  'start-joined': aRegistered([aMember(0), aMember(1)]),
  // The seed of a restore seals the record first, and then starts etcd on the restored data.
  resume: aRestart({ volume: dataVolume(SEED_MARKER) }),
};

/** Returns `view` with an etcd that started `elapsedMs` ago, is up, and has no leader. */
function withoutLeader(view: MemberView, elapsedMs = 0): MemberView {
  return { ...view, etcd: { kind: 'starting', sinceMs: NOW_MS - elapsedMs, alive: true, hasLeader: false } };
}

/** Returns the last decision of one agent that observes `views` in order. */
function lastDecision(...views: readonly MemberView[]): Decision | undefined {
  let history = emptyHistory(NOW_MS);
  return views
    .map((view) => {
      const decision = decide({ ...view, history });
      history = updateHistory({ ...view, history }, decision);
      return decision;
    })
    .at(-1);
}

function assertWaits(decision: Decision | undefined, reason: Decision['reason']): void {
  assert.partialDeepStrictEqual(decision, { kind: 'wait', stage: 'starting', reason });
}

describe('an etcd that is starting and has no leader', () => {
  for (const [kind, gate] of Object.entries(FIRST_STARTS)) {
    const starting = withoutLeader(gate);

    it(`reports normal progress during a first start (${kind})`, () => {
      assert.equal(lastDecision(gate)?.kind, kind);
      assertWaits(lastDecision(gate, starting, withoutLeader(gate, 29_999)), 'EtcdStarting');
    });

    it(`reports QuorumLost if a first start finds no leader within 30 s (${kind})`, () => {
      assertWaits(lastDecision(gate, starting, withoutLeader(gate, 30_000)), 'QuorumLost');
    });

    it(`reports QuorumLost immediately if it has already run (${kind})`, () => {
      assertWaits(lastDecision(gate, { ...gate, etcd: running() }, starting), 'QuorumLost');
    });
  }

  it('reports QuorumLost immediately after a restart, even if the member was once the seed', () => {
    for (const gate of [aRestart(), aRestart({ volume: dataVolume({ intent: SEED_MARKER.intent }) })]) {
      assert.equal(lastDecision(gate)?.kind, 'resume');
      assertWaits(lastDecision(gate, withoutLeader(gate)), 'QuorumLost');
    }
  });
});
