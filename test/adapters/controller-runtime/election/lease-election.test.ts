import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { readLease } from '../../../../src/adapters/controller-runtime/election/lease-lock.ts';
import { aCandidate, NAME } from './candidate-fixture.ts';
import { type FakeMode, type FakeRecords, fakeRecords } from './fake-records.ts';
import { aManualTime, type ManualTime } from './manual-time.ts';

function recordOf(leases: FakeRecords) {
  const lease = leases.get(NAME);
  return lease === undefined ? undefined : readLease(lease);
}

describe('a lease election', () => {
  it('elects the first candidate, which renews every five seconds', async (t) => {
    const [leases, time] = [fakeRecords(), aManualTime()];
    const a = aCandidate(t, 'a', leases, time);
    await time.advance(0);
    assert.deepEqual(a.notifications, [{ kind: 'leading' }]);
    assert.equal(a.term()?.signal.aborted, false);
    const first = recordOf(leases);
    assert.partialDeepStrictEqual(first, { holder: 'a', durationSeconds: 30, transitions: 0 });
    assert.match(first?.renewTime ?? '', /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z$/);
    leases.calls.length = 0;
    await time.advance(10_000);
    assert.deepEqual(leases.calls, Array(2).fill(`update ${NAME}`), 'no reads while renewals succeed');
    assert.equal(recordOf(leases)?.acquireTime, first?.acquireTime);
  });

  it('keeps other candidates waiting while the leader renews', async (t) => {
    const [leases, time] = [fakeRecords(), aManualTime()];
    const a = aCandidate(t, 'a', leases, time);
    await time.advance(0);
    const b = aCandidate(t, 'b', leases, time);
    await time.advance(120_000);
    assert.equal(b.term(), undefined);
    assert.deepEqual(b.notifications, [{ kind: 'following', holder: 'a' }]);
    assert.equal(a.term()?.signal.aborted, false);
  });

  it('releases the Lease as soon as the work has stopped at shutdown', async (t) => {
    const [leases, time] = [fakeRecords(), aManualTime()];
    const a = aCandidate(t, 'a', leases, time, { isObedient: false });
    await time.advance(0);
    const b = aCandidate(t, 'b', leases, time);
    await time.advance(0);
    a.stop.abort();
    assert.equal(a.term()?.signal.aborted, true, 'the work is canceled immediately');
    await time.advance(1);
    assert.equal(recordOf(leases)?.holder, 'a', 'the work has not stopped yet');
    a.endWork();
    await time.advance(0);
    assert.equal(await a.end, 'stopped');
    assert.partialDeepStrictEqual(recordOf(leases), { holder: '', durationSeconds: 1 });
    await time.advance(2_000);
    assert.deepEqual(b.notifications.at(-1), { kind: 'leading' });
    assert.equal(recordOf(leases)?.transitions, 1);
  });

  it('does not release the Lease while the work ignores its signal', async (t) => {
    const [leases, time] = [fakeRecords(), aManualTime()];
    const a = aCandidate(t, 'a', leases, time, { isObedient: false });
    await time.advance(0);
    a.stop.abort();
    await time.advance(25_000);
    assert.equal(a.ended(), 'stopped');
    assert.equal(recordOf(leases)?.holder, 'a', 'the Lease is left to expire');
  });

  it('takes over a dead leader’s Lease once it has been unchanged for its duration on the local clock', async (t) => {
    const [leases, time] = [fakeRecords(), aManualTime()];
    await leaveDeadLeader(t, leases, time);
    // The dead leader's timestamps are ignored, even if its clock was wrong.
    const lease = leases.get(NAME);
    assert.ok(lease !== undefined);
    const spec = { ...Object(lease['spec']), renewTime: '2099-01-01T00:00:00.000000Z' };
    leases.put(NAME, { ...lease, spec });
    const b = aCandidate(t, 'b', leases, time);
    await time.advance(29_000);
    assert.equal(b.term(), undefined);
    await time.advance(2_000);
    assert.equal(b.term()?.signal.aborted, false);
  });

  it('lets a restarted process resume the Lease of its identity immediately', async (t) => {
    const [leases, frozen, time] = [fakeRecords(), aManualTime(), aManualTime()];
    aCandidate(t, 'a', leases, frozen);
    await frozen.advance(0);
    const restarted = aCandidate(t, 'a', leases, time);
    await time.advance(0);
    assert.deepEqual(restarted.notifications, [{ kind: 'leading' }]);
  });

  it('ends when the work fails, and rethrows the error', async (t) => {
    const [leases, time] = [fakeRecords(), aManualTime()];
    const a = aCandidate(t, 'a', leases, time);
    await time.advance(0);
    a.endWork(new Error('a bug'));
    await assert.rejects(Promise.all([a.end, time.advance(0)]), /a bug/);
    assert.equal(recordOf(leases)?.holder, '');
  });

  it('does not start the work if it was already stopped', async (t) => {
    const [leases, time] = [fakeRecords(), aManualTime()];
    const a = aCandidate(t, 'a', leases, time);
    a.stop.abort();
    await time.advance(0);
    assert.equal(await a.end, 'stopped');
    assert.equal(a.term(), undefined);
  });
});

