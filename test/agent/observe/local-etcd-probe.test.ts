import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { MaintenanceApi } from '../../../src/adapters/etcd/member-api.ts';
import type { BootStatus } from '../../../src/adapters/etcd/startup-status-reader.ts';
import { LocalEtcdProbe } from '../../../src/agent/observe/local-etcd-probe.ts';
import { aFakeEtcd } from '../../support/fake-etcd.ts';
import { aFakeGate } from '../../support/fake-gate.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { memberId, running } from '../../support/member-view-fixture.ts';

const MINUTE_MS = 60_000;

function aProbe() {
  const clock = aManualClock();
  const gate = aFakeGate();
  const etcd = aFakeEtcd();
  etcd.kill(0);
  let boot: BootStatus = { kind: 'silent' };
  let bootReads = 0;
  const probeDeps = {
    gate,
    clock,
    maintenance: etcd.maintenance,
    boot: {
      read: async () => {
        bootReads += 1;
        return boot;
      },
    },
    clientUrl: etcd.clientUrl(0),
    takenPort: async () => '127.80.0.10:2380',
  };
  return {
    clock,
    gate,
    etcd,
    probe: new LocalEtcdProbe(probeDeps),
    probeDeps,
    setBoot: (status: BootStatus) => {
      boot = status;
    },
    bootReads: () => bootReads,
  };
}

