import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { Answer, HashKv, MaintenanceApi } from '../../src/adapters/etcd/member-api.ts';
import type { ActionResult } from '../../src/agent/act/action-result.ts';
import { createAgentMetrics } from '../../src/agent/agent-metrics.ts';
import { Cycle } from '../../src/agent/control-loop.ts';
import { RULES } from '../../src/agent/decide/decision-functions.ts';
import { emptyHistory } from '../../src/agent/decide/update-decision-history.ts';
import { HashComparison } from '../../src/agent/observe/hash-comparison.ts';
import { Waker } from '../../src/agent/waker.ts';
import type { Decision } from '../../src/model/agent-decision.ts';
import type { MemberView } from '../../src/model/agent-observed-state.ts';
import { formatFormationRecord } from '../../src/model/cluster-formation-record.ts';
import { captureLog } from '../support/captured-log.ts';
import { aMarker, CLUSTER, formed, forming, memberId } from '../support/member-view-fixture.ts';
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
  readonly hashes?: Pick<HashComparison, 'check' | 'abandon'>;
};

/** Runs `agent` for a number of iterations, and returns its decisions, actions and pauses. */
async function runLoop(t: TestContext, agent: Agent, options: Options) {
  const { logger, lines } = captureLog();
  const metrics = createAgentMetrics();
  const waker = new RecordingWaker(agent.clock);
  const stop = new AbortController();
  const decided: string[] = [];
  const performed: string[] = [];
  let gateAnswers = 0;
  let turns = 0;
  const cycle = new Cycle({
    rules: RULES,
    clock: agent.clock,
    logger,
    metrics,
    waker,
    observer: agent.observer,
    hashes: options.hashes ?? { check: emptyHistory(0).hashCheck, abandon: () => undefined },
    isLeaving: options.isLeaving ?? (() => false),
    onGateAnswered: () => {
      gateAnswers += 1;
    },
    onDecision: (_view, decision) => {
      decided.push(`${decision.kind} ${decision.reason}`);
    },
    perform: async (view, decision) => {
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
function aFirstMember(...args: readonly [] | readonly [Parameters<typeof anObservedAgent>[2]]): Agent {
  const agent = anObservedAgent(0, 0, args[0]);
  agent.cluster.scale(1);
  agent.gate.ask();
  agent.volume.putMarker(aMarker({ clusterId: null, clusterUid: null, maxLearners: null }));
  return agent;
}

/** Ordinal 0 as the leader of `voters` voters, with a marker that records a formed cluster. */
function aLeader(voters: number): Agent {
  const agent = anObservedAgent(0, voters);
  agent.cluster.writeRecord(formatFormationRecord(formed()));
  agent.volume.putMarker(aMarker({ released: true, logCleanFor: 6 }));
  agent.volume.putData(CLUSTER, memberId(0));
  return agent;
}

/** The leader of two voters whose hash requests block until `answer` is called. */
function aComparingLeader(t: TestContext) {
  const agent = aLeader(2);
  const { promise, resolve } = Promise.withResolvers<Answer<HashKv>>();
  const maintenance: MaintenanceApi = { ...agent.etcd.maintenance, hashKv: () => promise };
  const comparison = new HashComparison({ maintenance, clock: agent.clock, onEnd: () => undefined });
  const perform = async (_view: MemberView, decision: Decision): Promise<ActionResult> => {
    assert.ok(decision.kind === 'compare-hashes');
    comparison.start(decision.membershipKey, decision.clientUrls, t.signal);
    return { kind: 'done' };
  };
  const answer = () => resolve({ kind: 'answered', value: { hash: 1, revision: 1n, compactRevision: 1n } });
  return { agent, comparison, perform, answer };
}

describe('the loop of an agent', () => {
  it('applies a destructive decision only after making it twice', async (t) => {
    const seen = await runLoop(t, aFirstMember(), { turns: 2 });
    assert.deepEqual(seen.decided, ['claim-seed Unformed', 'claim-seed Unformed']);
    assert.deepEqual(seen.performed, ['claim-seed']);
    assert.deepEqual(seen.pausesMs, [], 'the second observation follows immediately');
  });

  it('does not apply a destructive decision if the second view differs', async (t) => {
    const agent = aFirstMember();
    const elsewhere = forming({ ordinal: 1, volumeId: 'volume-9' });
    const seen = await runLoop(t, agent, {
      turns: 2,
      after: (number) => {
        if (number === 1) {
          agent.cluster.writeRecord(formatFormationRecord(elsewhere));
        }
      },
    });
    assert.deepEqual(seen.decided, ['claim-seed Unformed', 'wait SeedElsewhere']);
    assert.deepEqual(seen.performed, []);
  });

  it('confirms a destructive decision again if another decision came in between', async (t) => {
    const agent = aFirstMember();
    const seen = await runLoop(t, agent, {
      turns: 4,
      after: (number) => agent.cluster.fail(number === 1 ? 'unreachable' : 'not-at-all'),
    });
    assert.deepEqual(seen.decided, [
      'claim-seed Unformed',
      'wait FormationUnknown',
      'claim-seed Unformed',
      'claim-seed Unformed',
    ]);
    assert.deepEqual(seen.performed, ['claim-seed']);
  });

  it('performs at most one action per iteration, and then observes again immediately', async (t) => {
    const agent = aFirstMember();
    agent.volume.putMarkerText('garbled');
    const seen = await runLoop(t, agent, {
      turns: 2,
      perform: async () => {
        agent.volume.putMarker(aMarker({ clusterId: null }));
        return { kind: 'done' };
      },
    });
    assert.deepEqual(seen.decided, ['write-marker NewVolume', 'claim-seed Unformed']);
    assert.deepEqual([seen.performed, seen.pausesMs], [['write-marker'], []]);
  });

  it('pauses after a failure in every stage, and logs what failed', async (t) => {
    const agent = aLeader(1);
    agent.volume.putMarker(aMarker({ released: true, clusterUid: null }));
    const seen = await runLoop(t, agent, {
      turns: 2,
      perform: async () => ({ kind: 'failed', why: 'The volume refused a write (ENOSPC).' }),
    });
    assert.deepEqual(seen.performed, ['write-marker', 'write-marker']);
    assert.deepEqual(seen.pausesMs, [1_000, 1_000]);
    const warning = seen.lines.find((line) => line['level'] === 'warn');
    assert.equal(warning?.['msg'], 'write-marker failed: The volume refused a write (ENOSPC).');
  });

  it('reports the cause of a persistent failure, but keeps applying the original decision', async (t) => {
    const agent = aLeader(1);
    agent.volume.putMarker(aMarker({ released: true, clusterUid: null }));
    const reasons: string[] = [];
    const seen = await runLoop(t, agent, {
      turns: 4,
      after: () => agent.clock.advance(3_000),
      perform: async (_view, decision) => {
        reasons.push(decision.reason);
        return { kind: 'failed', reason: 'VolumeUnwritable', why: 'The volume refused a write (ENOSPC).' };
      },
    });
    const [reported] = new Set(reasons);
    assert.deepEqual(new Set(reasons).size, 1, 'the reason of an action is recorded on the volume');
    assert.deepEqual(seen.decided, [
      `write-marker ${reported}`,
      `write-marker ${reported}`,
      'write-marker VolumeUnwritable',
      'write-marker VolumeUnwritable',
    ]);
    const logged = seen.lines.findLast(
      (line) => line['decision'] === 'write-marker' && line['level'] === 'info',
    );
    assert.match(String(logged?.['msg']), /keeps failing: The volume refused a write \(ENOSPC\)\.$/);
  });

  it('stops reporting a failure once the action has succeeded', async (t) => {
    const agent = aLeader(1);
    agent.volume.putMarker(aMarker({ released: true, clusterUid: null }));
    let tries = 0;
    const seen = await runLoop(t, agent, {
      turns: 5,
      after: () => agent.clock.advance(6_000),
      perform: async () => {
        tries += 1;
        return tries === 2 ? { kind: 'done' } : { kind: 'failed', why: 'EIO' };
      },
    });
    const reported = seen.decided.map((word) => word.split(' ')[1]);
    assert.equal(new Set(reported).size, 1);
    const logged = seen.lines.filter((line) => String(line['msg']).includes('keeps failing'));
    assert.equal(logged.length, 0, 'an unchanged reason is not logged again');
  });

  it('adds no pause after a slow failure, such as a change that raft dropped', async (t) => {
    const agent = aFirstMember();
    const seen = await runLoop(t, agent, {
      turns: 2,
      perform: async () => {
        agent.clock.advance(1_000);
        return { kind: 'failed', why: 'no answer in time' };
      },
    });
    assert.deepEqual([seen.performed, seen.pausesMs], [['claim-seed'], []]);
  });

  it('pauses after a rejection for the interval of that rejection', async (t) => {
    const seen = await runLoop(t, aFirstMember(), {
      turns: 2,
      perform: async () => ({ kind: 'refused', refusal: 'unhealthy-cluster' }),
    });
    assert.deepEqual(seen.pausesMs, [500]);
  });

  it('survives an iteration that throws, and logs the error', async (t) => {
    const broken = new Error('a bug');
    const agent = aFirstMember({ resolver: { ...NO_RESOLVER, addressesOf: () => Promise.reject(broken) } });
    agent.cluster.writeRecord(formatFormationRecord(formed()));
    const seen = await runLoop(t, agent, { turns: 3 });
    const errors = seen.lines.filter((line) => line['level'] === 'error');
    assert.deepEqual(
      errors.map((line) => String(line['msg']).split(': ').at(-1)),
      ['a bug', 'a bug', 'a bug'],
    );
    assert.deepEqual(seen.pausesMs.slice(0, 3), [1_000, 1_000, 1_000]);
  });

  it('notifies the probe that the gate was answered', async (t) => {
    const agent = aFirstMember();
    agent.volume.putData(CLUSTER, memberId(0));
    agent.volume.putMarker(aMarker({ released: true }));
    const seen = await runLoop(t, agent, { turns: 1, perform: async () => ({ kind: 'answered-gate' }) });
    assert.deepEqual([seen.performed, seen.gateAnswers], [['resume'], 1]);
  });

  it('keeps observing and deciding during a single hash comparison (regression: a status was 42 s old)', async (t) => {
    const { agent, comparison, perform, answer } = aComparingLeader(t);
    const seen = await runLoop(t, agent, {
      turns: 4,
      hashes: comparison,
      perform,
      after: (number) => {
        if (number === 3) {
          answer();
        }
      },
    });
    assert.deepEqual(seen.decided.slice(0, 3), [
      'compare-hashes HashesUnverified',
      'settled Serving',
      'settled Serving',
    ]);
    assert.deepEqual(seen.performed, ['compare-hashes']);
  });

  it('aborts a hash comparison when it is no longer the leader', async (t) => {
    const { agent, comparison, perform } = aComparingLeader(t);
    await runLoop(t, agent, { turns: 2, hashes: comparison, perform, after: () => agent.etcd.lead(1) });
    assert.deepEqual([comparison.check.membershipKey, comparison.check.verdict], ['', 'unknown']);
  });

  it('aborts a hash comparison when the preStop hook starts', async (t) => {
    const { agent, comparison, perform } = aComparingLeader(t);
    const isLeaving = () => comparison.check.verdict === 'under-way';
    await runLoop(t, agent, { turns: 2, hashes: comparison, perform, isLeaving });
    assert.deepEqual([comparison.check.membershipKey, comparison.check.verdict], ['', 'unknown']);
  });

  it('does not act on a view that it started building while the preStop hook ran', async (t) => {
    let calls = 0;
    const isLeaving = (): boolean => {
      calls += 1;
      return calls === 1;
    };
    const seen = await runLoop(t, aLeader(1), { turns: 1, isLeaving });
    assert.deepEqual(seen.performed, []);
  });

  it('only observes while the preStop hook runs', async (t) => {
    const seen = await runLoop(t, aLeader(1), { turns: 3, isLeaving: () => true });
    assert.deepEqual([seen.decided.length, seen.performed], [3, []]);
    assert.ok(seen.pausesMs.every((pauseMs) => pauseMs > 0));
  });

  it('logs and counts a decision once, not on every repetition', async (t) => {
    const agent = aFirstMember();
    agent.cluster.fail('unreachable');
    const seen = await runLoop(t, agent, { turns: 3 });
    assert.equal(seen.decided.length, 3);
    const decisionLines = seen.lines.filter((line) => line['decision'] !== undefined);
    assert.deepEqual(
      decisionLines.map(({ decision, reason, stage }) => [decision, reason, stage]),
      [['wait', 'FormationUnknown', 'gated']],
    );
    assert.match(
      await seen.metrics.registry.metrics(),
      /quorate_agent_decisions_total\{decision="wait",reason="FormationUnknown"\} 1/,
    );
  });

  it('slows down during a long wait', async (t) => {
    const agent = aFirstMember();
    agent.cluster.fail('unreachable');
    const seen = await runLoop(t, agent, { turns: 4, after: () => agent.clock.advance(20_000) });
    assert.deepEqual(seen.pausesMs.slice(0, 2), [20, 1_000]);
  });

  it('logs nothing about an observation that shutdown interrupted', async (t) => {
    const seen = await runLoop(t, aFirstMember(), { turns: 0 });
    assert.deepEqual([seen.decided, seen.lines], [[], []]);
  });
});

const NO_RESOLVER = {
  addressesOf: async () => ({ kind: 'no-such-name' }) as const,
};