describe('a leader with API server problems', () => {
  it('stops 25 seconds after its last renewal if the API server does not respond, before another can lead', async (t) => {
    const [leases, time] = [fakeRecords(), aManualTime()];
    const a = aCandidate(t, 'a', leases, time);
    await time.advance(1_999);
    leases.mode = 'hanging';
    await time.advance(23_000);
    assert.equal(a.term()?.signal.aborted, false);
    await time.advance(1);
    assert.equal(a.term()?.signal.aborted, true);
    assert.equal(await a.end, 'lost');
    assert.equal(a.notifications.at(-1)?.kind, 'lost');
  });

  it('keeps leading if the API server recovers in time', async (t) => {
    const [leases, time] = [fakeRecords(), aManualTime()];
    const a = aCandidate(t, 'a', leases, time);
    await time.advance(0);
    leases.mode = { kind: 'unknown', why: 'connection refused' };
    await time.advance(22_900);
    leases.mode = 'healthy';
    await time.advance(60_000);
    assert.equal(a.term()?.signal.aborted, false);
    assert.ok(
      a.notifications.some((each) => each.kind === 'attempt-failed' && each.why === 'connection refused'),
    );
  });

  it('keeps leading if its write was applied but the response was lost', async (t) => {
    const [leases, time] = [fakeRecords(), aManualTime()];
    const a = aCandidate(t, 'a', leases, time);
    await time.advance(0);
    leases.mode = 'lost-response';
    await time.advance(3_000);
    leases.mode = 'healthy';
    await time.advance(30_000);
    assert.equal(a.term()?.signal.aborted, false);
    assert.equal(recordOf(leases)?.transitions, 0);
  });

  it('stops immediately when it sees another holder', async (t) => {
    const [leases, time] = [fakeRecords(), aManualTime()];
    const a = aCandidate(t, 'a', leases, time);
    await time.advance(0);
    const lease = leases.get(NAME);
    assert.ok(lease !== undefined);
    leases.put(NAME, { ...lease, spec: { ...Object(lease['spec']), holderIdentity: 'b' } });
    await time.advance(5_000);
    assert.equal(a.term()?.signal.aborted, true);
    assert.equal(await a.end, 'lost');
    assert.equal(recordOf(leases)?.holder, 'b');
  });

  it('keeps holding a Lease that was edited or deleted externally', async (t) => {
    const [leases, time] = [fakeRecords(), aManualTime()];
    const a = aCandidate(t, 'a', leases, time);
    await time.advance(0);
    const lease = leases.get(NAME);
    assert.ok(lease !== undefined);
    const metadata = { ...lease.metadata, labels: { by: 'hand' } };
    leases.put(NAME, {
      ...lease,
      metadata,
      spec: { ...Object(lease['spec']), strategy: 'OldestEmulationVersion' },
    });
    await time.advance(2_000);
    assert.deepEqual(leases.get(NAME)?.metadata.labels, { by: 'hand' });
    assert.partialDeepStrictEqual(leases.get(NAME)?.['spec'], { strategy: 'OldestEmulationVersion' });
    leases.put(NAME, undefined);
    await time.advance(4_000);
    assert.equal(recordOf(leases)?.holder, 'a');
    assert.equal(a.term()?.signal.aborted, false);
  });
});

describe('two candidates', () => {
  it('never lead at the same time, whatever the API server does', async (t) => {
    let terms = 0;
    for (let seed = 1; seed <= 20; seed++) {
      terms += await contend(t, generator(seed));
    }
    assert.ok(terms > 20, 'leadership changed during the test');
  });
});

/**
 * Runs two candidates against a randomly failing API server, and returns how many elections ended. Fails if both lead
 * at once.
 */
async function contend(t: TestContext, random: () => number): Promise<number> {
  const [leases, time] = [fakeRecords(), aManualTime()];
  const candidates = [aCandidate(t, 'a', leases, time), aCandidate(t, 'b', leases, time, { random: 0.9 })];
  let ended = 0;
  for (let step = 0; step < 150; step++) {
    leases.mode = aMode(random());
    await time.advance(Math.floor(random() * 6_000));
    const leaders = candidates.filter((each) => each.term()?.signal.aborted === false);
    assert.ok(leaders.length <= 1, `step ${step}`);
    for (const index of candidates.keys()) {
      if (candidates[index]?.ended() !== undefined) {
        ended += 1;
        candidates[index] = aCandidate(t, `${index}-${step}`, leases, time);
      }
    }
  }
  return ended;
}

function aMode(dice: number): FakeMode {
  if (dice < 0.6) {
    return 'healthy';
  }
  if (dice < 0.75) {
    return 'hanging';
  }
  return dice < 0.9 ? 'lost-response' : { kind: 'unknown', why: 'connection refused' };
}

/** Simulates a process that acquired the Lease and then died. */
async function leaveDeadLeader(t: TestContext, leases: FakeRecords, time: ManualTime): Promise<void> {
  const dead = aCandidate(t, 'dead', leases, time);
  await time.advance(0);
  leases.mode = { kind: 'unknown', why: 'dead' };
  dead.stop.abort();
  await time.advance(0);
  assert.equal(await dead.end, 'stopped');
  leases.mode = 'healthy';
  assert.equal(recordOf(leases)?.holder, 'dead');
}

/** A small seeded generator of numbers in [0, 1) (mulberry32). */
function generator(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}
