import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Figure } from '../../../bench/harness/figure.ts';
import type { Sample } from '../../../bench/harness/sample.ts';
import {
  type BenchStep,
  LOST_DISK_STEPS,
  ROLL_STEPS,
  SCALING_STEPS,
} from '../../../bench/local/bench-step.ts';
import {
  agentStartFigures,
  formingFigures,
  gapFigures,
  lostDiskFigures,
  rollFigures,
  scalingFigures,
  settledFigures,
} from '../../../bench/local/figures.ts';
import type { AgentCost } from '../../../bench/local/measure-settled.ts';
import type { StepRuns } from '../../../bench/local/measure-steps.ts';
import type { StepResult } from '../../../bench/local/step-runner.ts';

function result(change: Partial<StepResult> = {}): Sample<StepResult> {
  return {
    kind: 'measured',
    value: { ms: 900, gapMs: 40, stallMs: 5, afterAgentStartMs: 400, joins: [], ...change },
  };
}

function runsOf(steps: readonly BenchStep[], product: Sample<StepResult> = result()): readonly StepRuns[] {
  const floor = [result({ ms: 300, gapMs: 20, afterAgentStartMs: null })];
  return steps.map((step) => ({ step, product: [product], floor }));
}

function seconds(...values: readonly number[]): readonly Sample<number>[] {
  return values.map((value) => ({ kind: 'measured', value: value * 1000 }));
}

function marks(figures: readonly Figure[]): readonly string[] {
  return figures.map(({ name, target }) => `${name}: ${target?.text ?? 'no target'} ${target?.isMet ?? ''}`);
}

describe('forming figures', () => {
  it('apply the target to the faster baseline', () => {
    const figures = formingFigures({
      product: seconds(1.3),
      bareStatic: seconds(0.9),
      bareSeeded: seconds(0.2),
    });
    assert.deepEqual(marks(figures), [
      'form 3 (baseline: static member list): no target ',
      'form 3 (baseline: one seed, then joins): ≤ 1.5× baseline or baseline + 1 s false',
    ]);
  });
});

describe('scaling figures', () => {
  it('have targets for scale-up and scale-down', () => {
    assert.deepEqual(marks(scalingFigures(runsOf(SCALING_STEPS), true)), [
      '1→3: ≤ 2 s true',
      '1→3, excluding agent startup: ≤ 0.5 s true',
      '3→5: ≤ 2 s true',
      '3→5, excluding agent startup: ≤ 0.5 s true',
      '5→3: ≤ 1.5 s true',
      '3→1: ≤ 1.5 s true',
    ]);
  });

  it('have no scale-up target if etcd allows only one learner at a time', () => {
    const grown = scalingFigures(runsOf(SCALING_STEPS), false).slice(0, 4);
    assert.ok(grown.every(({ target }) => target === null));
  });

  it('miss the target when the first decision of a new agent was never seen', () => {
    const [, afterLook] = scalingFigures(runsOf(SCALING_STEPS, result({ afterAgentStartMs: null })), true);
    assert.equal(afterLook?.target?.isMet, false);
  });

  it('miss every target if quorate failed', () => {
    const figures = scalingFigures(runsOf(SCALING_STEPS, { kind: 'failed', why: 'no leader' }), true);
    assert.ok(figures.every(({ target, product }) => target?.isMet === false && product.failed === 1));
  });
});

describe('write gap figures', () => {
  it('cover each step and all steps combined', () => {
    const figures = gapFigures(runsOf(SCALING_STEPS));
    assert.deepEqual(
      figures.map(({ name, product }) => [name, product.values.length]),
      [
        ['write gap, 1→3', 1],
        ['write gap, 3→5', 1],
        ['write gap, 5→3', 1],
        ['write gap, 3→1', 1],
        ['write gap, all steps', 4],
        ['longest stall of the benchmark process', 4],
      ],
    );
  });

  it('have a target for planned steps and none for a lost disk', () => {
    assert.deepEqual(marks(rollFigures(runsOf(ROLL_STEPS))), [
      'rolling restart of 3: no target ',
      'write gap, rolling restart of 3: median ≤ 100, worst ≤ 500 ms true',
      'longest stall of the benchmark process: no target ',
    ]);
    assert.deepEqual(marks(lostDiskFigures(runsOf(LOST_DISK_STEPS))), [
      'lost disk of a follower of 3: ≤ 2 s true',
      'write gap, lost disk of a follower of 3: no target ',
      'lost disk of the leader of 3: ≤ 4 s true',
      'write gap, lost disk of the leader of 3: no target ',
    ]);
  });
});

describe('agent figures', () => {
  it('include the startup time and the CPU time', () => {
    const figures = agentStartFigures([{ kind: 'measured', value: { ms: 300, cpuMs: 250 } }]);
    assert.deepEqual(
      figures.map(({ product }) => product.values),
      [[300], [250]],
    );
  });

  it("separate the leader's agent from the followers' agents", () => {
    const cost: AgentCost = {
      isLeader: false,
      residentMb: 79,
      reportedMb: 79.5,
      proportionalMb: null,
      cpuPercent: 0.5,
      apiCalls: 0,
    };
    const figures = settledFigures([
      {
        kind: 'measured',
        value: [{ ...cost, isLeader: true, cpuPercent: 1 }, cost, { ...cost, apiCalls: 1 }],
      },
    ]);
    const missed = figures.filter(({ target }) => target?.isMet === false).map(({ name }) => name);
    assert.deepEqual(missed, ['leader agent, CPU', 'follower agent, API calls in one minute']);
    assert.equal(figures.find(({ name }) => name.includes('follower'))?.product.values.length, 2);
  });

  it('all count a failure if the measurement failed', () => {
    const figures = settledFigures([{ kind: 'failed', why: 'no leader' }]);
    assert.ok(figures.every(({ product }) => product.failed === 1));
  });
});