describe('the state of the local etcd', () => {
  it('is absent if nothing waits at the gate and nothing responds', async (t) => {
    const { probe } = aProbe();
    assert.deepEqual(await probe.observe(t.signal), { kind: 'absent' });
  });

  it('is at-gate, with the start of the wait, without any connection attempt', async (t) => {
    const { probe, gate, etcd } = aProbe();
    gate.ask(17);
    assert.deepEqual(await probe.observe(t.signal), { kind: 'at-gate', sinceMs: 17, failedStarts: 0 });
    assert.deepEqual(etcd.calls, []);
  });

  it('is starting once the gate is answered', async (t) => {
    const { probe, clock } = aProbe();
    probe.recordGateAnswered();
    clock.advance(100);
    assert.deepEqual(await probe.observe(t.signal), {
      kind: 'starting',
      sinceMs: 1_000_000,
      alive: false,
      hasLeader: false,
    });
  });

  it('is running once etcd responds, with the time of the first response', async (t) => {
    const { probe, etcd, clock } = aProbe();
    probe.recordGateAnswered();
    etcd.thaw(0);
    const first = await probe.observe(t.signal);
    clock.advance(100);
    const second = await probe.observe(t.signal);
    assert.ok(first.kind === 'running' && second.kind === 'running');
    assert.deepEqual([first.sinceMs, second.sinceMs], [1_000_000, 1_000_000]);
    assert.equal(second.status.memberId, memberId(0));
  });

  it('is absent only if a starting etcd is unresponsive for longer than defragmentation can take', async (t) => {
    const { probe, clock } = aProbe();
    probe.recordGateAnswered();
    clock.advance(10 * MINUTE_MS - 1);
    assert.equal((await probe.observe(t.signal)).kind, 'starting');
    clock.advance(1);
    assert.deepEqual(await probe.observe(t.signal), { kind: 'absent' });
  });

  it('is starting for as long as only the metrics respond, as happens without a quorum', async (t) => {
    const { probe, clock, setBoot } = aProbe();
    probe.recordGateAnswered();
    setBoot({ kind: 'alive', hasLeader: false });
    clock.advance(60 * MINUTE_MS);
    assert.deepEqual(await probe.observe(t.signal), {
      kind: 'starting',
      sinceMs: 1_000_000,
      alive: true,
      hasLeader: false,
      error: '14 UNAVAILABLE',
    });
  });

  it('is starting if a new agent finds etcd alive but not serving', async (t) => {
    const { probe, setBoot } = aProbe();
    setBoot({ kind: 'alive', hasLeader: false });
    assert.deepEqual(await probe.observe(t.signal), {
      kind: 'starting',
      sinceMs: 1_000_000,
      alive: true,
      hasLeader: false,
      error: '14 UNAVAILABLE',
    });
  });

  it('is running for a learner whose client port is not open yet', async (t) => {
    const { probe, clock, setBoot } = aProbe();
    const etcd = running({ isLearner: true });
    assert.ok(etcd.kind === 'running');
    probe.recordGateAnswered();
    clock.advance(500);
    setBoot({ kind: 'learner', status: etcd.status });
    const seen = await probe.observe(t.signal);
    assert.ok(seen.kind === 'running');
    assert.equal(seen.status, etcd.status);
  });

  it('is starting immediately after a learner with a closed client port is promoted', async (t) => {
    const { gate, clock, etcd, probeDeps, setBoot } = aProbe();
    const neverAnswers = { ...etcd.maintenance, status: () => new Promise<never>(() => undefined) };
    const probe = new LocalEtcdProbe({ ...probeDeps, gate, maintenance: neverAnswers });
    const learner = running({ isLearner: true });
    assert.ok(learner.kind === 'running');
    probe.recordGateAnswered();
    setBoot({ kind: 'learner', status: learner.status });
    assert.equal((await probe.observe(t.signal)).kind, 'running');
    clock.advance(100);
    setBoot({ kind: 'alive', hasLeader: true });
    const seen = await probe.observe(t.signal);
    assert.deepEqual([seen.kind, seen.kind === 'starting' && seen.hasLeader], ['starting', true]);
  });

  it('is unresponsive if etcd has served and is still alive, but no longer responds', async (t) => {
    const { probe, etcd, setBoot, gate } = aProbe();
    etcd.thaw(0);
    assert.equal((await probe.observe(t.signal)).kind, 'running');
    etcd.freeze(0);
    setBoot({ kind: 'alive', hasLeader: false });
    assert.deepEqual(await probe.observe(t.signal), { kind: 'unresponsive' });
    gate.ask();
    assert.equal((await probe.observe(t.signal)).kind, 'at-gate');
  });

  it('is unresponsive if etcd has served and now times out, because its ports still accept connections', async (t) => {
    const { probe, etcd, setBoot, clock } = aProbe();
    etcd.thaw(0);
    assert.equal((await probe.observe(t.signal)).kind, 'running');
    etcd.freeze(0);
    setBoot({ kind: 'late' });
    assert.deepEqual(await probe.observe(t.signal), { kind: 'unresponsive' });
    setBoot({ kind: 'silent' });
    clock.advance(100);
    assert.deepEqual(await probe.observe(t.signal), { kind: 'absent' });
  });

  it('is starting for as long as etcd times out, even for a new agent', async (t) => {
    const { probe, clock, setBoot } = aProbe();
    setBoot({ kind: 'late' });
    const starting = { kind: 'starting', sinceMs: 1_000_000, alive: false, hasLeader: false };
    assert.deepEqual(await probe.observe(t.signal), starting);
    clock.advance(10 * MINUTE_MS);
    assert.deepEqual(await probe.observe(t.signal), starting);
  });

  it('is observed without reading the metrics of a serving etcd, and with a rate limit otherwise', async (t) => {
    const { probe, clock, etcd, bootReads } = aProbe();
    probe.recordGateAnswered();
    await probe.observe(t.signal);
    assert.equal(bootReads(), 1);
    clock.advance(49);
    await probe.observe(t.signal);
    assert.equal(bootReads(), 1);
    clock.advance(1);
    await probe.observe(t.signal);
    assert.equal(bootReads(), 2);
    etcd.thaw(0);
    clock.advance(1_000);
    assert.equal((await probe.observe(t.signal)).kind, 'running');
    assert.equal(bootReads(), 2);
  });

  it('is no longer queried after an abort', async () => {
    const { probeDeps } = aProbe();
    const stop = new AbortController();
    let pauses = 0;
    const pause = async (): Promise<void> => {
      pauses += 1;
      assert.ok(pauses < 10, 'the probe keeps polling');
      stop.abort();
    };
    const never = new Promise<never>(() => {});
    const maintenance = { ...probeDeps.maintenance, status: () => never };
    const probe = new LocalEtcdProbe({ ...probeDeps, maintenance, clock: { ...probeDeps.clock, pause } });
    assert.deepEqual(await probe.observe(stop.signal), { kind: 'absent' });
  });

  it('counts consecutive starts that returned to the gate without serving', async (t) => {
    const { probe, gate, etcd } = aProbe();
    const failedStarts = async (): Promise<number | undefined> => {
      gate.ask();
      const seen = await probe.observe(t.signal);
      gate.giveUp();
      return seen.kind === 'at-gate' ? seen.failedStarts : undefined;
    };
    assert.equal(await failedStarts(), 0);
    probe.recordGateAnswered();
    assert.equal(await failedStarts(), 1);
    assert.equal(await failedStarts(), 1, 'one start is counted once');
    probe.recordGateAnswered();
    assert.equal(await failedStarts(), 2);
    probe.recordGateAnswered();
    etcd.thaw(0);
    assert.equal((await probe.observe(t.signal)).kind, 'running');
    etcd.kill(0);
    assert.equal(await failedStarts(), 0, 'a successful start resets the count');
  });

  it('includes a port conflict, which is checked only after a failed start', async (t) => {
    const { probe, gate } = aProbe();
    gate.ask(17);
    assert.deepEqual(await probe.observe(t.signal), { kind: 'at-gate', sinceMs: 17, failedStarts: 0 });
    probe.recordGateAnswered();
    gate.ask(29);
    const takenPort = '127.80.0.10:2380';
    assert.deepEqual(await probe.observe(t.signal), {
      kind: 'at-gate',
      sinceMs: 29,
      failedStarts: 1,
      takenPort,
    });
  });

  it('is at-gate if etcd exited and returned to the gate during the status request', async (t) => {
    const { probeDeps, gate, etcd } = aProbe();
    etcd.thaw(0);
    const maintenance: MaintenanceApi = {
      ...etcd.maintenance,
      status: async (url, signal) => {
        const answer = await etcd.maintenance.status(url, signal);
        gate.ask(23);
        return answer;
      },
    };
    const probe = new LocalEtcdProbe({ ...probeDeps, maintenance });
    assert.deepEqual(await probe.observe(t.signal), { kind: 'at-gate', sinceMs: 23, failedStarts: 0 });
  });
});
