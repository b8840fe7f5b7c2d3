/** Converts the measurements of the local benchmark into figures, and assigns their targets. */
import { buildFigure, type Figure } from '../harness/figure.ts';
import { mapSamples, measuredValues, type Sample, samplesOf } from '../harness/sample.ts';
import { spreadOf } from '../harness/statistics.ts';
import {
  allAtMost,
  allBelow,
  medianAndWorst,
  medianAtMost,
  nearBaseline,
  type Target,
} from '../harness/target.ts';
import type { AgentStart } from './measure-agent-start.ts';
import type { FormingRuns } from './measure-forming.ts';
import type { AgentCost } from './measure-settled.ts';
import type { StepRuns } from './measure-steps.ts';

const GAP_TARGET = medianAndWorst(100, 500, 'ms');
const LOST_DISK_LIMIT_S = { follower: 2, leader: 4 };

/** Compares quorate with both ways to form bare etcd. The target applies to the way that was faster. */
export function formingFigures({ product, bareStatic, bareSeeded }: FormingRuns): readonly Figure[] {
  const fastest = medianOf(bareStatic) <= medianOf(bareSeeded) ? bareStatic : bareSeeded;
  const figure = (name: string, floor: readonly Sample<number>[]): Figure =>
    buildFigure(name, 's', { product, floor }, seconds, floor === fastest ? nearBaseline(1.5, 1) : undefined);
  return [
    figure('form 3 (baseline: static member list)', bareStatic),
    figure('form 3 (baseline: one seed, then joins)', bareSeeded),
  ];
}

/** Returns the scaling times. A scale-up has targets only if etcd allows several learners at once. */
export function scalingFigures(runs: readonly StepRuns[], joinsInParallel: boolean): readonly Figure[] {
  const scaleUpTarget = (limit: number): Target | undefined =>
    joinsInParallel ? medianAtMost(limit, 's') : undefined;
  return runs.flatMap((each) => {
    const { step, product, floor } = each;
    if (step.kind !== 'scale' || step.to <= step.from) {
      return [timeFigure(each, medianAtMost(1.5, 's'))];
    }
    const afterStartup = {
      product: mapSamples(product, ({ afterAgentStartMs }) => afterAgentStartMs),
      floor: mapSamples(floor, ({ ms }) => ms),
    };
    return [
      timeFigure(each, scaleUpTarget(2)),
      buildFigure(`${step.name}, excluding agent startup`, 's', afterStartup, seconds, scaleUpTarget(0.5)),
    ];
  });
}

export function lostDiskFigures(runs: readonly StepRuns[]): readonly Figure[] {
  return runs.flatMap((each) =>
    each.step.kind === 'lose-disk'
      ? [timeFigure(each, medianAtMost(LOST_DISK_LIMIT_S[each.step.role], 's')), gapFigure(each)]
      : [],
  );
}

/** Returns the write gaps of planned steps: one figure per step and, if there are several steps, one for all. */
export function gapFigures(runs: readonly StepRuns[]): readonly Figure[] {
  const all = { product: runs.flatMap((each) => each.product), floor: runs.flatMap((each) => each.floor) };
  return [
    ...runs.map((each) => gapFigure(each, GAP_TARGET)),
    ...(runs.length > 1
      ? [buildFigure('write gap, all steps', 'ms', all, (run) => run.gapMs, GAP_TARGET)]
      : []),
    buildFigure('longest stall of the benchmark process', 'ms', all, (run) => run.stallMs),
  ];
}

export function rollFigures(runs: readonly StepRuns[]): readonly Figure[] {
  return [...runs.map((each) => timeFigure(each)), ...gapFigures(runs)];
}

export function agentStartFigures(product: readonly Sample<AgentStart>[]): readonly Figure[] {
  return [
    buildFigure('agent, exec to first decision', 'ms', { product }, (run) => run.ms, medianAtMost(500, 'ms')),
    buildFigure('CPU time until then, all threads', 'ms', { product }, (run) => run.cpuMs),
  ];
}

/** Returns separate figures for the leader's agent and for the followers' agents. */
export function settledFigures(runs: readonly Sample<readonly AgentCost[]>[]): readonly Figure[] {
  return [true, false].flatMap((isLeader) => {
    const figure = (
      name: string,
      unit: Figure['unit'],
      select: (cost: AgentCost) => number | null,
      target?: Target,
    ): Figure => {
      const product = runs.flatMap((run) =>
        run.kind === 'failed'
          ? [run]
          : samplesOf(run.value.flatMap((cost) => (cost.isLeader === isLeader ? (select(cost) ?? []) : []))),
      );
      return buildFigure(
        `${isLeader ? 'leader' : 'follower'} agent, ${name}`,
        unit,
        { product },
        Number,
        target,
      );
    };
    return [
      figure('resident memory', 'MB', (cost) => cost.residentMb, allAtMost(80, 'MB')),
      figure('resident memory from its metrics', 'MB', (cost) => cost.reportedMb),
      figure('proportional set size (PSS)', 'MB', (cost) => cost.proportionalMb),
      figure('CPU', '%', (cost) => cost.cpuPercent, allBelow(1, '%')),
      figure('API calls in one minute', 'calls', (cost) => cost.apiCalls, allAtMost(0, 'calls')),
    ];
  });
}

function timeFigure(runs: StepRuns, target?: Target): Figure {
  return buildFigure(runs.step.name, 's', runs, ({ ms }) => seconds(ms), target);
}

function gapFigure(runs: StepRuns, target?: Target): Figure {
  return buildFigure(`write gap, ${runs.step.name}`, 'ms', runs, ({ gapMs }) => gapMs, target);
}

/** Converts to seconds. A time that was not observed becomes infinite, so that it cannot meet a target. */
function seconds(ms: number | null): number {
  return ms === null ? Number.POSITIVE_INFINITY : ms / 1000;
}

function medianOf(samples: readonly Sample<number>[]): number {
  return spreadOf(measuredValues(samples))?.median ?? Number.POSITIVE_INFINITY;
}
