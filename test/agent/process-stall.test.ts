/** F66: a process that stalls between observing and acting must observe again, whatever it was about to do. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { VolumeStore } from '../../src/adapters/volume/member-volume-interface.ts';
import { applyDecision } from '../../src/agent/act/apply-decision.ts';
import { createMembershipCalls } from '../../src/agent/act/membership-calls.ts';
import { createAgentMetrics } from '../../src/agent/agent-metrics.ts';
import { ControlLoop } from '../../src/agent/control-loop.ts';
import { RULES } from '../../src/agent/decide/decision-functions.ts';
import { emptyHistory } from '../../src/agent/decide/update-decision-history.ts';
import { Waker } from '../../src/agent/waker.ts';
import { formatFormationRecord } from '../../src/model/cluster-formation-record.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { anAgentConfig } from '../support/agent-config-fixture.ts';
import { captureLog } from '../support/captured-log.ts';
import { aMarker, CLUSTER, formed, forming, memberId, SEED_TOKEN } from '../support/member-view-fixture.ts';
import { noCertificates } from '../support/no-certificates.ts';
import { anObservedAgent } from '../support/observer-fixture.ts';

const STALL_MS = 60_000;

type Agent = ReturnType<typeof anObservedAgent>;

/** Runs `agent` until it has attempted an action, and returns its decisions and log lines. */
async function untilItActs(t: TestContext, agent: Agent, volume: VolumeStore = agent.volume.store) {
  const { logger, lines } = captureLog();
  const metrics = createAgentMetrics();
  const stop = new AbortController();
  const decided: string[] = [];
  const deps = {
    ...agent,
    rules: RULES,
    volume,
    stopEtcd: () => Promise.reject(new Error('nothing is restored here')),
    fetchRestored: () => Promise.reject(new Error('nothing is restored here')),
    logger,
    metrics,
    config: anAgentConfig(),
    members: agent.etcd.members,
    maintenance: agent.etcd.maintenance,
    membershipCalls: createMembershipCalls(logger, metrics, agent.clock),
    hashes: {
      start: () => undefined,
      check: emptyHistory(0).hashCheck,
      abandon: () => undefined,
      watchRevisions: () => undefined,
    },
    peers: agent.etcd.peers,
    api: agent.cluster.api,
    certificates: noCertificates(),
  };
  const cycle = new ControlLoop({
    ...deps,
    waker: new Waker(systemClock),
    isLeaving: () => false,
    onDataQuarantined: () => undefined,
    onGateAnswered: () => agent.probe.recordGateAnswered(),
    onDecision: (_view, decision) => void decided.push(decision.kind),
    applyDecision: (view, decision, signal) =>
      applyDecision(deps, view, decision, signal).finally(() => {
        stop.abort();
      }),
  });
  await cycle.run(AbortSignal.any([stop.signal, t.signal]));
  return { decided, lines };
}

/** Stalls the agent for a minute after observation number `observation`, and calls `duringStall`. */
function stallAfter(agent: Agent, observation: number, duringStall: () => void): void {
  const observe = agent.observer.observe.bind(agent.observer);
  let observations = 0;
  agent.observer.observe = async (...args) => {
    const view = await observe(...args);
    observations += 1;
    if (observations === observation) {
      agent.clock.advance(STALL_MS);
      duringStall();
    }
    return view;
  };
}

/** Ordinal 0, which is the designated seed and waits at the gate. */
function aSeed(): Agent {
  const agent = anObservedAgent(0, 0);
  agent.gate.ask();
  agent.cluster.writeRecord(formatFormationRecord(forming({ ordinal: 0 })));
  agent.volume.putMarker(aMarker({ clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } }));
  return agent;
}

describe('an agent that stalls after observing', () => {
  it('does not seed, because the cluster may have formed in the meantime', async (t) => {
    const agent = aSeed();
    stallAfter(agent, 1, () => agent.cluster.writeRecord(formatFormationRecord(formed())));
    const { decided, lines } = await untilItActs(t, agent);
    assert.deepEqual([decided, agent.gate.documents], [['seed'], []]);
    assert.match(String(lines.at(-1)?.['msg']), /\bseed\b.*stalled for 60 s/);
  });

  it('does not seed if a slow volume caused the stall', async (t) => {
    const agent = aSeed();
    const { store } = agent.volume;
    const writeMarker: VolumeStore['writeMarker'] = (marker) => {
      agent.clock.advance(STALL_MS);
      return store.writeMarker(marker);
    };
    const { decided } = await untilItActs(t, agent, { ...store, writeMarker });
    assert.deepEqual([decided, agent.gate.documents], [['seed'], []]);
  });

  it('does not quarantine data, because quorum may have been lost in the meantime', async (t) => {
    const agent = anObservedAgent(2, 2);
    agent.gate.ask();
    agent.cluster.writeRecord(formatFormationRecord(formed()));
    agent.cluster.putPod('demo-2', 'pod-2', '127.80.0.12');
    agent.volume.putMarker(aMarker({ released: true }));
    agent.volume.putData(CLUSTER, memberId(2));
    stallAfter(agent, 2, () => {
      agent.etcd.kill(0);
      agent.etcd.kill(1);
    });
    const { decided } = await untilItActs(t, agent);
    assert.deepEqual(decided, ['set-data-aside', 'set-data-aside']);
    assert.deepEqual(
      agent.volume.operations.filter((line) => line.startsWith('aside')),
      [],
    );
  });
});

it('F16: an agent reads its own Pod again before it acts, although it has a recent answer', async (t) => {
  const agent = anObservedAgent(1, 3);
  agent.gate.ask();
  await agent.observer.observe(emptyHistory(0), false, t.signal);
  agent.cluster.calls.length = 0;
  const { decided } = await untilItActs(t, agent);
  assert.deepEqual(decided, ['write-marker', 'write-marker']);
  assert.ok(agent.cluster.calls.includes('readPod demo-1'));
});
