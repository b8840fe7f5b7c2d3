import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Answer, HashKv, MaintenanceApi } from '../../src/adapters/etcd/member-api.ts';
import type { ActionResult } from '../../src/agent/act/action-result.ts';
import { createAgentMetrics } from '../../src/agent/agent-metrics.ts';
import { ControlLoop } from '../../src/agent/control-loop.ts';
import { RULES } from '../../src/agent/decide/decision-functions.ts';
import { emptyHistory } from '../../src/agent/decide/update-decision-history.ts';
import { HashComparison } from '../../src/agent/observe/hash-comparison.ts';
import { Waker } from '../../src/agent/waker.ts';
import type { Decision } from '../../src/model/agent-decision.ts';
import type { MemberView } from '../../src/model/agent-observed-state.ts';
import { formatFormationRecord } from '../../src/model/cluster-formation-record.ts';
import { captureLog } from '../support/captured-log.ts';
import { aMarker, CLUSTER, formed, memberId } from '../support/member-view-fixture.ts';
import { anObservedAgent } from '../support/observer-fixture.ts';

/** A waker that records each requested pause instead of sleeping. */
class RecordingWaker extends Waker {
  readonly pausesMs: number[] = [];

  override async sleep(ms: number): Promise<void> {
    this.pausesMs.push(ms);
  }
}

type Agent = ReturnType<typeof anObservedAgent>;
type Options = {
  readonly turns: number;
  readonly perform?: (view: MemberView, decision: Decision) => Promise<ActionResult>;
  /** Changes the environment after the given iteration, counted from 1. */
  readonly after?: (runLoop: number) => void;
  readonly isLeaving?: () => boolean;
  readonly hashes?: Pick<HashComparison, 'check' | 'abandon' | 'watchRevisions'>;
};

/** Runs `agent` for a number of iterations, and returns its decisions, actions and pauses. */
export async function runLoop(t: TestContext, agent: Agent, options: Options) {
  const { logger, lines } = captureLog();
  const metrics = createAgentMetrics();
  const waker = new RecordingWaker(agent.clock);
  const stop = new AbortController();
  const decided: string[] = [];
  const performed: string[] = [];
  let gateAnswers = 0;
  let turns = 0;
  const cycle = new ControlLoop({
    rules: RULES,
    clock: agent.clock,
    logger,
    metrics,
    waker,
    observer: agent.observer,
    hashes: options.hashes ?? {
      check: emptyHistory(0).hashCheck,
      abandon: () => undefined,
      watchRevisions: () => undefined,
    },
    isLeaving: options.isLeaving ?? (() => false),
    onDataQuarantined: () => undefined,
    onGateAnswered: () => {
      gateAnswers += 1;
    },
    onDecision: (_view, decision) => {
      decided.push(`${decision.kind} ${decision.reason}`);
    },
    applyDecision: async (view, decision) => {
      performed.push(decision.kind);
      return options.perform?.(view, decision) ?? { kind: 'done' };
    },
  });
  const observe = agent.observer.observe.bind(agent.observer);
  agent.observer.observe = (history, confirming, signal) => {
    if (turns > 0) {
      options.after?.(turns);
    }
    turns += 1;
    if (turns > options.turns) {
      stop.abort();
    }
    return observe(history, confirming, signal);
  };
  await cycle.run(AbortSignal.any([stop.signal, t.signal]));
  return { lines, metrics, decided, performed, gateAnswers, pausesMs: waker.pausesMs };
}

/** The only member of a cluster that was never formed, on an empty volume with a marker. */
export function aFirstMember(...args: readonly [] | readonly [Parameters<typeof anObservedAgent>[2]]): Agent {
  const agent = anObservedAgent(0, 0, args[0]);
  agent.cluster.scale(1);
  agent.gate.ask();
  agent.volume.putMarker(aMarker({ clusterId: null, clusterUid: null, maxLearners: null }));
  return agent;
}

/** Ordinal 0 as the leader of `voters` voters, with a marker that records a formed cluster. */
export function aLeader(voters: number): Agent {
  const agent = anObservedAgent(0, voters);
  agent.cluster.writeRecord(formatFormationRecord(formed()));
  agent.volume.putMarker(aMarker({ released: true, logCleanFor: 6 }));
  agent.volume.putData(CLUSTER, memberId(0));
  return agent;
}

/** The leader of two voters whose hash requests block until `answer` is called. */
export function aComparingLeader(t: TestContext) {
  const agent = aLeader(2);
  const { promise, resolve } = Promise.withResolvers<Answer<HashKv>>();
  const maintenance: MaintenanceApi = { ...agent.etcd.maintenance, hashKv: () => promise };
  const comparison = new HashComparison({ maintenance, clock: agent.clock, onEnd: () => undefined });
  const perform = async (_view: MemberView, decision: Decision): Promise<ActionResult> => {
    assert.ok(decision.kind === 'compare-hashes');
    comparison.start(decision, t.signal);
    return { kind: 'done' };
  };
  const answer = () => resolve({ kind: 'answered', value: { hash: 1, revision: 1n, compactRevision: 1n } });
  return { agent, comparison, perform, answer };
}
