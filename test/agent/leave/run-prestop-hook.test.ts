import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { leaveBudgetMs } from '../../../src/agent/decide/leave/decide-prestop-action.ts';
import type { KubernetesClient } from '../../../src/agent/kubernetes/kubernetes-client-interface.ts';
import { type LeaveDeps, runPreStopHook } from '../../../src/agent/leave/run-prestop-hook.ts';
import { memberId } from '../../support/member-view-fixture.ts';
import { createLeavingMember, GRACE_MS, OBSERVATION_MS } from './leaving-member-fixture.ts';

describe('the preStop hook', () => {
  it('removes its member after a scale-down, and logs the verdict once', async (t) => {
    const { go, changes, log } = createLeavingMember(t);
    const verdict = await go();
    assert.deepEqual([verdict.kind, verdict.reason], ['leave', 'ScaledAway']);
    assert.deepEqual(changes(), ['remove a2']);
    assert.deepEqual(
      log.lines.map((line) => line['verdict'] ?? line['membershipCall']),
      ['leave', 'MemberRemove'],
    );
  });

  it('also leaves as a learner, using the member list of the voters', async (t) => {
    const { go, changes, etcd, noted: recorded } = createLeavingMember(t, GRACE_MS, { votersTotal: 2 });
    await etcd.members.addLearner(etcd.clientUrl(0), etcd.peerUrl(2), t.signal);
    await etcd.join(2);
    const verdict = await go();
    assert.deepEqual([verdict.kind, verdict.reason], ['leave', 'ScaledAway']);
    assert.deepEqual(changes(), ['remove a2']);
    assert.deepEqual(recorded, [memberId(2)]);
  });

  it('first transfers leadership if it is the leader', async (t) => {
    const { go, changes, etcd } = createLeavingMember(t);
    etcd.lead(2);
    assert.equal((await go()).kind, 'leave');
    assert.deepEqual(changes(), ['move-leader a0', 'remove a2']);
  });

  it('only transfers leadership, and stays a member, if its Pod is restarted', async (t) => {
    const { go, changes, etcd, cluster } = createLeavingMember(t);
    cluster.scale(3);
    etcd.lead(2);
    const verdict = await go();
    assert.deepEqual([verdict.kind, verdict.reason], ['stay', 'StillWanted']);
    assert.deepEqual(changes(), ['move-leader a0']);
  });

  it('does not wait for a member list if its Pod is restarted while there is no leader', async (t) => {
    const { deps, etcd, cluster } = createLeavingMember(t);
    cluster.scale(3);
    const local = await deps.etcd.observe(t.signal);
    assert.ok(local.kind === 'running');
    t.mock.method(deps.etcd, 'observe', async () => ({
      ...local,
      status: { ...local.status, leaderId: null },
    }));
    const verdict = await runPreStopHook(deps, t.signal);
    assert.deepEqual([verdict.kind, verdict.reason], ['stay', 'StillWanted']);
    assert.ok(!etcd.calls.some((call) => call.startsWith('list ')), etcd.calls.join());
  });

  it('lists again after an unanswered removal, and finds that the member is gone', async (t) => {
    const { go, changes, etcd } = createLeavingMember(t);
    etcd.loseNext('ack');
    const verdict = await go();
    assert.deepEqual([verdict.kind, verdict.reason], ['already-gone', 'AlreadyGone']);
    assert.deepEqual(changes(), ['remove a2'], 'the removal is not blindly repeated');
  });

  it('records the removal on the volume once it is confirmed', async (t) => {
    const answered = createLeavingMember(t);
    assert.equal((await answered.go()).kind, 'leave');
    assert.deepEqual(answered.noted, [memberId(2)]);
    const seen = createLeavingMember(t);
    seen.etcd.loseNext('ack');
    assert.equal((await seen.go()).kind, 'already-gone');
    assert.deepEqual(seen.noted, [memberId(2)]);
  });

  it('records nothing if the member stays or the removal may have failed', async (t) => {
    const staying = createLeavingMember(t);
    staying.cluster.scale(3);
    await staying.go();
    assert.deepEqual(staying.noted, []);
    const hibernating = createLeavingMember(t);
    hibernating.cluster.scale(0);
    assert.deepEqual((await hibernating.go()).reason, 'Hibernation');
    assert.deepEqual(hibernating.noted, []);
    const dropped = createLeavingMember(t, 4 * OBSERVATION_MS);
    dropped.etcd.loseNext('change', 'change', 'change', 'change', 'change');
    assert.equal((await dropped.go()).kind, 'stay');
    assert.deepEqual(dropped.noted, []);
  });

  it('leaves even if the removal cannot be recorded, and logs the error', async (t) => {
    const { go, log } = createLeavingMember(t, GRACE_MS, { isVolumeFull: true });
    assert.equal((await go()).kind, 'leave');
    assert.match(String(log.lines.at(-1)?.['msg']), /removal.*ENOSPC$/);
  });

  it('retries a dropped removal after seeing that the member is still listed', async (t) => {
    const { go, changes, etcd } = createLeavingMember(t);
    etcd.loseNext('change');
    assert.equal((await go()).kind, 'leave');
    assert.deepEqual(changes(), ['remove a2', 'remove a2']);
    const between = etcd.calls.slice(
      etcd.calls.indexOf('remove a2') + 1,
      etcd.calls.lastIndexOf('remove a2'),
    );
    assert.ok(between.some((call) => call.startsWith('list ')));
  });

  it('observes again if the leadership transfer fails, and eventually leaves anyway', async (t) => {
    const { go, changes, etcd } = createLeavingMember(t);
    etcd.lead(2);
    etcd.loseNext('change', 'change');
    assert.equal((await go()).kind, 'leave');
    assert.deepEqual(changes(), ['move-leader a0', 'move-leader a0', 'move-leader a0', 'remove a2']);
  });

  it('flushes a removal whose response was lost, or else the last voter might never start again', async (t) => {
    const { go, etcd } = createLeavingMember(t);
    etcd.loseNext('ack');
    assert.equal((await go()).kind, 'already-gone');
    assert.equal(etcd.calls.at(-1), `flush ${etcd.clientUrl(0)}`);
  });

  it('confirms the removal through other members if its own etcd has already exited', async (t) => {
    const { deps, etcd, noted: recorded } = createLeavingMember(t);
    const members: LeaveDeps['members'] = {
      ...etcd.members,
      remove: async (...call) => {
        await etcd.members.remove(...call);
        etcd.kill(2);
        return { kind: 'unknown', why: 'the connection broke' };
      },
    };
    const verdict = await runPreStopHook({ ...deps, members }, t.signal);
    assert.deepEqual([verdict.kind, recorded], ['already-gone', [memberId(2)]]);
    assert.equal(etcd.calls.at(-1), `flush ${etcd.clientUrl(0)}`);
  });

  it('retries an unavailable API until the deadline, and then stays', async (t) => {
    const { go, changes, cluster, log, clock } = createLeavingMember(t);
    cluster.fail('unreachable');
    const calledMs = clock.nowMs();
    const verdict = await go();
    assert.deepEqual([verdict.kind, verdict.reason], ['stay', 'DeadlineReached']);
    assert.equal(clock.nowMs() - calledMs, leaveBudgetMs(GRACE_MS));
    assert.equal(log.lines[0]?.['reason'], 'IntentUnknown');
    assert.deepEqual(changes(), []);
  });

  it('leaves once the API responds after a long outage', async (t) => {
    const { deps, cluster, clock, changes } = createLeavingMember(t);
    cluster.fail('unreachable');
    const backMs = clock.nowMs() + 8 * OBSERVATION_MS;
    const api: KubernetesClient = {
      ...deps.api,
      readStatefulSet: (signal) => {
        if (clock.nowMs() >= backMs) {
          cluster.fail('not-at-all');
        }
        return deps.api.readStatefulSet(signal);
      },
    };
    assert.equal((await runPreStopHook({ ...deps, api }, t.signal)).kind, 'leave');
    assert.ok(clock.nowMs() >= backMs);
    assert.deepEqual(changes(), ['remove a2']);
  });

  it('uses the last API response during an outage, because a Pod deletion is irreversible', async (t) => {
    const { go, cluster, etcd, changes } = createLeavingMember(t);
    const { contact } = etcd.peers;
    etcd.freeze(1);
    let calls = 0;
    etcd.peers.contact = (url, signal) => {
      calls += 1;
      if (calls > 3) {
        cluster.fail('unreachable');
        etcd.thaw(1);
      }
      return contact(url, signal);
    };
    assert.equal((await go()).kind, 'leave');
    assert.deepEqual(changes(), ['remove a2']);
  });

  it('does not act on the desired size if the state of its own Pod is unknown', async (t) => {
    const { deps, changes } = createLeavingMember(t);
    const api: KubernetesClient = {
      ...deps.api,
      readPod: async () => ({ known: false, why: 'the API server answered 500' }),
    };
    const verdict = await runPreStopHook({ ...deps, api }, t.signal);
    assert.deepEqual([verdict.kind, verdict.reason], ['stay', 'DeadlineReached']);
    assert.deepEqual(changes(), []);
  });

  it('observes again after a stall, because the size may have changed (F66)', async (t) => {
    const { deps, changes, cluster, clock } = createLeavingMember(t);
    let calls = 0;
    const maintenance: LeaveDeps['maintenance'] = {
      ...deps.maintenance,
      status: (url, signal) => {
        calls += 1;
        if (calls === 3) {
          clock.advance(5_000);
          cluster.scale(3);
        }
        return deps.maintenance.status(url, signal);
      },
    };
    assert.deepEqual((await runPreStopHook({ ...deps, maintenance }, t.signal)).reason, 'StillWanted');
    assert.deepEqual(changes(), []);
  });

  it('stays if the removal would cost quorum, even though other members would allow it', async (t) => {
    const { go, changes, etcd, log } = createLeavingMember(t);
    etcd.kill(1);
    const verdict = await go();
    assert.deepEqual([verdict.kind, verdict.reason], ['stay', 'DeadlineReached']);
    assert.deepEqual(
      log.lines.map((line) => `${line['verdict']} ${line['reason']}`),
      ['look-again QuorumAtRisk', 'stay DeadlineReached'],
    );
    assert.deepEqual(changes(), []);
  });

  it('returns at its deadline, whatever it is waiting for', async (t) => {
    const { go, changes, etcd } = createLeavingMember(t, 8 * OBSERVATION_MS);
    etcd.loseNext('change', 'change', 'change', 'change', 'change', 'change', 'change', 'change', 'change');
    const verdict = await go();
    assert.deepEqual([verdict.kind, verdict.reason], ['stay', 'DeadlineReached']);
    assert.equal(changes().length, leaveBudgetMs(8 * OBSERVATION_MS) / OBSERVATION_MS - 1);
  });

  it('cannot leave if etcd is not running', async (t) => {
    const { go, etcd } = createLeavingMember(t);
    etcd.kill(2);
    assert.deepEqual((await go()).reason, 'EtcdNotRunning');
  });

  it('returns when the agent shuts down', async (t) => {
    const { go, changes } = createLeavingMember(t);
    assert.equal((await go(AbortSignal.abort())).kind, 'stay');
    assert.deepEqual(changes(), []);
  });

  it('transfers leadership to the most advanced voter that responds', async (t) => {
    const { deps, changes, etcd } = createLeavingMember(t);
    etcd.lead(2);
    const maintenance: LeaveDeps['maintenance'] = {
      ...etcd.maintenance,
      status: async (url, signal) => {
        const answer = await etcd.maintenance.status(url, signal);
        const isFirst = answer.kind === 'answered' && answer.value.memberId === memberId(0);
        return isFirst ? { kind: 'unknown', why: 'slow' } : answer;
      },
    };
    await runPreStopHook({ ...deps, maintenance }, t.signal);
    assert.equal(changes()[0], 'move-leader a1');
  });
});
