import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { LeaveVerdict } from '../../../src/agent/decide/leave/prestop-decision-types.ts';
import { createRemovalRecorder, waitForEtcdExit } from '../../../src/agent/leave/finish-removal.ts';
import type { LocalEtcd } from '../../../src/model/local-etcd-state.ts';
import { aFakeVolume } from '../../support/fake-volume-store.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { aMarker, memberId } from '../../support/member-view-fixture.ts';

function createRecorder(signal: AbortSignal) {
  const volume = aFakeVolume();
  let written = 0;
  const record = createRemovalRecorder(
    volume.store,
    () => {
      written += 1;
    },
    signal,
  );
  return { volume, note: record, written: () => written };
}

describe('recording a member’s removal', () => {
  it('preserves the other marker fields, and calls onWritten', async (t) => {
    const { volume, note: record, written } = createRecorder(t.signal);
    const marker = aMarker({ released: true, logCleanFor: 6 });
    volume.putMarker(marker);
    await record(memberId(1));
    const found = await volume.store.read(t.signal);
    assert.ok(found.kind === 'readable');
    assert.deepEqual(found.marker, { kind: 'present', marker: { ...marker, removedMember: memberId(1) } });
    assert.equal(written(), 1);
  });

  it('writes nothing if there is no readable marker', async (t) => {
    const { volume, note: record, written } = createRecorder(t.signal);
    await record(memberId(1));
    volume.putMarkerText('garbled');
    await record(memberId(1));
    volume.makeUnreadable();
    await record(memberId(1));
    assert.equal(written(), 0);
  });

  it('fails if the volume is not writable', async (t) => {
    const { volume, note: record, written } = createRecorder(t.signal);
    volume.putMarker(aMarker());
    volume.fill();
    await assert.rejects(record(memberId(1)), { code: 'VOLUME_UNWRITABLE' });
    assert.equal(written(), 0);
  });
});

const LEFT: LeaveVerdict = {
  kind: 'leave',
  reason: 'ScaledAway',
  message: '',
  memberId: memberId(1),
  voterUrl: 'http://127.80.0.10:2379',
};
const STAYED: LeaveVerdict = { kind: 'stay', reason: 'Hibernation', message: '' };
const ALIVE: LocalEtcd = { kind: 'unresponsive' };
const ENDED: LocalEtcd = { kind: 'absent' };
/** A small lag keeps the tests fast. No test depends on its value. */
const LAG_MS = 1;

function createWaiter(t: TestContext, states: readonly LocalEtcd[], runtimeLagMs = LAG_MS) {
  const clock = aManualClock();
  let observations = 0;
  const observe = async (): Promise<LocalEtcd> => {
    clock.advance(1_000);
    const seen = states[Math.min(observations, states.length - 1)];
    observations += 1;
    assert.ok(seen !== undefined);
    return seen;
  };
  return {
    looked: () => observations,
    wait: (verdict: LeaveVerdict, signal = t.signal) =>
      waitForEtcdExit({ clock, etcd: { observe }, config: { runtimeLagMs } }, verdict, signal),
  };
}

describe('waiting for a removed member’s etcd to exit', () => {
  it('waits, because stopping a container while it exits costs the entire grace period', async (t) => {
    const { wait, looked: observations } = createWaiter(t, [
      ALIVE,
      { kind: 'starting', sinceMs: 0, alive: true, hasLeader: false },
      ENDED,
    ]);
    assert.equal(await wait(LEFT), LEFT);
    assert.equal(observations(), 3);
  });

  it('waits if another agent removed the member', async (t) => {
    const { wait, looked: observations } = createWaiter(t, [ALIVE, ENDED]);
    await wait({
      kind: 'already-gone',
      reason: 'AlreadyGone',
      message: '',
      memberId: memberId(1),
      leaderUrl: '',
    });
    assert.equal(observations(), 2);
  });

  it('does not wait if the member stays', async (t) => {
    const { wait, looked: observations } = createWaiter(t, [ALIVE]);
    assert.equal(await wait(STAYED), STAYED);
    assert.equal(observations(), 0);
  });

  it('does not wait if there is no container runtime', async (t) => {
    const { wait, looked: observations } = createWaiter(t, [ALIVE], 0);
    await wait(LEFT);
    assert.equal(observations(), 0);
  });

  it('waits at most three seconds, so that a hung etcd gets its signal', async (t) => {
    const { wait, looked: observations } = createWaiter(t, [ALIVE]);
    await wait(LEFT);
    assert.equal(observations(), 3);
  });

  it('stops waiting when the agent shuts down', async (t) => {
    const { wait, looked: observations } = createWaiter(t, [ALIVE]);
    await wait(LEFT, AbortSignal.abort());
    assert.equal(observations(), 1);
  });
});
