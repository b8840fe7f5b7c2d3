import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { WriteProbe } from '../../../src/agent/observe/performance-monitor.ts';
import type { Decision } from '../../../src/model/agent-decision.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { aMemberView, memberId, running } from '../../support/member-view-fixture.ts';

const SETTLED: Decision = { kind: 'settled', stage: 'serving', reason: 'Serving', message: 'Serving.' };
const BUSY: Decision = { kind: 'wait', stage: 'serving', reason: 'AwaitingLearner', message: 'Waiting.' };
const WITH_ONE_DOWN: Decision = { ...BUSY, reason: 'MemberUnhealthy' };
const LEADER = aMemberView({ etcd: running({ leaderId: memberId(0), memberId: memberId(0) }) });
const FOLLOWER = aMemberView({ etcd: running({ leaderId: memberId(1), memberId: memberId(0) }) });
const MINUTE_MS = 60_000;

function aProbe(isAnswered = true) {
  const clock = aManualClock();
  const written: (number | undefined)[] = [];
  const flushChanges = async (): Promise<boolean> => {
    clock.advance(4);
    return isAnswered;
  };
  const onWritten = (durationMs: number | undefined): void => void written.push(durationMs);
  const probe = new WriteProbe({ members: { flushChanges }, clock, clientUrl: 'http://m0:2379', onWritten });
  return { probe, clock, written };
}

describe('the write probe', () => {
  it('writes once a minute on the leader of a settled cluster', async (t) => {
    const { probe, clock, written } = aProbe();
    for (let second = 0; second <= 150; second += 1) {
      await probe.onDecision(LEADER, SETTLED, t.signal);
      clock.advance(1_000);
    }
    assert.deepEqual(written, [4, 4]);
  });

  it('continues while a member is down', async (t) => {
    const { probe, clock, written } = aProbe();
    for (const decision of [SETTLED, WITH_ONE_DOWN, WITH_ONE_DOWN, SETTLED]) {
      await probe.onDecision(LEADER, decision, t.signal);
      clock.advance(MINUTE_MS);
    }
    assert.deepEqual(written, [4, 4, 4]);
  });

  it('does not write on a follower or during a change', async (t) => {
    const { probe, clock, written } = aProbe();
    for (const [view, decision] of [
      [FOLLOWER, SETTLED],
      [LEADER, BUSY],
      [LEADER, SETTLED],
    ] as const) {
      await probe.onDecision(view, decision, t.signal);
      clock.advance(2 * MINUTE_MS);
    }
    assert.deepEqual(written, []);
  });

  it('reports an unanswered write, but nothing after the agent shuts down', async (t) => {
    const { probe, clock, written } = aProbe(false);
    await probe.onDecision(LEADER, SETTLED, t.signal);
    clock.advance(MINUTE_MS);
    await probe.onDecision(LEADER, SETTLED, t.signal);
    assert.deepEqual(written, [undefined]);
    clock.advance(MINUTE_MS);
    await probe.onDecision(LEADER, SETTLED, AbortSignal.abort());
    assert.deepEqual(written, [undefined]);
  });
});
