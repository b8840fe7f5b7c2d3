import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { buildFigure, withSpeedRatio } from '../../../bench/harness/figure.ts';
import type { Sample } from '../../../bench/harness/sample.ts';
import {
  allAtMost,
  allBelow,
  baselinePlus,
  medianAndWorst,
  medianAtMost,
  nearBaseline,
  type Target,
  timesBaseline,
} from '../../../bench/harness/target.ts';

function measured(...values: readonly number[]): readonly Sample<number>[] {
  return values.map((value) => ({ kind: 'measured', value }));
}

const FAILED: Sample<number> = { kind: 'failed', why: 'no leader' };

function isMet(target: Target, product: readonly Sample<number>[], floor?: readonly Sample<number>[]) {
  const sides = floor === undefined ? { product } : { product, floor };
  return buildFigure('a step', 's', sides, Number, target).target?.isMet;
}

describe('a figure', () => {
  it('contains both sides and the ratio of their medians', () => {
    assert.deepEqual(
      buildFigure(
        'a step',
        's',
        { product: measured(1e3, 3e3, 2e3), floor: measured(500, 800) },
        (ms) => ms / 1e3,
      ),
      {
        name: 'a step',
        unit: 's',
        product: { values: [1, 3, 2], failed: 0, spread: { n: 3, min: 1, median: 2, max: 3 } },
        floor: { values: [0.5, 0.8], failed: 0, spread: { n: 2, min: 0.5, median: 0.65, max: 0.8 } },
        ratio: 3.08,
        target: null,
      },
    );
  });

  it('counts failed runs and leaves them out of the spread', () => {
    const { product } = buildFigure('a step', 's', { product: [...measured(1), FAILED] }, Number);
    assert.deepEqual(product, { values: [1], failed: 1, spread: { n: 1, min: 1, median: 1, max: 1 } });
  });

  it('has no ratio if every run of the baseline failed', () => {
    assert.equal(buildFigure('x', 's', { product: measured(1), floor: [FAILED] }, Number).ratio, null);
  });

  it('can compare speeds instead of durations', () => {
    const figure = buildFigure('x', 's', { product: measured(4), floor: measured(1) }, Number);
    assert.deepEqual(withSpeedRatio(figure), { ...figure, ratio: 0.25 });
  });
});

describe('a target', () => {
  it('on the median ignores the worst run', () => {
    assert.equal(isMet(medianAtMost(2, 's'), measured(1, 2, 9)), true);
    assert.equal(isMet(medianAtMost(2, 's'), measured(1, 2.001, 9)), false);
  });

  it('counts a failed run as an infinite value', () => {
    assert.equal(isMet(medianAtMost(2, 's'), [...measured(1, 1), FAILED]), true);
    assert.equal(isMet(medianAtMost(2, 's'), [...measured(1), FAILED, FAILED]), false);
    assert.equal(isMet(allAtMost(2, 's'), [...measured(1, 1), FAILED]), false);
  });

  it('is not met when nothing was measured', () => {
    assert.equal(isMet(medianAtMost(2, 's'), []), false);
  });

  it('on all values checks the worst run', () => {
    assert.equal(isMet(allAtMost(0, 'calls'), measured(0, 0)), true);
    assert.equal(isMet(allAtMost(0, 'calls'), measured(0, 1)), false);
    assert.equal(isMet(allBelow(1, '%'), measured(0.99)), true);
    assert.equal(isMet(allBelow(1, '%'), measured(1)), false);
  });

  it('on write gaps checks both the median and the worst run', () => {
    const target = medianAndWorst(100, 500, 'ms');
    assert.equal(isMet(target, measured(50, 90, 500)), true);
    assert.equal(isMet(target, measured(50, 90, 501)), false);
    assert.equal(isMet(target, measured(101, 101, 101)), false);
  });

  it('can be a multiple of the baseline, or the baseline plus a margin', () => {
    assert.equal(isMet(timesBaseline(2), measured(6), measured(3)), true);
    assert.equal(isMet(timesBaseline(2), measured(6.1), measured(3)), false);
    assert.equal(isMet(baselinePlus(2), measured(5), measured(3)), true);
    assert.equal(isMet(baselinePlus(2), measured(5.1), measured(3)), false);
  });

  it('near the baseline is met by either the factor or the margin', () => {
    const target = nearBaseline(1.5, 1);
    assert.equal(isMet(target, measured(1.4), measured(0.4)), true);
    assert.equal(isMet(target, measured(1.41), measured(0.4)), false);
    assert.equal(isMet(target, measured(15), measured(10)), true);
    assert.equal(isMet(target, measured(0.1), [FAILED]), false);
    assert.equal(isMet(target, measured(0.1)), false);
  });
});
